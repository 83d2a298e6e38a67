// The tasks of a pod, which live and die together.
#pragma once
#include <functional>
#include <list>
#include <memory>

#include "pod-network.hpp"
#include "sandbox-log.hpp"
#include "task-run.hpp"

class Pod {
 public:
  struct Options {
    std::string sandbox;     // of the executor: each task has a folder below it
    std::string programs;    // folder of the fetcher
    std::string name;        // what the names of its Docker containers begin with
    mesos::Network network;  // without a name: as its first task says
    Nanoseconds grace;
    bool announceKilling;
    std::function<void(const mesos::Status&)> report;
  };

  /** Lives until the process ends: its threads use it. */
  Pod(Loop& loop, Options options) : loop(loop), options(std::move(options)) {}

  /** Starts the tasks of a group: when one of them ends other than well, the rest of them is killed. */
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

  void launch(const mesos::Task& task, int group);
  void onStatus(int group, const mesos::Status& status);

  Loop& loop;
  const Options options;
  std::list<Member> members;
  std::unique_ptr<PodNetwork> network;
  int groups = 0;
};
