// The main function shared by the single-task executors.
#pragma once
#include <functional>
#include <memory>

#include "container.hpp"

/** Registers with the agent, runs one task, and exits when the agent has acknowledged its terminal status. */
[[noreturn]] void runSingleTask(const std::string& sandbox, const std::function<std::unique_ptr<Runnable>(const mesos::Task&)>& runnableFor);
