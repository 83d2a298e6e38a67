// What a task runs in.
#pragma once
#include <stdexcept>
#include <string>
#include <vector>

#include "mesos.pb.h"
#include "socket.hpp"

/** Why a task does not run, in words for the framework. */
struct TaskError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Running {
  /** A process in the task's network, which checks join; 0: the executor's own network. */
  pid_t pid = 0;
  std::vector<std::string> addresses;
  /** Goes to the framework with the first TASK_RUNNING. */
  std::string data;
};

struct Ending {
  bool succeeded;
  std::string message;
  bool outOfMemory = false;
  /** Appended to the message when the task failed without being stopped. */
  std::string diagnosis = {};
};

/** A Docker container or a process. Its functions wait, so they are called on threads of their own. */
class Runnable {
 public:
  virtual ~Runnable() = default;

  /** @throws TaskError when the task can't run */
  virtual Running start() = 0;

  /** Waits for the end of what `start` has started. */
  virtual Ending wait() = 0;

  /** SIGTERM, and SIGKILL when that has not ended it within the grace. Before or during `start`: gives that up. */
  virtual void stop(Nanoseconds grace) = 0;

  /** Runs a check's command beside the task. @returns its exit status @throws std::runtime_error when there is none */
  virtual int execute(const mesos::Command& command, Clock::time_point deadline) = 0;
};
