#include "settings.hpp"
#include <algorithm>
#include <cstring>
#include <fstream>

void fail(const std::string& message) {
  std::cerr << program_invocation_short_name << ": " << message << std::endl;
  std::exit(EXIT_FAILURE);
}

/** "MAX_AGENT_PING_TIMEOUTS" as it is on the command line. */
static std::string flagName(std::string name) {
  std::transform(name.begin(), name.end(), name.begin(), tolower);
  return "--" + name;
}

/** Flags that name modules, with the part that is built in. */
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

Settings::Settings(flags::FlagsBase& flags, int argc, char** argv, const std::vector<Refusal>& refusals) {
  for (int i = 1; i < argc; i++) {
    if (!std::strcmp(argv[i], "--help")) std::cout << flags.usage({}) << std::endl, std::exit(EXIT_SUCCESS);
    if (!std::strcmp(argv[i], "--version")) std::cout << "mesos 1.11.0" << std::endl, std::exit(EXIT_SUCCESS);
  }
  auto loaded = flags.load(std::string("MESOS_"), argc, argv, false, false);
  if (loaded.error.isSome()) fail(loaded.error.get().message + " (--help lists all flags)");
  for (auto& warning : loaded.value.get()) std::cerr << program_invocation_short_name << ": " << warning.message << std::endl;

  texts = flags.buildEnvironment({});
  // These may hold a password, so the library tells only the path where they were given as file://.
  for (auto& [name, text] : texts) {
    if ((name == "ZK" || name == "MASTER") && text[0] == '/') std::ifstream(text) >> text;
  }
  for (auto& [name, standard] : moduleFlags) refuse({name, standard, "modules are built for other packages of Mesos, and cannot be loaded"});
  for (auto& refusal : refusals) refuse(refusal);
}

void Settings::refuse(const Refusal& refusal) const {
  auto found = texts.find(refusal.name);
  if (found != texts.end() && found->second != refusal.standard)
    fail(flagName(refusal.name) + "=" + found->second + " is not supported: " + refusal.instead);
}

Option<std::string> Settings::find(const std::string& name) const {
  auto found = texts.find(name);
  return found == texts.end() ? Option<std::string>() : Option<std::string>(found->second);
}
