#pragma once
#include <map>
#include <string>
#include <vector>
#include "../library/flags.hpp"

/** A flag that upstream has and that has no effect here, so that it may only be what it is when nobody sets it. */
struct Refusal {
  std::string name;
  std::string standard;
  std::string instead;
};

/** What the flags say, defaults too: texts by the flags' names in capitals. */
class Settings {
  std::map<std::string, std::string> texts;

  /** Ends the process when the flag has another value than its standard one. */
  void refuse(const Refusal&) const;

 public:
  /**
   * Reads MESOS_* and the command line into `flags`. Answers --help and --version, and ends the process, as it does
   * with an error when a flag is unknown, malformed or refused.
   */
  Settings(flags::FlagsBase& flags, int argc, char** argv, const std::vector<Refusal>& refusals);

  Option<std::string> find(const std::string& name) const;
  /** Of a flag that has a default. */
  const std::string& operator[](const std::string& name) const { return texts.at(name); }
  bool isOn(const std::string& name) const { return texts.at(name) == "true"; }
  Duration duration(const std::string& name) const { return Duration::parse(texts.at(name)).orExit(name); }
};

/** Ends the process with an error for its user. */
[[noreturn]] void fail(const std::string& message);
