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
  /** @param output, errors take what the task prints */
  DockerContainer(const mesos::Task& task, DockerSettings settings, SandboxLog& output, SandboxLog& errors);

  Running start() override;
  Ending wait() override;
  void stop(Nanoseconds grace) override;
  int execute(const mesos::Command& command, Clock::time_point deadline) override;

 private:
  /** `docker create` makes the container, so that every parameter of an app means what it means there. */
  void create(const Words& secretMounts);
  /** Copies what the container prints, from now on. */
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
  std::mutex mutex;  // of the two below, which `stop` needs while `start` still runs
  bool stopped = false;
  pid_t creating = 0;
};
