#include "checks.hpp"

#include "text.hpp"

struct PeriodicCheck::State {
  Loop& loop;
  Runnable& task;
  pid_t networkOf;
  Probe probe;
  Timing timing;
  std::function<void(Result)> onResult;
};

PeriodicCheck::PeriodicCheck(Loop& loop, Runnable& task, pid_t networkOf, Probe probe, Timing timing,
                   std::function<void(Result)> onResult)
    : state(new State{loop, task, networkOf, std::move(probe), timing, std::move(onResult)}) {
  schedule(state, seconds(timing.delaySeconds));
}

void PeriodicCheck::schedule(std::shared_ptr<State> state, Nanoseconds delay) {
  // Callbacks hold a weak pointer, so destroying the PeriodicCheck stops the probes.
  state->loop.after(delay, [weak = std::weak_ptr(state)] {
    auto state = weak.lock();
    if (!state) return;
    auto run = [probe = state->probe, &task = state->task, networkOf = state->networkOf,
                     timeout = state->timing.timeoutSeconds] {
      return runProbe(probe, task, networkOf, timeout > 0 ? Clock::now() + seconds(timeout) : NEVER);
    };
    state->loop.background(run, [weak](Result result) {
      auto state = weak.lock();
      if (!state) return;
      state->onResult(result);
      schedule(state, seconds(state->timing.intervalSeconds));
    });
  });
}

HealthTracker::HealthTracker(const mesos::HealthCheck& check, Clock::time_point start)
    : graceEnd(start + seconds(check.grace_period_seconds())), maxFailures(check.consecutive_failures()) {}

HealthTracker::Verdict HealthTracker::record(bool healthy, Clock::time_point now) {
  if (healthy) {
    bool changed = !everHealthy || failures > 0;
    everHealthy = true;
    failures = 0;
    return changed ? Verdict::healthy : Verdict::unchanged;
  }
  if (!everHealthy && now <= graceEnd) return Verdict::unchanged;
  return ++failures >= maxFailures ? Verdict::fatal : Verdict::unhealthy;
}

mesos::CheckStatus checkStatus(const mesos::Check& check, std::optional<int> result) {
  mesos::CheckStatus status;
  status.set_type(check.type());
  if (check.type() == mesos::COMMAND) {
    auto field = status.mutable_command();
    if (result) field->set_exit_code(*result);
  } else if (check.type() == mesos::HTTP) {
    auto field = status.mutable_http();
    if (result) field->set_status_code(uint32_t(*result));
  } else {
    auto field = status.mutable_tcp();
    if (result) field->set_succeeded(*result == 1);
  }
  return status;
}
