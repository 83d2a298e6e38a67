// A task's output in its sandbox, which must never fill the disk.
#pragma once
#include <cstdint>
#include <string>

#include "child.hpp"

/** One of the files `stdout` and `stderr` of a sandbox. A full one becomes `stdout.1`, in place of an older one. */
class SandboxLog {
 public:
  /**
   * @param file open at `path`, for as long as this lives; after a change it is the new one, so that what else writes
   * to it goes on there. Anything but a plain file is left alone: the agent's own logger is behind it.
   * @param maxBytes of one file, so that both together take at most twice that
   */
  SandboxLog(int file, std::string path, uint64_t maxBytes);

  void write(const char* text, size_t size);

 private:
  void rotate();

  const int file;
  const std::string path;
  uint64_t maxBytes, size;
};

/** What a task may set, as with upstream's logger: CONTAINER_LOGGER_MAX_STDOUT_SIZE and …_STDERR_SIZE, as "10MB". */
uint64_t maxLogBytes(const Variables& environment, const std::string& stream);
