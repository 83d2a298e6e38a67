// Declarations for flag parsing. libmesos defines all flags, with their help texts and defaults.
#pragma once
#include <map>
#include <vector>
#include "values.hpp"

namespace flags {
using Warnings = std::vector<Error>;

class FlagsBase {
 public:
  virtual ~FlagsBase();
  /** Loads the environment variables that start with `prefix`, then the command line, which takes precedence. */
  Try<Warnings> load(const Option<std::string>& prefix, int argc, const char* const* argv, bool unknowns, bool duplicates);
  /** All flags that have a value, including defaults, by upper-case name. */
  std::map<std::string, std::string> buildEnvironment(const Option<std::string>& prefix) const;
  std::string usage(const Option<std::string>& message) const;

 private:
  int64_t padding[128];
};
}  // namespace flags

namespace mesos { namespace internal { namespace logging {
class Flags : public virtual flags::FlagsBase {
  int64_t padding[128];

 public:
  Flags();
  ~Flags();
};
/** Logs to stderr and, with log_dir, to files. */
void initialize(const std::string& program, bool handleSignals, const Option<Flags>&);
} } }  // namespace mesos::internal::logging
