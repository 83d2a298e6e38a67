// Docker's HTTP API, as far as executors need it.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "http.hpp"
#include "json.hpp"

const std::string DOCKER_SOCKET = "/var/run/docker.sock";

class DockerEngine {
 public:
  explicit DockerEngine(std::string socket) : socket(std::move(socket)) {}

  /** @returns an answer with status 0 when Docker does not answer in time */
  http::Message ask(const std::string& method, const std::string& path, const std::string& body = "",
                    Clock::time_point deadline = NEVER) const;

  /** What the daemon tells about a container, as JSON; nothing when it does not answer or knows no such container. */
  std::optional<std::string> inspect(const std::string& container) const;

  /** Follows a container's output from now on; null when that is impossible. */
  std::unique_ptr<http::Connection> attach(const std::string& container) const;

  /**
   * Runs a command in a container.
   * @param words program and arguments @param environment as "NAME=value"
   * @returns its exit status @throws std::runtime_error when it cannot run or takes too long; it is killed then
   */
  int execute(const std::string& container, const std::vector<std::string>& words,
              const std::vector<std::string>& environment, Clock::time_point deadline) const;

  const std::string socket;
};

/** All addresses that a container has, from what `inspect` has told. */
std::vector<std::string> addressesOf(const Json& container);

/** The daemon's own words for why it refused. */
std::string problemOf(const http::Message& answer);
