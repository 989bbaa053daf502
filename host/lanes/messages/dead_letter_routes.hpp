// DeadLetterRoutes: the topic that receives a failed reliable tell or a failed `on_reply`.
//
// A plain value that the composition root derives from the configuration. Each lane has a copy.
#pragma once

#include <map>
#include <optional>

#include "host/lanes/messages/entity_ref.hpp"
#include "host/lanes/messages/outbox.hpp"

namespace shoal::lanes {

struct DeadLetterRoutes {
  // An entry without an output means that the user has disabled the topic.
  using ByType = std::map<TypeNumber, std::optional<OutputIndex>>;

  // Returns the output for a dead letter of an entity of `type` whose message came from type `sender`.
  std::optional<OutputIndex> find(TypeNumber type, TypeNumber sender) const {
    if (const auto found = configured.find(type); found != configured.end()) return found->second;
    if (const auto found = of_sources.find(sender); found != of_sources.end()) return found->second;
    const auto found = defaults.find(type);
    return found == defaults.end() ? std::nullopt : found->second;
  }

  ByType configured;  // types.NAME.dead_letter_topic
  ByType of_sources;  // the dead-letter topic of the first source that feeds the type
  ByType defaults;    // TYPE.dead-letters
};

}  // namespace shoal::lanes
