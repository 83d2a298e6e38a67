#pragma once
#include <map>
#include <string>
#include <vector>
#include "../library/flags.hpp"

/** An upstream flag that would have no effect, and may therefore only have its default value. */
struct UnsupportedFlag {
  std::string name;
  std::string defaultValue;
  std::string advice;
};

/** Flag values, including defaults, by upper-case flag name. */
class Settings {
  std::map<std::string, std::string> values;

  /** Exits with an error unless the flag has its default value. */
  void reject(const UnsupportedFlag&) const;

 public:
  /**
   * Loads MESOS_* and the command line into `flags`. Exits after --help or --version, and exits with an error for an
   * unknown, malformed or unsupported flag.
   */
  Settings(flags::FlagsBase& flags, int argc, char** argv, const std::vector<UnsupportedFlag>& unsupportedFlags);

  Option<std::string> find(const std::string& name) const;
  /** Only for flags that have a default. */
  const std::string& operator[](const std::string& name) const { return values.at(name); }
  bool isOn(const std::string& name) const { return values.at(name) == "true"; }
  Duration duration(const std::string& name) const { return Duration::parse(values.at(name)).orExit(name); }
};

/** Prints an error and exits. */
[[noreturn]] void fail(const std::string& message);
