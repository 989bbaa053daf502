#pragma once
// This function registers the routes for dead letters, and the call that reads those of another member.
// [control]

#include "host/api/dead_letters.hpp"
#include "host/features/calls/entity_calls.hpp"
#include "host/features/dead_letters/letter_parts.hpp"

namespace shoal::control {

// The result lives as long as the features.
const LetterParts& add_dead_letters(HostParts& host, const EntityCalls& calls);
// Reads the dead letters in the host's memory.
management::ReadDeadLetters recent_letters_of(const HostParts& host, const LetterParts& parts);

}  // namespace shoal::control
