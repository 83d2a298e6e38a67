// Declarations of the libmesos classes that make up a master.
#pragma once
#include <set>
#include "common.hpp"

namespace zookeeper {
struct Authentication {
  std::string scheme, credentials;
};
struct URL {
  Option<Authentication> authentication;
  std::string servers, path;
  static Try<URL> parse(const std::string&);
};
}  // namespace zookeeper

namespace mesos {
namespace allocator {
class Allocator {
 public:
  virtual ~Allocator();
};
}  // namespace allocator

namespace log {
/** The masters' replicated log. */
class Log {
  int64_t padding[128];

 public:
  Log(int quorum, const std::string& path, const std::string& servers, const Duration& timeout, const std::string& znode,
      const Option<zookeeper::Authentication>&, bool autoInitialize, const Option<std::string>& metricsPrefix);
  Log(int quorum, const std::string& path, const std::set<process::UPID>& others, bool autoInitialize,
      const Option<std::string>& metricsPrefix);
};
}  // namespace log

namespace state {
class Storage {};
class LogStorage : public Storage {
  int64_t padding[128];

 public:
  LogStorage(log::Log*, size_t diffsBetweenSnapshots);
};
class InMemoryStorage : public Storage {
  int64_t padding[128];

 public:
  InMemoryStorage();
};
class State {
  Storage* storage;

 public:
  explicit State(Storage* storage) : storage(storage) {}
  virtual ~State() {}
};
}  // namespace state

/** A master's id and address. */
struct MasterInfo {
  MasterInfo(const MasterInfo&);
  int64_t padding[64];
};

namespace master {
namespace contender {
/** Takes part in the election. */
class MasterContender {
 public:
  virtual ~MasterContender() {}
  virtual void initialize(const MasterInfo&) = 0;
  virtual process::Future<process::Future<Nothing>> contend() = 0;
  static Try<MasterContender*> create(const Option<std::string>& url, const Option<std::string>& module,
                                      const Option<Duration>& sessionTimeout);
};
/** The contender of a single master. */
class StandaloneMasterContender : public MasterContender {
  bool initialized = false;
  void* promise = nullptr;

 public:
  ~StandaloneMasterContender() override;
  void initialize(const MasterInfo&) override;
  process::Future<process::Future<Nothing>> contend() override;
};
}  // namespace contender
namespace detector {
class StandaloneMasterDetector : public MasterDetector {
  int64_t padding[32];

 public:
  StandaloneMasterDetector();
  void appoint(const Option<MasterInfo>& leader);
};
}  // namespace detector
}  // namespace master

namespace internal { namespace master {
class Flags : public virtual logging::Flags {
  int64_t padding[4096];

 public:
  Flags();
  ~Flags();
};

class Registrar {
  int64_t padding[128];

 public:
  Registrar(const Flags&, state::State*, const Option<std::string>& realm);
};

namespace allocator {
class DRFSorter;
template <typename RoleSorter, typename FrameworkSorter> class HierarchicalAllocatorProcess;
template <typename Process> class MesosAllocator : public mesos::allocator::Allocator {
  int64_t padding[128];

 public:
  MesosAllocator();
};
using HierarchicalDRFAllocator = MesosAllocator<HierarchicalAllocatorProcess<DRFSorter, DRFSorter>>;
}  // namespace allocator

class Master : public virtual process::ProcessBase {
  int64_t padding[8192];

 public:
  Master(mesos::allocator::Allocator*, Registrar*, Files*, mesos::master::contender::MasterContender*,
         mesos::master::detector::MasterDetector*, const Option<Authorizer*>&,
         const Option<std::shared_ptr<process::RateLimiter>>& agentRemovals, const Flags&);
};
} }  // namespace internal::master
}  // namespace mesos
