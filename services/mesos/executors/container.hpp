// The interface between an executor and a task's container or process.
#pragma once
#include <stdexcept>
#include <string>
#include <vector>

#include "mesos.pb.h"
#include "socket.hpp"

/** A launch failure. The message is sent to the framework. */
struct TaskError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct StartResult {
  /** A process whose network namespace checks join; 0: the executor's own namespace. */
  pid_t pid = 0;
  std::vector<std::string> addresses;
  /** Sent to the framework with the first TASK_RUNNING. */
  std::string data;
};

struct ExitResult {
  bool succeeded;
  std::string message;
  bool outOfMemory = false;
  /** Appended to the message when the task failed without being stopped. */
  std::string diagnosis = {};
};

/** The end of a diagnosis about memory. @param bytes 0: no limit */
inline std::string memoryLimitNote(int64_t bytes) {
  return bytes > 0 ? " (memory limit: " + std::to_string(bytes >> 20) + " MB)" : "";
}

/** The diagnosis of a task that was killed for lack of memory before it reached a limit of its own. */
constexpr char SLAVE_OUT_OF_MEMORY[] = ": out of memory (the slave's memory limit for all tasks together, not the task's own)";

/** A Docker container or a process. Its methods block, so they are called on background threads. */
class Runnable {
 public:
  virtual ~Runnable() = default;

  /** @throws TaskError when the task can't run */
  virtual StartResult start() = 0;

  /** Waits for the started task to exit. */
  virtual ExitResult wait() = 0;

  /** Sends SIGTERM, then SIGKILL after the grace period. Before or during `start`, it cancels the launch. */
  virtual void stop(Nanoseconds grace) = 0;

  /** Runs a check command in the task's context. @returns its exit code @throws std::runtime_error when it has none */
  virtual int execute(const mesos::Command& command, Clock::time_point deadline) = 0;
};
