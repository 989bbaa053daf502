#pragma once
// settle_letters replays or discards a batch of dead letters. It reads them again from their places, so a
// caller needs no right to read bodies, and cannot make up messages.

#include "host/api/pending_letters.hpp"
#include "host/features/dead_letters/lane/letter_wire.hpp"
#include "host/features/dead_letters/letter_parts.hpp"

namespace shoal::control {

// It blocks. Fails with `unavailable` if all letters would remain.
Result<management::SettledBatch> settle_letters(const LetterParts& parts, engine::LetterAction action,
                                                const management::LetterBatch& batch);

}  // namespace shoal::control
