// A task as a Docker container.
#pragma once
#include <future>
#include <mutex>

#include "container.hpp"
#include "docker-engine.hpp"
#include "docker-options.hpp"
#include "sandbox-log.hpp"

class DockerContainer : public Runnable {
 public:
  /** @param output, errors receive the task's stdout and stderr */
  DockerContainer(const mesos::Task& task, DockerSettings settings, SandboxLog& output, SandboxLog& errors);

  StartResult start() override;
  ExitResult wait() override;
  void stop(Nanoseconds grace) override;
  int execute(const mesos::Command& command, Clock::time_point deadline) override;

 private:
  /** Uses the Docker CLI, so that an app's parameters mean exactly what they mean to `docker create`. */
  void create(const Strings& secretMounts);
  /** Starts copying the container's output to the sandbox. */
  void setWeight() const;
  void followOutput();
  void copy(http::Connection& stream);

  const mesos::Task task;
  const DockerSettings settings;
  const DockerEngine engine;
  SandboxLog& output;
  SandboxLog& errors;
  std::string id;
  bool hasTerminal = false;
  std::future<void> copying;
  std::mutex mutex;  // guards the two fields below, because `stop` can run during `start`
  bool stopped = false;
  pid_t creating = 0;
};
