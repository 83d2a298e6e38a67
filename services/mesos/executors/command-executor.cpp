// mesos-executor: runs a task without an image, for the agent's Mesos containerizer, which has put this process into
// the task's sandbox, as the task's user, and limits it.
#include <unistd.h>

#include "process-container.hpp"
#include "single-task.hpp"
#include "text.hpp"

int main() {
  runSingleTask([](const mesos::Task& task) -> std::unique_ptr<Runnable> {
    const std::string sandbox = variable("MESOS_SANDBOX", ".");
    Child child;
    child.environment = ownEnvironment();
    Variables variables = child.environment;
    for (auto& entry : task.command().environment().variables()) variables[entry.name()] = entry.value();
    static SandboxLog output(1, sandbox + "/stdout", maxLogBytes(variables, "STDOUT"));
    static SandboxLog errors(2, sandbox + "/stderr", maxLogBytes(variables, "STDERR"));
    return std::make_unique<ProcessContainer>(task, child, output, errors);
  });
}
