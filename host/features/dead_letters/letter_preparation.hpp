#pragma once
// The dead letter of a Kafka record has the record's original bytes. Before a replay, these functions pass it
// through its source's current settings (see engine/formats.md). They run on the request's thread.

#include <vector>

#include "host/features/dead_letters/letter_access.hpp"

namespace shoal::control {

// Whether the letter's source derives entity ids, and has not derived this letter's. Only a replay can find
// its receiver, so no shard can tell a scan that it is settled.
bool is_unaddressed(const config::Config& config, const engine::Letter& letter);

// Sets each letter's entity, message and format. A letter whose receiver stays unknown gets an empty entity.
// Blocks, and fails if a format keeps waiting.
Result<void> prepare_letters(const LetterParts& parts, const LetterAccess& access,
                             std::vector<engine::Letter>& letters);

}  // namespace shoal::control
