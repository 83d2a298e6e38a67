// Small things about text and numbers that come from elsewhere.
#pragma once
#include <string>

#include "loop.hpp"

/** An environment variable, or `otherwise`. */
std::string variable(const char* name, const std::string& otherwise = "");

/** Mesos's way to write times: "5secs", "1.5mins", "500ms". @returns `otherwise` for anything else */
Nanoseconds parseDuration(const std::string& text, Nanoseconds otherwise);

/** Times that a framework gave, within 0 and ten years: so that they can be added to any other. */
Nanoseconds seconds(double amount);
Nanoseconds nanoseconds(int64_t amount);

/** Replaces what is not UTF-8: one such message would make the master's whole state unreadable for its clients. */
std::string readable(const std::string& text);

/** Without white space at both ends. */
std::string trimmed(const std::string& text);

bool startsWith(const std::string& text, const std::string& start);
bool endsWith(const std::string& text, const std::string& end);
