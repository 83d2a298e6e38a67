#include "checks.hpp"

#include "text.hpp"

struct Repeated::State {
  Loop& loop;
  Runnable& task;
  pid_t networkOf;
  Probe probe;
  Times times;
  std::function<void(Answer)> onAnswer;
};

Repeated::Repeated(Loop& loop, Runnable& task, pid_t networkOf, Probe probe, Times times,
                   std::function<void(Answer)> onAnswer)
    : state(new State{loop, task, networkOf, std::move(probe), times, std::move(onAnswer)}) {
  askAfter(state, seconds(times.delaySeconds));
}

void Repeated::askAfter(std::shared_ptr<State> state, Nanoseconds delay) {
  // Whoever waits holds the state weakly: the end of its owner is the end of the questions.
  state->loop.after(delay, [weak = std::weak_ptr(state)] {
    auto state = weak.lock();
    if (!state) return;
    auto question = [probe = state->probe, &task = state->task, networkOf = state->networkOf,
                     limit = state->times.timeoutSeconds] {
      return ask(probe, task, networkOf, limit > 0 ? Clock::now() + seconds(limit) : NEVER);
    };
    state->loop.background(question, [weak](Answer answer) {
      auto state = weak.lock();
      if (!state) return;
      state->onAnswer(answer);
      askAfter(state, seconds(state->times.intervalSeconds));
    });
  });
}

HealthRule::HealthRule(const mesos::HealthCheck& check, Clock::time_point start)
    : graceEnd(start + seconds(check.grace_period_seconds())), maxFailures(check.consecutive_failures()) {}

HealthRule::Verdict HealthRule::note(bool healthy, Clock::time_point now) {
  if (healthy) {
    bool isNews = !everHealthy || failures > 0;
    everHealthy = true;
    failures = 0;
    return isNews ? Verdict::healthy : Verdict::nothingNew;
  }
  if (!everHealthy && now <= graceEnd) return Verdict::nothingNew;
  return ++failures >= maxFailures ? Verdict::lethal : Verdict::unhealthy;
}

mesos::CheckStatus checkStatus(const mesos::Check& check, std::optional<int> result) {
  mesos::CheckStatus status;
  status.set_type(check.type());
  if (check.type() == mesos::COMMAND) {
    auto part = status.mutable_command();
    if (result) part->set_exit_code(*result);
  } else if (check.type() == mesos::HTTP) {
    auto part = status.mutable_http();
    if (result) part->set_status_code(uint32_t(*result));
  } else {
    auto part = status.mutable_tcp();
    if (result) part->set_succeeded(*result == 1);
  }
  return status;
}
