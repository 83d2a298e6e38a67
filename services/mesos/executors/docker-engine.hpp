// The subset of the Docker Engine API that executors need.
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

  /** @returns a response with status 0 when Docker does not respond before the deadline */
  http::Message request(const std::string& method, const std::string& path, const std::string& body = "",
                    Clock::time_point deadline = NEVER) const;

  /** The container's JSON; empty when Docker does not respond or the container does not exist. */
  std::optional<std::string> inspect(const std::string& container) const;

  /** Attaches to a container's output; null on failure. */
  std::unique_ptr<http::Connection> attach(const std::string& container) const;

  /**
   * Runs a command in a container.
   * @param words program and arguments @param environment as "NAME=value"
   * @returns its exit code @throws std::runtime_error when it cannot start, or times out and is killed
   */
  int execute(const std::string& container, const std::vector<std::string>& args,
              const std::vector<std::string>& environment, Clock::time_point deadline) const;

  const std::string socket;
};

/** A container's IP addresses, from the result of `inspect`. */
std::vector<std::string> addressesOf(const Json& container);

/** The error message in a Docker response. */
std::string errorMessageOf(const http::Message& response);
