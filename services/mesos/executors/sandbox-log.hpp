// Size-limited task logs.
#pragma once
#include <cstdint>
#include <string>

#include "child.hpp"

/** A sandbox's `stdout` or `stderr`. A full file is rotated to `<name>.1`, replacing the previous one. */
class SandboxLog {
 public:
  /**
   * @param file a descriptor that is open at `path` for this object's lifetime. Rotation redirects it to the new file, so
   * other writers follow. Only regular files are rotated: anything else leads to the agent's own logger.
   * @param maxBytes the limit of each of the two files
   */
  SandboxLog(int file, std::string path, uint64_t maxBytes);

  void write(const char* text, size_t size);

 private:
  void rotate();

  const int file;
  const std::string path;
  uint64_t maxBytes, size;
};

/** Reads upstream's CONTAINER_LOGGER_MAX_STDOUT_SIZE or CONTAINER_LOGGER_MAX_STDERR_SIZE, such as "10MB". */
uint64_t maxLogBytes(const Variables& environment, const std::string& stream);
