// The statuses of a task.
#pragma once
#include <string>

#include "mesos.pb.h"

/** A status of this executor, complete but for what only its sender knows. */
mesos::Status newStatus(const mesos::Task& task, mesos::State state);

/** 16 random bytes in the form of a UUID of version 4. The agent aborts on any other. */
std::string newUuid();

/** True when no other status follows. */
bool isTerminal(mesos::State state);
