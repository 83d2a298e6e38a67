// mesos-agent: an agent of Apache Mesos 1.11.0. Takes upstream's flags, as MESOS_NAME or --name=value.
#include <unistd.h>
#include <csignal>
#include <filesystem>
#include <sstream>
#include "../library/agent.hpp"
#include "start.hpp"

using namespace mesos::internal::slave;
using mesos::internal::PendingFutureTracker;
using mesos::internal::PendingFutureTrackerProcess;
using mesos::master::detector::MasterDetector;
using mesos::slave::ContainerLogger;
namespace fs = std::filesystem;

static const std::string openExecutors = "executors are not authenticated: let nobody but the cluster reach the agent's port";
static const std::vector<Refusal> refusals = {
    {"CONTAINER_LOGGER", "", "executors keep logs small themselves, as CONTAINER_LOGGER_MAX_STDOUT_SIZE says, 10MB if it doesn't"},
    {"JWT_SECRET_KEY", "", openExecutors},
    {"AUTHENTICATE_HTTP_EXECUTORS", "false", openExecutors},
    {"HTTP_EXECUTOR_DOMAIN_SOCKETS", "false", "executors reach the agent by TCP"},
    {"CSI_PLUGIN_CONFIG_DIR", "", "name volumes of a Docker volume driver in tasks"},
    {"DOCKER_MESOS_IMAGE", "", "run the agent on the machine itself, where its tasks outlive it"},
    {"SYSTEMD_ENABLE_SUPPORT", "false", "have KillMode=process in the agent's unit, so that its tasks outlive a restart"},
    {"AGENT_SUBSYSTEMS", "", "the service manager's unit is what accounts for and limits the agent"},
};

/** Defaults that depend on where the programs are and on the machine; whoever sets the flags, overrides them. */
static void setDefaults() {
  setenv("MESOS_LAUNCHER_DIR", (fs::read_symlink("/proc/self/exe").parent_path() / "libexec").c_str(), 0);
  setenv("MESOS_SYSTEMD_ENABLE_SUPPORT", "false", 0);
  // The other launcher needs the first version of control groups, which newer machines lack.
  if (!fs::exists("/sys/fs/cgroup/freezer")) setenv("MESOS_LAUNCHER", "posix", 0);
}

/** What `docker pull` shows to image registries. It can't be copied, as only the library knows its insides. */
static const Option<JSON::Object>& dockerConfig(const Settings& settings) {
  auto text = settings.find("DOCKER_CONFIG");
  auto config = text.isSome() ? new Try<JSON::Object>(flags::parse<JSON::Object>(text.get())) : new Try<JSON::Object>();
  return config->value;
}

/**
 * Put together here: the library's own way refuses machines that have only the second version of control groups.
 */
static Containerizer* makeContainerizer(const Settings& settings, const Flags& flags, GarbageCollector* garbage,
                                        VolumeGidManager* groups, PendingFutureTracker* tracker) {
  if (settings["ISOLATION"].find("gpu/") != std::string::npos)
    fail("--isolation=gpu/nvidia is not supported: give containers the devices by a parameter of Docker's");
  auto fetcher = new Fetcher(flags);
  auto secrets = mesos::SecretResolver::create({}).orExit("secret_resolver");
  std::vector<Containerizer*> all;
  std::istringstream names(settings["CONTAINERIZERS"]);
  for (std::string name; std::getline(names, name, ',');) {
    if (name == "mesos") {
      all.push_back(MesosContainerizer::create(flags, false, fetcher, garbage, secrets, {}, groups, tracker, nullptr).orExit(name));
    } else if (name == "docker") {
      auto docker = Docker::create(settings["DOCKER"], settings["DOCKER_SOCKET"], false, dockerConfig(settings)).orExit(name);
      auto logger = ContainerLogger::create({}).orExit(name);
      all.push_back(new DockerContainerizer(flags, fetcher, process::Owned<ContainerLogger>(logger),
                                            process::Shared<Docker>(docker.get()), {}));
    } else {
      fail("--containerizers may name `docker` and `mesos`, not `" + name + "`");
    }
  }
  return ComposingContainerizer::create(all).orExit("containerizers");
}

int main(int argc, char** argv) {
  setDefaults();
  auto flags = new Flags();
  Settings settings(*flags, argc, argv, refusals);
  std::string id = process::ID::generate("slave");
  auto authorizer = start(settings, argc, argv, id, "mesos-agent");

  auto master = settings.find("MASTER");
  if (!master.isSome()) fail("--master is needed: zk://host:port,…/path, or host:port of a single master");
  auto detector = MasterDetector::create(master, {}, settings.duration("ZK_SESSION_TIMEOUT")).orExit("master");
  auto garbage = new GarbageCollector(settings["WORK_DIR"]);
  auto groups = settings.find("VOLUME_GID_RANGE").isSome() ? VolumeGidManager::create(*flags).orExit("volume_gid_range") : nullptr;
  auto trackerProcess = new PendingFutureTrackerProcess();
  process::spawn(trackerProcess, false);
  auto tracker = new PendingFutureTracker{process::Owned<PendingFutureTrackerProcess>(trackerProcess)};
  auto agent = new Slave(id, *flags, detector, makeContainerizer(settings, *flags, garbage, groups, tracker),
                         new mesos::internal::Files(std::string("mesos-agent-readonly"), authorizer), garbage,
                         new TaskStatusUpdateManager(*flags),
                         mesos::slave::ResourceEstimator::create({}).orExit("resource_estimator"),
                         mesos::slave::QoSController::create({}).orExit("qos_controller"), nullptr,
                         groups, tracker, {}, {}, authorizer);

  // Its tasks go on, and the next agent finds them. As a container's first process it would not end by itself.
  for (int signal : {SIGTERM, SIGINT}) std::signal(signal, [](int) { _exit(EXIT_SUCCESS); });
  process::wait(process::spawn(agent, false), Duration(-1000000000));
  // The master has told it to end, and will not have it back. What starts next on this folder is another agent.
  std::error_code ignored;
  std::filesystem::remove(settings["WORK_DIR"] + "/meta/slaves/latest", ignored);
  std::_Exit(EXIT_SUCCESS);
}
