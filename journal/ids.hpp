#pragma once
// This file defines the identifiers in the journal, which consists of one log for each durable shard. A
// process becomes the owner of a shard's log by writing a claim, which starts a new epoch and fences earlier
// owners.

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "shoal/base/ids.hpp"

namespace shoal::journal {

// Identifies an entity type in log records. The number is the CRC32C of the type's name, so hosts that share
// a journal need not agree on a table. A journal rejects a second name with the same number.
using TypeNumber = StrongId<struct TypeNumberTag, std::uint32_t>;
TypeNumber type_number(std::string_view type_name);
// Identifies a topic in a log's positions. `offsets_name` is the setting of the source, and usually empty.
std::uint32_t source_number(std::string_view topic, std::string_view offsets_name);

// Identifies the log of one shard of one type, within a journal.
struct LogShard {
  TypeNumber type;
  ShardId shard;
  friend constexpr auto operator<=>(const LogShard&, const LogShard&) = default;
};

// Counts the ownerships of a shard's log, starting at 1. A higher epoch fences all lower epochs.
using Epoch = StrongId<struct EpochTag, std::uint64_t>;

// The number of a record in its shard's log, starting at 1. The numbering continues without a gap when a new
// owner takes the log over. The new owner may have to write its predecessor's last records again, because
// they may not be synced, and these copies keep their numbers. A record's number therefore never changes, so
// an output (a Kafka record that an entity emits) can be identified by its shard, the number of the log
// record that holds it, and its index in that log record.
using Sequence = StrongId<struct SequenceTag, std::uint64_t>;

// Identifies a volume: the segment files that one lane writes while it has a file log open. The number is
// unique within a journal directory.
using Volume = StrongId<struct VolumeTag, std::uint64_t>;

// Identifies the process that makes a claim. The id is drawn at random at startup, so a restarted process is
// a new owner.
using OwnerId = StrongId<struct OwnerIdTag, std::uint64_t>;

// Identifies the decision by which the cluster's coordinator assigned the shard to one host, and which
// authorizes that host's claim. Decisions are ordered by `coordinator_epoch`, and then by `number`.
struct Decision {
  std::uint64_t coordinator_epoch = 0;
  std::uint64_t number = 0;
  friend constexpr auto operator<=>(const Decision&, const Decision&) = default;
};

// A random id that is assigned when a journal is created. Data with another journal's id is rejected.
using JournalId = std::array<std::uint8_t, 16>;

}  // namespace shoal::journal

template <>
struct std::hash<shoal::journal::LogShard> {
  std::size_t operator()(const shoal::journal::LogShard& shard) const noexcept {
    const std::uint64_t both = std::uint64_t{shard.type.value} << 32 | shard.shard.value;
    return std::hash<std::uint64_t>{}(both * 0x9e3779b97f4a7c15U);
  }
};
