// Connections that give up at their deadline.
#pragma once
#include <memory>
#include <string>

#include "loop.hpp"

constexpr Clock::time_point NEVER = Clock::time_point::max();

class Socket {
 public:
  /** Takes over an open connection. */
  explicit Socket(int fd, Clock::time_point deadline = NEVER);
  Socket(const Socket&) = delete;
  virtual ~Socket();

  /** @returns how much has come; 0 at the end of the stream, after a failure or at the deadline */
  virtual size_t read(char* to, size_t size);

  /** @returns false when not all of it could be sent */
  virtual bool write(const char* from, size_t size);

  /** Waits until it can be read (POLLIN) or written (POLLOUT). @returns false at the deadline */
  bool ready(short events) const;

  const int fd;

 private:
  const Clock::time_point deadline;
};

/** @returns null when nobody answers there within the time */
std::unique_ptr<Socket> connectUnix(const std::string& path, Clock::time_point deadline = NEVER);
std::unique_ptr<Socket> connectTcp(const std::string& address, uint16_t port, Clock::time_point deadline = NEVER);

/** Speaks TLS over a connection. Certificates are not verified: a health check asks a task by address, not by name. */
std::unique_ptr<Socket> startTls(std::unique_ptr<Socket> plain, Clock::time_point deadline);
/** To an IPv4 address of this machine, where it is seen to come from 127.0.0.1. */
std::unique_ptr<Socket> connectFromLoopback(const std::string& address, uint16_t port, Clock::time_point deadline);
