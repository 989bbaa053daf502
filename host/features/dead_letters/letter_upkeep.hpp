#pragma once
// These functions keep a topic's dead letters until they are settled, and no longer. They trim Shoal's own
// topics, adopt those that have been created with the brokers' defaults, and warn about the others'
// retention.

#include <atomic>

#include "host/features/dead_letters/letter_parts.hpp"
#include "host/services/host_health.hpp"

namespace shoal::control {

// Makes one pass over the dead-letter topics, and returns its warnings. It blocks.
Result<HostHealth::Issues> maintain_letter_topics(const LetterParts& parts,
                                                  const std::atomic<bool>& is_stopping);

}  // namespace shoal::control
