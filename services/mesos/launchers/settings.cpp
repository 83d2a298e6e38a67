#include "settings.hpp"
#include <algorithm>
#include <cstring>
#include <fstream>

void fail(const std::string& message) {
  std::cerr << program_invocation_short_name << ": " << message << std::endl;
  std::exit(EXIT_FAILURE);
}

/** Converts "MAX_AGENT_PING_TIMEOUTS" to its command-line form. */
static std::string flagName(std::string name) {
  std::transform(name.begin(), name.end(), name.begin(), tolower);
  return "--" + name;
}

/** Flags that select modules, each with its built-in value. */
static const std::vector<std::pair<std::string, std::string>> moduleFlags = {
    {"MODULES", ""},
    {"MODULES_DIR", ""},
    {"HOOKS", ""},
    {"ALLOCATOR", "hierarchical"},
    {"AUTHENTICATEE", "crammd5"},
    {"AUTHENTICATORS", "crammd5"},
    {"AUTHORIZER", "local"},
    {"AUTHORIZERS", "local"},
    {"DISK_PROFILE_ADAPTOR", ""},
    {"HTTP_AUTHENTICATORS", "basic"},
    {"HTTP_FRAMEWORK_AUTHENTICATORS", "basic"},
    {"MASTER_CONTENDER", ""},
    {"MASTER_DETECTOR", ""},
    {"QOS_CONTROLLER", ""},
    {"RESOURCE_ESTIMATOR", ""},
    {"SECRET_RESOLVER", ""},
};

Settings::Settings(flags::FlagsBase& flags, int argc, char** argv, const std::vector<UnsupportedFlag>& unsupportedFlags) {
  for (int i = 1; i < argc; i++) {
    if (!std::strcmp(argv[i], "--help")) std::cout << flags.usage({}) << std::endl, std::exit(EXIT_SUCCESS);
    if (!std::strcmp(argv[i], "--version")) std::cout << "mesos 1.11.0" << std::endl, std::exit(EXIT_SUCCESS);
  }
  auto loaded = flags.load(std::string("MESOS_"), argc, argv, false, false);
  if (loaded.error.isSome()) fail(loaded.error.get().message + " (--help lists all flags)");
  for (auto& warning : loaded.value.get()) std::cerr << program_invocation_short_name << ": " << warning.message << std::endl;

  values = flags.buildEnvironment({});
  // These may contain a password, so for a file:// value libmesos returns only the path.
  for (auto& [name, text] : values) {
    if ((name == "ZK" || name == "MASTER") && text[0] == '/') std::ifstream(text) >> text;
  }
  for (auto& [name, defaultValue] : moduleFlags) reject({name, defaultValue, "modules are built for other packages of Mesos, and cannot be loaded"});
  for (auto& flag : unsupportedFlags) reject(flag);
}

void Settings::reject(const UnsupportedFlag& flag) const {
  auto found = values.find(flag.name);
  if (found != values.end() && found->second != flag.defaultValue)
    fail(flagName(flag.name) + "=" + found->second + " is not supported: " + flag.advice);
}

Option<std::string> Settings::find(const std::string& name) const {
  auto found = values.find(name);
  return found == values.end() ? Option<std::string>() : Option<std::string>(found->second);
}
