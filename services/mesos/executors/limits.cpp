#include "limits.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>

#include "json.hpp"

namespace {

constexpr double MIN_MEMORY_MB = 32;
constexpr double MAX_CPUS = 4096, MAX_MEMORY_MB = 1e9;
const std::string POLICY_FILE = "/task-limits.json";
const std::string EXECUTOR_CGROUP = "executor";

int64_t memoryBytesOf(double megabytes) { return int64_t(std::clamp(megabytes, MIN_MEMORY_MB, MAX_MEMORY_MB) * (1 << 20)); }

/** The agent gives Docker tasks a symbolic link if their sandbox's path has a colon. */
std::filesystem::path realSandbox(const std::string& sandbox) {
  std::error_code ignored;
  return std::filesystem::canonical(sandbox, ignored);
}

/** Keeps the sweep away from a subtree that its executor has not yet joined. */
class TreeLock {
 public:
  TreeLock(const Cgroup& root, int mode) : file(open(root.folder().c_str(), O_RDONLY | O_CLOEXEC)), isHeld(flock(file, mode) == 0) {}
  ~TreeLock() { close(file); }
  const int file;
  const bool isHeld;
};

}  // namespace

double amountOf(const google::protobuf::RepeatedPtrField<mesos::Resource>& resources, const std::string& name) {
  double sum = 0;
  for (auto& resource : resources)
    if (resource.name() == name) sum += resource.scalar().value();
  return sum;
}

int64_t machineMemoryBytes() { return int64_t(sysconf(_SC_PHYS_PAGES)) * sysconf(_SC_PAGESIZE); }

TaskLimits::TaskLimits(const mesos::Task& task)
    : cpus(std::min(amountOf(task.resources(), "cpus"), MAX_CPUS)),
      memoryBytes(memoryBytesOf(amountOf(task.resources(), "mem"))),
      memoryLimitBytes(memoryBytes) {
  for (auto& [name, limit] : task.limits()) {
    const double value = limit.value();
    if (name == "cpus" && value > 0 && std::isfinite(value)) cpuLimit = std::min(value, MAX_CPUS);
    if (name == "mem")
      memoryLimitBytes = std::isfinite(value) ? std::optional(std::max(memoryBytes, memoryBytesOf(value))) : std::nullopt;
  }
}

int TaskLimits::oomScoreAdjustment() const {
  if (memoryLimitBytes == memoryBytes) return 0;
  // Upstream's formula: the score reaches 1000 when the task uses as much as it requested.
  return int(std::clamp(1000 - 1000 * double(memoryBytes) / double(machineMemoryBytes()), 0.0, 1000.0));
}

LimitPolicy LimitPolicy::load(const std::string& workDir) {
  const Json saved(fileContent(workDir + POLICY_FILE));
  const std::string root = saved.text("/cgroup");
  return {root.empty() ? std::nullopt : std::optional(Cgroup(root)), saved.number("/processes"), saved.flag("/disk")};
}

LimitPolicy LimitPolicy::ofSandbox(const std::string& sandbox) {
  // <work folder>/slaves/<id>/frameworks/<id>/executors/<id>/runs/<container id>
  auto folder = realSandbox(sandbox);
  for (int level = 0; level < 8; level++) folder = folder.parent_path();
  return load(folder);
}

void LimitPolicy::save(const std::string& workDir) const {
  const std::string path = workDir + POLICY_FILE, partial = path + ".new";
  std::filesystem::create_directories(workDir);
  std::ofstream file(partial);
  file << R"({"cgroup":)" << Json::quoted(root ? root->path : "") << R"(,"processes":)" << processes << R"(,"disk":)"
       << std::boolalpha << enforcesDisk << "}" << std::endl;
  if (!file) throw std::runtime_error("Failed to write " + partial);
  std::filesystem::rename(partial, path);
}

std::optional<ExecutorCgroups> ExecutorCgroups::enter(const std::string& sandbox) {
  const auto policy = LimitPolicy::ofSandbox(sandbox);
  if (!policy.root) return std::nullopt;
  const ExecutorCgroups result = {policy.root->child(realSandbox(sandbox).filename()), policy.processes};
  const TreeLock lock(*policy.root, LOCK_SH);
  result.top.create();
  result.top.enableControllers();
  result.add(EXECUTOR_CGROUP).join();
  return result;
}

std::optional<ExecutorCgroups> ExecutorCgroups::find(const std::string& sandbox) {
  const auto policy = LimitPolicy::ofSandbox(sandbox);
  if (!policy.root) return std::nullopt;
  const ExecutorCgroups result = {policy.root->child(realSandbox(sandbox).filename()), policy.processes};
  return result.top.exists() ? std::optional(result) : std::nullopt;
}

void ExecutorCgroups::sweep(const Cgroup& root) {
  auto isDead = [](const Cgroup& top) { return top.child(EXECUTOR_CGROUP).processes().empty(); };
  for (auto& top : root.children()) {
    if (!isDead(top)) continue;
    {
      const TreeLock lock(root, LOCK_EX | LOCK_NB);
      if (!lock.isHeld || !isDead(top)) continue;
    }
    top.kill();
    top.remove();
  }
}

Cgroup ExecutorCgroups::add(const std::string& name) const {
  const Cgroup group = top.child(name);
  group.create();
  // The executor keeps enough threads, however low the tasks' limit is.
  group.setProcessLimit(name == EXECUTOR_CGROUP ? std::max<int64_t>(processLimit, 1024) : processLimit);
  return group;
}

Cgroup ExecutorCgroups::add(const std::string& name, const TaskLimits& limits) const {
  const Cgroup group = add(name);
  group.setWeight(limits.cpus);
  if (limits.cpuLimit) group.setCpuLimit(*limits.cpuLimit);
  if (limits.memoryLimitBytes) group.setMemoryLimit(*limits.memoryLimitBytes);
  return group;
}
