// Declarations for libprocess: addressable actors ("processes") that receive messages, HTTP requests and exit events.
#pragma once
#include <functional>
#include <memory>
#include <vector>
#include "values.hpp"

template <typename Key, typename Value, typename Hash, typename Equal> class hashmap {
  int64_t padding[16];

 public:
  ~hashmap() {}
};

namespace process {
class UPID {
  int64_t padding[128];

 public:
  ~UPID() {}
};
class Event;
class MessageEvent;
class DispatchEvent;
class HttpEvent;
class ExitedEvent;
class TerminateEvent;

class ProcessBase {
 public:
  explicit ProcessBase(const std::string& id = "");
  virtual ~ProcessBase();
  virtual void consume(MessageEvent&&);
  virtual void consume(DispatchEvent&&);
  virtual void consume(HttpEvent&&);
  virtual void consume(ExitedEvent&&);
  virtual void consume(TerminateEvent&&);
  virtual void serve(Event&&);
  virtual void initialize();
  virtual void finalize();
  virtual void exited(const UPID&);
  virtual void lost(const UPID&);

 private:
  int64_t padding[128];
};

template <typename T> class Owned {
  std::shared_ptr<T*> data;

 public:
  Owned() {}
  explicit Owned(T* owned) : data(std::make_shared<T*>(owned)) {}
  T* get() const { return *data; }
};

template <typename T> class Shared {
  std::shared_ptr<void> data;

 public:
  explicit Shared(T*);
};

/** At most so many permits in that time. */
class RateLimiter {
  int64_t padding[16];

 public:
  RateLimiter(int permits, const Duration&);
};

template <typename T> class Future {
  /** The first fields of the shared state. */
  struct Data {
    bool lock;
    enum { PENDING, READY } state;
    bool discard, associated, abandoned;
  };
  std::shared_ptr<Data> data;

  Future();

 public:
  /** A future for the caller to complete, as a Promise creates it. */
  static Future pending() {
    Future future;
    future.data->abandoned = false;
    return future;
  }
  bool set(const T&);
  bool fail(const std::string&);

  /** Waits until it is ready or has failed. A negative timeout waits forever. */
  bool await(const Duration&) const;
  bool isReady() const { return data->state == Data::READY; }
  const T& get() const;
};

namespace network {
namespace inet { class Address; }
namespace unix { class Address; }
namespace internal {
template <typename Address> class Socket {
  std::shared_ptr<void> data;
};
}  // namespace internal
}  // namespace network

namespace http {
struct Request {
  int64_t padding[18];
  std::string path;
};
struct Response {
  Response(const Response&);
  int64_t padding[64];
};
struct Forbidden : Response {
  explicit Forbidden(std::string body);
};
namespace authentication { class Principal; }
namespace authorization {
using Callbacks = hashmap<std::string, std::function<Future<bool>(Request, Option<authentication::Principal>)>,
                          std::hash<std::string>, std::equal_to<std::string>>;
void setCallbacks(const Callbacks&);
}  // namespace authorization
}  // namespace http

namespace firewall {
class FirewallRule {
 public:
  virtual ~FirewallRule() {}
  /** Returns a response to block the request, or none to allow it. */
  virtual Option<http::Response> apply(const network::internal::Socket<network::inet::Address>&, const http::Request&) = 0;
};
void install(std::vector<Owned<FirewallRule>>&&);
}  // namespace firewall

/** Listens on the address in LIBPROCESS_*. The realms apply to the endpoints of libprocess itself. */
bool initialize(const Option<std::string>& delegate, const Option<std::string>& readWriteRealm,
                const Option<std::string>& readOnlyRealm);
UPID spawn(ProcessBase*, bool manage);
/** With `inject`, the process skips its queued events. */
void terminate(const UPID&, bool inject);
bool wait(const UPID&, const Duration&);
namespace ID { std::string generate(const std::string& prefix); }
}  // namespace process
