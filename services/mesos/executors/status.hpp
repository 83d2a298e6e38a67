// Task status updates.
#pragma once
#include <string>

#include "mesos.pb.h"

/** Creates a status update with its ids, source, timestamp and UUID. */
mesos::Status newStatus(const mesos::Task& task, mesos::State state);

/** A random version 4 UUID as 16 bytes. The agent aborts on a malformed one. */
std::string newUuid();

bool isTerminal(mesos::State state);
