#include "statistics.hpp"

#include <unistd.h>

#include <cmath>
#include <filesystem>
#include <sstream>

#include "container-config.hpp"
#include "disk-watch.hpp"
#include "docker-engine.hpp"
#include "limits.hpp"
#include "pod-reaper.hpp"
#include "text.hpp"

namespace {

constexpr auto STATISTICS_DOCKER_TIMEOUT = std::chrono::seconds(3);

/** A folder that takes longer to measure is left out, so that a large volume does not delay every request. */
constexpr auto STATISTICS_DISK_TIMEOUT = std::chrono::milliseconds(200);

/** Numeric fields by name. The parts of a container add to them. */
using Totals = std::map<std::string, double>;

void addCgroup(Totals& totals, const Cgroup& group) {
  const auto usage = group.usage();
  totals["cpus_user_time_secs"] += usage.userSeconds;
  totals["cpus_system_time_secs"] += usage.systemSeconds;
  totals["mem_total_bytes"] += double(usage.totalBytes);
  totals["mem_rss_bytes"] += double(usage.anonymousBytes);
  totals["mem_anon_bytes"] += double(usage.anonymousBytes + usage.sharedBytes);
  totals["mem_cache_bytes"] += double(usage.cacheBytes);
  totals["processes"] += double(group.processes().size());
  totals["threads"] += double(usage.threads);
}

void addThrottling(Totals& totals, const Cgroup& group) {
  const auto usage = group.usage();
  if (usage.periods == 0) return;
  totals["cpus_nr_periods"] += double(usage.periods);
  totals["cpus_nr_throttled"] += double(usage.throttledPeriods);
  totals["cpus_throttled_time_secs"] += usage.throttledSeconds;
}

/** Adds a process and its descendants. */
void addProcessTree(Totals& totals, pid_t pid) {
  const std::string folder = "/proc/" + std::to_string(pid);
  const std::string stat = fileContent(folder + "/stat"), status = fileContent(folder + "/status");
  if (stat.empty()) return;
  // Fields are numbered as in proc_pid_stat(5). The second is the name, which may contain spaces.
  std::istringstream words(stat.substr(stat.rfind(')') + 1));
  Strings fields(18);
  for (size_t number = 3; number < fields.size(); number++) words >> fields[number];
  auto secondsIn = [&](size_t number) { return std::atof(fields[number].c_str()) / double(sysconf(_SC_CLK_TCK)); };
  auto bytesIn = [&](const char* name) { return double(numberAfter(status, name)) * 1024; };
  // The second field of each sum is for the children that have exited.
  totals["cpus_user_time_secs"] += secondsIn(14) + secondsIn(16);
  totals["cpus_system_time_secs"] += secondsIn(15) + secondsIn(17);
  totals["mem_rss_bytes"] += bytesIn("VmRSS:");
  totals["mem_total_bytes"] += bytesIn("VmRSS:");
  // Forked processes share pages, which a cgroup would count once.
  const std::string shares = fileContent(folder + "/smaps_rollup");
  totals["mem_anon_bytes"] += double(numberAfter(shares, "Pss_Anon:") + numberAfter(shares, "Pss_Shmem:")) * 1024;
  totals["processes"] += 1;
  totals["threads"] += double(numberAfter(status, "Threads:"));
  std::error_code error;
  for (std::filesystem::directory_iterator thread(folder + "/task", error), end; !error && thread != end; thread.increment(error)) {
    std::istringstream children(fileContent(thread->path() / "children"));
    for (pid_t child; children >> child;) addProcessTree(totals, child);
  }
}

Json askDocker(const DockerEngine& engine, const std::string& path) {
  static const auto deadline = Clock::now() + STATISTICS_DOCKER_TIMEOUT;
  const auto response = engine.request("GET", path, "", deadline);
  return Json(response.status() == 200 ? response.body : "");
}

/** @param container the result of `inspect` @returns whether it is running */
bool addDockerContainer(Totals& totals, const Json& container) {
  const auto group = Cgroup::of(pid_t(container.number("/State/Pid")));
  if (!group) return false;
  addCgroup(totals, *group);
  addThrottling(totals, *group);
  return true;
}

void addDockerLimits(Totals& totals, const Json& container) {
  auto setting = [&](const std::string& name) { return double(container.number("/HostConfig/" + name)); };
  // The shares were rounded down from thousandths of a CPU.
  totals["cpus_soft_limit"] = std::ceil(setting("CpuShares") * 1000 / 1024) / 1000;
  if (setting("CpuQuota") > 0) totals["cpus_limit"] = setting("CpuQuota") / 100000;
  totals["mem_limit_bytes"] = setting("Memory") > 0 ? setting("Memory") : double(machineMemoryBytes());
  if (setting("MemoryReservation") > 0) totals["mem_soft_limit_bytes"] = setting("MemoryReservation");
}

/** The library's memory limit includes an allowance for the executor, which the tasks cannot use. */
void addExecutorCgroups(Totals& totals, const ExecutorCgroups& cgroups) {
  addCgroup(totals, cgroups.top);
  for (auto& group : cgroups.top.children()) addThrottling(totals, group);
  if (auto limit = cgroups.top.child(TASK_CGROUP).memoryLimit()) totals["mem_limit_bytes"] = double(*limit);
}

/** The ids of the persistent volumes in a sandbox, by path. Docker tasks get them as mounts, and others as symbolic links. */
Variables persistentVolumesIn(const std::string& sandbox) {
  Variables ids;
  auto add = [&](const std::string& path, const std::filesystem::path& source) {
    if (source.string().find("/volumes/roles/") != std::string::npos) ids[path] = source.filename();
  };
  std::istringstream mounts(fileContent("/proc/self/mountinfo"));
  for (std::string skipped, source, target; mounts >> skipped >> skipped >> skipped >> source >> target; std::getline(mounts, skipped)) {
    // Marathon's ids contain '#', which the kernel may escape.
    for (size_t at = 0; (at = source.find('\\', at)) != source.npos; at++)
      source.replace(at, 4, 1, char(std::strtol(source.substr(at + 1, 3).c_str(), nullptr, 8)));
    if (startsWith(target, sandbox + "/")) add(target, source);
  }
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator entry(sandbox, error), end; !error && entry != end; entry.increment(error))
    if (entry->is_symlink(ignored)) add(entry->path(), std::filesystem::read_symlink(entry->path(), ignored));
  return ids;
}

std::string diskStatistics(const std::string& path) {
  std::error_code error;
  const std::string sandbox = std::filesystem::canonical(path, error);
  if (error) return "";
  std::string text;
  Strings volumes;
  for (auto& [folder, id] : persistentVolumesIn(sandbox)) {
    volumes.push_back(folder);
    const auto used = diskUsage(folder, {}, Clock::now() + STATISTICS_DISK_TIMEOUT);
    text += "disk_statistics { persistence { id: " + Json::quoted(id) + " } " + (used ? "used_bytes: " + std::to_string(*used) : "") + " }\n";
  }
  if (auto used = diskUsage(sandbox, volumes, Clock::now() + STATISTICS_DISK_TIMEOUT))
    text += "disk_used_bytes: " + std::to_string(*used) + "\n";
  return text;
}

/** Measures a container of the Mesos containerizer. @returns its sandbox */
std::string measureExecutor(Totals& totals, const std::string& runtimeFolder, const DockerEngine& engine) {
  const auto config = readContainerConfig(runtimeFolder);
  if (const auto cgroups = ExecutorCgroups::find(config.directory())) {
    addExecutorCgroups(totals, *cgroups);
    return config.directory();
  }
  addProcessTree(totals, std::atoi(fileContent(runtimeFolder + "/pid").c_str()));
  if (isPod(config))
    for (auto& [index, listed] : askDocker(engine, podContainersPath(podName(config.directory()))).items())
      addDockerContainer(totals, askDocker(engine, "/containers/" + listed.text("/Id") + "/json"));
  return config.directory();
}

/** Measures a container of the Docker containerizer. @returns its sandbox */
std::string measureDockerTask(Totals& totals, const std::string& id, const DockerEngine& engine) {
  const Json container = askDocker(engine, "/containers/mesos-" + id + "/json");
  if (!addDockerContainer(totals, container)) return "";
  addDockerLimits(totals, container);
  for (auto& [index, mount] : container.items("/Mounts"))
    if (endsWith(mount.text("/Source"), "/" + id)) return mount.text("/Source");
  return "";
}

}  // namespace

std::string containerStatistics(const std::string& id, const std::string& runtimeDir, const std::string& dockerSocket) {
  const DockerEngine engine(dockerSocket);
  const std::string runtimeFolder = runtimeDir + "/containers/" + id;
  Totals totals;
  const std::string sandbox = std::filesystem::exists(runtimeFolder) ? measureExecutor(totals, runtimeFolder, engine)
                                                                     : measureDockerTask(totals, id, engine);
  if (totals.empty()) return "";
  // Only tasks in the tree have this field, which tells clients that the limits apply (lib/mesos/usage.ts).
  if (const auto cgroups = ExecutorCgroups::find(sandbox)) {
    const auto usage = cgroups->top.usage();
    totals["mem_file_bytes"] = double(std::max<int64_t>(0, usage.cacheBytes - usage.sharedBytes));
  }
  totals["timestamp"] = std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count();
  std::ostringstream text;
  // Enough digits to print every integer without an exponent.
  text.precision(17);
  for (auto& [name, value] : totals) text << name << ": " << value << "\n";
  return text.str() + diskStatistics(sandbox);
}
