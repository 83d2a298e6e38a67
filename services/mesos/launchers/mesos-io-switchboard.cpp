// mesos-io-switchboard: the agent starts one for each container whose input or output can be attached to.
#include <semaphore.h>
#include <csignal>
#include <map>
#include <thread>
#include "../library/containers.hpp"

using mesos::internal::slave::IOSwitchboardServer;

static const Duration forever(-1);
static sem_t ended;

int main(int argc, char** argv) {
  flags::FlagsBase* flags = new IOSwitchboardServer::Flags();
  flags->load(std::string("MESOS_IO_SWITCHBOARD_"), argc, argv, false, false).orExit("mesos-io-switchboard");
  auto settings = flags->buildEnvironment({});
  auto descriptor = [&](const std::string& name) { return settings.count(name) ? std::stoi(settings[name]) : -1; };
  Option<Duration> noHeartbeat;
  auto heartbeat = settings.count("HEARTBEAT_INTERVAL") ? Duration::parse(settings["HEARTBEAT_INTERVAL"]).value : noHeartbeat;

  process::initialize({}, {}, {});
  auto server = IOSwitchboardServer::create(settings["TTY"] == "true", descriptor("STDIN_TO_FD"), descriptor("STDOUT_FROM_FD"),
                                            descriptor("STDOUT_TO_FD"), descriptor("STDERR_FROM_FD"), descriptor("STDERR_TO_FD"),
                                            settings["SOCKET_ADDRESS"], settings["WAIT_FOR_CONNECTION"] == "true", heartbeat)
                    .orExit("mesos-io-switchboard")
                    .get();
  // The agent sends SIGTERM when the container has exited: stop waiting for a client to attach.
  sem_init(&ended, 0, 0);
  std::signal(SIGTERM, [](int) { sem_post(&ended); });
  std::thread([server] {
    while (sem_wait(&ended)) {}
    server->unblock();
  }).detach();
  server->run().await(forever);
  std::_Exit(EXIT_SUCCESS);
}
