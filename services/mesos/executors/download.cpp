#include "download.hpp"

#include <curl/curl.h>

#include <cstdio>
#include <filesystem>
#include <memory>
#include <stdexcept>

#include "text.hpp"

namespace files = std::filesystem;

static void copy(const std::string& source, const std::string& target) {
  std::error_code error;
  if (!files::copy_file(source, target, files::copy_options::overwrite_existing, error))
    throw std::runtime_error(error.message());
}

void download(const std::string& source, const std::string& home, const std::string& target, Nanoseconds stall) {
  if (startsWith(source, "file://")) return copy(source.substr(7), target);
  if (source.find("://") == source.npos) {
    if (!startsWith(source, "/") && home.empty())
      throw std::runtime_error("a relative path needs the agent's flag frameworks_home");
    return copy(startsWith(source, "/") ? source : home + "/" + source, target);
  }
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(target.c_str(), "we"), std::fclose);
  if (!file) throw std::runtime_error(target + " cannot be written");
  std::unique_ptr<CURL, void (*)(CURL*)> transfer(curl_easy_init(), curl_easy_cleanup);
  char error[CURL_ERROR_SIZE] = "";
  curl_easy_setopt(transfer.get(), CURLOPT_URL, source.c_str());
  curl_easy_setopt(transfer.get(), CURLOPT_WRITEDATA, file.get());
  curl_easy_setopt(transfer.get(), CURLOPT_ERRORBUFFER, error);
  curl_easy_setopt(transfer.get(), CURLOPT_FAILONERROR, 1L);
  curl_easy_setopt(transfer.get(), CURLOPT_FOLLOWLOCATION, 1L);
  curl_easy_setopt(transfer.get(), CURLOPT_MAXREDIRS, 10L);
  curl_easy_setopt(transfer.get(), CURLOPT_PROTOCOLS_STR, "http,https,ftp,ftps");
  curl_easy_setopt(transfer.get(), CURLOPT_REDIR_PROTOCOLS_STR, "http,https,ftp,ftps");
  curl_easy_setopt(transfer.get(), CURLOPT_LOW_SPEED_LIMIT, 1L);
  curl_easy_setopt(transfer.get(), CURLOPT_LOW_SPEED_TIME,
                   long(std::chrono::ceil<std::chrono::seconds>(stall).count()));
  CURLcode result = curl_easy_perform(transfer.get());
  if (result == CURLE_OK && std::fflush(file.get()) == 0) return;
  files::remove(target);
  throw std::runtime_error(*error ? error : result == CURLE_OK ? "the disk is full" : curl_easy_strerror(result));
}
