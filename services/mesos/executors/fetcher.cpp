// mesos-fetcher: downloads a task's URIs into its sandbox. MESOS_FETCHER_INFO lists them, each with its cache action.
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <iostream>

#include "archive.hpp"
#include "download.hpp"
#include "json.hpp"
#include "text.hpp"

namespace files = std::filesystem;

/** The last segment of a URI's path, without query and fragment. */
static std::string baseName(const std::string& uri) {
  std::string path = uri.substr(0, uri.find_first_of("?#"));
  return path.substr(path.rfind('/') + 1);
}

/**
 * The destination of a URI: its output_file, or else its base name. It must not escape the sandbox, even through a
 * symlink from a previously extracted archive.
 */
static files::path targetOf(const Json& item, const files::path& sandbox) {
  std::string name = item.text("/uri/output_file", baseName(item.text("/uri/value")));
  files::path target = sandbox / name;
  auto inside = files::weakly_canonical(target).lexically_relative(files::canonical(sandbox));
  if (name.empty() || name[0] == '/' || !target.has_filename() || inside.empty() || inside == "." ||
      *inside.begin() == "..")
    throw std::runtime_error("'" + name + "' is not a file inside the sandbox: set output_file");
  // A write would follow even a dangling symlink.
  if (files::is_symlink(target)) files::remove(target);
  return target;
}

static void fetch(const Json& item, const Json& info) {
  const files::path sandbox = info.text("/sandbox_directory");
  const std::string source = item.text("/uri/value"), action = item.text("/action", "BYPASS_CACHE");
  const files::path target = targetOf(item, sandbox);
  const bool isExecutable = item.flag("/uri/executable");
  const bool isArchive = !isExecutable && item.flag("/uri/extract", true) && isArchiveName(target);
  files::create_directories(target.parent_path());

  files::path file = target;
  if (action != "BYPASS_CACHE") {
    file = files::path(info.text("/cache_directory")) / item.text("/cache_filename");
    files::create_directories(file.parent_path());
  }
  auto stall = nanoseconds(info.number("/stall_timeout/nanoseconds", 60'000'000'000));
  if (action != "RETRIEVE_FROM_CACHE") download(source, info.text("/frameworks_home"), file, stall);
  if (isArchive)
    extract(file, target.filename(), sandbox);
  else if (file != target)
    files::copy_file(file, target, files::copy_options::overwrite_existing);
  if (isExecutable) chmod(target.c_str(), 0755);
  std::cout << "Fetched '" << source << "' to '" << (isArchive ? sandbox : target).string() << "'" << std::endl;
}

/** Makes the task's user the owner of the fetched files. */
static void chownRecursively(const files::path& sandbox, const std::string& user) {
  const passwd* entry = getpwnam(user.c_str());
  if (!entry) throw std::runtime_error("User '" + user + "' does not exist on this machine");
  (void)!lchown(sandbox.c_str(), entry->pw_uid, entry->pw_gid);
  for (auto& file : files::recursive_directory_iterator(sandbox))
    (void)!lchown(file.path().c_str(), entry->pw_uid, entry->pw_gid);
}

int main() try {
  const Json info(variable("MESOS_FETCHER_INFO"));
  for (auto& [index, item] : info.items("/items")) {
    try {
      fetch(item, info);
    } catch (const std::exception& error) {
      throw std::runtime_error("Failed to fetch '" + item.text("/uri/value") + "': " + error.what());
    }
  }
  if (info.has("/user") && getuid() == 0) chownRecursively(info.text("/sandbox_directory"), info.text("/user"));
} catch (const std::exception& error) {
  std::cerr << error.what() << std::endl;
  return 1;
}
