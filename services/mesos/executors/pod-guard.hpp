// Removes a pod's Docker containers when its executor exits or is killed.
#pragma once
#include <string>

/**
 * Starts a pod's guard: a second instance of this program. It runs outside the executor's session and cgroups, so it
 * survives whatever kills the executor.
 */
void startGuard(const std::string& pod);

/** The guard's body: waits for EOF on stdin, then removes every container with the label `mesos.pod=<pod>`. */
void guard(const std::string& pod);
