// mesos-docker-executor: runs a task with a Docker image, for the agent's Docker containerizer.
#include <iostream>

#include "docker-container.hpp"
#include "flags.hpp"
#include "json.hpp"
#include "single-task.hpp"
#include "text.hpp"

extern "C" int dockerExecutorMain(int argc, char** argv) {
  // This process inherits the task's variables, and a PATH meant for the image may not include the Docker CLI.
  setenv("PATH", (variable("PATH") + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin").c_str(), 1);
  const Flags flags = readFlags(argc, argv);
  DockerSettings settings;
  settings.program = flag(flags, "docker", settings.program);
  settings.socket = flag(flags, "docker_socket", settings.socket);
  settings.name = flag(flags, "container");
  settings.sandbox = flag(flags, "sandbox_directory");
  settings.mapped = flag(flags, "mapped_directory", settings.mapped);
  settings.hardCpuLimit = flag(flags, "cgroups_enable_cfs") == "true";
  settings.defaultDns = flag(flags, "default_container_dns");
  for (auto& [name, value] : Json(flag(flags, "task_environment")).items()) settings.environment[name] = value.text();

  try {
    settings.cgroups = ExecutorCgroups::enter(settings.sandbox);
  } catch (const std::exception& error) {
    std::cerr << error.what() << std::endl;
    return EXIT_FAILURE;
  }

  runSingleTask(settings.sandbox, [&](const mesos::Task& task) -> std::unique_ptr<Runnable> {
    if (settings.cgroups) settings.cgroups->top.setWeight(TaskLimits(task).cpus);
    Variables variables = settings.environment;
    for (auto& entry : task.command().environment().variables()) variables[entry.name()] = entry.value();
    static SandboxLog output(1, settings.sandbox, "stdout", variables, task.task_id().value());
    static SandboxLog errors(2, settings.sandbox, "stderr", variables, task.task_id().value());
    return std::make_unique<DockerContainer>(task, settings, output, errors);
  });
}
