// Downloads the URIs of tasks.
#pragma once
#include <string>

#include "loop.hpp"

/**
 * Copies an http://, https://, ftp://, ftps:// or file:// URL, or a local path, to a file.
 * @param home the base of relative paths (the agent's flag frameworks_home)
 * @param stall how long the transfer may make no progress
 * @throws std::runtime_error on failure, after removing a partial download
 */
void download(const std::string& source, const std::string& home, const std::string& target, Nanoseconds stall);
