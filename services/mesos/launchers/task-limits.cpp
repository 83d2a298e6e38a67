#include "task-limits.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <optional>
#include <sstream>
#include <thread>

using mesos::ResourceStatistics;
using mesos::internal::slave::Flags;

static constexpr auto SWEEP_INTERVAL = std::chrono::seconds(5);
static const Duration LIBRARY_TIMEOUT(5'000'000'000);

static bool usesCgroups() { return getenv("DROVER_TASK_CGROUP"); }

static std::string programOf(const Settings& settings) { return settings["LAUNCHER_DIR"] + "/mesos-limits"; }

/** Runs a program, whose errors go to the agent's log. @returns its output, or none if it failed */
static std::optional<std::string> outputOf(std::vector<std::string> args) {
  std::vector<char*> argv;
  for (auto& arg : args) argv.push_back(arg.data());
  argv.push_back(nullptr);
  int ends[2];
  if (pipe2(ends, O_CLOEXEC)) return std::nullopt;
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  pid_t pid;
  const bool isStarted = posix_spawn(&pid, argv[0], &actions, nullptr, argv.data(), environ) == 0;
  posix_spawn_file_actions_destroy(&actions);
  close(ends[1]);
  std::string output;
  char chunk[4096];
  for (ssize_t got; (got = TEMP_FAILURE_RETRY(read(ends[0], chunk, sizeof chunk))) > 0;) output.append(chunk, size_t(got));
  close(ends[0]);
  int status = -1;
  if (isStarted) TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
  return status == 0 ? std::optional(output) : std::nullopt;
}

void startTaskLimits(const Settings& settings) {
  const std::string program = programOf(settings), workDir = settings["WORK_DIR"];
  if (!outputOf({program, "prepare", workDir}) && usesCgroups())
    fail("cannot limit tasks, which needs the cgroup controllers cpu, memory and pids: enable them, or set drover:taskLimits.enabled to false");
  if (!usesCgroups()) return;
  std::thread([=] {
    for (;; std::this_thread::sleep_for(SWEEP_INTERVAL)) outputOf({program, "sweep", workDir});
  }).detach();
}

const Flags& acceptingHardLimits(const Flags& flags, const Settings& settings, int argc, char** argv) {
  if (!usesCgroups()) return flags;
  const std::string isolation = "--isolation=" + settings["ISOLATION"] + ",cgroups/cpu,cgroups/mem";
  std::vector<const char*> args(argv, argv + argc);
  args.push_back(isolation.c_str());
  auto changed = new Flags();
  changed->load(std::string("MESOS_"), int(args.size()), args.data(), false, true).orExit("isolation");
  return *changed;
}

MeasuringContainerizer::MeasuringContainerizer(const std::vector<mesos::internal::slave::Containerizer*>& all, const Settings& settings)
    : ComposingContainerizer(all),
      program(programOf(settings)),
      runtimeDir(settings["RUNTIME_DIR"]),
      dockerSocket(settings["DOCKER_SOCKET"]) {}

process::Future<ResourceStatistics> MeasuringContainerizer::usage(const mesos::ContainerID& id) {
  std::ostringstream name;
  name << id;
  auto library = ComposingContainerizer::usage(id);
  auto result = process::Future<ResourceStatistics>::pending();
  // The caller is the agent's actor, which must not wait for Docker or for a disk.
  auto measure = [this, library, result, name = name.str()]() mutable {
    const std::string own = outputOf({program, "usage", name, runtimeDir, dockerSocket}).value_or("");
    const bool hasLibrary = library.await(LIBRARY_TIMEOUT) && library.isReady();
    ResourceStatistics statistics;
    if (hasLibrary) statistics.MergeFrom(library.get());
    auto message = reinterpret_cast<google::protobuf::Message*>(&statistics);
    if ((!own.empty() && google::protobuf::TextFormat::MergeFromString(own, message)) || hasLibrary)
      result.set(statistics);
    else
      result.fail("Container " + name + " is not running");
  };
  try {
    std::thread(measure).detach();
  } catch (const std::system_error& error) {
    result.fail(error.what());
  }
  return result;
}
