#include "status.hpp"

#include <sys/random.h>

#include <chrono>

#include "text.hpp"

std::string newUuid() {
  std::string uuid(16, 0);
  if (getrandom(uuid.data(), uuid.size(), 0) != 16)
    std::abort();  // Only an interrupted read of over 256 bytes is short.
  uuid[6] = char((uuid[6] & 0x0f) | 0x40);
  uuid[8] = char((uuid[8] & 0x3f) | 0x80);
  return uuid;
}

bool isTerminal(mesos::State state) {
  return state == mesos::FINISHED || state == mesos::FAILED || state == mesos::KILLED;
}

mesos::Status newStatus(const mesos::Task& task, mesos::State state) {
  mesos::Status status;
  *status.mutable_task_id() = task.task_id();
  *status.mutable_slave_id() = task.slave_id();
  status.mutable_executor_id()->set_value(variable("MESOS_EXECUTOR_ID"));
  status.set_state(state);
  status.set_source(mesos::Status::EXECUTOR);
  status.set_timestamp(std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count());
  status.set_uuid(newUuid());
  return status;
}
