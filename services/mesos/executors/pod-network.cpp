#include "pod-network.hpp"

#include "child.hpp"
#include "container.hpp"
#include "json.hpp"
#include "text.hpp"

static const std::string IMAGE = "mesos-pod-network";

PodNetwork::PodNetwork(const mesos::Network& network, std::string image, std::string pod)
    : network(network), image(std::move(image)), pod(pod), holder(pod + "-network"), engine(DOCKER_SOCKET) {}

static std::string docker(const Strings& args) {
  Child child = {{"docker", "-H", "unix://" + DOCKER_SOCKET}, ownEnvironment()};
  child.args.insert(child.args.end(), args.begin(), args.end());
  ChildResult result = runChild(child);
  if (!succeeded(result.status)) throw TaskError("Failed to create the pod's network: " + trimmed(result.errors));
  return trimmed(result.output);
}

void PodNetwork::ensureImage() const {
  if (engine.request("GET", "/images/" + IMAGE + "/json").status() != 200)
    docker({"import", "--change", R"(ENTRYPOINT ["/hold"])", image, IMAGE});
}

pid_t PodNetwork::join() {
  std::lock_guard lock(mutex);
  if (pid != 0) return pid;
  ensureImage();
  Strings args = {"run", "--detach", "--name=" + holder, "--label=mesos.pod=" + pod, "--network=" + network.name()};
  for (auto& mapping : network.port_mappings())
    args.push_back("--publish=" + std::to_string(mapping.host_port()) + ":" +
                    std::to_string(mapping.container_port()) +
                    (mapping.has_protocol() ? "/" + mapping.protocol() : ""));
  args.push_back(IMAGE);
  docker(args);
  Json info(engine.inspect(holder).value_or(""));
  pid = pid_t(info.number("/State/Pid"));
  ipAddresses = addressesOf(info);
  if (pid == 0) throw TaskError("The pod's pause container has exited");
  return pid;
}
