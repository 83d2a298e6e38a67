// The agent's v1 HTTP executor API, which executors of task groups must use.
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
    /** The agent has been down for longer than its recovery timeout. */
    std::function<void()> shutDown;
    /** The agent has acknowledged every status update. */
    std::function<void()> acknowledged;
  };

  /** Must never be destroyed, because detached threads use it. */
  ExecutorApi(Loop& loop, Handlers handlers);

  /** Subscribes, and resubscribes after every disconnection. */
  void subscribe();

  /** Sends a status update, and resends it after agent restarts until it is acknowledged. */
  void report(const mesos::Status& status);

 private:
  http::Request request(const mesos::Call& call) const;
  std::unique_ptr<Socket> connect(Clock::time_point deadline = NEVER) const;
  /** Dispatches events until the connection closes. @returns whether the subscription succeeded */
  bool readEvents(const http::Request& subscription);
  void handle(const mesos::Event& event);

  Loop& loop;
  Loop sending;  // Has its own thread, because updates are sent in order and may block.
  const Handlers handlers;
  Clock::time_point lastConnected = Clock::now();
  std::list<mesos::Task> unacknowledgedTasks;
  std::list<mesos::Status> unacknowledged;
};
