#pragma once
// The dead letter of a large Kafka record is truncated, but its source's topic may still have the original.
// These functions block.

#include <cstddef>
#include <functional>
#include <span>

#include "host/features/dead_letters/letter_access.hpp"

namespace shoal::control {

// Whether the letter is truncated, and names a record of a topic that a source reads.
bool names_original(const config::Config& config, const engine::Letter& letter);

// Calls `visit(letter, original)` for each such letter whose original Kafka still has.
Result<void> find_originals(LetterAccess& access, std::span<engine::Letter> letters,
                            const std::function<void(engine::Letter&, const shoal_record&)>& visit);

// Gives the letter the key, the value and the headers of its original.
void restore_letter(engine::Letter& letter, const shoal_record& original);

}  // namespace shoal::control
