#include "docker-engine.hpp"

#include <signal.h>

#include <stdexcept>

static const std::map<std::string, std::string> JSON_BODY = {{"Content-Type", "application/json"}};

std::string errorMessageOf(const http::Message& response) {
  return response.status() == 0 ? "Docker is not responding" : Json(response.body).text("/message", response.first);
}

std::vector<std::string> addressesOf(const Json& container) {
  std::vector<std::string> result;
  for (auto& [name, network] : container.items("/NetworkSettings/Networks"))
    for (auto address : {network.text("/IPAddress"), network.text("/GlobalIPv6Address")})
      if (!address.empty()) result.push_back(address);
  return result;
}

http::Message DockerEngine::request(const std::string& method, const std::string& path, const std::string& body,
                                Clock::time_point deadline) const {
  return http::roundTrip(connectUnix(socket, deadline), {method, path, JSON_BODY, body});
}

std::optional<std::string> DockerEngine::inspect(const std::string& container) const {
  auto response = request("GET", "/containers/" + container + "/json");
  if (response.status() != 200) return std::nullopt;
  return response.body;
}

/** Sends a request that upgrades the connection to a raw stream. */
static std::unique_ptr<http::Connection> upgrade(const std::string& socket, const std::string& path,
                                                 const std::string& body, Clock::time_point deadline) {
  auto open = connectUnix(socket, deadline);
  if (!open) return nullptr;
  auto connection = std::make_unique<http::Connection>(std::move(open));
  http::Message response;
  http::Request request = {
      "POST", path, {{"Content-Type", "application/json"}, {"Connection", "Upgrade"}, {"Upgrade", "tcp"}}, body};
  bool isOpen =
      connection->send(request) && connection->readHeaders(response) && (response.status() == 101 || response.status() == 200);
  return isOpen ? std::move(connection) : nullptr;
}

std::unique_ptr<http::Connection> DockerEngine::attach(const std::string& container) const {
  return upgrade(socket, "/containers/" + container + "/attach?stream=1&stdout=1&stderr=1", "", NEVER);
}

int DockerEngine::execute(const std::string& container, const std::vector<std::string>& args,
                          const std::vector<std::string>& environment, Clock::time_point deadline) const {
  std::string body = R"({"AttachStdout":true,"AttachStderr":true,"Cmd":)" + Json::list(args) + R"(,"Env":)" +
                       Json::list(environment) + "}";
  auto created = request("POST", "/containers/" + container + "/exec", body, deadline);
  if (created.status() != 201) throw std::runtime_error(errorMessageOf(created));
  const std::string id = Json(created.body).text("/Id");
  // The stream closes when the command exits.
  auto output = upgrade(socket, "/exec/" + id + "/start", R"({"Detach":false,"Tty":false})", deadline);
  char chunk[4096];
  while (output && output->read(chunk, sizeof chunk) > 0) {
  }
  Json state(request("GET", "/exec/" + id + "/json").body);
  if (state.has("/ExitCode") && !state.flag("/Running")) return int(state.number("/ExitCode"));
  if (state.number("/Pid") > 0) kill(pid_t(state.number("/Pid")), SIGKILL);
  throw std::runtime_error("the command timed out");
}
