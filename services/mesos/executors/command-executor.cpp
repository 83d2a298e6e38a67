// mesos-executor: runs a task without an image. The Mesos containerizer starts it in the task's sandbox, as the task's
// user and with the task's limits.
#include <unistd.h>

#include "process-container.hpp"
#include "single-task.hpp"
#include "text.hpp"

extern "C" int commandExecutorMain() {
  runSingleTask([](const mesos::Task& task) -> std::unique_ptr<Runnable> {
    const std::string sandbox = variable("MESOS_SANDBOX", ".");
    Child child;
    child.environment = ownEnvironment();
    Variables variables = child.environment;
    for (auto& entry : task.command().environment().variables()) variables[entry.name()] = entry.value();
    static SandboxLog output(1, sandbox, "stdout", variables, task.task_id().value());
    static SandboxLog errors(2, sandbox, "stderr", variables, task.task_id().value());
    return std::make_unique<ProcessContainer>(task, child, output, errors);
  });
}
