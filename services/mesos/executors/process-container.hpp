// A task as a host process.
#pragma once
#include <condition_variable>
#include <future>
#include <mutex>

#include "cgroup.hpp"
#include "container.hpp"
#include "sandbox-log.hpp"

class ProcessContainer : public Runnable {
 public:
  /**
   * @param child everything except the command and output @param output, errors receive stdout and stderr
   * @param cgroup has the task's limits. Without one, only the command's process group counts as the task.
   */
  ProcessContainer(const mesos::Task& task, Child child, std::optional<Cgroup> cgroup, SandboxLog& output, SandboxLog& errors);

  StartResult start() override;
  ExitResult wait() override;
  void stop(Nanoseconds grace) override;
  int execute(const mesos::Command& command, Clock::time_point deadline) override;

 private:
  Child childFor(const mesos::Command& command) const;
  bool isRunning() const;
  void explainFailure(ExitResult& result) const;

  const mesos::Task task;
  const Child common;
  const std::optional<Cgroup> cgroup;
  SandboxLog& output;
  SandboxLog& errors;
  std::future<void> copying[2];
  std::mutex mutex;
  std::condition_variable changed;
  pid_t pid = 0;
  bool stopped = false, graceExpired = false, ended = false;
};
