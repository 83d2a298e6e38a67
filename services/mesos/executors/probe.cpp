#include "probe.hpp"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <iostream>

#include "http.hpp"
#include "text.hpp"

static constexpr int MAX_REDIRECTS = 10;

template <typename Field>
static Field required(mesos::CheckType type, bool isPresent, const Field& field) {
  if (!isPresent) throw TaskError("A check of type " + mesos::CheckType_Name(type) + " must set the field of that name");
  return field;
}

template <typename Check>
static Probe probe(const Check& check, bool hasCommand, const mesos::Command& command) {
  // Older frameworks omit the type of health checks.
  auto type = check.has_type()   ? check.type()
              : check.has_http() ? mesos::HTTP
              : check.has_tcp()  ? mesos::TCP
                                 : mesos::COMMAND;
  Probe result;
  if (type == mesos::HTTP) result.http = required(type, check.has_http() && check.http().has_port(), check.http());
  if (type == mesos::TCP) result.tcp = required(type, check.has_tcp() && check.tcp().has_port(), check.tcp());
  if (type == mesos::COMMAND) result.command = required(type, hasCommand, command);
  return result;
}

Probe probeOf(const mesos::HealthCheck& check) { return probe(check, check.has_command(), check.command()); }
Probe probeOf(const mesos::Check& check) { return probe(check, check.has_command(), check.command().command()); }

static void joinNetwork(pid_t pid) {
  if (pid == 0) return;
  int netns = open(("/proc/" + std::to_string(pid) + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC);
  bool joined = netns >= 0 && setns(netns, CLONE_NEWNET) == 0;
  if (netns >= 0) close(netns);
  if (!joined)
    throw std::runtime_error("cannot join the task's network: its process has exited, or the executor is not root");
}

static const char* loopback(mesos::Network::Protocol protocol) {
  return protocol == mesos::Network::IPV6 ? "::1" : "127.0.0.1";
}

/** Follows redirects within the task. For a redirect to another host, it returns the redirect's status. */
static std::optional<int> statusOf(const mesos::Http& check, Clock::time_point deadline) {
  std::string scheme = check.has_scheme() ? check.scheme() : "http";
  std::string path = startsWith(check.path(), "/") ? check.path() : "/" + check.path();
  std::string address = loopback(check.protocol());
  uint32_t port = check.port();
  for (int redirects = 0;; redirects++) {
    auto socket = connectTcp(address, uint16_t(port), deadline);
    if (socket && scheme == "https") socket = startTls(std::move(socket), deadline);
    if (!socket) return std::nullopt;
    http::Connection connection(std::move(socket));
    std::string host = address.find(':') == address.npos ? address : "[" + address + "]";
    http::Message response;
    http::Request request = {
        "GET", path, {{"Host", host + ":" + std::to_string(port)}, {"Accept", "*/*"}, {"Connection", "close"}}, ""};
    if (!connection.send(request) || !connection.readHeaders(response) || response.status() == 0) return std::nullopt;
    std::string target = response.header("location");
    bool isRedirect =
        response.status() >= 300 && response.status() < 400 && startsWith(target, "/") && !startsWith(target, "//");
    if (!isRedirect || redirects == MAX_REDIRECTS) return response.status();
    path = target;
  }
}

std::optional<int> runProbe(const Probe& probe, Runnable& task, pid_t networkOf, Clock::time_point deadline) try {
  if (probe.command) return task.execute(*probe.command, deadline);
  joinNetwork(networkOf);
  if (probe.http) return statusOf(*probe.http, deadline);
  return connectTcp(loopback(probe.tcp->protocol()), uint16_t(probe.tcp->port()), deadline) != nullptr;
} catch (const std::exception& error) {
  std::cerr << "Check failed: " << error.what() << std::endl;
  return std::nullopt;
}

bool isHealthy(const Probe& probe, std::optional<int> result) {
  if (!result) return false;
  if (probe.command) return *result == 0;
  if (probe.tcp) return *result == 1;
  return *result >= 200 && *result < 400;
}
