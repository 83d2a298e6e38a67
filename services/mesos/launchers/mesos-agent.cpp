// mesos-agent: an agent of Apache Mesos 1.11.0. Takes upstream's flags, as MESOS_NAME or --name=value.
#include <unistd.h>
#include <csignal>
#include <filesystem>
#include <sstream>
#include "../library/agent.hpp"
#include "start.hpp"
#include "task-limits.hpp"

using namespace mesos::internal::slave;
using mesos::internal::PendingFutureTracker;
using mesos::internal::PendingFutureTrackerProcess;
using mesos::master::detector::MasterDetector;
using mesos::slave::ContainerLogger;
namespace fs = std::filesystem;

static const std::string openExecutors = "executors are not authenticated, so allow only the cluster to reach the agent's port";
static const std::vector<UnsupportedFlag> unsupportedFlags = {
    {"CONTAINER_LOGGER", "", "executors rotate logs themselves, at CONTAINER_LOGGER_MAX_STDOUT_SIZE (default: 10MB)"},
    {"JWT_SECRET_KEY", "", openExecutors},
    {"AUTHENTICATE_HTTP_EXECUTORS", "false", openExecutors},
    {"HTTP_EXECUTOR_DOMAIN_SOCKETS", "false", "executors connect to the agent over TCP"},
    {"CSI_PLUGIN_CONFIG_DIR", "", "use a Docker volume driver instead"},
    {"DOCKER_MESOS_IMAGE", "", "run the agent directly on the machine, so that tasks survive its restart"},
    {"SYSTEMD_ENABLE_SUPPORT", "false", "set KillMode=process in the agent's unit, so that tasks survive its restart"},
    {"AGENT_SUBSYSTEMS", "", "use the agent's systemd unit for accounting and limits"},
};

/** Sets the defaults that depend on the install location and the machine. Explicit flags override them. */
static void setDefaults() {
  setenv("MESOS_LAUNCHER_DIR", (fs::read_symlink("/proc/self/exe").parent_path() / "libexec").c_str(), 0);
  setenv("MESOS_SYSTEMD_ENABLE_SUPPORT", "false", 0);
  // The linux launcher needs cgroup v1, which newer machines lack.
  if (!fs::exists("/sys/fs/cgroup/freezer")) setenv("MESOS_LAUNCHER", "posix", 0);
}

/** The registry credentials for `docker pull`. The object's layout is opaque, so it must not be copied. */
static const Option<JSON::Object>& dockerConfig(const Settings& settings) {
  auto text = settings.find("DOCKER_CONFIG");
  auto config = text.isSome() ? new Try<JSON::Object>(flags::parse<JSON::Object>(text.get())) : new Try<JSON::Object>();
  return config->value;
}

/** Replaces Containerizer::create, which fails on machines that have only cgroup v2. */
static Containerizer* createContainerizer(const Settings& settings, const Flags& flags, GarbageCollector* garbage,
                                          VolumeGidManager* groups, PendingFutureTracker* tracker) {
  if (settings["ISOLATION"].find("gpu/") != std::string::npos)
    fail("--isolation=gpu/nvidia is not supported: pass the devices with a Docker parameter");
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
      fail("--containerizers accepts `docker` and `mesos`, not `" + name + "`");
    }
  }
  return new MeasuringContainerizer(all, settings);
}

int main(int argc, char** argv) {
  setDefaults();
  auto flags = new Flags();
  Settings settings(*flags, argc, argv, unsupportedFlags);
  std::string id = process::ID::generate("slave");
  auto authorizer = start(settings, argc, argv, id, "mesos-agent");

  auto master = settings.find("MASTER");
  if (!master.isSome()) fail("--master is required: zk://host:port,…/path, or host:port of a single master");
  startTaskLimits(settings);
  auto detector = MasterDetector::create(master, {}, settings.duration("ZK_SESSION_TIMEOUT")).orExit("master");
  auto garbage = new GarbageCollector(settings["WORK_DIR"]);
  auto groups = settings.find("VOLUME_GID_RANGE").isSome() ? VolumeGidManager::create(*flags).orExit("volume_gid_range") : nullptr;
  auto trackerProcess = new PendingFutureTrackerProcess();
  process::spawn(trackerProcess, false);
  auto tracker = new PendingFutureTracker{process::Owned<PendingFutureTrackerProcess>(trackerProcess)};
  auto agent = new Slave(id, acceptingHardLimits(*flags, settings, argc, argv), detector,
                         createContainerizer(settings, *flags, garbage, groups, tracker),
                         new mesos::internal::Files(std::string("mesos-agent-readonly"), authorizer), garbage,
                         new TaskStatusUpdateManager(*flags),
                         mesos::slave::ResourceEstimator::create({}).orExit("resource_estimator"),
                         mesos::slave::QoSController::create({}).orExit("qos_controller"), nullptr,
                         groups, tracker, {}, {}, authorizer);

  // Tasks keep running, and the next agent recovers them. PID 1 in a container has no default signal handlers.
  for (int signal : {SIGTERM, SIGINT}) std::signal(signal, [](int) { _exit(EXIT_SUCCESS); });
  process::wait(process::spawn(agent, false), Duration(-1000000000));
  // The master shut this agent down and will not readmit it, so the next start must register with a new id.
  std::error_code ignored;
  std::filesystem::remove(settings["WORK_DIR"] + "/meta/slaves/latest", ignored);
  std::_Exit(EXIT_SUCCESS);
}
