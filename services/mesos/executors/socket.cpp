#include "socket.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>

Socket::Socket(int fd, Clock::time_point deadline) : fd(fd), deadline(deadline) {
  fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
}

Socket::~Socket() { close(fd); }

bool Socket::ready(short events) const {
  for (;;) {
    int left = -1;
    if (deadline != NEVER) {
      auto time = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
      if (time <= 0) return false;
      left = int(std::min<int64_t>(time, 1 << 30));
    }
    pollfd wait = {fd, events, 0};
    int found = poll(&wait, 1, left);
    if (found > 0) return true;
    if (found < 0 && errno != EINTR) return false;
  }
}

size_t Socket::read(char* to, size_t size) {
  while (ready(POLLIN)) {
    ssize_t got = ::read(fd, to, size);
    if (got >= 0) return size_t(got);
    if (errno != EAGAIN && errno != EINTR) return 0;
  }
  return 0;
}

bool Socket::write(const char* from, size_t size) {
  while (size > 0) {
    if (!ready(POLLOUT)) return false;
    ssize_t sent = ::write(fd, from, size);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return false;
    if (sent > 0) from += sent, size -= size_t(sent);
  }
  return true;
}

std::unique_ptr<Socket> connectUnix(const std::string& path, Clock::time_point deadline) {
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return nullptr;
  path.copy(address.sun_path, path.size());
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return nullptr;
  // Connect while the socket still blocks: a non-blocking connect fails at once if the server's backlog is full.
  bool connected = connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  auto result = std::make_unique<Socket>(fd, deadline);
  return connected ? std::move(result) : nullptr;
}

namespace {
/** A non-blocking connect in progress. */
class Connecting : public Socket {
 public:
  using Socket::Socket;
  bool finish() const {
    int error = 0;
    socklen_t size = sizeof error;
    return ready(POLLOUT) && getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
  }
};

template <typename Address>
std::unique_ptr<Socket> connectTo(const Address& address, int family, Clock::time_point deadline, const Address* from = nullptr) {
  int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return nullptr;
  auto result = std::make_unique<Connecting>(fd, deadline);
  if (from && bind(fd, reinterpret_cast<const sockaddr*>(from), sizeof *from) != 0) return nullptr;
  if (connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return result;
  return errno == EINPROGRESS && result->finish() ? std::move(result) : nullptr;
}
}  // namespace

std::unique_ptr<Socket> connectTcp(const std::string& address, uint16_t port, Clock::time_point deadline) {
  sockaddr_in ipv4 = {};
  ipv4.sin_family = AF_INET;
  ipv4.sin_port = htons(port);
  if (inet_pton(AF_INET, address.c_str(), &ipv4.sin_addr) == 1) return connectTo(ipv4, AF_INET, deadline);
  sockaddr_in6 ipv6 = {};
  ipv6.sin6_family = AF_INET6;
  ipv6.sin6_port = htons(port);
  if (inet_pton(AF_INET6, address.c_str(), &ipv6.sin6_addr) == 1) return connectTo(ipv6, AF_INET6, deadline);
  return nullptr;
}

std::unique_ptr<Socket> connectFromLoopback(const std::string& address, uint16_t port, Clock::time_point deadline) {
  sockaddr_in from = {}, to = {};
  from.sin_family = to.sin_family = AF_INET;
  from.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  to.sin_port = htons(port);
  if (inet_pton(AF_INET, address.c_str(), &to.sin_addr) != 1) return nullptr;
  return connectTo(to, AF_INET, deadline, &from);
}
