// Parses the flags that the agent passes to its helper programs.
#pragma once
#include <map>
#include <string>

/** "--name=value" and "--[no-]name", the latter as "true" and "false". */
using Flags = std::map<std::string, std::string>;
Flags readFlags(int argc, char** argv);
std::string flag(const Flags& flags, const std::string& name, const std::string& fallback = "");
