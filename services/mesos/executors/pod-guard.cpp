#include "pod-guard.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "child.hpp"
#include "docker-engine.hpp"
#include "json.hpp"

using namespace std::chrono_literals;

/** Of the control groups at the top of the machine's tree, one of each hierarchy that this process is in. */
static Words topGroups() {
  Words result;
  std::ifstream own("/proc/self/cgroup");
  for (std::string line; std::getline(own, line);) {
    // "4:cpu,cpuacct:/mesos/…", "1:name=systemd:/…"; version 2: "0::/…"
    size_t from = line.find(':') + 1, end = line.find(':', from);
    std::string name = line.substr(from, end - from);
    if (name.compare(0, 5, "name=") == 0) name.erase(0, 5);
    std::string file = "/sys/fs/cgroup/" + name + "/cgroup.procs";
    if (access(file.c_str(), W_OK) == 0) result.push_back(file);
  }
  return result;
}

void startGuard(const std::string& pod) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC)) throw std::runtime_error("no pipe for the guard of the pod");
  Child child = {{std::filesystem::read_symlink("/proc/self/exe"), "--guard=" + pod}, ownEnvironment()};
  child.input = ends[0];
  child.groups = topGroups();
  awaitChild(startChild(child));
  close(ends[0]);  // The other end stays open for as long as this process lives.
}

void guard(const std::string& pod) {
  // The agent ends an executor with all its descendants: only whose parent has gone is none of them.
  if (fork() != 0) return;
  char ignored;
  while (read(0, &ignored, 1) > 0) {
  }
  const DockerEngine engine(DOCKER_SOCKET);
  const std::string query = "/containers/json?all=1&filters=%7B%22label%22%3A%5B%22mesos.pod%3D" + pod + "%22%5D%7D";
  // Docker may be away; a container may still be on its way when the executor ends.
  for (int calm = 0, tries = 0; calm < 2 && tries < 600; tries++) {
    auto answer = engine.ask("GET", query);
    auto containers = Json(answer.body).items();
    for (auto& [index, container] : containers)
      engine.ask("DELETE", "/containers/" + container.text("/Id") + "?force=1&v=1");
    calm = answer.status() == 200 && containers.empty() ? calm + 1 : 0;
    std::this_thread::sleep_for(1s);
  }
}
