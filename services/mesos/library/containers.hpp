// Declarations for the helper processes of the Mesos containerizer.
#pragma once
#include "flags.hpp"
#include "process.hpp"

/** A subcommand of `mesos-containerizer`. */
class Subcommand {
  int64_t padding[27];

 public:
  virtual ~Subcommand() {}
  /** @returns the process's exit status */
  virtual int execute() = 0;
  virtual flags::FlagsBase* getFlags() = 0;
};

namespace mesos { namespace internal { namespace slave {
/** Becomes a container's first process. */
class MesosContainerizerLaunch : public Subcommand {
  struct Flags : public virtual flags::FlagsBase {
    Flags();
    ~Flags();
    int64_t fields[128];
  } flags;

 public:
  int execute() override;
  flags::FlagsBase* getFlags() override;
};

/** Sets up a container in a Container Network Interface (CNI) network. */
class NetworkCniIsolatorSetup : public Subcommand {
  struct Flags : public virtual flags::FlagsBase {
    Flags();
    ~Flags();
    int64_t fields[128];
  } flags;

 public:
  int execute() override;
  flags::FlagsBase* getFlags() override;
};

/** Relays a container's input and output, also to clients that attach over HTTP. */
class IOSwitchboardServer {
 public:
  struct Flags : public virtual flags::FlagsBase {
    Flags();
    ~Flags();
    int64_t fields[128];
  };
  static Try<process::Owned<IOSwitchboardServer>> create(bool tty, int stdinTo, int stdoutFrom, int stdoutTo, int stderrFrom,
                                                         int stderrTo, const std::string& socket, bool waitForConnection,
                                                         Option<Duration> heartbeatInterval);
  /** Completes when all output has been relayed. */
  process::Future<Nothing> run();
  /** Stops waiting for a client to attach. */
  process::Future<Nothing> unblock();
};
} } }  // namespace mesos::internal::slave
