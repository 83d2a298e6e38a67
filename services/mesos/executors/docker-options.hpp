// What `docker create` is told for a task.
#pragma once
#include "child.hpp"
#include "mesos.pb.h"

struct DockerSettings {
  std::string program = "docker";
  std::string socket = "/var/run/docker.sock";
  std::string config = {};                    // folder with registries' credentials; empty: the user's own
  std::string name;                           // of the container
  std::string pod = {};                       // what its label `mesos.pod` says, if it belongs to one
  std::string network = {};                   // in place of what the task says, with its ports
  std::string subject = "Container";          // of messages about its end
  std::string sandbox;                        // on this machine
  std::string mapped = "/mnt/mesos/sandbox";  // the same inside the container
  Variables environment;                      // from the agent, beside the task's own
  bool hardCpuLimit = false;
  std::string defaultDns;  // the agent's flag default_container_dns, JSON
};

/**
 * The options, image and arguments that follow `docker create`, without the environment.
 * @throws TaskError for what Docker could not do, or would do wrong in silence
 */
Words createWords(const mesos::Task& task, const DockerSettings& settings);

/** The container's variables: the agent's, the task's, then what tells it about its place. */
Variables containerEnvironment(const mesos::Task& task, const DockerSettings& settings);

/** Plain variables and secrets that came with their values. @throws TaskError for a secret without one */
Variables variablesOf(const mesos::Command& command);

/** The same as a container gets them: secrets that are files by their paths. */
Variables variablesInside(const mesos::Command& command);

/** A volume's path below a folder. @throws TaskError when it leads out of there */
std::string below(const std::string& folder, const std::string& path);
