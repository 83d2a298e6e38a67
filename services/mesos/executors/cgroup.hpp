// A cgroup, with the same interface for cgroup v1 and v2.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "child.hpp"

/** Methods that change a cgroup throw std::runtime_error, unless they return a result. */
class Cgroup {
 public:
  /** @param path below the hierarchy's root, such as "/drover-tasks"; empty for the root. On v1, it is the same in each hierarchy. */
  explicit Cgroup(std::string path) : path(std::move(path)) {}

  /** A process's cgroup; none if it has exited. */
  static std::optional<Cgroup> of(pid_t pid);
  /** The cgroup that holds the whole machine. It is the root, unless the machine is a container on cgroup v1. */
  static Cgroup machine();

  Cgroup child(const std::string& name) const { return Cgroup(path + "/" + name); }
  std::vector<Cgroup> children() const;
  bool exists() const;
  /** Its folder in one hierarchy. */
  std::string folder(const std::string& controller = "memory") const;

  void create() const;
  /** Lets its children have limits. On v2, it can then hold no processes itself. */
  void enableControllers() const;
  /** Deletes it with its descendants. @returns false while one of them has a process */
  bool remove() const;

  /** Moves this process, which must have one thread, into the cgroup and out of its systemd unit. */
  void join() const;
  /** The files for `Child::cgroups`. */
  Strings joinFiles() const;
  /** Lets a user move processes into it from its siblings, and kill them. Its limits stay with root. */
  void allowJoining(const std::string& user) const;
  /** Lets a user create and manage its children, and set its weight. */
  void delegate(const std::string& user) const;

  /** Sets its share of the CPU time among its siblings. */
  void setWeight(double cpus) const;
  void setCpuLimit(double cpus) const;
  /** Also keeps it out of swap, where the kernel accounts for that. */
  void setMemoryLimit(int64_t bytes) const;
  /** Threads count as processes. */
  void setProcessLimit(int64_t count) const;

  std::optional<int64_t> memoryLimit() const;
  std::optional<int64_t> processLimit() const;
  bool ranOutOfMemory() const;
  /** Whether it or a descendant has run into a memory limit of its own, of this size, and not only into an ancestor's. */
  bool reachedMemoryLimit(int64_t bytes) const;
  bool ranOutOfProcesses() const;

  /** Includes those of its descendants, and no zombies. */
  std::vector<pid_t> processes() const;
  /** Sends SIGKILL to its processes, and waits a few seconds at most for them to exit. */
  void kill() const;

  struct Usage {
    double userSeconds, systemSeconds, throttledSeconds;
    int64_t periods, throttledPeriods;
    int64_t totalBytes, anonymousBytes, sharedBytes, cacheBytes;
    int64_t threads;
  };
  /** Includes its descendants. */
  Usage usage() const;

  std::string path;

 private:
  std::string file(const std::string& name) const;
};

/** A file's content; empty if it cannot be read. */
std::string fileContent(const std::string& path);

/** The number after the first word of a line, in the format of memory.stat or /proc/meminfo; 0 if there is none. */
int64_t numberAfter(const std::string& text, const std::string& word);
