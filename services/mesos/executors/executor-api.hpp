// The agent's newer protocol, HTTP, which executors of task groups have to speak.
#pragma once
#include <functional>
#include <list>

#include "http.hpp"
#include "loop.hpp"
#include "mesos.pb.h"

class ExecutorApi {
 public:
  struct Handlers {
    std::function<void(const mesos::Event&)> event;
    /** The agent has been away for longer than it would look for its tasks. */
    std::function<void()> shutDown;
    /** Every status has reached the agent. */
    std::function<void()> acknowledged;
  };

  /** Lives until the process ends: its threads use it. */
  ExecutorApi(Loop& loop, Handlers handlers);

  /** Subscribes, and again whenever the agent has been away. */
  void subscribe();

  /** Sends a status, and again after a restart of the agent, until the agent has it. */
  void report(const mesos::Status& status);

 private:
  http::Request request(const mesos::Call& call) const;
  std::unique_ptr<Socket> connect(Clock::time_point deadline = NEVER) const;
  /** Hands over events until the agent has gone. @returns true when there was a subscription */
  bool follow(const http::Request& subscription);
  void handle(const mesos::Event& event);

  Loop& loop;
  Loop sending;  // On a thread of its own: statuses go one after the other, and may have to wait for the agent.
  const Handlers handlers;
  Clock::time_point lastSeen = Clock::now();
  std::list<mesos::Task> unacknowledgedTasks;
  std::list<mesos::Status> unacknowledged;
};
