// JSON of others, read without fear: what is not there, or of another kind, is the default.
#pragma once
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

class Json {
 public:
  /** A text that is no JSON has nothing in it. */
  explicit Json(const std::string& text);

  // Paths lead down by names and indices: "/State/Pid"; the empty one is the value itself.
  std::string text(const std::string& path = "", const std::string& otherwise = "") const;
  int64_t number(const std::string& path, int64_t otherwise = 0) const;
  bool flag(const std::string& path, bool otherwise = false) const;
  bool has(const std::string& path) const;
  /** What is in an object, with its names, or in a list, without. */
  std::vector<std::pair<std::string, Json>> items(const std::string& path = "") const;

  /** A text as JSON has it, with quotes. What is no UTF-8 is replaced. */
  static std::string quoted(const std::string& text);
  static std::string list(const std::vector<std::string>& texts);

 private:
  explicit Json(std::shared_ptr<const nlohmann::json> value) : value(std::move(value)) {}
  const nlohmann::json* at(const std::string& path) const;

  std::shared_ptr<const nlohmann::json> value;
};
