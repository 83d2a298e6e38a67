// Size-limited task logs.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "child.hpp"
#include "log-forwarder.hpp"
#include "log-index.hpp"

/** A sandbox's `stdout` or `stderr`. A full file is rotated to `<name>.1`, replacing the previous one. */
class SandboxLog {
 public:
  /**
   * @param file a descriptor that is open at the log for this object's lifetime. Rotation redirects it to the new file, so
   * other writers follow. Only regular files are rotated: anything else leads to the agent's own logger.
   * @param stream "stdout" or "stderr", the file's name in `folder`
   * @param environment the task's. Upstream's CONTAINER_LOGGER_MAX_STDOUT_SIZE or CONTAINER_LOGGER_MAX_STDERR_SIZE, such
   * as "10MB", limits each of the two files.
   */
  SandboxLog(int file, const std::string& folder, const std::string& stream, const Variables& environment,
             const std::string& taskId);

  void write(const char* text, size_t size);

  /** Call this at the end of the stream, to forward a last line without a newline. */
  void finish() { forwarder.flush(); }

 private:
  void rotate();
  size_t append(std::string_view text);

  const int file;
  const std::string path;
  const uint64_t maxBytes;
  bool isRegular = false, atLineStart = true;
  /** The offset of the current file in the stream, and its size. */
  uint64_t start = 0, size = 0;
  /** Output that could not be written, and is not yet reported. */
  uint64_t lostBytes = 0;
  LogIndex index;
  LogForwarder forwarder;
};
