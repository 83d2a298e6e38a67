// Periodic checks of a task.
#pragma once
#include <functional>
#include <memory>

#include "loop.hpp"
#include "probe.hpp"

/** Probes a task after an initial delay, then one interval after each result, until it is destroyed. */
class PeriodicCheck {
 public:
  using Result = std::optional<int>;

  struct Timing {
    double delaySeconds, intervalSeconds, timeoutSeconds;
  };

  /** @param task must outlive this object @param networkOf a process in the task's network namespace; 0: the executor's */
  PeriodicCheck(Loop& loop, Runnable& task, pid_t networkOf, Probe probe, Timing timing, std::function<void(Result)> onResult);

 private:
  struct State;
  static void schedule(std::shared_ptr<State> state, Nanoseconds delay);
  std::shared_ptr<State> state;
};

/**
 * Upstream's health policy. Failures during the grace period are ignored until the task has been healthy once.
 * Later failures are reported, and too many consecutive ones kill the task.
 */
class HealthTracker {
 public:
  enum class Verdict { unchanged, healthy, unhealthy, fatal };

  HealthTracker(const mesos::HealthCheck& check, Clock::time_point start);
  Verdict record(bool healthy, Clock::time_point now);

 private:
  const Clock::time_point graceEnd;
  const uint32_t maxFailures;
  uint32_t failures = 0;
  bool everHealthy = false;
};

/** Builds the status that the framework receives. Without a result, the field for the check's type is empty. */
mesos::CheckStatus checkStatus(const mesos::Check& check, std::optional<int> result);
