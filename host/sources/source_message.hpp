#pragma once
// Which of a type's messages the records of a source are. Pure.

#include "host/config/config.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

// bad_config: the type has no message of the configured name.
Result<modules::MessageNumber> source_message(const config::Source& source, const modules::EntityType& type);

// Why a source waits for its type.
Error type_not_loaded(const std::string& type);

}  // namespace shoal::sources
