#include "probe.hpp"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <iostream>

#include "http.hpp"
#include "text.hpp"

static constexpr int MAX_REDIRECTS = 10;

template <typename Part>
static Part partOf(mesos::CheckType type, bool isThere, const Part& part) {
  if (!isThere) throw TaskError("A check of type " + mesos::CheckType_Name(type) + " needs the part of that name");
  return part;
}

template <typename Check>
static Probe probe(const Check& check, bool hasCommand, const mesos::Command& command) {
  // Older frameworks leave the type out of health checks.
  auto type = check.has_type()   ? check.type()
              : check.has_http() ? mesos::HTTP
              : check.has_tcp()  ? mesos::TCP
                                 : mesos::COMMAND;
  Probe result;
  if (type == mesos::HTTP) result.http = partOf(type, check.has_http() && check.http().has_port(), check.http());
  if (type == mesos::TCP) result.tcp = partOf(type, check.has_tcp() && check.tcp().has_port(), check.tcp());
  if (type == mesos::COMMAND) result.command = partOf(type, hasCommand, command);
  return result;
}

Probe probeOf(const mesos::HealthCheck& check) { return probe(check, check.has_command(), check.command()); }
Probe probeOf(const mesos::Check& check) { return probe(check, check.has_command(), check.command().command()); }

static void joinNetwork(pid_t pid) {
  if (pid == 0) return;
  int space = open(("/proc/" + std::to_string(pid) + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC);
  bool joined = space >= 0 && setns(space, CLONE_NEWNET) == 0;
  if (space >= 0) close(space);
  if (!joined)
    throw std::runtime_error("the task's network cannot be joined: its process has gone, or the executor is not root");
}

static const char* loopback(mesos::Network::Protocol protocol) {
  return protocol == mesos::Network::IPV6 ? "::1" : "127.0.0.1";
}

/** Follows redirections to the task itself; one that leads elsewhere is the answer. */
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
    http::Message answer;
    http::Request question = {
        "GET", path, {{"Host", host + ":" + std::to_string(port)}, {"Accept", "*/*"}, {"Connection", "close"}}, ""};
    if (!connection.send(question) || !connection.readHead(answer) || answer.status() == 0) return std::nullopt;
    std::string target = answer.header("location");
    bool isRedirection =
        answer.status() >= 300 && answer.status() < 400 && startsWith(target, "/") && !startsWith(target, "//");
    if (!isRedirection || redirects == MAX_REDIRECTS) return answer.status();
    path = target;
  }
}

std::optional<int> ask(const Probe& probe, Runnable& task, pid_t networkOf, Clock::time_point deadline) try {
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
