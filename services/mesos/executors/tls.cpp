#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <unistd.h>

#include "socket.hpp"

namespace {
class TlsSocket : public Socket {
 public:
  TlsSocket(std::unique_ptr<Socket> plain, Clock::time_point deadline)
      : Socket(dup(plain->fd), deadline), context(SSL_CTX_new(TLS_client_method())), session(SSL_new(context)) {
    SSL_set_fd(session, fd);
  }
  ~TlsSocket() override {
    SSL_free(session);
    SSL_CTX_free(context);
  }

  bool handshake() {
    return retry([this] { return SSL_connect(session); }) > 0;
  }
  size_t read(char* to, size_t size) override {
    return size_t(std::max(0, retry([=] { return SSL_read(session, to, int(size)); })));
  }
  bool write(const char* from, size_t size) override {
    return size == 0 || retry([=] { return SSL_write(session, from, int(size)); }) > 0;
  }

 private:
  /** Repeats an OpenSSL call while it needs the socket to become readable or writable. */
  template <typename Step>
  int retry(Step step) {
    for (;;) {
      ERR_clear_error();
      int result = step();
      if (result > 0) return result;
      int reason = SSL_get_error(session, result);
      if (reason != SSL_ERROR_WANT_READ && reason != SSL_ERROR_WANT_WRITE) return 0;
      if (!ready(reason == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT)) return 0;
    }
  }

  SSL_CTX* context;
  SSL* session;
};
}  // namespace

std::unique_ptr<Socket> startTls(std::unique_ptr<Socket> plain, Clock::time_point deadline) {
  auto socket = std::make_unique<TlsSocket>(std::move(plain), deadline);
  return socket->handshake() ? std::move(socket) : nullptr;
}
