#include "libprocess.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <iostream>
#include <stdexcept>

#include "status.hpp"
#include "text.hpp"

// Nobody but the agent on this machine has anything to say to an executor.
static const char* ADDRESS = "127.0.0.1";

static const std::string PREFIX = "mesos.internal.";

/** Tasks reach an executor's port, too. Its name, which is in the path of each message, is known to the agent only. */
static std::string secretName() {
  std::string name = "executor";
  for (unsigned char byte : newUuid()) name += "-" + std::to_string(byte);
  return name;
}

LibprocessAgent::LibprocessAgent(Loop& loop, Handlers handlers)
    : loop(loop), handlers(std::move(handlers)), agent(variable("MESOS_SLAVE_PID")) {}

void LibprocessAgent::registerExecutor() {
  int listening = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in here = {};
  socklen_t size = sizeof here;
  here.sin_family = AF_INET;
  inet_pton(AF_INET, ADDRESS, &here.sin_addr);
  auto address = reinterpret_cast<sockaddr*>(&here);
  if (bind(listening, address, size) || listen(listening, 16) || getsockname(listening, address, &size))
    throw std::runtime_error("no port of 127.0.0.1 can be listened on");
  self = secretName() + "@" + ADDRESS + ":" + std::to_string(ntohs(here.sin_port));
  std::thread([this, listening] { accept(listening); }).detach();
  if (!connect()) throw std::runtime_error("no agent answers at MESOS_SLAVE_PID '" + agent + "'");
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
    if (!connection.readHead(request) || request.path().rfind(own, 0) != 0 || !connection.readBody(request)) return;
    loop.post([this, request] { handle(request); });
    connection.send("HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n");
  }
}

bool LibprocessAgent::connect() {
  size_t at = agent.find('@'), colon = agent.rfind(':');
  if (at == agent.npos || colon == agent.npos || colon < at) return false;
  uint16_t port = uint16_t(std::strtoul(agent.c_str() + colon + 1, nullptr, 10));
  // An agent may take messages only from the address that their sender's name has.
  auto made = connectFromLoopback(agent.substr(at + 1, colon - at - 1), port, Clock::now() + std::chrono::seconds(10));
  if (!made) return false;
  // Only making it has a deadline: a task may have something to report after days.
  link = std::make_shared<Socket>(dup(made->fd));
  // Its answers say nothing, but the end of the connection is the end of the agent.
  std::thread([this, watched = link] {
    char ignored[1024];
    Socket reading(dup(watched->fd));
    while (reading.read(ignored, sizeof ignored) > 0) {
    }
    loop.post([this, watched] { onGone(watched); });
  }).detach();
  return true;
}

void LibprocessAgent::onGone(const std::shared_ptr<Socket>& old) {
  if (link != old) return;
  link = nullptr;
  // Without checkpoints the agent will not look for its executors.
  bool comesBack = variable("MESOS_CHECKPOINT") == "1";
  auto patience =
      comesBack ? parseDuration(variable("MESOS_RECOVERY_TIMEOUT"), std::chrono::minutes(15)) : Nanoseconds(0);
  std::cerr << "The agent has gone" << (comesBack ? "; waiting for its return" : "") << std::endl;
  loop.after(patience, [this, outage = ++outages] {
    if (!link && outage == outages) handlers.shutDown();
  });
}

void LibprocessAgent::onReturn() {
  // An agent that has never been away would end the task of an executor that registers again.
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
  std::string head = "POST /" + agent.substr(0, agent.find('@')) + "/" + PREFIX + name +
                     " HTTP/1.1\r\nHost: " + agent.substr(agent.find('@') + 1) + "\r\nLibprocess-From: " + self +
                     "\r\nConnection: Keep-Alive\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n";
  std::string text = head + body;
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
    throw std::runtime_error("a message that cannot be read: " + request.first);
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
    return onReturn();
  }
  if (name == PREFIX + "StatusUpdateAcknowledgementMessage") {
    auto message = parsed<mesos::StatusUpdateAcknowledgementMessage>(request);
    unacknowledged.remove_if([&](auto& update) { return update.uuid() == message.uuid(); });
    if (unacknowledged.empty()) handlers.acknowledged();
  }
}
