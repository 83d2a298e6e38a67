// mesos-limits: does for the agent what the library's cgroups isolators would, on cgroup v1 and v2.
//   prepare <work folder>                               applies the DROVER_* variables that docs/design/mesos.md lists
//   sweep <work folder>                                 cleans up after executors that have exited
//   usage <container id> <runtime folder> <socket>      prints a container's statistics
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "limits.hpp"
#include "statistics.hpp"
#include "text.hpp"

namespace {

/** Each group of the machine's services has the weight of one CPU. */
constexpr double WEIGHT_OF_ALL_TASKS = 0.2;

/** The agent waits for this program, and a stuck file system must not make it wait for ever. */
constexpr unsigned HELPER_TIMEOUT_SECONDS = 30;

int64_t numberSetting(const char* name, int64_t fallback) {
  const std::string text = variable(name, std::to_string(fallback));
  if (text.empty() || text.size() > 9 || text.find_first_not_of("0123456789") != text.npos)
    throw std::runtime_error(std::string(name) + " must be a whole number, not '" + text + "'");
  return std::stoll(text);
}

/** Limits all tasks together, so that the machine's services keep their memory, processes and CPU time. */
void protectServices(const Cgroup& machine, const Cgroup& root) {
  root.setWeight(WEIGHT_OF_ALL_TASKS);
  int64_t processes = machine.processLimit().value_or(INT64_MAX);
  for (const char* file : {"/proc/sys/kernel/pid_max", "/proc/sys/kernel/threads-max"})
    processes = std::min<int64_t>(processes, std::stoll(fileContent(file)));
  root.setProcessLimit(processes / 4 * 3);
  // As in the agent's default offer, a small machine keeps half of its memory.
  const int64_t memory = std::min(machineMemoryBytes(), machine.memoryLimit().value_or(INT64_MAX));
  const int64_t reserved = std::min(numberSetting("DROVER_RESERVED_MEMORY_MB", 1024) << 20, memory / 2);
  // Below what the running tasks hold, cgroup v2 would accept the limit and kill some of them.
  const auto usage = root.usage();
  const int64_t held = usage.totalBytes - (usage.cacheBytes - usage.sharedBytes);
  if (const auto previous = root.memoryLimit(); previous && memory - reserved < std::min(*previous, held + held / 10)) {
    std::cerr << "The running tasks hold " << (held >> 20) << " MB, so their memory limit stays at " << (*previous >> 20)
              << " MB. Stop some, and restart the agent." << std::endl;
    return;
  }
  try {
    root.setMemoryLimit(memory - reserved);
  } catch (const std::exception& error) {
    // cgroup v1 refuses the limit if it cannot free enough of the file cache. The previous limit stays.
    if (!root.memoryLimit()) throw;
    std::cerr << error.what() << std::endl;
  }
}

void prepareLimits(const std::string& workDir) {
  LimitPolicy policy = {std::nullopt, numberSetting("DROVER_TASK_PROCESSES", 4096), variable("DROVER_ENFORCE_DISK") == "true"};
  if (const std::string name = variable("DROVER_TASK_CGROUP"); !name.empty()) {
    const Cgroup machine = Cgroup::machine();
    policy.root = machine.child(name);
    machine.enableControllers();
    policy.root->create();
    policy.root->enableControllers();
    protectServices(machine, *policy.root);
  }
  policy.save(workDir);
}

}  // namespace

extern "C" int limitsMain(int argc, char** argv) {
  alarm(HELPER_TIMEOUT_SECONDS);
  const Strings args(argv + 1, argv + argc);
  try {
    if (args.size() == 2 && args[0] == "prepare") {
      prepareLimits(args[1]);
    } else if (args.size() == 2 && args[0] == "sweep") {
      if (const auto root = LimitPolicy::load(args[1]).root) ExecutorCgroups::sweep(*root);
    } else if (args.size() == 4 && args[0] == "usage") {
      std::cout << containerStatistics(args[1], args[2], args[3]);
    } else {
      throw std::runtime_error("expected the command prepare, sweep or usage, with its arguments");
    }
  } catch (const std::exception& error) {
    std::cerr << "mesos-limits: " << error.what() << std::endl;
    return EXIT_FAILURE;
  }
  return EXIT_SUCCESS;
}
