#pragma once
// find_settled_prefixes says how far a dead-letter topic can be deleted. Kafka deletes only the beginning of
// a partition, so the oldest pending letter keeps all later records.

#include <map>

#include "host/features/dead_letters/letter_access.hpp"

namespace shoal::control {

// Each entry is the end of a partition's prefix. A partition has no entry if that prefix is empty.
struct SettledPrefixes {
  std::map<Partition, Offset> own;  // settled letters that this application has written
  // Longer prefixes with settled records that may be another application's, and may be pending there.
  std::map<Partition, Offset> doubtful;
};

// It blocks. Requires: `letter_confirmation_version` is active.
Result<SettledPrefixes> find_settled_prefixes(const LetterParts& parts, LetterAccess& access,
                                              LetterRanges extent);

}  // namespace shoal::control
