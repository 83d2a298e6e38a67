// Declarations of the libmesos classes that make up an agent.
#pragma once
#include <list>
#include <map>
#include "common.hpp"

namespace JSON {
struct Object { int64_t padding[6]; };
}
namespace flags {
template <typename T> Try<T> parse(const std::string&);
}

/** The `docker` command with its socket. */
class Docker {
 public:
  static Try<process::Owned<Docker>> create(const std::string& path, const std::string& socket, bool validate,
                                            const Option<JSON::Object>& config);
};

namespace google { namespace protobuf {
template <typename Key, typename Value> class Map;
} }  // namespace google::protobuf

namespace mesos {
class ContainerID;
std::ostream& operator<<(std::ostream&, const ContainerID&);
class Image;
class Resources;
class Value_Scalar;

/** A google::protobuf::Message. */
class ResourceStatistics {
  int64_t padding[128];

 public:
  ResourceStatistics();
  ~ResourceStatistics();
  void MergeFrom(const ResourceStatistics&);
};

class SecretGenerator;
class SecretResolver {
 public:
  static Try<SecretResolver*> create(const Option<std::string>& module);
};

namespace slave {
class ContainerConfig;
class ContainerLogger {
 public:
  static Try<ContainerLogger*> create(const Option<std::string>& module);
};
class ResourceEstimator {
 public:
  static Try<ResourceEstimator*> create(const Option<std::string>& module);
};
class QoSController {
 public:
  static Try<QoSController*> create(const Option<std::string>& module);
};
}  // namespace slave

namespace internal {
/**
 * Tracks pending operations for `GET /containerizer/debug`. Upstream defines it in a header, so libmesos only refers to
 * it and the launcher must define it.
 */
class PendingFutureTrackerProcess : public virtual process::ProcessBase {
  std::list<std::string> pending;

 public:
  PendingFutureTrackerProcess() : ProcessBase("pending-future-tracker") {}
};
struct PendingFutureTracker {
  process::Owned<PendingFutureTrackerProcess> process;
};

namespace slave {
namespace state { struct SlaveState; }
class CSIServer;
class Flags : public virtual logging::Flags {
  int64_t padding[4096];

 public:
  Flags();
  ~Flags();
};
class Fetcher {
  int64_t padding[128];

 public:
  explicit Fetcher(const Flags&);
};
class GarbageCollector {
  int64_t padding[128];

 public:
  explicit GarbageCollector(const std::string& workDir);
};
class TaskStatusUpdateManager {
  int64_t padding[128];

 public:
  explicit TaskStatusUpdateManager(const Flags&);
};
class VolumeGidManager {
 public:
  static Try<VolumeGidManager*> create(const Flags&);
};
struct NvidiaComponents { int64_t padding[16]; };

class Containerizer {
 public:
  virtual ~Containerizer() {}
};
class MesosContainerizer : public Containerizer {
 public:
  static Try<MesosContainerizer*> create(const Flags&, bool local, Fetcher*, GarbageCollector*, SecretResolver*,
                                         const Option<NvidiaComponents>&, VolumeGidManager*, PendingFutureTracker*, CSIServer*);
};
class DockerContainerizer : public Containerizer {
  int64_t padding[64];

 public:
  DockerContainerizer(const Flags&, Fetcher*, const process::Owned<mesos::slave::ContainerLogger>&, process::Shared<Docker>,
                      const Option<NvidiaComponents>&);
};
/**
 * Passes each task to the first containerizer that supports it. A subclass needs all virtual methods in upstream's order.
 * Only the library calls those that are declared void, which return futures.
 */
class ComposingContainerizer : public Containerizer {
  int64_t padding[8];

 public:
  explicit ComposingContainerizer(const std::vector<Containerizer*>&);
  ~ComposingContainerizer() override;
  virtual void recover(const Option<state::SlaveState>&);
  virtual void launch(const ContainerID&, const mesos::slave::ContainerConfig&, const std::map<std::string, std::string>&,
                      const Option<std::string>&);
  virtual void attach(const ContainerID&);
  virtual void update(const ContainerID&, const Resources&, const google::protobuf::Map<std::string, Value_Scalar>&);
  virtual process::Future<ResourceStatistics> usage(const ContainerID&);
  virtual void status(const ContainerID&);
  virtual void wait(const ContainerID&);
  virtual void destroy(const ContainerID&);
  virtual void kill(const ContainerID&, int signal);
  virtual void containers();
  virtual void remove(const ContainerID&);
  virtual void pruneImages(const std::vector<Image>&);
};

class Slave : public virtual process::ProcessBase {
  int64_t padding[8192];

 public:
  Slave(const std::string& id, const Flags&, master::detector::MasterDetector*, Containerizer*, Files*, GarbageCollector*,
        TaskStatusUpdateManager*, mesos::slave::ResourceEstimator*, mesos::slave::QoSController*, SecretGenerator*,
        VolumeGidManager*, PendingFutureTracker*, process::Owned<CSIServer>&&,
        const Option<process::network::internal::Socket<process::network::unix::Address>>& executorSocket,
        const Option<Authorizer*>&);
};
}  // namespace slave
}  // namespace internal
}  // namespace mesos
