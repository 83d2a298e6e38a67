// What the Mesos containerizer starts in processes of their own.
#pragma once
#include "flags.hpp"
#include "process.hpp"

/** A word after `mesos-containerizer`. */
class Subcommand {
  int64_t room[27];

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

/** Gives a container its place in a network of the Container Network Interface. */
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

/** Carries a container's input and output, also for those who attach to it over HTTP. */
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
  /** Ready when all output has been carried. */
  process::Future<Nothing> run();
  /** Waits no longer for someone to attach. */
  process::Future<Nothing> unblock();
};
} } }  // namespace mesos::internal::slave
