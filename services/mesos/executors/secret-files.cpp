#include "secret-files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "container.hpp"
#include "docker-options.hpp"
#include "text.hpp"

Variables secretPaths(const mesos::Command& command) {
  Variables paths;
  for (auto& variable : command.environment().variables())
    if (variable.type() == mesos::Variable::SECRET && endsWith(variable.name(), "_FILE"))
      paths[variable.name()] = "/run/secrets/" + variable.name();
  return paths;
}

Strings SecretFiles::write(const mesos::Command& command) {
  const Variables paths = secretPaths(command), values = variablesOf(command);
  if (paths.empty()) return {};
  char pattern[] = "/dev/shm/mesos-secrets-XXXXXX";
  if (!mkdtemp(pattern)) throw TaskError(std::string("Failed to create a folder for secrets in /dev/shm: ") + strerror(errno));
  folder = pattern;
  Strings options;
  for (auto& [name, path] : paths) {
    if (!std::all_of(name.begin(), name.end(), [](unsigned char character) { return isalnum(character) || character == '_'; }))
      throw TaskError("The name of the secret file '" + name + "' may have only letters, digits and '_'");
    const std::string file = folder + "/" + name;
    // World-readable, because the image may run as any user. On the host, the folder's mode protects the file.
    if (!(std::ofstream(file) << values.at(name) << std::flush) || chmod(file.c_str(), 0444) != 0)
      throw TaskError("Failed to write " + file + ": " + strerror(errno));
    options.push_back("--mount=type=bind,readonly,source=" + file + ",target=" + path);
  }
  return options;
}

SecretFiles::~SecretFiles() {
  std::error_code ignored;
  if (!folder.empty()) std::filesystem::remove_all(folder, ignored);
}
