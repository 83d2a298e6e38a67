// A single command, HTTP or TCP probe of a task.
#pragma once
#include <optional>

#include "container.hpp"

/** Exactly one field is set. */
struct Probe {
  std::optional<mesos::Command> command;
  std::optional<mesos::Http> http;
  std::optional<mesos::Tcp> tcp;
};

/** @throws TaskError when the field for the check's type is missing */
Probe probeOf(const mesos::HealthCheck& check);
Probe probeOf(const mesos::Check& check);

/**
 * Probes once from inside the task's network. It changes the calling thread's network namespace, so every call needs a
 * new thread.
 * @returns the exit code, the HTTP status, or 1 or 0 for a TCP connection; empty on a timeout or error
 */
std::optional<int> runProbe(const Probe& probe, Runnable& task, pid_t networkOf, Clock::time_point deadline);

/** Upstream's criteria: exit code 0, HTTP status 200 to 399, or an established connection. */
bool isHealthy(const Probe& probe, std::optional<int> result);
