// Repeats a question to a task and tells what is new about the answers.
#pragma once
#include <functional>
#include <memory>

#include "loop.hpp"
#include "probe.hpp"

/** Asks after a delay, and again an interval after each answer, for as long as it lives. */
class Repeated {
 public:
  using Answer = std::optional<int>;

  struct Times {
    double delaySeconds, intervalSeconds, timeoutSeconds;
  };

  /** @param task outlives this @param networkOf a process in the task's network, 0 for the executor's own */
  Repeated(Loop& loop, Runnable& task, pid_t networkOf, Probe probe, Times times, std::function<void(Answer)> onAnswer);

 private:
  struct State;
  static void askAfter(std::shared_ptr<State> state, Nanoseconds delay);
  std::shared_ptr<State> state;
};

/**
 * Upstream's rule of health: failures do not count within the grace period after the start as long as the task has
 * never been healthy; after that each is told, and too many in a row end the task.
 */
class HealthRule {
 public:
  enum class Verdict { nothingNew, healthy, unhealthy, lethal };

  HealthRule(const mesos::HealthCheck& check, Clock::time_point start);
  Verdict note(bool healthy, Clock::time_point now);

 private:
  const Clock::time_point graceEnd;
  const uint32_t maxFailures;
  uint32_t failures = 0;
  bool everHealthy = false;
};

/** The result of a check as its framework sees it: empty below its type when there is none. */
mesos::CheckStatus checkStatus(const mesos::Check& check, std::optional<int> result);
