// Sockets with a deadline.
#pragma once
#include <memory>
#include <string>

#include "loop.hpp"

constexpr Clock::time_point NEVER = Clock::time_point::max();

class Socket {
 public:
  /** Takes ownership of an open descriptor. */
  explicit Socket(int fd, Clock::time_point deadline = NEVER);
  Socket(const Socket&) = delete;
  virtual ~Socket();

  /** @returns the number of bytes read; 0 at the end of the stream, on an error or at the deadline */
  virtual size_t read(char* to, size_t size);

  /** @returns false unless all bytes were written */
  virtual bool write(const char* from, size_t size);

  /** Waits until the socket is readable (POLLIN) or writable (POLLOUT). @returns false at the deadline */
  bool ready(short events) const;

  const int fd;

 private:
  const Clock::time_point deadline;
};

/** @returns null when the connection fails or times out */
std::unique_ptr<Socket> connectUnix(const std::string& path, Clock::time_point deadline = NEVER);
std::unique_ptr<Socket> connectTcp(const std::string& address, uint16_t port, Clock::time_point deadline = NEVER);

/** Starts TLS on a connection. Certificates are not verified, because health checks connect by IP address. */
std::unique_ptr<Socket> startTls(std::unique_ptr<Socket> plain, Clock::time_point deadline);
/** Connects to a local IPv4 address with 127.0.0.1 as the source address. */
std::unique_ptr<Socket> connectFromLoopback(const std::string& address, uint16_t port, Clock::time_point deadline);
