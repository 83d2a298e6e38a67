// One question to a task: how are you?
#pragma once
#include <optional>

#include "container.hpp"

/** What a health check or a check asks. Exactly one of the three is there. */
struct Probe {
  std::optional<mesos::Command> command;
  std::optional<mesos::Http> http;
  std::optional<mesos::Tcp> tcp;
};

/** @throws TaskError when the part is missing that the check's type names */
Probe probeOf(const mesos::HealthCheck& check);
Probe probeOf(const mesos::Check& check);

/**
 * Asks once, from inside the task's network. It changes the calling thread's network, so that must have been started
 * for this question alone.
 * @returns an exit status, an HTTP status, or whether there is a connection (1 or 0); nothing without an answer in time
 */
std::optional<int> ask(const Probe& probe, Runnable& task, pid_t networkOf, Clock::time_point deadline);

/** Upstream's rule: exit status 0, HTTP status 200 to 399, a connection. */
bool isHealthy(const Probe& probe, std::optional<int> result);
