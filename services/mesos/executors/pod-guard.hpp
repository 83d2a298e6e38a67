// Removes a pod's Docker containers when its executor has ended, in whatever way.
#pragma once
#include <string>

/**
 * Starts the guard of a pod: this program once more, outside of the executor's session and control groups, so that it
 * outlives what ends the executor.
 */
void startGuard(const std::string& pod);

/** What it does: waits for the end of its input, and removes every container with the label `mesos.pod=<pod>`. */
void guard(const std::string& pod);
