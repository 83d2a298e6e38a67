// Passes a task's output to the machine's log shipper.
#pragma once
#include <chrono>
#include <string>
#include <string_view>

#include "child.hpp"

/**
 * Sends each line of one stream as an RFC 5424 datagram to rsyslog's socket, which exists only with
 * `drover:logForwarding`. Without a responsive shipper, lines are dropped; the sandbox still has them.
 */
class LogForwarder {
 public:
  /**
   * @param environment the task's, which names its app or job
   * @param stream "stdout" or "stderr"
   */
  LogForwarder(const Variables& environment, const std::string& taskId, const std::string& stream);
  LogForwarder(const LogForwarder&) = delete;
  ~LogForwarder();

  void write(std::string_view text);

  /** Sends the buffered line, even if it is incomplete. */
  void flush();

 private:
  const std::string header;
  std::string line;
  int socket = -1;
  std::chrono::steady_clock::time_point pausedUntil, periodEnd;
  /** The time spent sending in the current period. */
  std::chrono::steady_clock::duration waited{};
};
