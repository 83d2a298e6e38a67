// A lenient JSON reader: a missing value, or one of the wrong type, yields the default.
#pragma once
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

class Json {
 public:
  /** Invalid JSON yields an empty document. */
  explicit Json(const std::string& text);

  // A path is a list of keys, such as "/State/Pid". The empty path is the value itself.
  std::string text(const std::string& path = "", const std::string& fallback = "") const;
  int64_t number(const std::string& path, int64_t fallback = 0) const;
  bool flag(const std::string& path, bool fallback = false) const;
  bool has(const std::string& path) const;
  /** An object's members with their keys, or an array's elements with empty keys. */
  std::vector<std::pair<std::string, Json>> items(const std::string& path = "") const;

  /** Encodes a JSON string, replacing invalid UTF-8. */
  static std::string quoted(const std::string& text);
  static std::string list(const std::vector<std::string>& texts);

 private:
  explicit Json(std::shared_ptr<const nlohmann::json> value) : value(std::move(value)) {}
  const nlohmann::json* at(const std::string& path) const;

  std::shared_ptr<const nlohmann::json> value;
};
