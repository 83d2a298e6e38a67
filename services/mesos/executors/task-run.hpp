// One task, from its launch to its last status.
#pragma once
#include <functional>
#include <memory>
#include <optional>

#include "checks.hpp"
#include "container.hpp"
#include "loop.hpp"

class TaskRun {
 public:
  struct Options {
    /** True when the framework knows TASK_KILLING. */
    bool announceKilling;
    /** Between SIGTERM and SIGKILL when neither the task nor its killer say. */
    Nanoseconds grace;
    /** Takes each status; the last one is terminal. */
    std::function<void(const mesos::Status&)> report;
  };

  /** Lives until the process ends: its threads use it. */
  TaskRun(Loop& loop, const mesos::Task& task, std::unique_ptr<Runnable> runnable, Options options);

  void start();

  /** Ends the task; its last status follows. @param policy may be empty */
  void kill(const mesos::KillPolicy& policy = {});

  bool hasEnded() const { return ended; }

  const mesos::Task task;

 private:
  enum class Cause { none, killed, unhealthy, overdue };

  void enter(const Running& running);
  void startChecks(pid_t networkOf);
  void onHealth(HealthRule::Verdict verdict);
  void end(Cause why, Nanoseconds grace);
  void stop();
  void finish(const Ending& ending);
  /** A status with all that is known about the running task. */
  mesos::Status status(mesos::State state) const;

  Loop& loop;
  const std::unique_ptr<Runnable> runnable;
  const Options options;
  std::unique_ptr<Repeated> healthChecks, checks;
  std::unique_ptr<HealthRule> health;
  std::optional<mesos::CheckStatus> checkResult;
  std::optional<bool> healthy;
  mesos::Status::ContainerStatus container;
  Cause cause = Cause::none;
  Nanoseconds grace;
  bool started = false, announced = false, ended = false;
};
