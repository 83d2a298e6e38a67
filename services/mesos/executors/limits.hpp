// The limits of tasks, and the tree of cgroups that enforces them. docs/design/isolation.md shows the tree.
#pragma once
#include <optional>

#include "cgroup.hpp"
#include "mesos.pb.h"

/** What a task requests, and its hard limits. */
struct TaskLimits {
  explicit TaskLimits(const mesos::Task& task);

  double cpus;
  int64_t memoryBytes;
  /** Empty: unlimited. */
  std::optional<double> cpuLimit;
  std::optional<int64_t> memoryLimitBytes;

  /** When all tasks together run out of memory, the kernel first kills those that may use more than they requested. */
  int oomScoreAdjustment() const;
};

/** The sum of the resources with that name. */
double amountOf(const google::protobuf::RepeatedPtrField<mesos::Resource>& resources, const std::string& name);

/** What an agent enforces. It is a file in the agent's work folder, because a task can override environment variables. */
struct LimitPolicy {
  /** The root of the tree. Empty: tasks get no cgroups. */
  std::optional<Cgroup> root;
  /** The process limit of each task. */
  int64_t processes = 0;
  bool enforcesDisk = false;

  static LimitPolicy load(const std::string& workDir);
  /** The policy of the agent that owns an executor's sandbox. */
  static LimitPolicy ofSandbox(const std::string& sandbox);
  void save(const std::string& workDir) const;
};

/** The subtree of one executor. */
class ExecutorCgroups {
 public:
  /** Creates the subtree of the executor with this sandbox, and moves this process into it. @returns none without limits */
  static std::optional<ExecutorCgroups> enter(const std::string& sandbox);
  /** The existing subtree of the executor with this sandbox. */
  static std::optional<ExecutorCgroups> find(const std::string& sandbox);

  /** Kills the processes that dead executors have left behind, and deletes their subtrees. */
  static void sweep(const Cgroup& root);

  /** Creates a cgroup with the process limit. */
  Cgroup add(const std::string& name) const;
  /** Creates a task's cgroup. */
  Cgroup add(const std::string& name, const TaskLimits& limits) const;

  Cgroup top;
  int64_t processLimit;
};

/** The cgroup of an executor's only task. */
const std::string TASK_CGROUP = "task";

int64_t machineMemoryBytes();
