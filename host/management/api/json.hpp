#pragma once
// JSON as the management port writes it: members stand in the order they were added. Pure.

#include <nlohmann/json.hpp>
#include <string>
#include <type_traits>
#include <vector>

namespace shoal::management {

using Json = nlohmann::ordered_json;

inline Json text_or_null(const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); }

// Names come from configuration and modules: what is not UTF-8 is shown as U+FFFD rather than refused.
inline std::string line_of(const Json& document) {
  return document.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

// Throws Json::exception where the value is no whole number from 0 on. `get` would cast any number.
template <class Number>
Number whole_number(const Json& value) {
  return static_cast<Number>(value.get_ref<const Json::number_unsigned_t&>());
}

template <class Item>
Json array_of(const std::vector<Item>& items, Json (*json_of)(const std::type_identity_t<Item>&)) {
  Json array = Json::array();
  for (const Item& item : items) array.push_back(json_of(item));
  return array;
}

}  // namespace shoal::management
