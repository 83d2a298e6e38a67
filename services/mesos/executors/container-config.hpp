// The Mesos containerizer's record of what a container runs.
#pragma once
#include "cgroup.hpp"
#include "mesos.pb.h"

/** @param runtimeFolder the container's folder below the agent's runtime_dir @returns an empty one if there is none */
inline mesos::ContainerConfig readContainerConfig(const std::string& runtimeFolder) {
  // The message follows its length, which has four bytes.
  const std::string record = fileContent(runtimeFolder + "/config");
  mesos::ContainerConfig config;
  if (record.size() > 4) config.ParsePartialFromString(record.substr(4));
  return config;
}

inline bool isPod(const mesos::ContainerConfig& config) { return config.executor_info().type() == mesos::ExecutorInfo::DEFAULT; }
