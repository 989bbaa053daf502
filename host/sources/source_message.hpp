#pragma once
// Resolves the message that a source's records are decoded as. Pure.

#include "host/config/config.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

// Fails with bad_config if the type has no message with the configured name.
Result<modules::MessageNumber> source_message(const config::Source& source, const modules::EntityType& type);

// The reason of a source that is waiting for its type.
Error type_not_loaded(const std::string& type);

}  // namespace shoal::sources
