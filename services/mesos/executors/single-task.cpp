#include "single-task.hpp"

#include <malloc.h>
#include <signal.h>
#include <unistd.h>

#include <iostream>

#include "libprocess.hpp"
#include "limits.hpp"
#include "task-run.hpp"
#include "text.hpp"

void runSingleTask(const std::string& sandbox, const std::function<std::unique_ptr<Runnable>(const mesos::Task&)>& runnableFor) {
  // By default, each thread gets a malloc arena with 64 MB of address space and some resident pages.
  mallopt(M_ARENA_MAX, 1);
  signal(SIGPIPE, SIG_IGN);
  static Loop loop;
  static std::unique_ptr<LibprocessAgent> agent;
  static std::unique_ptr<TaskRun> run;
  const auto grace = parseDuration(variable("MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD"), std::chrono::seconds(5));
  const auto recoveryTimeout = parseDuration(variable("MESOS_RECOVERY_TIMEOUT"), std::chrono::minutes(15));

  LibprocessAgent::Handlers handlers;
  handlers.run = [&](const mesos::RunTaskMessage& message) {
    if (run) return;
    bool announceKilling = false;
    for (auto& capability : message.framework().capabilities())
      announceKilling |= capability.type() == mesos::Framework::Capability::TASK_KILLING_STATE;
    auto report = [&](const mesos::Status& status) {
      agent->report(status);
      // The agent may be down when the task exits. After its recovery timeout, no acknowledgement will come.
      if (run && run->hasEnded()) loop.after(recoveryTimeout, [] { _exit(0); });
    };
    TaskRun::Options options = {announceKilling, grace, report};
    if (LimitPolicy::ofSandbox(sandbox).enforcesDisk) options.diskQuotas = diskQuotasOf(message.task(), sandbox, sandbox);
    run = std::make_unique<TaskRun>(loop, message.task(), runnableFor(message.task()), options);
    run->start();
  };
  handlers.kill = [](const mesos::KillTaskMessage& message) {
    if (run) run->kill(message.kill_policy());
  };
  handlers.shutDown = [] {
    if (!run || run->hasEnded()) _exit(0);
    run->kill();
  };
  handlers.acknowledged = [] {
    if (run && run->hasEnded()) _exit(0);
  };
  agent = std::make_unique<LibprocessAgent>(loop, handlers);
  try {
    agent->registerExecutor();
  } catch (const std::exception& error) {
    std::cerr << "Failed to register with the agent: " << error.what() << std::endl;
    _exit(1);
  }
  loop.run();
}
