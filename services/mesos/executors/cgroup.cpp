#include "cgroup.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "text.hpp"

namespace {

const std::string CGROUP_MOUNT = "/sys/fs/cgroup";
constexpr int64_t CPU_PERIOD_MICROSECONDS = 100000;
constexpr auto CGROUP_KILL_TIMEOUT = std::chrono::seconds(5);

bool pathExists(const std::string& path) { return access(path.c_str(), F_OK) == 0; }

bool isCgroupV2() {
  static const bool result = pathExists(CGROUP_MOUNT + "/cgroup.controllers");
  return result;
}

/** The hierarchies with limits and accounting. v2 has one for all controllers. */
Strings controllerHierarchies() { return isCgroupV2() ? Strings{""} : Strings{"cpu", "cpuacct", "pids", "memory"}; }

/** The v1 hierarchies in which systemd tracks units. It moves a unit's processes back to the unit's other cgroups. */
Strings systemdHierarchies() {
  Strings result;
  for (const char* name : {"systemd", "unified"})
    if (!isCgroupV2() && pathExists(CGROUP_MOUNT + "/" + name + "/cgroup.procs")) result.push_back(name);
  return result;
}

void orThrow(bool isDone, const std::string& action) {
  if (!isDone) throw std::runtime_error("Failed to " + action + ": " + std::strerror(errno));
}

bool tryWrite(const std::string& path, const std::string& text) {
  int file = open(path.c_str(), O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool isWritten = write(file, text.data(), text.size()) == ssize_t(text.size());
  int reason = errno;
  close(file);
  errno = reason;
  return isWritten;
}

void writeSetting(const std::string& path, const std::string& text) {
  orThrow(tryWrite(path, text), "write '" + text + "' to " + path);
}

/** "No limit" is "max", or a number near 2^63. */
std::optional<int64_t> limitIn(const std::string& path) {
  int64_t limit = std::atoll(fileContent(path).c_str());
  return limit > 0 && limit < int64_t(1) << 62 ? std::optional(limit) : std::nullopt;
}

Strings subfolders(const std::string& folder) {
  Strings names;
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error))
    if (entry->is_directory(ignored)) names.push_back(entry->path().filename());
  return names;
}

bool removeCgroupFolder(const std::string& folder) {
  for (auto& name : subfolders(folder)) removeCgroupFolder(folder + "/" + name);
  return rmdir(folder.c_str()) == 0 || errno == ENOENT || errno == ENOTDIR;
}

/** The path in a line of /proc/<pid>/cgroup: "4:cpu,cpuacct:/path" on v1, and "0::/path" on v2. */
std::optional<std::string> cgroupPathOf(pid_t pid, const std::string& hierarchy) {
  std::istringstream lines(fileContent("/proc/" + std::to_string(pid) + "/cgroup"));
  for (std::string line; std::getline(lines, line);) {
    size_t from = line.find(':') + 1, end = line.find(':', from);
    if (("," + line.substr(from, end - from) + ",").find("," + (isCgroupV2() ? "" : hierarchy) + ",") != line.npos)
      return line.substr(end + 1);
  }
  return std::nullopt;
}

}  // namespace

std::string fileContent(const std::string& path) {
  int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return "";
  std::string content;
  char chunk[4096];
  for (ssize_t got; (got = read(file, chunk, sizeof chunk)) > 0;) content.append(chunk, size_t(got));
  close(file);
  return content;
}

int64_t numberAfter(const std::string& text, const std::string& word) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    if (startsWith(line, word) && std::isspace(line[word.size()])) return std::atoll(line.c_str() + word.size());
  return 0;
}

std::optional<Cgroup> Cgroup::of(pid_t pid) {
  auto path = cgroupPathOf(pid, "memory");
  return path ? std::optional(Cgroup(*path)) : std::nullopt;
}

Cgroup Cgroup::machine() {
  const std::string init = cgroupPathOf(1, "name=systemd").value_or(""), scope = "/init.scope";
  return Cgroup(endsWith(init, scope) ? init.substr(0, init.size() - scope.size()) : "");
}

std::string Cgroup::folder(const std::string& controller) const {
  return CGROUP_MOUNT + (isCgroupV2() ? "" : "/" + controller) + path;
}

/** A controller's files start with its name. */
std::string Cgroup::file(const std::string& name) const { return folder(name.substr(0, name.find('.'))) + "/" + name; }

std::vector<Cgroup> Cgroup::children() const {
  std::vector<Cgroup> result;
  for (auto& name : subfolders(folder())) result.push_back(child(name));
  return result;
}

bool Cgroup::exists() const { return pathExists(folder()); }

static void createCgroupFolder(const std::string& folder) {
  // systemd deletes empty cgroups in the v1 hierarchies that none of its units use, so the parents may be missing.
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) throw std::runtime_error("Failed to create the cgroup " + folder + ": " + error.message());
}

void Cgroup::create() const {
  for (auto& hierarchy : controllerHierarchies()) createCgroupFolder(folder(hierarchy));
}

void Cgroup::enableControllers() const {
  if (isCgroupV2())
    writeSetting(file("cgroup.subtree_control"), "+cpu +memory +pids");
  else
    tryWrite(file("memory.use_hierarchy"), "1");  // Always on from Linux 5.11.
}

bool Cgroup::remove() const {
  bool isRemoved = true;
  // Docker creates a container's parents in every hierarchy. The one that `children` lists goes last, for a retry.
  if (!isCgroupV2())
    for (auto& hierarchy : subfolders(CGROUP_MOUNT))
      if (hierarchy != "memory") isRemoved &= removeCgroupFolder(folder(hierarchy));
  return isRemoved && removeCgroupFolder(folder());
}

/** Moving one thread through `tasks` avoids a global lock, for which the kernel would wait several milliseconds. */
static std::string joinFileIn(const std::string& folder) {
  return folder + (pathExists(folder + "/tasks") && !isCgroupV2() ? "/tasks" : "/cgroup.procs");
}

Strings Cgroup::joinFiles() const {
  Strings files;
  for (auto& hierarchy : controllerHierarchies()) files.push_back(joinFileIn(folder(hierarchy)));
  return files;
}

void Cgroup::join() const {
  for (auto& hierarchy : systemdHierarchies()) {
    createCgroupFolder(folder(hierarchy));
    writeSetting(joinFileIn(folder(hierarchy)), "0");
  }
  for (auto& path : joinFiles()) writeSetting(path, "0");
}

static void giveTo(const std::string& user, const Strings& paths) {
  const uid_t id = userId(user);
  for (auto& path : paths) orThrow(chown(path.c_str(), id, gid_t(-1)) == 0 || errno == ENOENT, "change the owner of " + path);
}

void Cgroup::allowJoining(const std::string& user) const {
  giveTo(user, joinFiles());
  // On v2, a move also needs the permission of the common ancestor. That cgroup itself accepts no process.
  if (isCgroupV2()) giveTo(user, {file("cgroup.kill"), folder() + "/../cgroup.procs"});
}

void Cgroup::delegate(const std::string& user) const {
  for (auto& hierarchy : controllerHierarchies()) giveTo(user, {folder(hierarchy)});
  giveTo(user, isCgroupV2() ? Strings{file("cgroup.procs"), file("cpu.weight")} : Strings{file("cpu.shares")});
}

void Cgroup::setWeight(double cpus) const {
  // One CPU has each version's default weight. Both use v2's range and steps, so that ratios are the same.
  const int64_t weight = std::llround(std::clamp(cpus * 100, 1.0, 10000.0));
  if (isCgroupV2())
    writeSetting(file("cpu.weight"), std::to_string(weight));
  else
    writeSetting(file("cpu.shares"), std::to_string(weight * 1024 / 100));
}

void Cgroup::setCpuLimit(double cpus) const {
  const auto quota = std::to_string(std::max<int64_t>(1000, std::llround(cpus * CPU_PERIOD_MICROSECONDS)));
  writeSetting(file(isCgroupV2() ? "cpu.max" : "cpu.cfs_quota_us"), quota);
}

void Cgroup::setMemoryLimit(int64_t bytes) const {
  const std::string limit = std::to_string(bytes), withSwap = file("memory.memsw.limit_in_bytes");
  if (isCgroupV2()) {
    writeSetting(file("memory.max"), limit);
    tryWrite(file("memory.swap.max"), "0");
    return;
  }
  // The limit with swap must never be the lower one.
  tryWrite(withSwap, "-1");
  writeSetting(file("memory.limit_in_bytes"), limit);
  tryWrite(withSwap, limit);
}

void Cgroup::setProcessLimit(int64_t count) const { writeSetting(file("pids.max"), std::to_string(count)); }

std::optional<int64_t> Cgroup::memoryLimit() const {
  return limitIn(file(isCgroupV2() ? "memory.max" : "memory.limit_in_bytes"));
}

std::optional<int64_t> Cgroup::processLimit() const { return limitIn(file("pids.max")); }

bool Cgroup::ranOutOfMemory() const {
  return numberAfter(fileContent(file(isCgroupV2() ? "memory.events" : "memory.oom_control")), "oom_kill") > 0;
}

bool Cgroup::reachedMemoryLimit(int64_t bytes) const {
  if (isCgroupV2()) return numberAfter(fileContent(file("memory.events")), "oom") > 0;
  // v1 has no such counter. A refused allocation of several pages leaves the peak just below the limit.
  auto peak = [this](const char* name) { return std::atoll(fileContent(file(name)).c_str()); };
  return std::max(peak("memory.max_usage_in_bytes"), peak("memory.memsw.max_usage_in_bytes")) >= bytes - (4 << 20);
}

bool Cgroup::ranOutOfProcesses() const { return numberAfter(fileContent(file("pids.events")), "max") > 0; }

std::vector<pid_t> Cgroup::processes() const {
  std::vector<pid_t> result;
  std::istringstream lines(fileContent(folder() + "/cgroup.procs"));
  // A process of another pid namespace is listed as 0, which kill(2) would take for the caller's group.
  for (pid_t pid; lines >> pid;)
    if (pid > 0) result.push_back(pid);
  for (auto& below : children())
    for (pid_t pid : below.processes()) result.push_back(pid);
  return result;
}

void Cgroup::kill() const {
  // cgroup.kill (v2, Linux 5.14) is atomic. Without it, processes can fork faster than they are listed, unless this
  // process is allowed to forbid forks.
  if (!isCgroupV2() || !tryWrite(file("cgroup.kill"), "1")) tryWrite(file("pids.max"), "0");
  const auto deadline = Clock::now() + CGROUP_KILL_TIMEOUT;
  for (auto left = processes(); !left.empty() && Clock::now() < deadline; left = processes()) {
    for (pid_t pid : left) ::kill(pid, SIGKILL);
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

Cgroup::Usage Cgroup::usage() const {
  const std::string cpu = fileContent(file("cpu.stat")), memory = fileContent(file("memory.stat"));
  auto number = [this](const char* name) { return std::atoll(fileContent(file(name)).c_str()); };
  Usage result;
  result.periods = numberAfter(cpu, "nr_periods");
  result.throttledPeriods = numberAfter(cpu, "nr_throttled");
  result.threads = number("pids.current");
  if (isCgroupV2()) {
    result.userSeconds = double(numberAfter(cpu, "user_usec")) / 1e6;
    result.systemSeconds = double(numberAfter(cpu, "system_usec")) / 1e6;
    result.throttledSeconds = double(numberAfter(cpu, "throttled_usec")) / 1e6;
    result.totalBytes = number("memory.current");
    result.anonymousBytes = numberAfter(memory, "anon");
    result.sharedBytes = numberAfter(memory, "shmem");
    result.cacheBytes = numberAfter(memory, "file");
    return result;
  }
  const std::string ticks = fileContent(file("cpuacct.stat"));
  const double ticksPerSecond = double(sysconf(_SC_CLK_TCK));
  result.userSeconds = double(numberAfter(ticks, "user")) / ticksPerSecond;
  result.systemSeconds = double(numberAfter(ticks, "system")) / ticksPerSecond;
  result.throttledSeconds = double(numberAfter(cpu, "throttled_time")) / 1e9;
  result.totalBytes = number("memory.usage_in_bytes");
  result.anonymousBytes = numberAfter(memory, "total_rss");
  result.sharedBytes = numberAfter(memory, "total_shmem");
  result.cacheBytes = numberAfter(memory, "total_cache");
  return result;
}
