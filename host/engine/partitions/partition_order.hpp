#pragma once
// PartitionOrder is a partition's part in the timestamp order of a type that forwards (see ../forwarding.md).
// Its LanePartition owns it. [lane]

#include <cstdint>
#include <optional>
#include <vector>

#include "host/engine/messages/frontier.hpp"

namespace shoal::engine {

struct PartitionOrder {
  // Nothing is known of the unread records after a restart or a seek.
  void restart() {
    unread_until_ms = admits_none;
    caught_up_ns.reset();
    oversized.reset();
  }

  // The limit that the unread records set while none is at hand. It assumes that timestamps ascend.
  std::int64_t unread_until_ms = admits_none;
  std::optional<std::int64_t> caught_up_ns;  // when it last had no lag, on the steady clock
  bool has_backlog = false;                  // it has had lag for a while, so other records wait for it
  // It forwards even its own shard's records, so that it need not wait for other partitions.
  bool reads_ahead = false;
  bool forwards_own = false;           // it does so in the current batch
  std::optional<Offset> oversized;     // one of those records that is too large for a tell
  std::int64_t until_ms = admits_all;  // unless it reads ahead, it may be read up to this timestamp

  bool has_news = true;                      // its frontier may have changed
  Frontier published;                        // its last frontier
  std::vector<Frontier::Sent> sent_earlier;  // what was unacknowledged at that time
};

}  // namespace shoal::engine
