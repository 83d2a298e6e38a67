#include "process-container.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "docker-options.hpp"
#include "limits.hpp"

ProcessContainer::ProcessContainer(const mesos::Task& task, Child child, std::optional<Cgroup> cgroup, SandboxLog& output,
                                   SandboxLog& errors)
    : task(task), common(std::move(child)), cgroup(std::move(cgroup)), output(output), errors(errors) {}

/** Runs `/bin/sh -c value` in shell mode. Otherwise it executes `value`, and the first argument is only argv[0]. */
Child ProcessContainer::childFor(const mesos::Command& command) const {
  if (command.value().empty()) throw TaskError("A task without an image needs a command");
  Child child = common;
  if (command.shell()) {
    child.args = {"/bin/sh", "-c", command.value()};
  } else {
    child.args = {command.value()};
    if (command.arguments_size() > 1)
      child.args.insert(child.args.end(), command.arguments().begin() + 1, command.arguments().end());
  }
  for (auto& [name, value] : variablesOf(command)) child.environment[name] = value;
  if (cgroup) {
    // Files left in a /tmp that is a tmpfs would count as the tasks' memory for ever. The sandbox's path is too long for
    // the Unix sockets that programs create there.
    child.environment.emplace("TMPDIR", "/var/tmp");
    child.cgroups = cgroup->joinFiles();
    child.oomScoreAdjustment = TaskLimits(task).oomScoreAdjustment();
  }
  return child;
}

/** How long to wait for remaining output. Without a cgroup, a process may outlive the task and keep the pipe open. */
static constexpr auto OUTPUT_TIMEOUT = std::chrono::seconds(1);

/** Copies a pipe to a log until all writers have closed it. */
static std::future<void> copy(int from, SandboxLog& to) {
  return inBackground([from, &to] {
    Socket pipe(from);
    char chunk[16384];
    while (size_t got = pipe.read(chunk, sizeof chunk)) to.write(chunk, got);
    to.finish();
  });
}

StartResult ProcessContainer::start() {
  Child child = childFor(task.command());
  int out[2], err[2];
  if (pipe2(out, O_CLOEXEC) || pipe2(err, O_CLOEXEC))
    throw TaskError("Failed to create a pipe for the task's output: " + std::string(std::strerror(errno)));
  child.output = out[1];
  child.errors = err[1];
  copying[0] = copy(out[0], output);
  copying[1] = copy(err[0], errors);
  std::lock_guard lock(mutex);
  try {
    if (stopped) throw TaskError("Killed before its command was started");
    pid = startChild(child);
  } catch (const std::exception&) {
    close(out[1]);
    close(err[1]);
    throw;
  }
  close(out[1]);
  close(err[1]);
  StartResult running;
  running.pid = common.networkOf;
  return running;
}

/** Whether a process of the group still runs. kill(-group, 0) cannot tell, because it also finds zombies. */
static bool isGroupRunning(pid_t group) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc", error), end; !error && entry != end; entry.increment(error)) {
    pid_t process = std::atoi(entry->path().filename().c_str());
    if (process <= 0 || getpgid(process) != group) continue;
    std::ostringstream content;
    content << std::ifstream(entry->path() / "stat").rdbuf();
    // "pid (name) state ...", where the name may contain parentheses.
    const std::string stat = content.str();
    size_t nameEnd = stat.rfind(") ");
    if (nameEnd != stat.npos && stat[nameEnd + 2] != 'Z') return true;
  }
  return false;
}

bool ProcessContainer::isRunning() const { return cgroup ? !cgroup->processes().empty() : isGroupRunning(pid); }

/** As with Docker, the kernel kills a single process for lack of memory, and the task fails only if its command does. */
void ProcessContainer::explainFailure(ExitResult& result) const {
  if (cgroup->ranOutOfMemory()) {
    result.outOfMemory = true;
    const auto limit = cgroup->memoryLimit();
    result.diagnosis = limit && cgroup->reachedMemoryLimit(*limit) ? ": out of memory" + memoryLimitNote(*limit) : SLAVE_OUT_OF_MEMORY;
  } else if (cgroup->ranOutOfProcesses()) {
    result.diagnosis =
        ": could not start a process (limit: " + std::to_string(cgroup->processLimit().value_or(0)) + " processes and threads)";
  }
}

static ExitResult exitResultOf(int status) {
  if (WIFSIGNALED(status)) return {false, std::string("Command terminated with signal ") + strsignal(WTERMSIG(status))};
  return {status == 0, "Command exited with status " + std::to_string(WEXITSTATUS(status))};
}

static constexpr auto GROUP_POLL_INTERVAL = std::chrono::milliseconds(50);

ExitResult ProcessContainer::wait() {
  siginfo_t info = {};
  // Do not reap it yet, so that its pid cannot be reused while its group is still being signalled.
  while (waitid(P_PID, id_t(pid), &info, WEXITED | WNOWAIT) < 0 && errno == EINTR) {
  }
  {
    std::unique_lock lock(mutex);
    // A shell exits on SIGTERM at once; the programs that it started still get the grace period.
    while (stopped && !graceExpired && isRunning()) changed.wait_for(lock, GROUP_POLL_INTERVAL);
    ended = true;
    changed.notify_all();
    // Leftover processes would keep the output pipes and the sandbox in use.
    kill(-pid, SIGKILL);
  }
  ExitResult result = exitResultOf(awaitChild(pid));
  if (cgroup) {
    explainFailure(result);
    cgroup->kill();
  }
  for (auto& done : copying) done.wait_for(OUTPUT_TIMEOUT);
  return result;
}

/** Even with no grace period, the exit status shows whether the process honoured SIGTERM. */
static constexpr Nanoseconds MIN_GRACE = std::chrono::milliseconds(200);

void ProcessContainer::stop(Nanoseconds grace) {
  std::unique_lock lock(mutex);
  stopped = true;
  if (pid == 0 || ended) return;
  kill(-pid, SIGTERM);
  if (cgroup)
    for (pid_t process : cgroup->processes())
      if (getpgid(process) != pid) kill(process, SIGTERM);
  if (changed.wait_for(lock, std::max(grace, MIN_GRACE), [this] { return ended; })) return;
  graceExpired = true;
  kill(-pid, SIGKILL);
}

int ProcessContainer::execute(const mesos::Command& command, Clock::time_point deadline) {
  int status = awaitChild(startChild(childFor(command)), deadline);
  if (WIFSIGNALED(status))
    throw std::runtime_error(std::string("the command was killed by signal ") + strsignal(WTERMSIG(status)));
  return WEXITSTATUS(status);
}
