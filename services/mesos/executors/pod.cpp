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
  // Shared volumes may take the disk space of the whole pod, if each of its tasks declares some.
  std::optional<int64_t> sharedBytes = sandboxBytesOf(options.resources).value_or(0);
  for (auto& task : group.tasks()) {
    const auto bytes = sandboxBytesOf(task.resources());
    sharedBytes = bytes && sharedBytes ? std::optional(*bytes + *sharedBytes) : std::nullopt;
  }
  for (auto& task : group.tasks()) launch(task, groups, sharedBytes);
  updateWeight();
}

/** A pod weighs as much as its running tasks would on their own. */
void Pod::updateWeight() const {
  double cpus = 0;
  for (auto& member : members)
    if (!member.run->hasEnded()) cpus += TaskLimits(member.run->task).cpus;
  if (cgroups && cpus > 0) cgroups->top.setWeight(cpus);
}

/** The quotas of a task's own folder and of the volumes that it shares with the pod's other tasks. */
static std::vector<DiskQuota> podQuotasOf(const mesos::Task& task, const PodTask::Context& context,
                                          const std::optional<int64_t>& sharedBytes) {
  auto quotas = diskQuotasOf(task, context.folder, context.sandbox);
  for (auto& volume : task.container().volumes()) {
    auto& shared = volume.source().sandbox_path();
    if (shared.type() != mesos::Volume::SandboxPath::PARENT || volume.mode() != mesos::Volume::RW) continue;
    const std::string folder = pathUnder(context.sandbox, shared.path());
    // A persistent volume has its own size.
    if (!std::filesystem::is_symlink(folder)) quotas.push_back({folder, sharedBytes, volume.container_path()});
  }
  return quotas;
}

static std::unique_ptr<SandboxLog> openLog(const std::string& folder, const char* stream, const mesos::Task& task) {
  int file = open((folder + "/" + stream).c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  return std::make_unique<SandboxLog>(file, folder, stream, variablesOf(task.command()), task.task_id().value());
}

void Pod::launch(const mesos::Task& task, int group, const std::optional<int64_t>& sharedBytes) {
  auto report = [this, group](const mesos::Status& status) { onStatus(group, status); };
  try {
    PodTask::Context context = {options.sandbox,  options.sandbox + "/tasks/" + task.task_id().value(),
                                options.name,     options.name + "-" + std::to_string(members.size()),
                                options.programs, network.get(),
                                cgroups,          TASK_CGROUP + "-" + std::to_string(members.size())};
    std::filesystem::create_directories(context.folder);
    auto output = openLog(context.folder, "stdout", task);
    auto errors = openLog(context.folder, "stderr", task);
    auto runnable = std::make_unique<PodTask>(task, context, *output, *errors);
    TaskRun::Options runOptions = {options.announceKilling, options.grace, report};
    if (LimitPolicy::ofSandbox(options.sandbox).enforcesDisk) runOptions.diskQuotas = podQuotasOf(task, context, sharedBytes);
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
  if (!isTerminal(status.state())) return;
  if (status.state() == mesos::FINISHED) return updateWeight();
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
