// mesos-executor: runs a task without an image. The Mesos containerizer starts it in the task's sandbox, as the task's
// user, and has created the task's cgroup.
#include <filesystem>

#include "limits.hpp"
#include "process-container.hpp"
#include "single-task.hpp"
#include "text.hpp"

extern "C" int commandExecutorMain() {
  // The task can override the variables that name the sandbox, but not the working directory.
  const std::string sandbox = std::filesystem::current_path();
  runSingleTask(sandbox, [&](const mesos::Task& task) -> std::unique_ptr<Runnable> {
    Child child;
    child.environment = ownEnvironment();
    Variables variables = child.environment;
    for (auto& entry : task.command().environment().variables()) variables[entry.name()] = entry.value();
    static SandboxLog output(1, sandbox, "stdout", variables, task.task_id().value());
    static SandboxLog errors(2, sandbox, "stderr", variables, task.task_id().value());
    const auto cgroups = ExecutorCgroups::find(sandbox);
    const auto cgroup = cgroups ? std::optional(cgroups->top.child(TASK_CGROUP)) : std::nullopt;
    return std::make_unique<ProcessContainer>(task, child, cgroup, output, errors);
  });
}
