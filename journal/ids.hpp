#pragma once
// The identifiers of logs, their ownerships and their records.

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "shoal/base/ids.hpp"

namespace shoal::journal {

// Identifies a type in records. It is the CRC32C of the type's name, so hosts that share a journal need not
// agree on a table. A journal rejects a second name with the same number.
using TypeNumber = StrongId<struct TypeNumberTag, std::uint32_t>;
TypeNumber type_number(std::string_view type_name);

// The log of one shard of one type, within a journal.
struct LogShard {
  TypeNumber type;
  ShardId shard;
  friend constexpr auto operator<=>(const LogShard&, const LogShard&) = default;
};

// Numbers the ownerships of a shard's log, starting at 1. A higher epoch fences all lower ones.
using Epoch = StrongId<struct EpochTag, std::uint64_t>;

// The position of a record in its shard's log, starting at 1. Sequences are consecutive across valid epochs:
// each epoch continues where its predecessor was sealed, and a record that the next owner appends again keeps
// its sequence. (shard, sequence, emit index) is therefore a stable id.
using Sequence = StrongId<struct SequenceTag, std::uint64_t>;

// Volume: the segments that one lane writes during one opening of a file log. Its number is unique within a
// journal directory.
using Volume = StrongId<struct VolumeTag, std::uint64_t>;

// Identifies the process that makes a claim. It is drawn at random at startup, so a restarted process is a
// new owner.
using OwnerId = StrongId<struct OwnerIdTag, std::uint64_t>;

// The coordinator's decision that authorizes a claim. Decisions are compared as pairs, and each names one
// home.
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
