#include "pod-network.hpp"

#include "child.hpp"
#include "container.hpp"
#include "json.hpp"
#include "text.hpp"

static const std::string IMAGE = "mesos-pod-network";

PodNetwork::PodNetwork(const mesos::Network& network, std::string image, std::string pod)
    : network(network), image(std::move(image)), pod(pod), holder(pod + "-network"), engine(DOCKER_SOCKET) {}

static std::string docker(const Words& words) {
  Child child = {{"docker", "-H", "unix://" + DOCKER_SOCKET}, ownEnvironment()};
  child.words.insert(child.words.end(), words.begin(), words.end());
  Outcome outcome = runChild(child);
  if (!succeeded(outcome.status)) throw TaskError("Failed to make the pod's network: " + trimmed(outcome.errors));
  return trimmed(outcome.output);
}

void PodNetwork::provideImage() const {
  if (engine.ask("GET", "/images/" + IMAGE + "/json").status() != 200)
    docker({"import", "--change", R"(ENTRYPOINT ["/hold"])", image, IMAGE});
}

pid_t PodNetwork::join() {
  std::lock_guard lock(mutex);
  if (pid != 0) return pid;
  provideImage();
  Words words = {"run", "--detach", "--name=" + holder, "--label=mesos.pod=" + pod, "--network=" + network.name()};
  for (auto& mapping : network.port_mappings())
    words.push_back("--publish=" + std::to_string(mapping.host_port()) + ":" +
                    std::to_string(mapping.container_port()) +
                    (mapping.has_protocol() ? "/" + mapping.protocol() : ""));
  words.push_back(IMAGE);
  docker(words);
  Json about(engine.inspect(holder).value_or(""));
  pid = pid_t(about.number("/State/Pid"));
  found = addressesOf(about);
  if (pid == 0) throw TaskError("The container that holds the pod's network has ended");
  return pid;
}
