// A container's usage for the agent's /monitor/statistics. The library cannot read cgroup v2, and knows nothing of
// Drover's cgroups or of a pod's Docker containers.
#pragma once
#include <string>

/**
 * @param runtimeDir, dockerSocket the agent's flags
 * @returns fields of ResourceStatistics in protobuf's text format; empty if the container is not running
 */
std::string containerStatistics(const std::string& id, const std::string& runtimeDir, const std::string& dockerSocket);
