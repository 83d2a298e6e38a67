// mesos-containerizer-library: launches the containers that executors/containerizer.cpp does not handle.
#include <iostream>
#include "../library/containers.hpp"

using namespace mesos::internal::slave;

static Subcommand* find(const std::string& name) {
  if (name == "launch") return new MesosContainerizerLaunch();
  if (name == "network-cni-setup") return new NetworkCniIsolatorSetup();
  std::cerr << "mesos-containerizer: unknown subcommand `" << name << "`; expected `launch` or `network-cni-setup`" << std::endl;
  std::exit(EXIT_FAILURE);
}

int main(int argc, char** argv) {
  auto command = find(argc > 1 ? argv[1] : "");
  command->getFlags()->load(std::string("MESOS_CONTAINERIZER_"), argc - 1, argv + 1, false, false).orExit("mesos-containerizer");
  return command->execute();
}
