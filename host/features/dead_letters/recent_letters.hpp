#pragma once
// recent_letters converts the dead letters in a host's memory for the HTTP API. The current application
// determines which of them count as stored. [any-thread]

#include "host/api/dead_letters.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/features/dead_letters/letter_parts.hpp"

namespace shoal::control {

// Whether the named type has a topic or a log for the dead letters of its outputs and replies.
bool stores_own_letters(const LetterParts& parts, const std::string& name);

management::DeadLetterPage recent_letters(const LetterParts& parts, engine::DeadLetterLog::Page page);

}  // namespace shoal::control
