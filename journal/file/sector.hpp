#pragma once
// Sectors: the encoding of the journal's identity, claims and segment heads. Each fills 512 bytes, which a
// disk writes atomically. Commit heads are encoded here, too. ../FORMAT.md specifies the format. Pure.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "journal/claim.hpp"
#include "journal/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

inline constexpr std::size_t sector_bytes = 512;
inline constexpr std::uint32_t format_version = 2;

using Sector = std::array<char, sector_bytes>;

inline std::string_view view_of(const Sector& sector) { return {sector.data(), sector.size()}; }

// The first sector of a segment, which is one of the fixed-size files of a volume.
struct SegmentHead {
  JournalId journal{};
  Volume volume;
  std::uint64_t index = 0;  // in its volume
  std::uint64_t bytes = 0;  // the size of each segment of the volume
  Position previous_end;    // where the previous segment's commits end; 0 in the first
  friend bool operator==(const SegmentHead&, const SegmentHead&) = default;
};

Sector encode_identity(const JournalId& journal);
Sector encode_shard_count(const JournalId& journal, std::uint32_t count);
// refused: the bytes are not a shard count, or belong to another journal.
Result<std::uint32_t> decode_shard_count(std::string_view bytes, const JournalId& journal);

Sector encode_claim(const JournalId& journal, const Claim& claim);
Sector encode_segment_head(const SegmentHead& head);

// An error (refused) describes the problem, but does not name the file.
Result<JournalId> decode_identity(std::string_view bytes);
// Returns nothing for an unsealed claim, whose file is empty or all zeros. Also fails for another journal's
// claim.
Result<std::optional<Claim>> decode_claim(std::string_view bytes, const JournalId& journal);
Result<SegmentHead> decode_segment_head(std::string_view bytes, const JournalId& journal);

// Precedes the records that were written and synced together. Its presence proves that the volume was synced
// up to this position. A head without records, called a mark, proves only that.
struct CommitHead {
  Position position;  // the head's own
  std::uint32_t bytes = 0;
  std::uint32_t records = 0;
  friend bool operator==(const CommitHead&, const CommitHead&) = default;
};

inline constexpr std::size_t commit_head_bytes = 24;
// The maximum size of a commit's records. It also limits the search for a later head.
inline constexpr std::size_t commit_bytes_limit = 8 * 1024 * 1024;

// Returns the seed of all checksums in a segment, which makes data from any other segment fail its checksum.
std::uint32_t sum_seed(const JournalId& journal, Volume volume, std::uint64_t segment_index);

void encode_commit_head(const CommitHead& head, std::uint32_t seed, char* to);
// Returns nothing unless the bytes are a valid head for this position.
std::optional<CommitHead> decode_commit_head(std::string_view bytes, Position position, std::uint32_t seed);

}  // namespace shoal::journal
