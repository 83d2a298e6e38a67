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
  loop.background([this, httpRequest = request(call)] { return readEvents(httpRequest); },
                  [this](bool wasSubscribed) {
                    if (wasSubscribed) lastConnected = Clock::now();
                    bool isCheckpointing = variable("MESOS_CHECKPOINT") == "1";
                    auto recoveryTimeout = isCheckpointing ? parseDuration(variable("MESOS_RECOVERY_TIMEOUT"), 15min) : 0ns;
                    if (Clock::now() - lastConnected >= recoveryTimeout) return handlers.shutDown();
                    loop.after(500ms, [this] { subscribe(); });
                  });
}

bool ExecutorApi::readEvents(const http::Request& subscription) {
  auto socket = connect();
  if (!socket) return false;
  http::Connection connection(std::move(socket));
  http::Message response;
  if (!connection.send(subscription) || !connection.readHeaders(response)) return false;
  if (response.status() != 200) {
    connection.readBody(response);
    std::cerr << "The agent rejected this executor: " << response.first << ": " << response.body << std::endl;
    return false;
  }
  // RecordIO: a length, a newline, and that many bytes.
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
        std::cerr << "Cannot parse an event from the agent" << std::endl;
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
  sending.post([this, httpRequest = request(call)] {
    auto response = http::roundTrip(connect(Clock::now() + 30s), httpRequest);
    // No response means that the agent is down. It gets the status with the next subscription.
    if (response.status() != 0 && response.status() != 202)
      std::cerr << "The agent rejected a status update: " << response.first << ": " << response.body << std::endl;
  });
}
