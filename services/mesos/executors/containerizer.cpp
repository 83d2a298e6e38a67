// mesos-containerizer: launches a container of the Mesos containerizer, and stays to record its exit status.
// It also creates the container's cgroups, which needs root; the executor may run as another user.
// Loading libmesos takes 20 times as long as starting a plain process, so this program handles containers that need only
// a user, a working directory and an environment. It delegates all others to mesos-containerizer-library.
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <set>

#include "child.hpp"
#include "container-config.hpp"
#include "flags.hpp"
#include "json.hpp"
#include "limits.hpp"
#include "text.hpp"

namespace {

const std::set<std::string> PLAIN_FLAGS = {"launch_info", "pipe_read", "pipe_write", "runtime_directory"};
const std::set<std::string> PLAIN_INFO = {"command", "environment", "task_environment", "user", "working_directory"};
const std::string HOST_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

int statusFile = -1;
volatile sig_atomic_t container = 0;

/** Records the waitpid(2) status for the agent, and exits. Must be async-signal-safe. */
[[noreturn]] void exitWith(int status) {
  char digits[12], *start = digits + sizeof digits;
  unsigned rest = unsigned(status);
  do *--start = char('0' + rest % 10);
  while (rest /= 10);
  (void)!write(statusFile, start, size_t(digits + sizeof digits - start));
  _exit(status ? EXIT_FAILURE : EXIT_SUCCESS);
}

[[noreturn]] void fail(const std::string& reason) {
  std::cerr << reason << std::endl;
  exitWith(W_EXITCODE(EXIT_FAILURE, 0));
}

void forward(int signal) {
  if (!container) exitWith(W_EXITCODE(0, signal));
  kill(pid_t(container), signal);
}

/** The agent passes flags as environment variables, which other users cannot read. False flags are omitted. */
Flags launchFlags() {
  const std::string prefix = "MESOS_CONTAINERIZER_";
  Flags flags;
  for (auto& [variable, value] : ownEnvironment()) {
    if (!startsWith(variable, prefix) || value == "false") continue;
    std::string name = variable.substr(prefix.size());
    std::transform(name.begin(), name.end(), name.begin(), ::tolower);
    flags[name] = value;
  }
  return flags;
}

bool isPlain(const Flags& flags, const Json& info) {
  auto items = info.items();
  return std::all_of(flags.begin(), flags.end(), [](auto& flag) { return PLAIN_FLAGS.count(flag.first); }) &&
         std::all_of(items.begin(), items.end(), [](auto& item) { return PLAIN_INFO.count(item.first); }) &&
         info.has("/command/value") && info.items("/task_environment").empty();
}

/** Waits until the agent has checkpointed the container and moved it into its cgroups. */
void awaitAgent(const Flags& flags) {
  if (!flags.count("pipe_read")) return;
  close(std::stoi(flag(flags, "pipe_write")));
  int pipe = std::stoi(flag(flags, "pipe_read"));
  char go;
  ssize_t got;
  while ((got = read(pipe, &go, 1)) < 0 && errno == EINTR) {
  }
  if (got != 1) fail("The agent exited before it allowed this container to start");
  close(pipe);
}

/**
 * Moves this process into the container's cgroups, if the agent limits tasks.
 * @returns the cgroups for the container's program, where they differ from this process's
 */
Strings enterCgroups(std::filesystem::path runtimeFolder) {
  // A nested container's folder is <its parent's folder>/containers/<id>.
  bool isNested = false;
  for (; std::filesystem::exists(runtimeFolder / "../../config"); isNested = true)
    runtimeFolder = runtimeFolder.parent_path().parent_path();
  const auto config = readContainerConfig(runtimeFolder);
  if (isNested) {
    if (const auto parent = ExecutorCgroups::find(config.directory())) parent->add("sessions").join();
    return {};
  }
  const auto cgroups = ExecutorCgroups::enter(config.directory());
  if (!cgroups) return {};
  if (config.has_task_info()) {
    const TaskLimits limits(config.task_info());
    cgroups->top.setWeight(limits.cpus);
    const Cgroup task = cgroups->add(TASK_CGROUP, limits);
    if (config.has_user()) task.allowJoining(config.user());
    return {};
  }
  cgroups->top.setWeight(amountOf(config.resources(), "cpus"));
  // A custom executor gains and loses tasks without this program's knowledge, so it has no memory limit of its own.
  if (!isPod(config)) return cgroups->add(TASK_CGROUP).joinFiles();
  if (config.has_user()) cgroups->top.delegate(config.user());
  return {};
}

Child childOf(const Json& info) {
  Child child = {{}, info.has("/environment") ? Variables{{"PATH", HOST_PATH}} : ownEnvironment()};
  for (auto& [_, variable] : info.items("/environment/variables"))
    child.environment[variable.text("/name")] = variable.text("/value");
  child.directory = info.text("/working_directory");
  child.user = info.text("/user");
  child.input = 0;
  child.output = 1;
  child.errors = 2;
  child.ownSession = false;
  const std::string program = info.text("/command/value");
  if (info.flag("/command/shell", true)) {
    child.args = {"/bin/sh", "-c", program};
    return child;
  }
  // The program may be a file in the sandbox.
  const std::string fetched = child.directory + "/" + program;
  child.args = {program[0] != '/' && access(fetched.c_str(), X_OK) == 0 ? fetched : program};
  auto arguments = info.items("/command/arguments");
  for (size_t i = 1; i < arguments.size(); i++) child.args.push_back(arguments[i].second.text());
  return child;
}

}  // namespace

int main(int argc, char** argv) {
  const Flags flags = launchFlags();
  const Json info(flag(flags, "launch_info"));
  const bool isLaunch = argc == 2 && std::string(argv[1]) == "launch" && flags.count("runtime_directory");
  Strings cgroups;
  try {
    if (isLaunch) cgroups = enterCgroups(flag(flags, "runtime_directory"));
  } catch (const std::exception& error) {
    fail(error.what());
  }
  if (!isLaunch || !isPlain(flags, info)) {
    const std::string library = std::filesystem::read_symlink("/proc/self/exe").string() + "-library";
    execv(library.c_str(), argv);
    fail(library + " cannot be executed");
  }
  statusFile = open((flag(flags, "runtime_directory") + "/status").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  for (int signal = 1; signal < NSIG; signal++)
    if (signal != SIGCHLD) ::signal(signal, forward);
  awaitAgent(flags);
  close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
  try {
    Child child = childOf(info);
    child.cgroups = cgroups;
    container = startChild(child);
  } catch (const std::exception& error) {
    fail(error.what());
  }
  // Also reap the container's orphans, which are reparented to this process.
  int status = 0;
  for (pid_t ended = 0; ended != container;) ended = waitpid(-1, &status, 0);
  exitWith(status);
}
