#include "task-run.hpp"

#include "status.hpp"
#include "text.hpp"

TaskRun::TaskRun(Loop& loop, const mesos::Task& task, std::unique_ptr<Runnable> runnable, Options options)
    : task(task), loop(loop), runnable(std::move(runnable)), options(std::move(options)), grace(this->options.grace) {
  if (task.kill_policy().has_grace_period()) grace = nanoseconds(task.kill_policy().grace_period().nanoseconds());
  if (task.has_check()) checkResult = checkStatus(task.check(), std::nullopt);
}

void TaskRun::start() {
  struct LaunchResult {
    StartResult running;
    std::string error;
  };
  options.report(status(mesos::STARTING));
  auto launch = [this]() -> LaunchResult {
    try {
      // Reject invalid checks before anything runs.
      if (task.has_health_check()) probeOf(task.health_check());
      if (task.has_check()) probeOf(task.check());
      return {runnable->start(), ""};
    } catch (const std::exception& error) {
      return {{}, *error.what() ? error.what() : "The task could not be started"};
    }
  };
  loop.background(launch, [this](const LaunchResult& result) {
    if (result.error.empty())
      onStarted(result.running);
    else
      finish({false, result.error});
  });
}

void TaskRun::onStarted(const StartResult& running) {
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
  loop.background([this] { return runnable->wait(); }, [this](const ExitResult& exitResult) { finish(exitResult); });
  if (stopReason != StopReason::none) return stop();
  auto update = status(mesos::RUNNING);
  if (!running.data.empty()) update.set_data(running.data);
  options.report(update);
  startChecks(running.pid);
  if (!options.diskQuotas.empty())
    diskWatch = std::make_unique<DiskWatch>(
        options.diskQuotas, [this](const std::string& message) { loop.post([this, message] { onDiskExceeded(message); }); });
  if (task.has_max_completion_time())
    loop.after(nanoseconds(task.max_completion_time().nanoseconds()), [this] { requestStop(StopReason::timedOut, Nanoseconds(0)); });
}

void TaskRun::startChecks(pid_t networkOf) {
  if (task.has_health_check()) {
    auto& check = task.health_check();
    Probe probe = probeOf(check);
    health = std::make_unique<HealthTracker>(check, Clock::now());
    healthChecks = std::make_unique<PeriodicCheck>(
        loop, *runnable, networkOf, probe,
        PeriodicCheck::Timing{check.delay_seconds(), check.interval_seconds(), check.timeout_seconds()},
        [this, probe](PeriodicCheck::Result probeResult) { onHealth(health->record(isHealthy(probe, probeResult), Clock::now())); });
  }
  if (task.has_check()) {
    auto& check = task.check();
    checks = std::make_unique<PeriodicCheck>(
        loop, *runnable, networkOf, probeOf(check),
        PeriodicCheck::Timing{check.delay_seconds(), check.interval_seconds(), check.timeout_seconds()},
        [this](PeriodicCheck::Result probeResult) {
          auto result = checkStatus(task.check(), probeResult);
          if (result.SerializeAsString() == checkResult->SerializeAsString()) return;
          checkResult = result;
          auto update = status(mesos::RUNNING);
          update.set_reason(mesos::Status::TASK_CHECK_STATUS_UPDATED);
          options.report(update);
        });
  }
}

void TaskRun::onHealth(HealthTracker::Verdict verdict) {
  if (verdict == HealthTracker::Verdict::unchanged) return;
  healthy = verdict == HealthTracker::Verdict::healthy;
  auto update = status(mesos::RUNNING);
  update.set_reason(mesos::Status::TASK_HEALTH_CHECK_STATUS_UPDATED);
  options.report(update);
  if (verdict == HealthTracker::Verdict::fatal) requestStop(StopReason::unhealthy, grace);
}

void TaskRun::onDiskExceeded(const std::string& message) {
  diskMessage = message;
  // During a grace period, the task could fill the disk.
  requestStop(StopReason::diskExceeded, Nanoseconds(0));
}

void TaskRun::kill(const mesos::KillPolicy& policy) {
  requestStop(StopReason::killed, policy.has_grace_period() ? nanoseconds(policy.grace_period().nanoseconds()) : grace);
}

void TaskRun::requestStop(StopReason reason, Nanoseconds newGrace) {
  if (ended) return;
  if (stopReason == StopReason::none) stopReason = reason;
  grace = newGrace;
  stop();
}

void TaskRun::stop() {
  healthChecks.reset();
  checks.reset();
  const bool endsAsKilled = stopReason == StopReason::killed || stopReason == StopReason::unhealthy;
  if (started && !announced && options.announceKilling && endsAsKilled) {
    announced = true;
    options.report(status(mesos::KILLING));
  }
  loop.background([this, gracePeriod = grace] { return runnable->stop(gracePeriod), 0; }, [](int) {});
}

void TaskRun::finish(const ExitResult& exitResult) {
  healthChecks.reset();
  checks.reset();
  diskWatch.reset();
  ended = true;
  // The stop reason outranks the exit status: a task that exits 0 on SIGTERM has not finished its work.
  auto state = mesos::FAILED;
  if (stopReason == StopReason::killed || stopReason == StopReason::unhealthy)
    state = mesos::KILLED;
  else if (stopReason == StopReason::none && exitResult.succeeded)
    state = mesos::FINISHED;
  auto update = status(state);
  bool failedByItself = stopReason == StopReason::none && !exitResult.succeeded;
  update.set_message(validUtf8(failedByItself ? exitResult.message + exitResult.diagnosis : exitResult.message));
  if (stopReason == StopReason::unhealthy) update.set_healthy(false);
  if (stopReason == StopReason::timedOut) {
    update.set_reason(mesos::Status::MAX_COMPLETION_TIME_REACHED);
  } else if (stopReason == StopReason::diskExceeded) {
    update.set_reason(mesos::Status::CONTAINER_LIMITATION_DISK);
    update.set_message(validUtf8(diskMessage));
  } else if (exitResult.outOfMemory && state == mesos::FAILED) {
    update.set_reason(mesos::Status::CONTAINER_LIMITATION_MEMORY);
  }
  options.report(update);
}

mesos::Status TaskRun::status(mesos::State state) const {
  auto result = newStatus(task, state);
  if (healthy && state == mesos::RUNNING) result.set_healthy(*healthy);
  if (checkResult) *result.mutable_check_status() = *checkResult;
  if (container.network_infos_size() > 0) *result.mutable_container_status() = container;
  return result;
}
