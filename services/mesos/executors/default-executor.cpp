// mesos-default-executor: runs task groups (pods), for the agent's Mesos containerizer.
#include <malloc.h>
#include <signal.h>
#include <unistd.h>

#include <filesystem>
#include <iostream>

#include "executor-api.hpp"
#include "flags.hpp"
#include "pod-reaper.hpp"
#include "pod.hpp"
#include "text.hpp"

/** A label names the network: the agent would treat an executor's network name as a CNI network and reject it. */
static mesos::Network dockerNetworkOf(const mesos::ExecutorInfo& executor) {
  for (auto network : executor.container().network_infos())
    for (auto& label : network.labels().labels())
      if (label.key() == "docker.network") {
        network.set_name(label.value());
        return network;
      }
  return {};
}

extern "C" int defaultExecutorMain(int argc, char** argv) {
  const Flags flags = readFlags(argc, argv);
  if (flags.count("reap")) return reapPod(flag(flags, "reap")), 0;
  mallopt(M_ARENA_MAX, 1);
  signal(SIGPIPE, SIG_IGN);
  const std::string sandbox = variable("MESOS_DIRECTORY", ".");
  Loop loop;
  std::unique_ptr<ExecutorApi> agent;
  std::unique_ptr<Pod> pod;
  bool allAcknowledged = false;

  auto exitWhenDone = [&] {
    if (allAcknowledged && (!pod || pod->hasEnded())) _exit(0);
  };
  ExecutorApi::Handlers handlers;
  handlers.acknowledged = [&] {
    allAcknowledged = true;
    exitWhenDone();
  };
  handlers.shutDown = [&] {
    if (!pod || pod->hasEnded()) _exit(0);
    pod->killAll();
    // The agent may be gone, in which case no acknowledgement arrives.
    loop.after(std::chrono::minutes(1), [] { _exit(0); });
  };
  handlers.event = [&](const mesos::Event& event) {
    if (event.type() == mesos::Event::SUBSCRIBED && !pod) {
      Pod::Options options;
      options.sandbox = sandbox;
      options.programs = std::filesystem::read_symlink("/proc/self/exe").parent_path();
      options.name = podName(sandbox);
      options.resources = event.subscribed().executor_info().resources();
      options.grace = parseDuration(variable("MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD"), std::chrono::seconds(5));
      options.network = dockerNetworkOf(event.subscribed().executor_info());
      options.announceKilling = false;
      for (auto& capability : event.subscribed().framework_info().capabilities())
        options.announceKilling |= capability.type() == mesos::Framework::Capability::TASK_KILLING_STATE;
      options.report = [&](const mesos::Status& status) {
        allAcknowledged = false;
        agent->report(status);
      };
      startReaper(options.name);
      pod = std::make_unique<Pod>(loop, options);
    }
    if (!pod) return;
    if (event.type() == mesos::Event::LAUNCH_GROUP) pod->launch(event.launch_group().task_group());
    if (event.type() == mesos::Event::KILL) pod->kill(event.kill().task_id().value(), event.kill().kill_policy());
    if (event.type() == mesos::Event::SHUTDOWN) handlers.shutDown();
    if (event.type() == mesos::Event::ERROR) std::cerr << "Error from the agent: " << event.error().message() << std::endl;
  };
  agent = std::make_unique<ExecutorApi>(loop, handlers);
  agent->subscribe();
  loop.run();
}
