// Gets files from elsewhere.
#pragma once
#include <string>

#include "loop.hpp"

/**
 * Gets http://, https://, ftp://, ftps://, file:// or a path of this machine into a file.
 * @param home what a relative path is relative to (the agent's flag frameworks_home)
 * @param stall how long nothing may arrive
 * @throws std::runtime_error with the reason; the file is gone then
 */
void download(const std::string& source, const std::string& home, const std::string& target, Nanoseconds stall);
