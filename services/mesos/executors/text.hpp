// Helpers for strings, durations and environment variables.
#pragma once
#include <string>

#include "loop.hpp"

/** An environment variable, or `fallback` when it is unset. */
std::string variable(const char* name, const std::string& fallback = "");

/** Parses a Mesos duration such as "5secs", "1.5mins" or "500ms". @returns `fallback` when it is invalid */
Nanoseconds parseDuration(const std::string& text, Nanoseconds fallback);

/** Clamps a framework's duration to between 0 and ten years, so that adding it to a time cannot overflow. */
Nanoseconds seconds(double amount);
Nanoseconds nanoseconds(int64_t amount);

/** Replaces invalid UTF-8. One invalid message would make the master's whole state unparsable for its clients. */
std::string validUtf8(const std::string& text);

std::string trimmed(const std::string& text);

bool startsWith(const std::string& text, const std::string& start);
bool endsWith(const std::string& text, const std::string& end);
