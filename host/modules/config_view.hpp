#pragma once
// ConfigView exposes the configuration table of a module or an entity type as the ABI's shoal_config. The
// caller owns the ConfigView for the duration of one `init` or `configure` call, and the strings that it
// returns live as long as the ConfigView does. It cannot be copied or moved because the module holds its
// address. [control]
//
// A dotted path, such as "limits.delay_minutes", descends into nested tables. A key that itself contains a
// dot is accessible only through `json`. Arrays, tables and integers beyond 64 bits are returned as OTHER,
// with their JSON text.

#include <memory>

#include "host/config/config.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::modules {

class ConfigView {
 public:
  // Fails with bad_config if the text is not a JSON object.
  static Result<std::unique_ptr<ConfigView>> parse(const config::ModuleTable& table);

  ~ConfigView();
  ConfigView(const ConfigView&) = delete;
  ConfigView& operator=(const ConfigView&) = delete;

  // The result is valid as long as this object exists.
  const shoal_config* abi() const { return &abi_; }

 private:
  struct Content;
  explicit ConfigView(std::unique_ptr<Content> content);
  static shoal_status get(const void* state, shoal_bytes path, shoal_value* value);

  std::unique_ptr<Content> content_;
  shoal_config abi_;
};

}  // namespace shoal::modules
