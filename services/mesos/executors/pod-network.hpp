// The Docker network that the tasks of a pod share.
#pragma once
#include <mutex>
#include <string>

#include "docker-engine.hpp"
#include "mesos.pb.h"

/** A pause container that holds the pod's network namespace, address and ports for the pod's lifetime. */
class PodNetwork {
 public:
  /** @param image a tar file with the pause program @param pod the value of the label `mesos.pod` */
  PodNetwork(const mesos::Network& network, std::string image, std::string pod);

  /** Starts the container on first use. @returns its pid @throws TaskError when Docker fails */
  pid_t join();

  /** The `--network` value with which other containers join it. */
  std::string name() const { return "container:" + holder; }

  std::vector<std::string> addresses() const { return ipAddresses; }

 private:
  void ensureImage() const;

  const mesos::Network network;
  const std::string image, pod, holder;
  const DockerEngine engine;
  std::mutex mutex;
  pid_t pid = 0;
  std::vector<std::string> ipAddresses;
};
