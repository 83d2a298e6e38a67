#include "pod.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "docker-options.hpp"
#include "pod-task.hpp"
#include "status.hpp"

/** The network that the pod's tasks request. Its name is empty for the host network. */
static mesos::Network networkOf(const mesos::Event::TaskGroup& group) {
  for (auto& task : group.tasks())
    for (auto& network : task.container().network_infos())
      if (!network.name().empty()) return network;
  return {};
}

void Pod::launch(const mesos::Event::TaskGroup& group) {
  groups++;
  auto requested = options.network.name().empty() ? networkOf(group) : options.network;
  if (!network && !requested.name().empty())
    network = std::make_unique<PodNetwork>(requested, options.programs + "/pod-network.tar", options.name);
  for (auto& task : group.tasks()) launch(task, groups);
}

static std::unique_ptr<SandboxLog> openLog(const std::string& folder, const char* stream, const mesos::Task& task) {
  int file = open((folder + "/" + stream).c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  return std::make_unique<SandboxLog>(file, folder, stream, variablesOf(task.command()), task.task_id().value());
}

void Pod::launch(const mesos::Task& task, int group) {
  auto report = [this, group](const mesos::Status& status) { onStatus(group, status); };
  try {
    PodTask::Context context = {options.sandbox,  options.sandbox + "/tasks/" + task.task_id().value(),
                                options.name,     options.name + "-" + std::to_string(members.size()),
                                options.programs, network.get()};
    std::filesystem::create_directories(context.folder);
    auto output = openLog(context.folder, "stdout", task);
    auto errors = openLog(context.folder, "stderr", task);
    auto runnable = std::make_unique<PodTask>(task, context, *output, *errors);
    TaskRun::Options runOptions = {options.announceKilling, options.grace, report};
    auto run = std::make_unique<TaskRun>(loop, task, std::move(runnable), runOptions);
    members.push_back({group, std::move(output), std::move(errors), std::move(run)});
    members.back().run->start();
  } catch (const std::exception& error) {
    auto status = newStatus(task, mesos::FAILED);
    status.set_message(error.what());
    report(status);
  }
}

void Pod::onStatus(int group, const mesos::Status& status) {
  options.report(status);
  if (!isTerminal(status.state()) || status.state() == mesos::FINISHED) return;
  for (auto& member : members)
    if (member.group == group) member.run->kill();
}

void Pod::kill(const std::string& taskId, const mesos::KillPolicy& policy) {
  for (auto& member : members)
    if (member.run->task.task_id().value() == taskId) member.run->kill(policy);
}

void Pod::killAll() {
  for (auto& member : members) member.run->kill();
}

bool Pod::hasEnded() const {
  return std::all_of(members.begin(), members.end(), [](auto& member) { return member.run->hasEnded(); });
}
