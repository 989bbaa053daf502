// DeadLetterRoutes chooses the dead-letter topic for a failed reliable (retransmitted) tell or a failed
// `on_reply`.
//
// It is a plain value that the host derives from the configuration. Each lane has a copy.
#pragma once

#include <map>
#include <optional>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/messages/outbox.hpp"

namespace shoal::engine {

struct DeadLetterRoutes {
  // An entry without an output means that the user has disabled the topic.
  using ByType = std::map<TypeNumber, std::optional<OutputIndex>>;

  // Returns the output topic for a message that failed at an entity of `type`, and that came from an entity
  // of type `sender`.
  std::optional<OutputIndex> find(TypeNumber type, TypeNumber sender) const {
    if (const auto found = configured.find(type); found != configured.end()) return found->second;
    if (const auto found = of_sources.find(sender); found != of_sources.end()) return found->second;
    const auto found = defaults.find(type);
    return found == defaults.end() ? std::nullopt : found->second;
  }

  ByType configured;  // from the setting types.NAME.dead_letter_topic
  ByType of_sources;  // the dead-letter topic of the first source that feeds the type
  ByType defaults;    // the default topics, named TYPE.dead-letters
};

}  // namespace shoal::engine
