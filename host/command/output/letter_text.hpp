#pragma once
// These functions format pending dead letters as human-readable text.

#include <string>

#include "host/api/letter_causes.hpp"

namespace shoal::command {

std::string letter_summary_text(const management::LetterSummary& summary);
std::string letter_body_text(const management::LetterBody& letter);
// Example: 998 replayed, 2 failed again
std::string settled_text(const management::SettledTotals& totals);

}  // namespace shoal::command
