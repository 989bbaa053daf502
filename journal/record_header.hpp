#pragma once
// These functions read the header that every record of a shard's log has (see FORMAT.md), and iterate over
// records. They are inline because a recovery runs them for every record.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "journal/fields.hpp"
#include "journal/record.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {

inline constexpr std::size_t record_header_bytes = 36;
inline constexpr std::size_t record_sum_at = 4;
inline constexpr std::size_t record_epoch_at = 8;
inline constexpr std::size_t record_sequence_at = 16;
inline constexpr std::size_t record_type_at = 24;
inline constexpr std::size_t record_shard_at = 28;
inline constexpr std::size_t record_kind_at = 32;  // the kind takes four bytes
extern const std::uint32_t record_kind_max;        // the last kind that record_codec.cpp can decode

// Returns the record length from the first four bytes, or 0 if the header is truncated or the length is
// invalid.
inline std::size_t length_at(std::string_view bytes) {
  if (bytes.size() < record_header_bytes) return 0;
  const std::size_t length = load<std::uint32_t>(bytes.data());
  return length >= record_header_bytes ? length : 0;
}

// Returns nullopt if the kind is unknown to this version. Requires: the checksum has been verified.
inline std::optional<RecordHeader> header_of(std::string_view record) {
  const auto kind = load<std::uint32_t>(record.data() + record_kind_at);
  if (kind < 1 || kind > record_kind_max) return std::nullopt;
  RecordHeader header;
  header.shard = {TypeNumber(load<std::uint32_t>(record.data() + record_type_at)),
                  ShardId(load<std::uint32_t>(record.data() + record_shard_at))};
  header.epoch = Epoch(load<std::uint64_t>(record.data() + record_epoch_at));
  header.sequence = Sequence(load<std::uint64_t>(record.data() + record_sequence_at));
  header.kind = static_cast<RecordKind>(kind);
  return header;
}

// Removes the first record from `bytes` and returns it, or returns nullopt at the end.
// Requires: the checksums have been verified.
inline std::optional<std::string_view> take_record(std::string_view& bytes) {
  if (bytes.empty()) return std::nullopt;
  const std::size_t length = length_at(bytes);
  SHOAL_ASSERT(length > 0 && length <= bytes.size());
  const std::string_view record = bytes.substr(0, length);
  bytes.remove_prefix(length);
  return record;
}

}  // namespace shoal::journal
