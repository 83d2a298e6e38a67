#include "docker-container.hpp"

#include <malloc.h>
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include "secret-files.hpp"
#include "text.hpp"

using namespace std::chrono_literals;

/** The last output may still be on its way when a container has ended; nobody waits longer for it. */
static constexpr auto OUTPUT_LIMIT = 5s;

DockerContainer::DockerContainer(const mesos::Task& task, DockerSettings settings, SandboxLog& output,
                                 SandboxLog& errors)
    : task(task), settings(std::move(settings)), engine(this->settings.socket), output(output), errors(errors) {}

/** What `--env-file` can hold: a line, and not too long a one. */
static bool fitsLine(const std::string& name, const std::string& value) {
  return name.find_first_of(" \t\r\n\v\f#") == name.npos && value.find_first_of("\r\n") == value.npos &&
         value.size() < 60000;
}

void DockerContainer::create(const Words& secretMounts) {
  Words words = {settings.program, "-H", "unix://" + settings.socket};
  if (!settings.config.empty()) words.insert(words.end(), {"--config", settings.config});
  words.push_back("create");
  words.insert(words.end(), secretMounts.begin(), secretMounts.end());
  // Variables go by a file in memory, or as Docker's own: arguments are there for every user of the machine to read.
  Variables inherited = ownEnvironment();
  int file = memfd_create("environment", MFD_CLOEXEC);
  for (auto& [name, value] : containerEnvironment(task, settings)) {
    std::string entry = name + "=" + value;
    if (fitsLine(name, value)) {
      (void)!write(file, (entry + "\n").data(), entry.size() + 1);
    } else {
      inherited[name] = value;
      words.push_back("--env=" + name);
    }
  }
  words.push_back("--env-file=/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(file));
  for (auto& word : createWords(task, settings)) words.push_back(word);
  auto onStart = [this](pid_t pid) {
    std::lock_guard lock(mutex);
    creating = pid;
    if (stopped) kill(pid, SIGTERM);
  };
  Outcome outcome = runChild({words, inherited}, onStart);
  close(file);
  std::lock_guard lock(mutex);
  creating = 0;
  if (stopped) throw TaskError("Killed before its container was started");
  id = trimmed(outcome.output);
  if (!succeeded(outcome.status) || id.empty())
    throw TaskError("Failed to create the Docker container: " + trimmed(outcome.errors));
}

Running DockerContainer::start() {
  SecretFiles secrets;
  create(secrets.write(task.command()));
  auto made = engine.inspect(id);
  hasTerminal = made && Json(*made).flag("/Config/Tty");
  // Before the start, so that nothing of its output is missed.
  followOutput();
  auto answer = engine.ask("POST", "/containers/" + id + "/start");
  if (answer.status() != 204) {
    // One that did not start would keep its volumes from others.
    engine.ask("DELETE", "/containers/" + id + "?force=1&v=1");
    throw TaskError("Failed to start the Docker container: " + problemOf(answer));
  }
  Running running;
  if (auto about = engine.inspect(id)) {
    running.data = "[" + *about + "]";
    const Json container(*about);
    running.pid = pid_t(container.number("/State/Pid"));
    running.addresses = addressesOf(container);
  }
  malloc_trim(0);
  return running;
}

void DockerContainer::followOutput() {
  std::shared_ptr<http::Connection> stream = engine.attach(id);
  copying = inBackground([this, stream] {
    if (stream) copy(*stream);
  });
}

/** Takes Docker's framing apart: which of the two outputs, three zeros, four bytes of length, and so much text. */
void DockerContainer::copy(http::Connection& stream) {
  char part[16384];
  unsigned char head[8] = {1};
  size_t left = 0, headSize = 0;
  while (size_t got = stream.read(part, sizeof part)) {
    if (hasTerminal) {
      output.write(part, got);
      continue;
    }
    for (size_t at = 0; at < got;) {
      if (left == 0) {
        head[headSize++] = static_cast<unsigned char>(part[at++]);
        if (headSize < sizeof head) continue;
        left = size_t(head[4]) << 24 | size_t(head[5]) << 16 | size_t(head[6]) << 8 | head[7];
        headSize = 0;
        continue;
      }
      size_t now = std::min(left, got - at);
      (head[0] == 2 ? errors : output).write(part + at, now);
      at += now;
      left -= now;
    }
  }
}

/** Explains an exit that the memory limit caused or may have caused; empty otherwise. */
static std::string memoryDiagnosis(const Json& container, int status) {
  int64_t limitMb = container.number("/HostConfig/Memory") >> 20;
  std::string limit = limitMb > 0 ? " (memory limit: " + std::to_string(limitMb) + " MB)" : "";
  if (container.flag("/State/OOMKilled")) return ": out of memory" + limit;
  // Docker can miss the kernel's event when the container exits right after one of its processes was killed.
  if (status == 128 + SIGKILL && limitMb > 0) return ": killed by SIGKILL, probably out of memory" + limit;
  return "";
}

Ending DockerContainer::wait() {
  for (;;) {
    auto answer = engine.ask("POST", "/containers/" + id + "/wait");
    if (answer.status() == 404) return {false, "The container was removed"};
    if (answer.status() == 200) {
      int status = int(Json(answer.body).number("/StatusCode", -1));
      copying.wait_for(OUTPUT_LIMIT);
      const Json container(engine.inspect(id).value_or(""));
      return {status == 0, settings.subject + " exited with status " + std::to_string(status),
              container.flag("/State/OOMKilled"), memoryDiagnosis(container, status)};
    }
    // Docker restarts; a container may outlive that.
    std::this_thread::sleep_for(1s);
    if (copying.wait_for(0s) == std::future_status::ready) followOutput();
  }
}

void DockerContainer::stop(Nanoseconds grace) {
  {
    std::lock_guard lock(mutex);
    stopped = true;
    if (creating) kill(creating, SIGTERM);
    if (id.empty()) return;
  }
  auto wait = std::chrono::ceil<std::chrono::seconds>(grace).count();
  while (engine.ask("POST", "/containers/" + id + "/stop?t=" + std::to_string(wait)).status() == 0)
    std::this_thread::sleep_for(1s);
}

int DockerContainer::execute(const mesos::Command& command, Clock::time_point deadline) {
  Words words = command.shell() ? Words{"/bin/sh", "-c", command.value()} : Words{command.value()};
  if (!command.shell() && command.arguments_size() > 1)
    words.insert(words.end(), command.arguments().begin() + 1, command.arguments().end());
  Words environment;
  for (auto& [name, value] : variablesInside(command)) environment.push_back(name + "=" + value);
  return engine.execute(id, words, environment, deadline);
}
