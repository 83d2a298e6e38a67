// The life cycle of one task, from its launch to its terminal status.
#pragma once
#include <functional>
#include <memory>
#include <optional>

#include "checks.hpp"
#include "container.hpp"
#include "disk-watch.hpp"
#include "loop.hpp"

class TaskRun {
 public:
  struct Options {
    /** Whether the framework supports TASK_KILLING. */
    bool announceKilling;
    /** The default time between SIGTERM and SIGKILL. The task or the kill request may override it. */
    Nanoseconds grace;
    /** Receives each status update; the last one is terminal. */
    std::function<void(const mesos::Status&)> report;
    /** The task fails when it exceeds one. */
    std::vector<DiskQuota> diskQuotas = {};
  };

  /** Must never be destroyed, because detached threads use it. */
  TaskRun(Loop& loop, const mesos::Task& task, std::unique_ptr<Runnable> runnable, Options options);

  void start();

  /** Kills the task. Its terminal status is reported later. @param policy may be empty */
  void kill(const mesos::KillPolicy& policy = {});

  bool hasEnded() const { return ended; }

  const mesos::Task task;

 private:
  enum class StopReason { none, killed, unhealthy, timedOut, diskExceeded };

  void onStarted(const StartResult& running);
  void startChecks(pid_t networkOf);
  void onHealth(HealthTracker::Verdict verdict);
  void onDiskExceeded(const std::string& message);
  void requestStop(StopReason reason, Nanoseconds grace);
  void stop();
  void finish(const ExitResult& exitResult);
  /** A status update with the task's current health, check result and addresses. */
  mesos::Status status(mesos::State state) const;

  Loop& loop;
  const std::unique_ptr<Runnable> runnable;
  const Options options;
  std::unique_ptr<PeriodicCheck> healthChecks, checks;
  std::unique_ptr<HealthTracker> health;
  std::unique_ptr<DiskWatch> diskWatch;
  std::string diskMessage;
  std::optional<mesos::CheckStatus> checkResult;
  std::optional<bool> healthy;
  mesos::Status::ContainerStatus container;
  StopReason stopReason = StopReason::none;
  Nanoseconds grace;
  bool started = false, announced = false, ended = false;
};
