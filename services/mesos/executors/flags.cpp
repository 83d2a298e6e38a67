#include "flags.hpp"

#include "text.hpp"

Flags readFlags(int argc, char** argv) {
  Flags flags;
  for (int i = 1; i < argc; i++) {
    std::string arg = argv[i];
    if (!startsWith(arg, "--")) continue;
    size_t equals = arg.find('=');
    if (equals != arg.npos)
      flags[arg.substr(2, equals - 2)] = arg.substr(equals + 1);
    else if (startsWith(arg, "--no-"))
      flags[arg.substr(5)] = "false";
    else
      flags[arg.substr(2)] = "true";
  }
  return flags;
}

std::string flag(const Flags& flags, const std::string& name, const std::string& fallback) {
  auto found = flags.find(name);
  return found == flags.end() ? fallback : found->second;
}
