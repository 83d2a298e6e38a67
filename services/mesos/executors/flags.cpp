#include "flags.hpp"

#include "text.hpp"

Flags readFlags(int argc, char** argv) {
  Flags flags;
  for (int i = 1; i < argc; i++) {
    std::string word = argv[i];
    if (!startsWith(word, "--")) continue;
    size_t equals = word.find('=');
    if (equals != word.npos)
      flags[word.substr(2, equals - 2)] = word.substr(equals + 1);
    else if (startsWith(word, "--no-"))
      flags[word.substr(5)] = "false";
    else
      flags[word.substr(2)] = "true";
  }
  return flags;
}

std::string flag(const Flags& flags, const std::string& name, const std::string& otherwise) {
  auto found = flags.find(name);
  return found == flags.end() ? otherwise : found->second;
}
