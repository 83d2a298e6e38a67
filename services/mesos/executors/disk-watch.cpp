#include "disk-watch.hpp"

#include <fts.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "text.hpp"

namespace {

/** A sandbox without a quota may be this large, even if that is more than the free space. */
constexpr int64_t MIN_SANDBOX_BYTES = int64_t(256) << 20;

/** What such a sandbox may still add when space is short. It is more than its rotated logs take. */
constexpr int64_t GROWTH_BYTES = int64_t(64) << 20;

/** In the last twentieth of the disk, only that growth is allowed. The agent is then deleting ended tasks' sandboxes. */
constexpr int FREE_FLOOR_DIVISOR = 20;

constexpr auto FREE_SPACE_INTERVAL = std::chrono::seconds(1);
constexpr auto MEASURE_INTERVAL = std::chrono::seconds(5);

/** Measuring takes at most this part of the time: one hundredth, or one tenth while the disk is filling. */
constexpr int IDLE_PAUSE_FACTOR = 100, FILLING_PAUSE_FACTOR = 10;

int64_t diskBytesOf(double megabytes) { return int64_t(std::clamp(megabytes, 0.0, 1e12) * (1 << 20)); }

std::string inMegabytes(int64_t bytes) { return std::to_string((bytes + (1 << 20) - 1) >> 20) + " MB"; }

struct DiskSpace {
  int64_t free, total;
};

DiskSpace diskSpaceOf(const std::string& folder) {
  struct statvfs info;
  if (statvfs(folder.c_str(), &info) != 0) return {INT64_MAX / 2, 0};
  return {int64_t(info.f_bavail * info.f_frsize), int64_t(info.f_blocks * info.f_frsize)};
}

/** @param folder in a sandbox, at <work folder>/slaves/… */
std::string fullVolumeAdvice(const std::string& folder) {
  std::error_code ignored;
  const std::string path = std::filesystem::canonical(std::filesystem::path(folder).parent_path(), ignored);
  return ". Restarts fail too, until you delete files under " +
         path.substr(0, path.find("/slaves/")) + "/volumes on the slave";
}

/** Walking a folder is slow and reading the free space is not, so the latter tells when a walk is urgent. */
class QuotaMeter {
 public:
  explicit QuotaMeter(DiskQuota quota) : quota(std::move(quota)), freeThen(diskSpaceOf(this->quota.folder).free) {}

  /** @returns a message if the quota is exceeded */
  std::optional<std::string> check() {
    const DiskSpace space = diskSpaceOf(quota.folder);
    const auto now = Clock::now();
    const int64_t written = freeThen - space.free;
    // Without a quota, growth must be recorded while it is still allowed.
    const bool isUrgent = used + written > allowed(space) || (!quota.bytes && written > GROWTH_BYTES);
    const Nanoseconds pause = isUrgent ? took * FILLING_PAUSE_FACTOR : std::max<Nanoseconds>(MEASURE_INTERVAL, took * IDLE_PAUSE_FACTOR);
    if (now < measuredAt + pause) return std::nullopt;
    used = *diskUsage(quota.folder, quota.excluded);
    freeThen = space.free;
    measuredAt = Clock::now();
    took = measuredAt - now;
    if (used <= std::max(accepted, shareOf(space))) accepted = used;
    if (used <= allowed(space)) return std::nullopt;
    const std::string usage = "Disk usage (" + inMegabytes(used) + ")";
    const std::string volume = quota.volume.empty() ? "" : " of volume " + quota.volume;
    if (quota.bytes)
      return usage + " exceeds quota (" + inMegabytes(*quota.bytes) + ")" + volume + (quota.isPersistent ? fullVolumeAdvice(quota.folder) : "");
    return usage + (used > space.free ? " exceeds" : " exceeds its share of") + " the space left on the slave (" + inMegabytes(space.free) + ")" + volume;
  }

 private:
  /** The size up to which a folder without a quota may grow freely. */
  static int64_t shareOf(DiskSpace space) {
    return space.free < space.total / FREE_FLOOR_DIVISOR ? 0 : std::max(space.free, MIN_SANDBOX_BYTES);
  }

  /** A folder keeps the size that was once accepted, so that another's writes do not kill its task. */
  int64_t allowed(DiskSpace space) const { return quota.bytes.value_or(std::max(shareOf(space), accepted + GROWTH_BYTES)); }

  DiskQuota quota;
  int64_t used = 0, accepted = 0, freeThen;
  Clock::time_point measuredAt = Clock::now();
  Nanoseconds took{0};
};

}  // namespace

std::optional<int64_t> sandboxBytesOf(const google::protobuf::RepeatedPtrField<mesos::Resource>& resources) {
  double megabytes = 0;
  for (auto& resource : resources)
    if (resource.name() == "disk" && !resource.disk().has_volume()) megabytes += resource.scalar().value();
  return megabytes > 0 ? std::optional(diskBytesOf(megabytes)) : std::nullopt;
}

std::vector<DiskQuota> diskQuotasOf(const mesos::Task& task, const std::string& folder, const std::string& sandbox) {
  std::vector<DiskQuota> quotas = {{folder, sandboxBytesOf(task.resources())}};
  for (auto& resource : task.resources()) {
    const std::string& path = resource.disk().volume().container_path();
    if (path.empty() || startsWith(path, "/")) continue;
    quotas[0].excluded.push_back(sandbox + "/" + path);
    // A whole file system enforces its own size.
    if (resource.disk().source().type() != mesos::Resource::Disk::Source::MOUNT)
      quotas.push_back({sandbox + "/" + path, diskBytesOf(resource.scalar().value()), path, {}, true});
  }
  return quotas;
}

std::optional<int64_t> diskUsage(const std::string& folder, const Strings& excluded, Clock::time_point deadline) {
  char* const roots[] = {const_cast<char*>(folder.c_str()), nullptr};
  // The folder itself may be a symbolic link, as a command task's volumes are.
  const std::unique_ptr<FTS, int (*)(FTS*)> walk(fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_XDEV | FTS_NOCHDIR, nullptr), fts_close);
  std::set<ino_t> linked;
  int64_t bytes = 0;
  while (FTSENT* entry = walk ? fts_read(walk.get()) : nullptr) {
    if (Clock::now() > deadline) return std::nullopt;
    if (entry->fts_info == FTS_DP || entry->fts_info == FTS_NS || entry->fts_info == FTS_ERR) continue;
    const struct stat& info = *entry->fts_statp;
    if (S_ISDIR(info.st_mode) && std::count(excluded.begin(), excluded.end(), entry->fts_path))
      fts_set(walk.get(), entry, FTS_SKIP);
    else if (S_ISDIR(info.st_mode) || info.st_nlink < 2 || linked.insert(info.st_ino).second)
      bytes += info.st_blocks * 512;
  }
  return bytes;
}

DiskWatch::DiskWatch(const std::vector<DiskQuota>& quotas, std::function<void(const std::string&)> onExceeded) {
  std::thread([quotas, onExceeded, watch = std::weak_ptr(alive)] {
    std::vector<QuotaMeter> meters(quotas.begin(), quotas.end());
    while (!watch.expired()) {
      std::this_thread::sleep_for(FREE_SPACE_INTERVAL);
      for (auto& meter : meters)
        if (auto message = meter.check()) return onExceeded(*message);
    }
  }).detach();
}
