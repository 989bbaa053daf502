#pragma once
// A source delivers each of its Kafka records to an entity as one configured kind of message. source_message
// looks up that message in the entity type.

#include "host/config/config.hpp"
#include "host/engine/partitions/preparation.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

// Fails with bad_config if the type lacks one of the messages that the source names, or an entity_id() that
// the source needs.
Result<modules::MessageNumber> source_message(const config::Source& source, const modules::EntityType& type);

engine::Preparation preparation_of(const config::Source& source);

// Returns the status reason for a source that is waiting for its entity type to be loaded.
Error type_not_loaded(const std::string& type);
// The same for a source that starts once its type runs the current definition.
Error type_reopening(const std::string& type);

}  // namespace shoal::sources
