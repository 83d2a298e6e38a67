// Connects the agent to the program mesos-limits, which manages tasks' cgroups and measures their usage.
#pragma once
#include "../library/agent.hpp"
#include "settings.hpp"

/** Prepares the limits, and from then on cleans up after executors. Exits if the machine cannot enforce the limits. */
void startTaskLimits(const Settings& settings);

/**
 * The flags for the agent's actor, which drops a command task with hard limits unless --isolation names the isolators
 * for them. The containerizers must not get these flags, because they would load those isolators.
 */
const mesos::internal::slave::Flags& acceptingHardLimits(const mesos::internal::slave::Flags& flags, const Settings& settings,
                                                         int argc, char** argv);

/** Adds the statistics of mesos-limits to those of the library. */
class MeasuringContainerizer : public mesos::internal::slave::ComposingContainerizer {
 public:
  MeasuringContainerizer(const std::vector<mesos::internal::slave::Containerizer*>& all, const Settings& settings);
  process::Future<mesos::ResourceStatistics> usage(const mesos::ContainerID& id) override;

 private:
  const std::string program, runtimeDir, dockerSocket;
};
