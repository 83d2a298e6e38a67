#include "task-run.hpp"

#include "status.hpp"
#include "text.hpp"

TaskRun::TaskRun(Loop& loop, const mesos::Task& task, std::unique_ptr<Runnable> runnable, Options options)
    : task(task), loop(loop), runnable(std::move(runnable)), options(std::move(options)), grace(this->options.grace) {
  if (task.kill_policy().has_grace_period()) grace = nanoseconds(task.kill_policy().grace_period().nanoseconds());
  if (task.has_check()) checkResult = checkStatus(task.check(), std::nullopt);
}

void TaskRun::start() {
  struct Outcome {
    Running running;
    std::string problem;
  };
  options.report(status(mesos::STARTING));
  auto launch = [this]() -> Outcome {
    try {
      // Refused before anything runs.
      if (task.has_health_check()) probeOf(task.health_check());
      if (task.has_check()) probeOf(task.check());
      return {runnable->start(), ""};
    } catch (const std::exception& error) {
      return {{}, *error.what() ? error.what() : "The task could not be started"};
    }
  };
  loop.background(launch, [this](const Outcome& outcome) {
    if (outcome.problem.empty())
      enter(outcome.running);
    else
      finish({false, outcome.problem});
  });
}

void TaskRun::enter(const Running& running) {
  started = true;
  if (!running.addresses.empty()) {
    auto& network = *container.add_network_infos();
    if (task.container().network_infos_size() > 0) network.set_name(task.container().network_infos(0).name());
    for (auto& address : running.addresses) {
      auto& entry = *network.add_ip_addresses();
      entry.set_protocol(address.find(':') == address.npos ? mesos::Network::IPV4 : mesos::Network::IPV6);
      entry.set_ip_address(address);
    }
  }
  loop.background([this] { return runnable->wait(); }, [this](const Ending& ending) { finish(ending); });
  if (cause != Cause::none) return stop();
  auto update = status(mesos::RUNNING);
  if (!running.data.empty()) update.set_data(running.data);
  options.report(update);
  startChecks(running.pid);
  if (task.has_max_completion_time())
    loop.after(nanoseconds(task.max_completion_time().nanoseconds()), [this] { end(Cause::overdue, Nanoseconds(0)); });
}

void TaskRun::startChecks(pid_t networkOf) {
  if (task.has_health_check()) {
    auto& check = task.health_check();
    Probe probe = probeOf(check);
    health = std::make_unique<HealthRule>(check, Clock::now());
    healthChecks = std::make_unique<Repeated>(
        loop, *runnable, networkOf, probe,
        Repeated::Times{check.delay_seconds(), check.interval_seconds(), check.timeout_seconds()},
        [this, probe](Repeated::Answer answer) { onHealth(health->note(isHealthy(probe, answer), Clock::now())); });
  }
  if (task.has_check()) {
    auto& check = task.check();
    checks = std::make_unique<Repeated>(
        loop, *runnable, networkOf, probeOf(check),
        Repeated::Times{check.delay_seconds(), check.interval_seconds(), check.timeout_seconds()},
        [this](Repeated::Answer answer) {
          auto result = checkStatus(task.check(), answer);
          if (result.SerializeAsString() == checkResult->SerializeAsString()) return;
          checkResult = result;
          auto update = status(mesos::RUNNING);
          update.set_reason(mesos::Status::TASK_CHECK_STATUS_UPDATED);
          options.report(update);
        });
  }
}

void TaskRun::onHealth(HealthRule::Verdict verdict) {
  if (verdict == HealthRule::Verdict::nothingNew) return;
  healthy = verdict == HealthRule::Verdict::healthy;
  auto update = status(mesos::RUNNING);
  update.set_reason(mesos::Status::TASK_HEALTH_CHECK_STATUS_UPDATED);
  options.report(update);
  if (verdict == HealthRule::Verdict::lethal) end(Cause::unhealthy, grace);
}

void TaskRun::kill(const mesos::KillPolicy& policy) {
  end(Cause::killed, policy.has_grace_period() ? nanoseconds(policy.grace_period().nanoseconds()) : grace);
}

void TaskRun::end(Cause why, Nanoseconds newGrace) {
  if (ended) return;
  if (cause == Cause::none) cause = why;
  grace = newGrace;
  stop();
}

void TaskRun::stop() {
  healthChecks.reset();
  checks.reset();
  if (started && !announced && options.announceKilling && cause != Cause::overdue) {
    announced = true;
    options.report(status(mesos::KILLING));
  }
  loop.background([this, limit = grace] { return runnable->stop(limit), 0; }, [](int) {});
}

void TaskRun::finish(const Ending& ending) {
  healthChecks.reset();
  checks.reset();
  ended = true;
  // The cause outranks the exit status: a task that exits 0 on SIGTERM has not finished its work.
  auto state = mesos::FAILED;
  if (cause == Cause::killed || cause == Cause::unhealthy)
    state = mesos::KILLED;
  else if (cause == Cause::none && ending.succeeded)
    state = mesos::FINISHED;
  auto update = status(state);
  bool failedByItself = cause == Cause::none && !ending.succeeded;
  update.set_message(readable(failedByItself ? ending.message + ending.diagnosis : ending.message));
  if (cause == Cause::unhealthy) update.set_healthy(false);
  if (cause == Cause::overdue)
    update.set_reason(mesos::Status::MAX_COMPLETION_TIME_REACHED);
  else if (ending.outOfMemory && state == mesos::FAILED)
    update.set_reason(mesos::Status::CONTAINER_LIMITATION_MEMORY);
  options.report(update);
}

mesos::Status TaskRun::status(mesos::State state) const {
  auto result = newStatus(task, state);
  if (healthy && state == mesos::RUNNING) result.set_healthy(*healthy);
  if (checkResult) *result.mutable_check_status() = *checkResult;
  if (container.network_infos_size() > 0) *result.mutable_container_status() = container;
  return result;
}
