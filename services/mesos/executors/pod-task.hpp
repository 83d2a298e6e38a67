// A task of a pod: a Docker container when it has an image, else a process of the machine.
#pragma once
#include <memory>
#include <mutex>

#include "container.hpp"
#include "pod-network.hpp"
#include "sandbox-log.hpp"

class PodTask : public Runnable {
 public:
  struct Place {
    std::string sandbox;        // shared by the pod's tasks
    std::string folder;         // the task's own below it
    std::string pod;            // name of the pod
    std::string containerName;  // of its Docker container
    std::string programs;       // folder of the fetcher
    PodNetwork* network;        // null: the machine's
  };

  /** @param output, errors take what it prints */
  PodTask(const mesos::Task& task, Place place, SandboxLog& output, SandboxLog& errors);

  Running start() override;
  Ending wait() override { return inside->wait(); }
  void stop(Nanoseconds grace) override;
  int execute(const mesos::Command& command, Clock::time_point deadline) override {
    return inside->execute(command, deadline);
  }

 private:
  std::string sourceOf(const mesos::Volume& volume) const;
  void makeFolders() const;
  void fetch() const;
  std::unique_ptr<Runnable> container();
  std::unique_ptr<Runnable> process();

  const mesos::Task task;
  const Place place;
  SandboxLog& output;
  SandboxLog& errors;
  std::mutex mutex;  // of the two below, which `stop` needs while `start` still prepares
  bool stopped = false;
  std::unique_ptr<Runnable> inside;
};
