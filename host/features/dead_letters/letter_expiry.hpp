#pragma once
// Warns a day before a topic's retention deletes pending dead letters. In a cluster, only the coordinator
// scans the topics.

#include "host/features/dead_letters/letter_parts.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

// `parts` must outlive the host's features.
void add_letter_expiry(HostParts& host, const LetterParts& parts);

}  // namespace shoal::control
