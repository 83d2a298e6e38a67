// The flags of master and agent: the library knows all of them, with their texts and defaults.
#pragma once
#include <map>
#include <vector>
#include "values.hpp"

namespace flags {
using Warnings = std::vector<Error>;

class FlagsBase {
 public:
  virtual ~FlagsBase();
  /** Reads variables that begin with `prefix`, and the command line, which wins. */
  Try<Warnings> load(const Option<std::string>& prefix, int argc, const char* const* argv, bool unknowns, bool duplicates);
  /** All flags that have a value, defaults too, by their names in capitals. */
  std::map<std::string, std::string> buildEnvironment(const Option<std::string>& prefix) const;
  std::string usage(const Option<std::string>& message) const;

 private:
  int64_t room[128];
};
}  // namespace flags

namespace mesos { namespace internal { namespace logging {
class Flags : public virtual flags::FlagsBase {
  int64_t room[128];

 public:
  Flags();
  ~Flags();
};
/** Logs to stderr and, with log_dir, to files. */
void initialize(const std::string& program, bool handleSignals, const Option<Flags>&);
} } }  // namespace mesos::internal::logging
