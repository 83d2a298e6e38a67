#include "start.hpp"
#include <cstring>
#include <filesystem>
#include <set>

extern "C" int sasl_set_path(int type, char* path);

/** The first line that a shell command prints. */
static std::string outputOf(const std::string& command) {
  char line[256] = "";
  FILE* output = popen(command.c_str(), "r");
  if (!output || !fgets(line, sizeof line, output) || pclose(output)) fail("`" + command + "` gives no address");
  return std::string(line, strcspn(line, "\n"));
}

/** libprocess has no flags but variables. */
static void setVariables(const Settings& settings) {
  for (std::string name : {"LIBPROCESS_SSL_ENABLED", "SSL_ENABLED"}) {
    std::string value = getenv(name.c_str()) ? getenv(name.c_str()) : "";
    if (value == "1" || value == "true")
      fail(name + "=" + value + " is not supported: keep the cluster's network closed, and have TLS end at its front door");
  }
  for (std::string name : {"IP", "IP6", "PORT", "ADVERTISE_IP", "ADVERTISE_PORT", "MEMORY_PROFILING"}) {
    auto value = settings.find(name), command = settings.find(name + "_DISCOVERY_COMMAND");
    if (value.isSome() && command.isSome()) fail("either an address is given or a command that finds it, not both");
    if (value.isSome() || command.isSome())
      setenv(("LIBPROCESS_" + name).c_str(), (value.isSome() ? value.get() : outputOf(command.get())).c_str(), 1);
  }
}

static void startLogging(int argc, char** argv) {
  Option<mesos::internal::logging::Flags> flags(std::in_place);
  flags::FlagsBase& all = flags.get();
  all.load(std::string("MESOS_"), argc, argv, true, false).orExit("logging flags");
  mesos::internal::logging::initialize(argv[0], true, flags);
}

/** Answers 403 at the paths that --firewall_rules names. */
class DisabledEndpoints : public process::firewall::FirewallRule {
  std::set<std::string> paths;

 public:
  /** @param rules as the flag prints them: a line `paths: "/…"` for each */
  explicit DisabledEndpoints(const std::string& rules) {
    const std::string before = "paths: \"";
    for (size_t at = 0; (at = rules.find(before, at)) != rules.npos;) {
      at += before.size();
      paths.insert(rules.substr(at, rules.find('"', at) - at));
    }
  }
  Option<process::http::Response> apply(const process::network::internal::Socket<process::network::inet::Address>&,
                                        const process::http::Request& request) override {
    if (!paths.count(request.path)) return {};
    return process::http::Response(process::http::Forbidden("Endpoint '" + request.path + "' is disabled"));
  }
};

static Option<mesos::Authorizer*> makeAuthorizer(const Settings& settings) {
  auto text = settings.find("ACLS");
  if (!text.isSome()) return {};
  mesos::ACLs acls;
  google::protobuf::TextFormat::ParseFromString(text.get(), reinterpret_cast<google::protobuf::Message*>(&acls));
  return mesos::Authorizer::create(acls).orExit("acls");
}

Option<mesos::Authorizer*> start(const Settings& settings, int argc, char** argv, const std::string& process,
                                 const std::string& program) {
  // The mechanism by which agents and frameworks of the older protocol prove who they are is a plugin beside the programs.
  static std::string plugins = std::filesystem::read_symlink("/proc/self/exe").parent_path() / "sasl2";
  sasl_set_path(0, plugins.data());

  setVariables(settings);
  startLogging(argc, argv);
  process::initialize(process, program + "-readwrite", program + "-readonly");
  process::spawn(new mesos::internal::VersionProcess(), true);

  auto rules = settings.find("FIREWALL_RULES");
  if (rules.isSome()) process::firewall::install({process::Owned<process::firewall::FirewallRule>(new DisabledEndpoints(rules.get()))});
  auto authorizer = makeAuthorizer(settings);
  if (authorizer.isSome())
    process::http::authorization::setCallbacks(mesos::authorization::createAuthorizationCallbacks(authorizer.get()));
  return authorizer;
}
