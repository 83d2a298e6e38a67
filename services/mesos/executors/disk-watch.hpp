// Enforces the disk space of sandboxes and persistent volumes by measuring it, like upstream's isolator disk/du.
#pragma once
#include <functional>
#include <memory>
#include <optional>

#include "child.hpp"
#include "mesos.pb.h"

struct DiskQuota {
  std::string folder;
  /** Empty: the folder may grow as long as it leaves as much free. */
  std::optional<int64_t> bytes;
  /** The volume's path in the task; empty for a sandbox. */
  std::string volume = {};
  /** Folders below it that have their own quotas. */
  Strings excluded = {};
  /** Its files outlive the task. */
  bool isPersistent = false;
};

/** The disk space that a task declares for its sandbox. */
std::optional<int64_t> sandboxBytesOf(const google::protobuf::RepeatedPtrField<mesos::Resource>& resources);

/**
 * The quotas of a task's folder and its persistent volumes.
 * @param sandbox the executor's, where the agent places volumes
 */
std::vector<DiskQuota> diskQuotasOf(const mesos::Task& task, const std::string& folder, const std::string& sandbox);

/** The space that a folder takes on its file system, like `du -x`. @returns none if the deadline has passed */
std::optional<int64_t> diskUsage(const std::string& folder, const Strings& excluded, Clock::time_point deadline = NEVER);

/** Watches quotas until it is destroyed. */
class DiskWatch {
 public:
  /** @param onExceeded called once, on another thread, with a message for the framework */
  DiskWatch(const std::vector<DiskQuota>& quotas, std::function<void(const std::string&)> onExceeded);

 private:
  const std::shared_ptr<bool> alive = std::make_shared<bool>();
};
