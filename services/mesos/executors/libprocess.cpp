#include "libprocess.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <iostream>
#include <stdexcept>

#include "status.hpp"
#include "text.hpp"

// Only the local agent talks to an executor.
static const char* ADDRESS = "127.0.0.1";

static const std::string PREFIX = "mesos.internal.";

/** Tasks can reach the executor's port too. Every message's path must contain this name, which only the agent knows. */
static std::string secretName() {
  std::string name = "executor";
  for (unsigned char byte : newUuid()) name += "-" + std::to_string(byte);
  return name;
}

LibprocessAgent::LibprocessAgent(Loop& loop, Handlers handlers)
    : loop(loop), handlers(std::move(handlers)), agent(variable("MESOS_SLAVE_PID")) {}

void LibprocessAgent::registerExecutor() {
  int listening = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in local = {};
  socklen_t size = sizeof local;
  local.sin_family = AF_INET;
  inet_pton(AF_INET, ADDRESS, &local.sin_addr);
  auto address = reinterpret_cast<sockaddr*>(&local);
  if (bind(listening, address, size) || listen(listening, 16) || getsockname(listening, address, &size))
    throw std::runtime_error("cannot listen on 127.0.0.1");
  self = secretName() + "@" + ADDRESS + ":" + std::to_string(ntohs(local.sin_port));
  std::thread([this, listening] { accept(listening); }).detach();
  if (!connect()) throw std::runtime_error("cannot connect to the agent at MESOS_SLAVE_PID '" + agent + "'");
  mesos::RegisterExecutorMessage message;
  message.mutable_framework_id()->set_value(variable("MESOS_FRAMEWORK_ID"));
  message.mutable_executor_id()->set_value(variable("MESOS_EXECUTOR_ID"));
  send("RegisterExecutorMessage", message);
}

void LibprocessAgent::accept(int listening) {
  for (;;) {
    int fd = accept4(listening, nullptr, nullptr, SOCK_CLOEXEC);
    if (fd >= 0) std::thread([this, fd] { serve(fd); }).detach();
  }
}

void LibprocessAgent::serve(int fd) {
  http::Connection connection(std::make_unique<Socket>(fd));
  const std::string own = "/" + self.substr(0, self.find('@')) + "/";
  for (;;) {
    http::Message request;
    if (!connection.readHeaders(request) || request.path().rfind(own, 0) != 0 || !connection.readBody(request)) return;
    loop.post([this, request] { handle(request); });
    connection.send("HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n");
  }
}

bool LibprocessAgent::connect() {
  size_t at = agent.find('@'), colon = agent.rfind(':');
  if (at == agent.npos || colon == agent.npos || colon < at) return false;
  uint16_t port = uint16_t(std::strtoul(agent.c_str() + colon + 1, nullptr, 10));
  // The agent may require the source address to match the sender's libprocess PID.
  auto connected = connectFromLoopback(agent.substr(at + 1, colon - at - 1), port, Clock::now() + std::chrono::seconds(10));
  if (!connected) return false;
  // Drop the connect deadline: a task may report a status days later.
  link = std::make_shared<Socket>(dup(connected->fd));
  // Responses carry no information, but a closed connection means that the agent has exited.
  std::thread([this, watched = link] {
    char ignored[1024];
    Socket reading(dup(watched->fd));
    while (reading.read(ignored, sizeof ignored) > 0) {
    }
    loop.post([this, watched] { onDisconnect(watched); });
  }).detach();
  return true;
}

void LibprocessAgent::onDisconnect(const std::shared_ptr<Socket>& old) {
  if (link != old) return;
  link = nullptr;
  // Without checkpointing, the agent does not recover its executors.
  bool isCheckpointing = variable("MESOS_CHECKPOINT") == "1";
  auto recoveryTimeout =
      isCheckpointing ? parseDuration(variable("MESOS_RECOVERY_TIMEOUT"), std::chrono::minutes(15)) : Nanoseconds(0);
  std::cerr << "Disconnected from the agent" << (isCheckpointing ? "; waiting for it to restart" : "") << std::endl;
  loop.after(recoveryTimeout, [this, outage = ++outages] {
    if (!link && outage == outages) handlers.shutDown();
  });
}

void LibprocessAgent::reregister() {
  // An agent that has not restarted would kill the task of an executor that reregisters.
  char next;
  if (link && recv(link->fd, &next, 1, MSG_PEEK | MSG_DONTWAIT) != 0) return;
  if (!connect()) return;
  mesos::ReregisterExecutorMessage message;
  message.mutable_framework_id()->set_value(variable("MESOS_FRAMEWORK_ID"));
  message.mutable_executor_id()->set_value(variable("MESOS_EXECUTOR_ID"));
  for (auto& update : unacknowledged) *message.add_updates() = update;
  send("ReregisterExecutorMessage", message);
}

void LibprocessAgent::send(const std::string& name, const google::protobuf::MessageLite& message) {
  if (!link) return;
  std::string body = message.SerializeAsString();
  std::string headers = "POST /" + agent.substr(0, agent.find('@')) + "/" + PREFIX + name +
                     " HTTP/1.1\r\nHost: " + agent.substr(agent.find('@') + 1) + "\r\nLibprocess-From: " + self +
                     "\r\nConnection: Keep-Alive\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n";
  std::string text = headers + body;
  link->write(text.data(), text.size());
}

void LibprocessAgent::report(const mesos::Status& status) {
  mesos::Update update;
  update.mutable_framework_id()->set_value(variable("MESOS_FRAMEWORK_ID"));
  *update.mutable_executor_id() = status.executor_id();
  *update.mutable_slave_id() = status.slave_id();
  *update.mutable_status() = status;
  update.set_timestamp(status.timestamp());
  update.set_uuid(status.uuid());
  unacknowledged.push_back(update);
  mesos::StatusUpdateMessage message;
  *message.mutable_update() = update;
  message.set_pid(self);
  send("StatusUpdateMessage", message);
}

template <typename Message>
static Message parsed(const http::Message& request) {
  Message message;
  if (!message.ParseFromString(request.body))
    throw std::runtime_error("cannot parse the message " + request.first);
  return message;
}

void LibprocessAgent::handle(const http::Message& request) {
  std::string path = request.path(), from = request.header("libprocess-from");
  std::string name = path.substr(std::min(path.size(), path.rfind('/') + 1));
  if (name == PREFIX + "RunTaskMessage") return handlers.run(parsed<mesos::RunTaskMessage>(request));
  if (name == PREFIX + "KillTaskMessage") return handlers.kill(parsed<mesos::KillTaskMessage>(request));
  if (name == PREFIX + "ShutdownExecutorMessage") return handlers.shutDown();
  if (name == PREFIX + "ReconnectExecutorMessage") {
    if (!from.empty()) agent = from;
    return reregister();
  }
  if (name == PREFIX + "StatusUpdateAcknowledgementMessage") {
    auto message = parsed<mesos::StatusUpdateAcknowledgementMessage>(request);
    unacknowledged.remove_if([&](auto& update) { return update.uuid() == message.uuid(); });
    if (unacknowledged.empty()) handlers.acknowledged();
  }
}
