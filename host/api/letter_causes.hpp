#pragma once
// These pure functions group dead letters by their cause, and filter them.

#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

#include "host/api/pending_letters.hpp"

namespace shoal::management {

struct LetterFailure {
  std::string_view type;
  std::string_view id;
  std::string_view message;
  std::string_view reason;
  std::string_view error;
  std::string_view obstacle{};
};

// Two failures have the same cause if they differ only in their ids, and in those words of the error that are
// the id, or contain a digit or an `@`. Only the first 256 bytes of the error are used.
LetterCause cause_of(const LetterFailure& failure);

// Applies all filters except `cause`. `time_ms` is the Unix time of the failure.
bool matches(const LetterFilter& filter, const LetterFailure& failure, std::int64_t time_ms);

struct CauseCount : LetterCause {
  std::uint64_t count = 0;
  std::int64_t first_ms = std::numeric_limits<std::int64_t>::max();
  std::int64_t last_ms = 0;
};

void describe(Fields& fields, CauseCount& cause);

// The output of `shoal dead-letters list`.
struct LetterSummary {
  std::uint64_t pending = 0;
  std::vector<CauseCount> causes{};
  std::vector<CauseCount> lost{};  // recent dead letters that are not stored
};

void describe(Fields& fields, LetterSummary& summary);

}  // namespace shoal::management
