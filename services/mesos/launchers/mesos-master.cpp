// mesos-master: a master of Apache Mesos 1.11.0. Takes upstream's flags, as MESOS_NAME or --name=value.
#include <semaphore.h>
#include <unistd.h>
#include <csignal>
#include <filesystem>
#include "../library/master.hpp"
#include "start.hpp"

using namespace mesos::internal::master;
using mesos::master::contender::MasterContender;
using mesos::master::detector::MasterDetector;
using mesos::master::detector::StandaloneMasterDetector;

static const std::vector<UnsupportedFlag> unsupportedFlags = {
    {"ROLE_SORTER", "drf", "only `drf` is available"},
    {"FRAMEWORK_SORTER", "drf", "only `drf` is available"},
};

/** How long a terminating master may take to withdraw from the election. */
static const unsigned stepDownSeconds = 5;

static sem_t terminating;

/** The storage for the registry of agents, weights, quotas and maintenance. */
static mesos::state::Storage* createStorage(const Settings& settings, const Option<std::string>& zk, const Duration& timeout) {
  if (settings["REGISTRY"] == "in_memory") return new mesos::state::InMemoryStorage();
  if (settings["REGISTRY"] != "replicated_log") fail("--registry must be replicated_log or in_memory");
  auto folder = settings.find("WORK_DIR"), quorum = settings.find("QUORUM");
  if (!folder.isSome()) fail("--work_dir is required: the folder of the replicated log");
  std::filesystem::create_directories(folder.get());
  std::string path = folder.get() + "/replicated_log", metrics = "registrar/";
  bool autoInitialize = settings.isOn("LOG_AUTO_INITIALIZE");
  if (!zk.isSome())
    return new mesos::state::LogStorage(new mesos::log::Log(1, path, std::set<process::UPID>(), autoInitialize, metrics), 0);
  if (!quorum.isSome()) fail("--quorum is required: more than half of the masters");
  auto url = zookeeper::URL::parse(zk.get()).orExit("zk");
  auto log = new mesos::log::Log(std::stoi(quorum.get()), path, url.servers, timeout, url.path + "/log_replicas",
                                 url.authentication, autoInitialize, metrics);
  return new mesos::state::LogStorage(log, 0);
}

/** Parses a rate such as "2/3hrs": two agents in three hours. */
static Option<std::shared_ptr<process::RateLimiter>> createLimiter(const Option<std::string>& rate) {
  if (!rate.isSome()) return {};
  size_t slash = rate.get().find('/');
  int agents = std::atoi(rate.get().c_str());
  if (slash == std::string::npos || agents < 1) fail("--agent_removal_rate_limit must be <number of agents>/<duration>, such as 1/10mins");
  auto time = Duration::parse(rate.get().substr(slash + 1)).orExit("agent_removal_rate_limit");
  return std::make_shared<process::RateLimiter>(agents, time);
}

/** Without ZooKeeper, the master appoints itself leader. */
class SelfElectingContender : public mesos::master::contender::StandaloneMasterContender {
  StandaloneMasterDetector* detector;

 public:
  explicit SelfElectingContender(StandaloneMasterDetector* detector) : detector(detector) {}
  void initialize(const mesos::MasterInfo& self) override {
    StandaloneMasterContender::initialize(self);
    detector->appoint(self);
  }
};

int main(int argc, char** argv) {
  auto flags = new Flags();
  Settings settings(*flags, argc, argv, unsupportedFlags);
  auto authorizer = start(settings, argc, argv, "master", "mesos-master");
  auto zk = settings.find("ZK");
  auto timeout = settings.duration("ZK_SESSION_TIMEOUT");
  std::string realm = "mesos-master-readonly";
  MasterContender* contender;
  MasterDetector* detector;
  if (zk.isSome()) {
    contender = MasterContender::create(zk, {}, timeout).orExit("zk");
    detector = MasterDetector::create(zk, {}, timeout).orExit("zk");
  } else {
    auto self = new StandaloneMasterDetector();
    contender = new SelfElectingContender(self);
    detector = self;
  }
  auto registrar = new Registrar(*flags, new mesos::state::State(createStorage(settings, zk, timeout)), realm);
  auto master = new Master(new allocator::HierarchicalDRFAllocator(), registrar, new mesos::internal::Files(realm, authorizer),
                           contender, detector, authorizer, createLimiter(settings.find("AGENT_REMOVAL_RATE_LIMIT")), *flags);

  sem_init(&terminating, 0, 0);
  for (int signal : {SIGTERM, SIGINT}) std::signal(signal, [](int) { sem_post(&terminating); });
  auto pid = process::spawn(master, false);
  while (sem_wait(&terminating)) {}
  alarm(stepDownSeconds);
  // A running master aborts when it loses its candidacy, possibly before ZooKeeper has received the withdrawal.
  process::terminate(pid, true);
  process::wait(pid, Duration(-1000000000));
  delete contender;  // Withdraws from the election, so that failover need not wait for the session timeout.
  std::_Exit(EXIT_SUCCESS);
}
