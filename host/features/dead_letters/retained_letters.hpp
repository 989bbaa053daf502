#pragma once
// These functions read the dead letters that durable shards retain in their logs for lack of a topic.

#include <string>
#include <string_view>

#include "host/features/dead_letters/letter_parts.hpp"
#include "host/features/dead_letters/letter_places.hpp"
#include "host/services/member_method.hpp"

namespace shoal::control {

// The call between members. It takes the text of LetterRanges with one range.
inline constexpr MemberMethod<std::string, management::Nothing, std::string> retained_letters_method{
    "letters"};

// Answers that call for a shard of this host, with the result of `put_retained`. [any-thread]
void serve_retained(const LetterParts& parts, std::string_view target,
                    management::Callback<std::string> done);

// Asks the shards' homes, and advances each range past what was read. It blocks, and fails with
// `unavailable` if a shard is not open. Requires: `ranges.is_log()`.
Result<void> read_retained(const LetterParts& parts, LetterRanges& ranges, const LetterVisitor& visit);

}  // namespace shoal::control
