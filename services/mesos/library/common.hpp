// Declarations shared by the master and agent: authorization, leader detection and file serving.
#pragma once
#include "flags.hpp"
#include "process.hpp"

namespace google { namespace protobuf {
class Message;
struct TextFormat {
  static bool ParseFromString(const std::string& text, Message*);
  static bool MergeFromString(const std::string& text, Message*);
};
} }  // namespace google::protobuf

namespace mesos {
/** A google::protobuf::Message. */
struct ACLs { ACLs(); int64_t padding[256]; };

class Authorizer {
 public:
  static Try<Authorizer*> create(const ACLs&);
};

namespace authorization {
/** For the endpoints of libprocess itself, such as /metrics/snapshot. */
[[gnu::abi_tag("cxx11")]] process::http::authorization::Callbacks createAuthorizationCallbacks(Authorizer*);
}

namespace master { namespace detector {
/** Finds the leading master through ZooKeeper or at a fixed address. */
class MasterDetector {
 public:
  static Try<MasterDetector*> create(const Option<std::string>& url, const Option<std::string>& module,
                                     const Option<Duration>& sessionTimeout);
};
} }  // namespace master::detector

namespace internal {
/** `GET /version` */
class VersionProcess : public virtual process::ProcessBase {
  int64_t padding[128];

 public:
  VersionProcess();
};

/** `/files/…`: logs and sandboxes. */
class Files {
  int64_t padding[128];

 public:
  Files(const Option<std::string>& realm, const Option<Authorizer*>&);
};
}  // namespace internal
}  // namespace mesos
