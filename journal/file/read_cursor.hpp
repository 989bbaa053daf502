#pragma once
// A ReadCursor is a place at which the read of a shard from the file log can continue. The file log's
// bookmarks
// (../read_from.hpp) are encoded cursors.

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "journal/chain.hpp"

namespace shoal::journal {

// All of the shard's records in earlier epochs, and those of `epoch` before `position`, have numbers below
// `next`.
struct ReadCursor {
  // Whether the cursor belongs to one of these epochs. A volume has one writer and a random number, so even a
  // restored journal has no other history in it.
  bool is_in(std::span<const Link> chain) const;
  // Where the read continues in the claim's volume. Requires: the claim is not older than the cursor.
  Position start_in(const Claim& claim) const {
    return claim.epoch == epoch ? std::max(position, claim.start) : claim.start;
  }

  Epoch epoch;
  Volume volume;
  Position position;
  Sequence next;
};

std::string encode_cursor(const JournalId& journal, LogShard shard, const ReadCursor& cursor);
// Returns nullopt unless the bookmark is a cursor of this journal and shard.
std::optional<ReadCursor> decode_cursor(const JournalId& journal, LogShard shard, std::string_view bookmark);

}  // namespace shoal::journal
