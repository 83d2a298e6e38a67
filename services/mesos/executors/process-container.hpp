// A task as a host process.
#pragma once
#include <condition_variable>
#include <future>
#include <mutex>

#include "child.hpp"
#include "container.hpp"
#include "sandbox-log.hpp"

class ProcessContainer : public Runnable {
 public:
  /** @param child everything except the command and output @param output, errors receive stdout and stderr */
  ProcessContainer(const mesos::Task& task, Child child, SandboxLog& output, SandboxLog& errors);

  StartResult start() override;
  ExitResult wait() override;
  void stop(Nanoseconds grace) override;
  int execute(const mesos::Command& command, Clock::time_point deadline) override;

 private:
  Child childFor(const mesos::Command& command) const;

  const mesos::Task task;
  const Child common;
  SandboxLog& output;
  SandboxLog& errors;
  std::future<void> copying[2];
  std::mutex mutex;
  std::condition_variable changed;
  pid_t pid = 0;
  bool stopped = false, graceExpired = false, ended = false;
};
