#pragma once
// These functions examine an initialized generation of a module. They do no I/O. [any-thread]

#include "host/config/config.hpp"
#include "host/deployment/differences.hpp"
#include "host/modules/registry.hpp"

namespace shoal::control {

deployment::Signature signature_of(const modules::Registry::Begun& begun);

// Fails with bad_config unless the generation's types can have their settings, and it has the messages and
// the offset storage that the sources need of it.
Result<void> check_fit(const config::Config& config, const modules::Registry::Begun& begun);

}  // namespace shoal::control
