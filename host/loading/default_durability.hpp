#pragma once
// These functions decide the durability of a type whose application sets none. They do no I/O. [any-thread]

#include <string>

#include "host/application/environment.hpp"
#include "host/config/config.hpp"
#include "host/deployment/differences.hpp"

namespace shoal::control {

// A type is durable if it has state or a source, and can be durable. Requires: `config` has the logs that its
// keys need (config::with_needed_logs).
application::DefaultDurability default_durability(const config::Config& config, const std::string& name,
                                                  const deployment::Signature::Type& type);

// Fails with bad_config, with one line per type, if a type has state but no durability in `document`. Its
// module could then not be initialized, or has changed at its path. Requires: the document is that of
// `config`, and its cluster version has the default.
Result<void> check_durabilities(const config::Document& document, const config::Config& config,
                                const deployment::Signature& signature);

}  // namespace shoal::control
