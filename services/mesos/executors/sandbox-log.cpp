#include "sandbox-log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <mutex>

static constexpr uint64_t DEFAULT_BYTES = 10 << 20;
static constexpr uint64_t MIN_BYTES = 4 << 10;

/** Very short lines fill the index faster than the log. It may reach the log's size limit, or this if that is less. */
static constexpr uint64_t MIN_INDEX_BYTES = 1 << 20;

/** Makes output appear in the files in the order of its recorded times. */
static std::mutex writing;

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
      index(folder, stream),
      forwarder(environment, taskId, stream) {
  struct stat info = {};
  isRegular = fstat(file, &info) == 0 && S_ISREG(info.st_mode);
  if (!isRegular) return;
  size = uint64_t(info.st_size);
  std::lock_guard lock(writing);
  index.add(file, 0);
  // The agent and the fetcher may have written already.
  index.mark(0);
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
  start += size;
  size = 0;
  index.add(file, start);
}

/** Returns how many bytes were written. */
size_t SandboxLog::append(std::string_view text) {
  const size_t lineStart = atLineStart ? 0 : std::min(text.find('\n'), text.size()) + 1;
  if (isRegular && lineStart < text.size()) index.mark(size + lineStart);
  size_t done = 0;
  while (done < text.size()) {
    ssize_t written = ::write(file, text.data() + done, text.size() - done);
    if (written <= 0) break;
    done += size_t(written);
  }
  size += done;
  if (done > 0) atLineStart = text[done - 1] == '\n';
  return done;
}

void SandboxLog::write(const char* text, size_t length) {
  forwarder.write({text, length});
  std::lock_guard lock(writing);
  struct stat info = {};
  if (isRegular && fstat(file, &info) == 0) {
    // Others may have appended to the file or truncated it. The index needs offsets that only grow.
    const bool isTruncated = uint64_t(info.st_size) < size;
    size = std::max(size, uint64_t(info.st_size));
    const bool isFull = size + length > maxBytes || index.size() >= std::max(maxBytes, MIN_INDEX_BYTES);
    if (size > 0 && (isFull || isTruncated)) rotate();
  }
  // A full disk must not stop the task, so drop the output, and report that once there is space again.
  if (lostBytes > 0) {
    const std::string note = std::string(atLineStart ? "" : "\n") + "drover: " + std::to_string(lostBytes) +
                             " bytes of output are missing here, because they could not be written to the disk\n";
    if (append(note) == note.size()) lostBytes = 0;
  }
  lostBytes += length - (lostBytes > 0 ? 0 : append({text, length}));
}
