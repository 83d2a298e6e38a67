// The Docker network that the tasks of a pod share.
#pragma once
#include <mutex>
#include <string>

#include "docker-engine.hpp"
#include "mesos.pb.h"

/** A container that does nothing but hold a network, its address and its ports, for as long as the pod lives. */
class PodNetwork {
 public:
  /** @param image a tar file with the holder's program @param pod of whom it is, as a label */
  PodNetwork(const mesos::Network& network, std::string image, std::string pod);

  /** Makes it when it is first needed. @returns the holder's process @throws TaskError when Docker refuses */
  pid_t join();

  /** As other containers name it: "container:…". */
  std::string name() const { return "container:" + holder; }

  std::vector<std::string> addresses() const { return found; }

 private:
  void provideImage() const;

  const mesos::Network network;
  const std::string image, pod, holder;
  const DockerEngine engine;
  std::mutex mutex;
  pid_t pid = 0;
  std::vector<std::string> found;
};
