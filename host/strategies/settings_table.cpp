#include "host/strategies/settings_table.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <string_view>

namespace shoal::strategies {

Result<config::ModuleTable> settings_table(const std::vector<sharding::Setting>& settings) {
  using nlohmann::json;
  json table = json::object();
  for (const sharding::Setting& setting : settings) {
    const auto refused = [&](const char* why) {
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
    *place = json::parse(setting.value, nullptr, false);
    if (place->is_discarded()) return refused(" is not valid JSON: put strings in quotes");
  }
  return config::ModuleTable{table.dump(-1, ' ', false, json::error_handler_t::replace)};
}

}  // namespace shoal::strategies
