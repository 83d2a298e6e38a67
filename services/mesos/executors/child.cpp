#include "child.hpp"

#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

extern char** environ;

Variables ownEnvironment() {
  Variables result;
  for (char** entry = environ; *entry; entry++)
    if (const char* equals = std::strchr(*entry, '='))
      result[std::string(*entry, size_t(equals - *entry))] = equals + 1;
  return result;
}

namespace {

struct User {
  uid_t id;
  gid_t group;
  std::vector<gid_t> groups;
};

User findUser(const std::string& name) {
  char buffer[16384];
  passwd entry, *found = nullptr;
  getpwnam_r(name.c_str(), &entry, buffer, sizeof buffer, &found);
  if (!found) throw std::runtime_error("User '" + name + "' does not exist on this machine");
  User user = {entry.pw_uid, entry.pw_gid, std::vector<gid_t>(256)};
  int count = int(user.groups.size());
  if (getgrouplist(name.c_str(), user.group, user.groups.data(), &count) < 0) count = 0;
  user.groups.resize(size_t(count));
  return user;
}

std::vector<char*> pointers(const Strings& args) {
  std::vector<char*> result;
  for (auto& arg : args) result.push_back(const_cast<char*>(arg.c_str()));
  result.push_back(nullptr);
  return result;
}

int openOrThrow(const std::string& path, int flags) {
  int fd = open(path.c_str(), flags | O_CLOEXEC);
  if (fd < 0) throw std::runtime_error(path + ": " + std::strerror(errno));
  return fd;
}

/** Runs between fork and exec, so it must be async-signal-safe. */
bool mountAll(const std::vector<Mount>& mounts) {
  if (mounts.empty()) return true;
  if (unshare(CLONE_NEWNS) || mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr)) return false;
  for (auto& [source, target, readOnly] : mounts) {
    if (mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr)) return false;
    if (readOnly && mount(nullptr, target.c_str(), nullptr, MS_BIND | MS_REMOUNT | MS_RDONLY, nullptr)) return false;
  }
  return true;
}

/** Closes the parent's copies of the child's file descriptors. */
struct Files {
  std::vector<int> open;
  int add(int fd) { return open.push_back(fd), fd; }
  ~Files() {
    for (int fd : open) close(fd);
  }
};

}  // namespace

uid_t userId(const std::string& name) { return findUser(name).id; }

pid_t startChild(const Child& child) {
  // Allocate everything before the fork: another thread may hold the allocator's lock at that moment.
  Strings variables;
  for (auto& [name, value] : child.environment) variables.push_back(name + "=" + value);
  auto argv = pointers(child.args), environment = pointers(variables);
  User user = child.user.empty() ? User{getuid(), getgid(), {}} : findUser(child.user);
  bool switchUser = user.id != getuid();
  Files files;
  int devNull = files.add(openOrThrow("/dev/null", O_RDWR));
  int network =
      child.networkOf ? files.add(openOrThrow("/proc/" + std::to_string(child.networkOf) + "/ns/net", O_RDONLY)) : -1;
  std::vector<int> cgroups;
  for (auto& group : child.cgroups) cgroups.push_back(files.add(openOrThrow(group, O_WRONLY)));
  const std::string oomScore = std::to_string(child.oomScoreAdjustment);
  int errorPipe[2];
  if (pipe2(errorPipe, O_CLOEXEC)) throw std::runtime_error(std::string("pipe: ") + std::strerror(errno));
  files.add(errorPipe[0]);

  pid_t pid = fork();
  if (pid == 0) {
    if (child.ownSession) setsid();
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    signal(SIGPIPE, SIG_DFL);
    bool ready = dup2(child.input < 0 ? devNull : child.input, 0) >= 0 &&
                 dup2(child.output < 0 ? devNull : child.output, 1) >= 0 &&
                 dup2(child.errors < 0 ? devNull : child.errors, 2) >= 0;
    for (int group : cgroups) ready = ready && write(group, "0", 1) == 1;
    if (child.oomScoreAdjustment)
      (void)!write(open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC), oomScore.data(), oomScore.size());
    ready = ready && (network < 0 || setns(network, CLONE_NEWNET) == 0);
    ready = ready && mountAll(child.mounts);
    if (switchUser)
      ready = ready && !setgroups(user.groups.size(), user.groups.data()) && !setgid(user.group) && !setuid(user.id);
    ready = ready && (child.directory.empty() || chdir(child.directory.c_str()) == 0);
    if (ready) execvpe(argv[0], argv.data(), environment.data());
    int reason = errno;
    (void)!write(errorPipe[1], &reason, sizeof reason);
    _exit(127);
  }
  int reason = pid < 0 ? errno : 0;
  close(errorPipe[1]);
  if (pid > 0 && read(errorPipe[0], &reason, sizeof reason) == sizeof reason) awaitChild(pid);
  if (reason) throw std::runtime_error("Failed to execute '" + child.args[0] + "': " + std::strerror(reason));
  return pid;
}

int awaitChild(pid_t pid, Clock::time_point deadline) {
  if (deadline != NEVER) {
    Socket process(int(syscall(SYS_pidfd_open, pid, 0)), deadline);
    if (!process.ready(POLLIN)) kill(-pid, SIGKILL);
  }
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

bool succeeded(int status) { return WIFEXITED(status) && WEXITSTATUS(status) == 0; }

/** Reads a file from offset 0. */
static std::string contentOf(int fd) {
  std::string content;
  char chunk[4096];
  for (ssize_t got; (got = pread(fd, chunk, sizeof chunk, off_t(content.size()))) > 0;) content.append(chunk, size_t(got));
  return content;
}

ChildResult runChild(Child child, const std::function<void(pid_t)>& onStart) {
  Files files;
  // Unlike pipes, in-memory files need no reader while the child runs.
  child.output = files.add(memfd_create("output", MFD_CLOEXEC));
  child.errors = files.add(memfd_create("errors", MFD_CLOEXEC));
  pid_t pid = startChild(child);
  if (onStart) onStart(pid);
  int status = awaitChild(pid);
  return {status, contentOf(child.output), contentOf(child.errors)};
}
