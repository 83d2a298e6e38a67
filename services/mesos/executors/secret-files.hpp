// Secrets that a container gets as files, since `docker inspect` shows its variables.
#pragma once
#include "child.hpp"
#include "mesos.pb.h"

/** The secret variables whose names end in _FILE, as Docker's official images have it, each with its path in the container. */
Variables secretPaths(const mesos::Command& command);

/** Their files, in this machine's memory. Needed until the container has started: its mounts keep them from then on. */
class SecretFiles {
 public:
  SecretFiles() = default;
  SecretFiles(const SecretFiles&) = delete;
  ~SecretFiles();

  /** Once. @returns the options of `docker create` that mount them @throws TaskError */
  Words write(const mesos::Command& command);

 private:
  std::string folder;  // empty where there is no secret
};
