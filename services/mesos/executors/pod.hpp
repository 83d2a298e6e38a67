// The tasks of a pod, which start and fail together.
#pragma once
#include <functional>
#include <list>
#include <memory>

#include "limits.hpp"
#include "pod-network.hpp"
#include "sandbox-log.hpp"
#include "task-run.hpp"

class Pod {
 public:
  struct Options {
    std::string sandbox;     // the executor's sandbox, with a subfolder for each task
    std::string programs;    // the folder that contains the fetcher
    std::string name;        // the prefix of the pod's Docker container names
    mesos::Network network;  // without a name: the first network that a task requests
    google::protobuf::RepeatedPtrField<mesos::Resource> resources;  // the executor's own
    Nanoseconds grace;
    bool announceKilling;
    std::function<void(const mesos::Status&)> report;
  };

  /** Must never be destroyed, because detached threads use it. */
  Pod(Loop& loop, Options options)
      : loop(loop), options(std::move(options)), cgroups(ExecutorCgroups::find(this->options.sandbox)) {}

  /** Starts the tasks of a group. When one fails or is killed, the others are killed. */
  void launch(const mesos::Event::TaskGroup& group);
  void kill(const std::string& taskId, const mesos::KillPolicy& policy);
  void killAll();
  bool hasEnded() const;

 private:
  struct Member {
    int group;
    std::unique_ptr<SandboxLog> output, errors;
    std::unique_ptr<TaskRun> run;
  };

  void launch(const mesos::Task& task, int group, const std::optional<int64_t>& sharedBytes);
  void updateWeight() const;
  void onStatus(int group, const mesos::Status& status);

  Loop& loop;
  const Options options;
  const std::optional<ExecutorCgroups> cgroups;
  std::list<Member> members;
  std::unique_ptr<PodNetwork> network;
  int groups = 0;
};
