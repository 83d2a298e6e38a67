// The agent's older protocol: protobuf messages by POST, both ways. The Docker containerizer finds only those executors
// again after a restart of the agent that speak it.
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
    /** The agent says so, or it has been away for longer than it would look for its tasks. */
    std::function<void()> shutDown;
    /** Every status has reached the agent. */
    std::function<void()> acknowledged;
  };

  /** Lives until the process ends: its threads use it. */
  LibprocessAgent(Loop& loop, Handlers handlers);

  /** Introduces this executor to the agent that has started it. @throws std::runtime_error when that is not there */
  void registerExecutor();

  /** Sends a status, and again after a restart of the agent, until the agent has it. */
  void report(const mesos::Status& status);

 private:
  void accept(int listening);
  void serve(int fd);
  void handle(const http::Message& message);
  bool connect();
  void onGone(const std::shared_ptr<Socket>& old);
  void onReturn();
  void send(const std::string& name, const google::protobuf::MessageLite& message);

  Loop& loop;
  const Handlers handlers;
  std::string self;              // "<secret name>@127.0.0.1:33333"
  std::string agent;             // "slave(1)@10.0.0.1:5051"
  std::shared_ptr<Socket> link;  // Null while the agent is away.
  unsigned outages = 0;          // Each has its own time: one that is over does not shorten the next.
  std::list<mesos::Update> unacknowledged;
};
