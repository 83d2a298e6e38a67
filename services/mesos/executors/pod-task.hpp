// A task of a pod: a Docker container if it has an image, otherwise a host process.
#pragma once
#include <memory>
#include <mutex>

#include "container.hpp"
#include "limits.hpp"
#include "pod-network.hpp"
#include "sandbox-log.hpp"

class PodTask : public Runnable {
 public:
  struct Context {
    std::string sandbox;        // shared by the pod's tasks
    std::string folder;         // the task's subfolder of the sandbox
    std::string pod;            // the pod's name
    std::string containerName;  // the task's Docker container
    std::string programs;       // the folder that contains the fetcher
    PodNetwork* network;        // null: the host network
    std::optional<ExecutorCgroups> cgroups;
    std::string cgroupName;     // the task's cgroup, if it has no image
  };

  /** @param output, errors receive the task's stdout and stderr */
  PodTask(const mesos::Task& task, Context context, SandboxLog& output, SandboxLog& errors);

  StartResult start() override;
  ExitResult wait() override { return runnable->wait(); }
  void stop(Nanoseconds grace) override;
  int execute(const mesos::Command& command, Clock::time_point deadline) override {
    return runnable->execute(command, deadline);
  }

 private:
  std::string sourceOf(const mesos::Volume& volume) const;
  void createFolders() const;
  void fetch() const;
  std::unique_ptr<Runnable> container();
  std::unique_ptr<Runnable> process();

  const mesos::Task task;
  const Context context;
  SandboxLog& output;
  SandboxLog& errors;
  std::mutex mutex;  // guards the two fields below, because `stop` can run during `start`
  bool stopped = false;
  std::unique_ptr<Runnable> runnable;
};
