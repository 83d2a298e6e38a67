// The agent's legacy protocol: protobuf messages POSTed in both directions. After an agent restart, the Docker
// containerizer recovers only executors that use it.
#pragma once
#include <functional>
#include <list>
#include <memory>
#include <string>

#include "http.hpp"
#include "loop.hpp"
#include "mesos.pb.h"

class LibprocessAgent {
 public:
  struct Handlers {
    std::function<void(const mesos::RunTaskMessage&)> run;
    std::function<void(const mesos::KillTaskMessage&)> kill;
    /** The agent requested a shutdown, or has been down for longer than its recovery timeout. */
    std::function<void()> shutDown;
    /** The agent has acknowledged every status update. */
    std::function<void()> acknowledged;
  };

  /** Must never be destroyed, because detached threads use it. */
  LibprocessAgent(Loop& loop, Handlers handlers);

  /** Registers with the agent that started this executor. @throws std::runtime_error when the agent is unreachable */
  void registerExecutor();

  /** Sends a status update, and resends it after agent restarts until it is acknowledged. */
  void report(const mesos::Status& status);

 private:
  void accept(int listening);
  void serve(int fd);
  void handle(const http::Message& message);
  bool connect();
  void onDisconnect(const std::shared_ptr<Socket>& old);
  void reregister();
  void send(const std::string& name, const google::protobuf::MessageLite& message);

  Loop& loop;
  const Handlers handlers;
  std::string self;              // "<secret name>@127.0.0.1:33333"
  std::string agent;             // "slave(1)@10.0.0.1:5051"
  std::shared_ptr<Socket> link;  // Null while the agent is down.
  unsigned outages = 0;          // Keeps the timer of an earlier outage from cutting a later one short.
  std::list<mesos::Update> unacknowledged;
};
