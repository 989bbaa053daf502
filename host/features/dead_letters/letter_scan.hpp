#pragma once
// These functions serve one page of a scan of the pending dead letters. They block.

#include "host/api/pending_letters.hpp"
#include "host/features/dead_letters/letter_parts.hpp"

namespace shoal::control {

Result<management::PendingLetters> scan_letters(const LetterParts& parts, const management::LetterScan& scan);
Result<management::LetterBodies> scan_letter_bodies(const LetterParts& parts,
                                                    const management::LetterBodyScan& scan);

}  // namespace shoal::control
