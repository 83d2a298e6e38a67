#include "executor-api.hpp"

#include <iostream>

#include "text.hpp"

using namespace std::chrono_literals;

ExecutorApi::ExecutorApi(Loop& loop, Handlers handlers) : loop(loop), handlers(std::move(handlers)) {
  std::thread([this] { sending.run(); }).detach();
}

std::unique_ptr<Socket> ExecutorApi::connect(Clock::time_point deadline) const {
  std::string endpoint = variable("MESOS_AGENT_ENDPOINT");
  size_t colon = std::min(endpoint.size(), endpoint.rfind(':'));
  return connectTcp(endpoint.substr(0, colon),
                    uint16_t(std::strtoul(endpoint.c_str() + std::min(endpoint.size(), colon + 1), nullptr, 10)),
                    deadline);
}

http::Request ExecutorApi::request(const mesos::Call& call) const {
  mesos::Call complete = call;
  complete.mutable_executor_id()->set_value(variable("MESOS_EXECUTOR_ID"));
  complete.mutable_framework_id()->set_value(variable("MESOS_FRAMEWORK_ID"));
  std::string pid = variable("MESOS_SLAVE_PID");
  const char* type = "application/x-protobuf";
  return {"POST",
          "/" + pid.substr(0, pid.find('@')) + "/api/v1/executor",
          {{"Content-Type", type}, {"Accept", type}},
          complete.SerializeAsString()};
}

void ExecutorApi::subscribe() {
  mesos::Call call;
  call.set_type(mesos::Call::SUBSCRIBE);
  auto& subscription = *call.mutable_subscribe();
  for (auto& task : unacknowledgedTasks) *subscription.add_unacknowledged_tasks() = task;
  for (auto& status : unacknowledged) *subscription.add_unacknowledged_updates()->mutable_status() = status;
  loop.background([this, question = request(call)] { return follow(question); },
                  [this](bool wasSubscribed) {
                    if (wasSubscribed) lastSeen = Clock::now();
                    bool comesBack = variable("MESOS_CHECKPOINT") == "1";
                    auto patience = comesBack ? parseDuration(variable("MESOS_RECOVERY_TIMEOUT"), 15min) : 0ns;
                    if (Clock::now() - lastSeen >= patience) return handlers.shutDown();
                    loop.after(500ms, [this] { subscribe(); });
                  });
}

bool ExecutorApi::follow(const http::Request& subscription) {
  auto socket = connect();
  if (!socket) return false;
  http::Connection connection(std::move(socket));
  http::Message answer;
  if (!connection.send(subscription) || !connection.readHead(answer)) return false;
  if (answer.status() != 200) {
    connection.readBody(answer);
    std::cerr << "The agent refuses this executor: " << answer.first << ": " << answer.body << std::endl;
    return false;
  }
  // Records: a length, a new line, and so many bytes.
  std::string records;
  for (std::string chunk; connection.readChunk(chunk) && !chunk.empty();) {
    records += chunk;
    for (size_t end; (end = records.find('\n')) != records.npos;) {
      size_t length = std::strtoull(records.c_str(), nullptr, 10);
      if (records.size() - end - 1 < length) break;
      mesos::Event event;
      if (event.ParseFromArray(records.data() + end + 1, int(length)))
        loop.post([this, event] { handle(event); });
      else
        std::cerr << "The agent has sent an event that cannot be read" << std::endl;
      records.erase(0, end + 1 + length);
    }
  }
  return true;
}

void ExecutorApi::handle(const mesos::Event& event) {
  if (event.type() == mesos::Event::LAUNCH_GROUP)
    for (auto& task : event.launch_group().task_group().tasks()) unacknowledgedTasks.push_back(task);
  if (event.type() == mesos::Event::ACKNOWLEDGED) {
    auto& acknowledged = event.acknowledged();
    unacknowledged.remove_if([&](auto& status) { return status.uuid() == acknowledged.uuid(); });
    unacknowledgedTasks.remove_if([&](auto& task) { return task.task_id().value() == acknowledged.task_id().value(); });
    if (unacknowledged.empty()) handlers.acknowledged();
    return;
  }
  handlers.event(event);
}

void ExecutorApi::report(const mesos::Status& status) {
  unacknowledged.push_back(status);
  mesos::Call call;
  call.set_type(mesos::Call::UPDATE);
  *call.mutable_update()->mutable_status() = status;
  sending.post([this, question = request(call)] {
    auto answer = http::ask(connect(Clock::now() + 30s), question);
    // Without an answer the agent is away: it gets the status with the next subscription.
    if (answer.status() != 0 && answer.status() != 202)
      std::cerr << "The agent refuses a status: " << answer.first << ": " << answer.body << std::endl;
  });
}
