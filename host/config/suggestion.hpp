#pragma once
// `nearest` finds the suggestion for a "did you mean …?" message.

#include <string>
#include <string_view>
#include <vector>

namespace shoal::config {

// Returns the candidate with the smallest edit distance to `written` (insertions, deletions, substitutions,
// transpositions). The first candidate wins a tie. Returns an empty string if the distance exceeds both 1 and
// a third of the length.
std::string nearest(std::string_view written, const std::vector<std::string>& candidates);

}  // namespace shoal::config
