#pragma once
// apply_reload applies a reloaded configuration to the configuration of a running host.

#include <string>
#include <vector>

#include "host/config/loader.hpp"

namespace shoal::config {

struct Reload {
  std::vector<std::string> changed;        // keys whose new value is now in effect
  std::vector<std::string> needs_restart;  // keys whose new value takes effect after a restart
  std::vector<Module> modules;             // new [[modules]], which the caller must load
};

// Copies new modules and the reloadable keys (those with `apply` in the schema) from `next` into `running`.
// Other differences are not copied, and so are reported again by the next reload. Modules are identified by
// their path. The result contains no values, and therefore no secrets.
Reload apply_reload(Loaded& running, const Loaded& next);

}  // namespace shoal::config
