#pragma once
// These functions overlay environment variables and --set options on the configuration file.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/config/value.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

// The names and values of the process's environment variables.
using Environment = std::vector<std::pair<std::string, std::string>>;

// Flattens the nested tables below keys of kind `text_map`, so that `client.security.protocol` and
// `client."security.protocol"` are the same key.
void flatten_text_maps(Value& root);

// Overlays on `root` every variable that names a configuration key. SHOAL_A__B sets `a.b`. Existing keys are
// matched case-insensitively, new keys are lowercased, and list elements are selected by their zero-based
// index. A variable without `__` is ignored unless it names a section. Errors are appended to `problems`.
void overlay_environment(Value& root, const Environment& environment, std::vector<Problem>& problems);

// Overlays one assignment `a.b=c` on `root`. The value `c` is parsed as TOML, or else taken as a string.
void overlay_set(Value& root, std::string_view assignment, std::vector<Problem>& problems);

}  // namespace shoal::config
