// What the executors of a single task have in common.
#pragma once
#include <functional>
#include <memory>

#include "container.hpp"

/** Registers with the agent, runs the one task that it is given, and exits when the agent knows how that ended. */
[[noreturn]] void runSingleTask(const std::function<std::unique_ptr<Runnable>(const mesos::Task&)>& runnableFor);
