#include "docker-engine.hpp"

#include <signal.h>

#include <stdexcept>

static const std::map<std::string, std::string> JSON_BODY = {{"Content-Type", "application/json"}};

std::string problemOf(const http::Message& answer) {
  return answer.status() == 0 ? "Docker does not answer" : Json(answer.body).text("/message", answer.first);
}

std::vector<std::string> addressesOf(const Json& container) {
  std::vector<std::string> result;
  for (auto& [name, network] : container.items("/NetworkSettings/Networks"))
    for (auto address : {network.text("/IPAddress"), network.text("/GlobalIPv6Address")})
      if (!address.empty()) result.push_back(address);
  return result;
}

http::Message DockerEngine::ask(const std::string& method, const std::string& path, const std::string& body,
                                Clock::time_point deadline) const {
  return http::ask(connectUnix(socket, deadline), {method, path, JSON_BODY, body});
}

std::optional<std::string> DockerEngine::inspect(const std::string& container) const {
  auto answer = ask("GET", "/containers/" + container + "/json");
  if (answer.status() != 200) return std::nullopt;
  return answer.body;
}

/** Asks for a stream in place of HTTP. */
static std::unique_ptr<http::Connection> upgrade(const std::string& socket, const std::string& path,
                                                 const std::string& body, Clock::time_point deadline) {
  auto open = connectUnix(socket, deadline);
  if (!open) return nullptr;
  auto connection = std::make_unique<http::Connection>(std::move(open));
  http::Message answer;
  http::Request request = {
      "POST", path, {{"Content-Type", "application/json"}, {"Connection", "Upgrade"}, {"Upgrade", "tcp"}}, body};
  bool isOpen =
      connection->send(request) && connection->readHead(answer) && (answer.status() == 101 || answer.status() == 200);
  return isOpen ? std::move(connection) : nullptr;
}

std::unique_ptr<http::Connection> DockerEngine::attach(const std::string& container) const {
  return upgrade(socket, "/containers/" + container + "/attach?stream=1&stdout=1&stderr=1", "", NEVER);
}

int DockerEngine::execute(const std::string& container, const std::vector<std::string>& words,
                          const std::vector<std::string>& environment, Clock::time_point deadline) const {
  std::string wanted = R"({"AttachStdout":true,"AttachStderr":true,"Cmd":)" + Json::list(words) + R"(,"Env":)" +
                       Json::list(environment) + "}";
  auto created = ask("POST", "/containers/" + container + "/exec", wanted, deadline);
  if (created.status() != 201) throw std::runtime_error(problemOf(created));
  const std::string id = Json(created.body).text("/Id");
  // Its output ends when it does.
  auto output = upgrade(socket, "/exec/" + id + "/start", R"({"Detach":false,"Tty":false})", deadline);
  char part[4096];
  while (output && output->read(part, sizeof part) > 0) {
  }
  Json state(ask("GET", "/exec/" + id + "/json").body);
  if (state.has("/ExitCode") && !state.flag("/Running")) return int(state.number("/ExitCode"));
  if (state.number("/Pid") > 0) kill(pid_t(state.number("/Pid")), SIGKILL);
  throw std::runtime_error("the command did not end in time");
}
