#include "log-index.hpp"

#include <endian.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>

static const std::string DIRECTORY = "/.drover-log";

LogIndex::~LogIndex() {
  if (times >= 0) close(times);
  if (directory >= 0) close(directory);
}

void LogIndex::add(int file, uint64_t start) {
  if (abandoned) return;
  // The task can write to its sandbox, and this process may be root. No call here follows a planted symlink.
  if (directory < 0) {
    mkdir((folder + DIRECTORY).c_str(), 0755);
    directory = open((folder + DIRECTORY).c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  }
  if (names.size() == 2) removeOldest();
  const std::string name = names.emplace_back(stream + "." + std::to_string(start));
  if (times >= 0) close(times);
  times = openat(directory, (name + ".times").c_str(), O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0644);
  bytes = 0;
  struct stat opened = {}, linked = {};
  const bool isLinked = times >= 0 && linkat(AT_FDCWD, (folder + "/" + stream).c_str(), directory, name.c_str(), 0) == 0 &&
                        fstat(file, &opened) == 0 && fstatat(directory, name.c_str(), &linked, AT_SYMLINK_NOFOLLOW) == 0;
  if (!isLinked || opened.st_ino != linked.st_ino) abandon();
}

void LogIndex::mark(uint64_t offset) {
  if (abandoned) return;
  using namespace std::chrono;
  static uint64_t latest = 0;
  latest = std::max(latest + 1, uint64_t(duration_cast<microseconds>(system_clock::now().time_since_epoch()).count()));
  const uint64_t record[] = {htole64(offset), htole64(latest)};
  // Without its record, a line gets the time of the line before it.
  if (write(times, record, sizeof record) > 0) bytes += sizeof record;
}

void LogIndex::removeOldest() {
  unlinkat(directory, names.front().c_str(), 0);
  unlinkat(directory, (names.front() + ".times").c_str(), 0);
  names.pop_front();
}

/** An incomplete index would hide output. Without the directory, readers use the plain files. */
void LogIndex::abandon() {
  abandoned = true;
  rename((folder + DIRECTORY).c_str(), (folder + DIRECTORY + ".incomplete").c_str());
  while (!names.empty()) removeOldest();
}
