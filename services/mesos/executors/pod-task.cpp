#include "pod-task.hpp"

#include <filesystem>

#include "docker-container.hpp"
#include "json.hpp"
#include "process-container.hpp"
#include "text.hpp"

namespace files = std::filesystem;

PodTask::PodTask(const mesos::Task& task, Place place, SandboxLog& output, SandboxLog& errors)
    : task(task), place(std::move(place)), output(output), errors(errors) {}

Running PodTask::start() {
  makeFolders();
  fetch();
  if (place.network) place.network->join();
  {
    std::lock_guard lock(mutex);
    if (stopped) throw TaskError("Killed before it was started");
    inside = task.container().mesos().has_image() ? container() : process();
  }
  Running running = inside->start();
  if (place.network) running.addresses = place.network->addresses();
  return running;
}

void PodTask::stop(Nanoseconds grace) {
  {
    std::lock_guard lock(mutex);
    stopped = true;
    if (!inside) return;
  }
  inside->stop(grace);
}

static bool isDockerVolume(const mesos::Volume& volume) { return volume.source().has_docker_volume(); }

/** Where on this machine a volume is. */
std::string PodTask::sourceOf(const mesos::Volume& volume) const {
  auto& source = volume.source();
  std::string path = source.has_sandbox_path() ? source.sandbox_path().path()
                     : source.has_host_path()  ? source.host_path().path()
                                               : volume.host_path();
  if (!source.has_sandbox_path() && startsWith(path, "/")) return path;
  bool isShared = source.sandbox_path().type() == mesos::Volume::SandboxPath::PARENT;
  return below(isShared ? place.sandbox : place.folder, path);
}

void PodTask::makeFolders() const {
  for (auto& volume : task.container().volumes()) {
    if (!isDockerVolume(volume) && volume.source().has_sandbox_path()) files::create_directories(sourceOf(volume));
    if (!startsWith(volume.container_path(), "/"))
      files::create_directories(below(place.folder, volume.container_path()));
  }
}

void PodTask::fetch() const {
  if (task.command().uris_size() == 0) return;
  auto truth = [](bool value) { return value ? "true" : "false"; };
  std::string items;
  for (auto& uri : task.command().uris()) {
    items += std::string(items.empty() ? "" : ",") + R"({"action":"BYPASS_CACHE","uri":{"value":)" +
             Json::quoted(uri.value()) + R"(,"executable":)" + truth(uri.executable()) + R"(,"extract":)" +
             truth(uri.extract()) +
             (uri.has_output_file() ? R"(,"output_file":)" + Json::quoted(uri.output_file()) : "") + "}}";
  }
  std::string user = task.command().has_user() ? R"(,"user":)" + Json::quoted(task.command().user()) : "";
  Child fetcher = {{place.programs + "/mesos-fetcher"}, ownEnvironment()};
  fetcher.environment["MESOS_FETCHER_INFO"] =
      R"({"sandbox_directory":)" + Json::quoted(place.folder) + user + R"(,"items":[)" + items + "]}";
  Outcome outcome = runChild(fetcher);
  if (!succeeded(outcome.status)) throw TaskError(trimmed(outcome.errors));
}

std::unique_ptr<Runnable> PodTask::container() {
  // The same task as the Docker containerizer would get it.
  mesos::Task wanted = task;
  auto& box = *wanted.mutable_container();
  auto& image = task.container().mesos().image();
  box.mutable_docker()->set_image(image.docker().name());
  auto addParameter = [&](const char* key, const std::string& value) {
    auto& parameter = *box.mutable_docker()->add_parameters();
    parameter.set_key(key);
    parameter.set_value(value);
  };
  if (!image.cached()) addParameter("pull", "always");
  if (task.command().has_user()) addParameter("user", task.command().user());
  for (auto& volume : *box.mutable_volumes()) {
    if (isDockerVolume(volume)) continue;
    std::string source = sourceOf(volume);
    volume.clear_source();
    volume.set_host_path(source);
  }
  DockerSettings settings;
  settings.name = place.containerName;
  settings.pod = place.pod;
  settings.sandbox = place.folder;
  // As upstream: credentials may come with the task's URIs.
  if (files::exists(place.folder + "/.docker/config.json")) settings.config = place.folder + "/.docker";
  settings.network = place.network ? place.network->name() : "host";
  settings.subject = "Command";
  return std::make_unique<DockerContainer>(wanted, settings, output, errors);
}

std::unique_ptr<Runnable> PodTask::process() {
  Child child = {{}, ownEnvironment()};
  child.environment["MESOS_SANDBOX"] = place.folder;
  child.directory = place.folder;
  child.user = task.command().user();
  child.networkOf = place.network ? place.network->join() : 0;
  for (auto& volume : task.container().volumes()) {
    const std::string& target = volume.container_path();
    if (isDockerVolume(volume)) throw TaskError("Volume " + target + ": Docker volumes need a container with an image");
    std::string seen = startsWith(target, "/") ? target : below(place.folder, target);
    child.mounts.push_back({sourceOf(volume), seen, volume.mode() == mesos::Volume::RO});
  }
  return std::make_unique<ProcessContainer>(task, child, output, errors);
}
