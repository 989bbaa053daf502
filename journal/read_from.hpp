#pragma once
// ReadFrom says where a read of a shard's log starts.
//
// A bookmark is an opaque byte string of bounded size that names a position in one shard's log. It stays
// usable across restarts. With a bookmark, a claim, a read or a follower fetches only what comes after that
// position. A bookmark is only a hint, and never changes a result: the log verifies it against its content,
// and silently ignores one that is empty, malformed, from another log, deleted, or later than the first
// wanted record.

#include <string>
#include <utility>

#include "journal/ids.hpp"

namespace shoal::journal {

struct ReadFrom {
  ReadFrom() = default;
  ReadFrom(Sequence first, std::string hint = {}) : sequence(first), bookmark(std::move(hint)) {}

  Sequence sequence;
  std::string bookmark;
};

}  // namespace shoal::journal
