#include "pod-task.hpp"

#include <filesystem>

#include "docker-container.hpp"
#include "json.hpp"
#include "process-container.hpp"
#include "text.hpp"

namespace files = std::filesystem;

PodTask::PodTask(const mesos::Task& task, Context context, SandboxLog& output, SandboxLog& errors)
    : task(task), context(std::move(context)), output(output), errors(errors) {}

StartResult PodTask::start() {
  createFolders();
  fetch();
  if (context.network) context.network->join();
  {
    std::lock_guard lock(mutex);
    if (stopped) throw TaskError("Killed before it was started");
    runnable = task.container().mesos().has_image() ? container() : process();
  }
  StartResult running = runnable->start();
  if (context.network) running.addresses = context.network->addresses();
  return running;
}

void PodTask::stop(Nanoseconds grace) {
  {
    std::lock_guard lock(mutex);
    stopped = true;
    if (!runnable) return;
  }
  runnable->stop(grace);
}

static bool isDockerVolume(const mesos::Volume& volume) { return volume.source().has_docker_volume(); }

/** A volume's path on the host. */
std::string PodTask::sourceOf(const mesos::Volume& volume) const {
  auto& source = volume.source();
  std::string path = source.has_sandbox_path() ? source.sandbox_path().path()
                     : source.has_host_path()  ? source.host_path().path()
                                               : volume.host_path();
  if (!source.has_sandbox_path() && startsWith(path, "/")) return path;
  bool isShared = source.sandbox_path().type() == mesos::Volume::SandboxPath::PARENT;
  return pathUnder(isShared ? context.sandbox : context.folder, path);
}

void PodTask::createFolders() const {
  for (auto& volume : task.container().volumes()) {
    if (!isDockerVolume(volume) && volume.source().has_sandbox_path()) files::create_directories(sourceOf(volume));
    if (!startsWith(volume.container_path(), "/"))
      files::create_directories(pathUnder(context.folder, volume.container_path()));
  }
}

void PodTask::fetch() const {
  if (task.command().uris_size() == 0) return;
  auto boolean = [](bool value) { return value ? "true" : "false"; };
  std::string items;
  for (auto& uri : task.command().uris()) {
    items += std::string(items.empty() ? "" : ",") + R"({"action":"BYPASS_CACHE","uri":{"value":)" +
             Json::quoted(uri.value()) + R"(,"executable":)" + boolean(uri.executable()) + R"(,"extract":)" +
             boolean(uri.extract()) +
             (uri.has_output_file() ? R"(,"output_file":)" + Json::quoted(uri.output_file()) : "") + "}}";
  }
  std::string user = task.command().has_user() ? R"(,"user":)" + Json::quoted(task.command().user()) : "";
  Child fetcher = {{context.programs + "/mesos-fetcher"}, ownEnvironment()};
  fetcher.environment["MESOS_FETCHER_INFO"] =
      R"({"sandbox_directory":)" + Json::quoted(context.folder) + user + R"(,"items":[)" + items + "]}";
  ChildResult result = runChild(fetcher);
  if (!succeeded(result.status)) throw TaskError(trimmed(result.errors));
}

std::unique_ptr<Runnable> PodTask::container() {
  // Convert the task to the form that the Docker containerizer would receive.
  mesos::Task dockerTask = task;
  auto& info = *dockerTask.mutable_container();
  auto& image = task.container().mesos().image();
  info.mutable_docker()->set_image(image.docker().name());
  auto addParameter = [&](const char* key, const std::string& value) {
    auto& parameter = *info.mutable_docker()->add_parameters();
    parameter.set_key(key);
    parameter.set_value(value);
  };
  if (!image.cached()) addParameter("pull", "always");
  if (task.command().has_user()) addParameter("user", task.command().user());
  // Here the value is the program and the arguments start with its name. Docker would pass both to the entrypoint.
  if (auto& command = *dockerTask.mutable_command(); !command.shell() && command.has_value()) {
    addParameter("entrypoint", command.value());
    command.clear_value();
    if (command.arguments_size() > 0) command.mutable_arguments()->DeleteSubrange(0, 1);
  }
  for (auto& volume : *info.mutable_volumes()) {
    if (isDockerVolume(volume)) continue;
    std::string source = sourceOf(volume);
    volume.clear_source();
    volume.set_host_path(source);
  }
  DockerSettings settings;
  settings.name = context.containerName;
  settings.pod = context.pod;
  settings.sandbox = context.folder;
  // As in upstream, registry credentials may be fetched with the task's URIs. They replace the cluster's.
  std::error_code unreadable;
  for (const std::string& folder : {std::string("/etc/drover/registry-logins"), context.folder + "/.docker"})
    if (files::exists(folder + "/config.json", unreadable)) settings.config = folder;
  settings.network = context.network ? context.network->name() : "host";
  settings.subject = "Command";
  settings.cgroups = context.cgroups;
  return std::make_unique<DockerContainer>(dockerTask, settings, output, errors);
}

std::unique_ptr<Runnable> PodTask::process() {
  Child child = {{}, ownEnvironment()};
  child.environment["MESOS_SANDBOX"] = context.folder;
  child.directory = context.folder;
  child.user = task.command().user();
  child.networkOf = context.network ? context.network->join() : 0;
  for (auto& volume : task.container().volumes()) {
    const std::string& target = volume.container_path();
    if (isDockerVolume(volume)) throw TaskError("Volume " + target + ": Docker volumes need a container with an image");
    std::string mountPoint = startsWith(target, "/") ? target : pathUnder(context.folder, target);
    child.mounts.push_back({sourceOf(volume), mountPoint, volume.mode() == mesos::Volume::RO});
  }
  const auto cgroup = context.cgroups ? std::optional(context.cgroups->add(context.cgroupName, TaskLimits(task))) : std::nullopt;
  return std::make_unique<ProcessContainer>(task, child, cgroup, output, errors);
}
