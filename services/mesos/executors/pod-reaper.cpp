#include "pod-reaper.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "child.hpp"
#include "docker-engine.hpp"
#include "json.hpp"
#include "limits.hpp"
#include "text.hpp"

using namespace std::chrono_literals;

/**
 * The `cgroup.procs` file of the root cgroup in each v1 hierarchy that this process belongs to. The agent never kills a
 * v2 cgroup, and in a container the root of that hierarchy accepts no processes.
 */
static Strings rootCgroups() {
  Strings result;
  std::ifstream own("/proc/self/cgroup");
  for (std::string line; std::getline(own, line);) {
    // "4:cpu,cpuacct:/path", "1:name=systemd:/…"; version 2: "0::/…"
    size_t from = line.find(':') + 1, end = line.find(':', from);
    std::string name = line.substr(from, end - from);
    if (name.empty()) continue;
    if (name.compare(0, 5, "name=") == 0) name.erase(0, 5);
    std::string file = "/sys/fs/cgroup/" + name + "/cgroup.procs";
    if (access(file.c_str(), W_OK) == 0) result.push_back(file);
  }
  return result;
}

std::string podName(const std::string& sandbox) { return "pod-" + std::filesystem::path(sandbox).filename().string(); }

std::string podContainersPath(const std::string& pod) {
  return "/containers/json?all=1&filters=%7B%22label%22%3A%5B%22mesos.pod%3D" + pod + "%22%5D%7D";
}

void startReaper(const std::string& pod) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC)) throw std::runtime_error("cannot create a pipe for the pod's reaper");
  Child child = {{std::filesystem::read_symlink("/proc/self/exe"), "--reap=" + pod}, ownEnvironment()};
  child.input = ends[0];
  child.cgroups = rootCgroups();
  awaitChild(startChild(child));
  close(ends[0]);  // The write end stays open until this process exits.
}

void reapPod(const std::string& pod) {
  // The agent kills an executor with all its descendants. Fork again so that the reaper is not one of them.
  if (fork() != 0) return;
  char ignored;
  while (read(0, &ignored, 1) > 0) {
  }
  // The reaper may be unable to leave the executor's cgroup, and the sweep spares the pod for as long as it is there.
  if (const auto cgroups = ExecutorCgroups::find(variable("MESOS_DIRECTORY", ".")))
    for (auto& group : cgroups->top.children())
      if (startsWith(group.path, cgroups->top.child(TASK_CGROUP).path)) group.kill();
  const DockerEngine engine(DOCKER_SOCKET);
  // Docker may be down, or still creating a container when the executor exits.
  for (int emptyPolls = 0, tries = 0; emptyPolls < 2 && tries < 600; tries++) {
    auto response = engine.request("GET", podContainersPath(pod));
    auto containers = Json(response.body).items();
    for (auto& [index, container] : containers)
      engine.request("DELETE", "/containers/" + container.text("/Id") + "?force=1&v=1");
    emptyPolls = response.status() == 200 && containers.empty() ? emptyPolls + 1 : 0;
    std::this_thread::sleep_for(1s);
  }
}
