#include "start.hpp"
#include <cstring>
#include <filesystem>
#include <set>

extern "C" int sasl_set_path(int type, char* path);

/** The first line that a shell command prints. */
static std::string outputOf(const std::string& command) {
  char line[256] = "";
  FILE* output = popen(command.c_str(), "r");
  if (!output || !fgets(line, sizeof line, output) || pclose(output)) fail("`" + command + "` did not print an address");
  return std::string(line, strcspn(line, "\n"));
}

/** libprocess is configured only through environment variables. */
static void setVariables(const Settings& settings) {
  for (std::string name : {"LIBPROCESS_SSL_ENABLED", "SSL_ENABLED"}) {
    std::string value = getenv(name.c_str()) ? getenv(name.c_str()) : "";
    if (value == "1" || value == "true")
      fail(name + "=" + value + " is not supported: keep the cluster's network private, and terminate TLS at its load balancer");
  }
  for (std::string name : {"IP", "IP6", "PORT", "ADVERTISE_IP", "ADVERTISE_PORT", "MEMORY_PROFILING"}) {
    auto value = settings.find(name), command = settings.find(name + "_DISCOVERY_COMMAND");
    if (value.isSome() && command.isSome()) fail("specify either an address or its discovery command, not both");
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

/** Responds with 403 at the paths in --firewall_rules. */
class DisabledEndpoints : public process::firewall::FirewallRule {
  std::set<std::string> paths;

 public:
  /** @param rules the flag in protobuf text format, with one `paths: "/…"` line for each path */
  explicit DisabledEndpoints(const std::string& rules) {
    const std::string prefix = "paths: \"";
    for (size_t at = 0; (at = rules.find(prefix, at)) != rules.npos;) {
      at += prefix.size();
      paths.insert(rules.substr(at, rules.find('"', at) - at));
    }
  }
  Option<process::http::Response> apply(const process::network::internal::Socket<process::network::inet::Address>&,
                                        const process::http::Request& request) override {
    if (!paths.count(request.path)) return {};
    return process::http::Response(process::http::Forbidden("Endpoint '" + request.path + "' is disabled"));
  }
};

static Option<mesos::Authorizer*> createAuthorizer(const Settings& settings) {
  auto text = settings.find("ACLS");
  if (!text.isSome()) return {};
  mesos::ACLs acls;
  google::protobuf::TextFormat::ParseFromString(text.get(), reinterpret_cast<google::protobuf::Message*>(&acls));
  return mesos::Authorizer::create(acls).orExit("acls");
}

Option<mesos::Authorizer*> start(const Settings& settings, int argc, char** argv, const std::string& process,
                                 const std::string& program) {
  // The SASL plugin that authenticates agents and legacy frameworks is bundled with the programs.
  static std::string plugins = std::filesystem::read_symlink("/proc/self/exe").parent_path() / "sasl2";
  sasl_set_path(0, plugins.data());

  setVariables(settings);
  startLogging(argc, argv);
  process::initialize(process, program + "-readwrite", program + "-readonly");
  process::spawn(new mesos::internal::VersionProcess(), true);

  auto rules = settings.find("FIREWALL_RULES");
  if (rules.isSome()) process::firewall::install({process::Owned<process::firewall::FirewallRule>(new DisabledEndpoints(rules.get()))});
  auto authorizer = createAuthorizer(settings);
  if (authorizer.isSome())
    process::http::authorization::setCallbacks(mesos::authorization::createAuthorizationCallbacks(authorizer.get()));
  return authorizer;
}
