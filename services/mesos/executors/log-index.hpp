// Lets readers follow a log across rotations, and tells them when each line was written. lib/mesos/logs reads this.
#pragma once
#include <cstdint>
#include <deque>
#include <string>

/**
 * The entries of one stream in the sandbox's `.drover-log`. Rotation renames `stdout`, so a reader of that name cannot
 * tell which file it got. Each file therefore has a second name, which never changes:
 *
 * - `stdout.<start>` is a hard link to the file whose first byte is byte <start> of the stream.
 * - `stdout.<start>.times` has a record for each write in which a line begins: that line's offset in the file, and the
 *   time in microseconds, as little-endian 64-bit numbers. Times increase strictly across all logs of a process.
 *
 * Calls must be serialized across all objects.
 */
class LogIndex {
 public:
  LogIndex(const std::string& folder, const std::string& stream) : folder(folder), stream(stream) {}
  LogIndex(const LogIndex&) = delete;
  ~LogIndex();

  /**
   * Adds the stream's current file, and removes all but the one before it.
   * @param file a descriptor that is open at that file
   */
  void add(int file, uint64_t start);

  /** Records that a line begins at this offset of the current file. Call it before the line is written. */
  void mark(uint64_t offset);

  /** The size of the current file's records. */
  uint64_t size() const { return bytes; }

 private:
  void removeOldest();
  void abandon();

  const std::string folder, stream;
  std::deque<std::string> names;
  int directory = -1, times = -1;
  uint64_t bytes = 0;
  bool abandoned = false;
};
