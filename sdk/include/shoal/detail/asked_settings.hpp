#pragma once
// AskedSettings wraps a settings table and records which keys are read, so that all other keys can be
// rejected as unknown. It is not movable, because the ABI struct points to it.

#include <algorithm>
#include <new>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/base.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/json_cursor.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

class AskedSettings {
 public:
  // Requires: `table` outlives this object.
  explicit AskedSettings(const shoal_config& table)
      : table_(table), abi_{sizeof(shoal_config), 0, this, table.json, &get} {}
  AskedSettings(const AskedSettings&) = delete;
  AskedSettings& operator=(const AskedSettings&) = delete;

  const shoal_config& abi() const { return abi_; }
  bool was_asked() const { return !asked_.empty(); }

  // Throws ConfigError for the first setting that was never read.
  void refuse_others() const {
    JsonCursor in(to_view(table_.json));
    refuse_others(in, "");
  }

 private:
  static shoal_status get(const void* state, shoal_bytes path, shoal_value* value) noexcept {
    const auto& settings = *static_cast<const AskedSettings*>(state);
    try {
      if (!settings.has(to_view(path))) settings.asked_.emplace_back(to_view(path));
    } catch (const std::bad_alloc&) {
      return SHOAL_STATUS_OUT_OF_MEMORY;
    }
    return settings.table_.get(settings.table_.state, path, value);
  }

  bool has(std::string_view path) const {
    return std::find(asked_.begin(), asked_.end(), path) != asked_.end();
  }

  void refuse_others(JsonCursor& in, const std::string& prefix) const {
    in.object([&](std::string_view key) {
      const std::string path = prefix + std::string(key);
      if (has(path)) return in.skip();
      const auto is_inside = [&](const std::string& asked) { return asked.starts_with(path + '.'); };
      if (in.is_at_object() && std::any_of(asked_.begin(), asked_.end(), is_inside)) {
        return refuse_others(in, path + '.');
      }
      std::string known;
      for (const std::string& asked : asked_) known += (known.empty() ? "" : ", ") + asked;
      throw ConfigError("there is no setting '" + path + "'; it has " + (known.empty() ? "none" : known));
    });
  }

  const shoal_config& table_;
  shoal_config abi_;
  mutable std::vector<std::string> asked_;
};

}  // namespace shoal::detail
