// Removes a pod's Docker containers when its executor exits or is killed.
#pragma once
#include <string>

/** The name of the pod in a sandbox. The agent would treat containers named "mesos-…" as its own orphans. */
std::string podName(const std::string& sandbox);

/** The request that lists a pod's containers in Docker's API. */
std::string podContainersPath(const std::string& pod);

/**
 * Starts a pod's reaper: a second instance of this program. It runs outside the executor's session and v1 cgroups, so
 * it survives whatever kills the executor.
 */
void startReaper(const std::string& pod);

/** The reaper's body: waits for EOF on stdin, then removes every container with the label `mesos.pod=<pod>`. */
void reapPod(const std::string& pod);
