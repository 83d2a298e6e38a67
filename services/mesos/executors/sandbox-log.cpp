#include "sandbox-log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

static constexpr uint64_t DEFAULT_BYTES = 10 << 20;
static constexpr uint64_t MIN_BYTES = 4 << 10;

static uint64_t maxLogBytes(const Variables& environment, const std::string& stream) {
  auto found =
      environment.find(stream == "stdout" ? "CONTAINER_LOGGER_MAX_STDOUT_SIZE" : "CONTAINER_LOGGER_MAX_STDERR_SIZE");
  if (found == environment.end()) return DEFAULT_BYTES;
  static const std::map<std::string, double> units = {
      {"B", 1}, {"KB", 1 << 10}, {"MB", 1 << 20}, {"GB", 1 << 30}, {"TB", 1ull << 40}};
  char* end = nullptr;
  double amount = std::strtod(found->second.c_str(), &end);
  auto unit = units.find(end);
  if (unit == units.end() || !(amount > 0) || amount > 1e6) return DEFAULT_BYTES;
  return std::max(MIN_BYTES, uint64_t(amount * unit->second));
}

SandboxLog::SandboxLog(int file, const std::string& folder, const std::string& stream, const Variables& environment,
                       const std::string& taskId)
    : file(file),
      path(folder + "/" + stream),
      maxBytes(maxLogBytes(environment, stream)),
      forwarder(environment, taskId, stream) {
  struct stat info = {};
  fstat(file, &info);
  size = uint64_t(info.st_size);
  if (!S_ISREG(info.st_mode)) maxBytes = UINT64_MAX;
}

void SandboxLog::rotate() {
  struct stat info = {};
  fstat(file, &info);
  rename(path.c_str(), (path + ".1").c_str());
  // The task can write to its sandbox. O_EXCL keeps this process, which may be root, from following a planted symlink.
  int next = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0644);
  if (next < 0) return;
  (void)!fchown(next, info.st_uid, info.st_gid);
  dup2(next, file);
  close(next);
  size = 0;
}

void SandboxLog::write(const char* text, size_t length) {
  forwarder.write({text, length});
  if (size > 0 && length > maxBytes - std::min(maxBytes, size)) rotate();
  while (length > 0) {
    ssize_t written = ::write(file, text, length);
    // A full disk must not stop the task, so drop the output.
    if (written <= 0) return;
    text += written, length -= size_t(written), size += uint64_t(written);
  }
}
