#include "text.hpp"

#include <cstdlib>
#include <map>

static constexpr double TEN_YEARS_SECONDS = 315360000;

std::string variable(const char* name, const std::string& fallback) {
  const char* value = std::getenv(name);
  return value ? value : fallback;
}

Nanoseconds seconds(double amount) {
  // The negated comparison also catches NaN.
  if (!(amount > 0)) return Nanoseconds(0);
  return Nanoseconds(int64_t((amount < TEN_YEARS_SECONDS ? amount : TEN_YEARS_SECONDS) * 1e9));
}

Nanoseconds nanoseconds(int64_t amount) { return seconds(double(amount) / 1e9); }

Nanoseconds parseDuration(const std::string& text, Nanoseconds fallback) {
  static const std::map<std::string, double> units = {{"ns", 1e-9}, {"us", 1e-6},  {"ms", 1e-3},    {"secs", 1},
                                                      {"mins", 60}, {"hrs", 3600}, {"days", 86400}, {"weeks", 604800}};
  char* end = nullptr;
  double amount = std::strtod(text.c_str(), &end);
  auto unit = units.find(end);
  return end == text.c_str() || unit == units.end() ? fallback : seconds(amount * unit->second);
}

/** The length of the UTF-8 sequence at the start of `text`; 0 when it is invalid. */
static size_t characterLength(const unsigned char* text, size_t left) {
  size_t length = text[0] < 0x80                      ? 1
                  : text[0] >= 0xc2 && text[0] < 0xe0 ? 2
                  : (text[0] & 0xf0) == 0xe0          ? 3
                  : text[0] >= 0xf0 && text[0] < 0xf5 ? 4
                                                      : 0;
  if (length > left) return 0;
  for (size_t i = 1; i < length; i++)
    if ((text[i] & 0xc0) != 0x80) return 0;
  // Reject overlong encodings, surrogates, and code points above U+10FFFF.
  if (length == 3 && ((text[0] == 0xe0 && text[1] < 0xa0) || (text[0] == 0xed && text[1] >= 0xa0))) return 0;
  if (length == 4 && ((text[0] == 0xf0 && text[1] < 0x90) || (text[0] == 0xf4 && text[1] >= 0x90))) return 0;
  return length;
}

std::string validUtf8(const std::string& text) {
  std::string result;
  for (size_t at = 0; at < text.size();) {
    size_t length = characterLength(reinterpret_cast<const unsigned char*>(text.data()) + at, text.size() - at);
    result += length ? text.substr(at, length) : "?";
    at += length ? length : 1;
  }
  return result;
}

std::string trimmed(const std::string& text) {
  size_t from = text.find_first_not_of(" \t\r\n");
  return from == text.npos ? "" : text.substr(from, text.find_last_not_of(" \t\r\n") - from + 1);
}

bool startsWith(const std::string& text, const std::string& start) { return text.compare(0, start.size(), start) == 0; }

bool endsWith(const std::string& text, const std::string& end) {
  return text.size() >= end.size() && text.compare(text.size() - end.size(), end.size(), end) == 0;
}
