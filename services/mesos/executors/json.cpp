#include "json.hpp"

#include <nlohmann/json.hpp>

// Only this file includes the full library, which takes longer to compile than everything else.
using nlohmann::json;

Json::Json(const std::string& text) : value(std::make_shared<const json>(json::parse(text, nullptr, false))) {}

const json* Json::at(const std::string& path) const {
  const json* found = value.get();
  for (size_t from = 0; from < path.size();) {
    size_t end = std::min(path.size(), path.find('/', from + 1));
    std::string name = path.substr(from + 1, end - from - 1);
    auto next = found->is_object() ? found->find(name) : found->end();
    if (next == found->end()) return nullptr;
    found = &*next;
    from = end;
  }
  return found;
}

std::string Json::text(const std::string& path, const std::string& fallback) const {
  auto found = at(path);
  return found && found->is_string() ? found->get<std::string>() : fallback;
}

int64_t Json::number(const std::string& path, int64_t fallback) const {
  auto found = at(path);
  return found && found->is_number() ? found->get<int64_t>() : fallback;
}

bool Json::flag(const std::string& path, bool fallback) const {
  auto found = at(path);
  return found && found->is_boolean() ? found->get<bool>() : fallback;
}

bool Json::has(const std::string& path) const { return at(path) != nullptr; }

std::vector<std::pair<std::string, Json>> Json::items(const std::string& path) const {
  std::vector<std::pair<std::string, Json>> result;
  auto found = at(path);
  if (!found || !found->is_structured()) return result;
  // Each child shares ownership of the whole document.
  for (auto& [name, child] : found->items())
    result.emplace_back(found->is_object() ? name : "", Json(std::shared_ptr<const json>(value, &child)));
  return result;
}

std::string Json::quoted(const std::string& text) {
  return json(text).dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string Json::list(const std::vector<std::string>& texts) {
  std::string result;
  for (auto& text : texts) result += (result.empty() ? "" : ",") + quoted(text);
  return "[" + result + "]";
}
