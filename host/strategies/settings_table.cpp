#include "host/strategies/settings_table.hpp"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <string>
#include <string_view>

namespace shoal::strategies {

Result<config::ModuleTable> settings_table(const std::vector<sharding::Setting>& settings) {
  using nlohmann::json;
  json table = json::object();
  for (const sharding::Setting& setting : settings) {
    const auto refused = [&](std::string_view why) {
      return error(ErrorCode::invalid_argument, "its setting {}{}", setting.key, why);
    };
    json* place = &table;
    for (std::string_view rest = setting.key;; rest.remove_prefix(rest.find('.') + 1)) {
      if (!place->is_null() && !place->is_object())
        return refused(" is nested inside another setting: remove one of them");
      place = &(*place)[std::string(rest.substr(0, rest.find('.')))];
      if (rest.find('.') == std::string_view::npos) break;
    }
    if (!place->is_null()) return refused(" is set twice: remove one");
    try {
      *place = json::parse(setting.value);
    } catch (const json::parse_error& failure) {
      return refused(fmt::format(" is not valid JSON (at byte {}): put strings in quotes", failure.byte - 1));
    } catch (const json::out_of_range&) {
      return refused(" has a number that is too large: put it in quotes");
    }
  }
  return config::ModuleTable{table.dump(-1, ' ', false, json::error_handler_t::replace)};
}

}  // namespace shoal::strategies
