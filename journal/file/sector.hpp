#pragma once
// These functions encode and decode the file log's metadata: the journal's identity, claims (with which an
// owner takes over a shard's log), and segment heads (headers). Each of these fills one sector of 512 bytes,
// which a disk writes atomically. Commit heads are encoded here, too. ../FORMAT.md specifies the format.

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

// The first sector of a segment. A segment is one of the fixed-size files in a volume, which is the sequence
// of files that one worker thread writes.
struct SegmentHead {
  JournalId journal{};
  Volume volume;
  std::uint64_t index = 0;  // the segment's index in its volume
  std::uint64_t bytes = 0;  // the size of each segment of the volume
  Position previous_end;    // where the previous segment's commits end; 0 in the first segment
  friend bool operator==(const SegmentHead&, const SegmentHead&) = default;
};

Sector encode_identity(const JournalId& journal);
Sector encode_shard_count(const JournalId& journal, std::uint32_t count);
// Fails with `refused` if the bytes are not a shard count, or belong to another journal.
Result<std::uint32_t> decode_shard_count(std::string_view bytes, const JournalId& journal);

Sector encode_claim(const JournalId& journal, const Claim& claim);
Sector encode_segment_head(const SegmentHead& head);

// On failure, the error is `refused`. It describes the problem, but does not name the file.
Result<JournalId> decode_identity(std::string_view bytes);
// Returns nullopt for a claim whose content has not been written yet, so that its file is empty or all zeros.
// Fails if the bytes are damaged, or belong to another journal.
Result<std::optional<Claim>> decode_claim(std::string_view bytes, const JournalId& journal);
Result<SegmentHead> decode_segment_head(std::string_view bytes, const JournalId& journal);

// A commit head precedes the log records that were written and synced together. Its presence proves that the
// volume was synced up to the head's position. A head without records is called a mark, and is written only
// to give that proof.
struct CommitHead {
  Position position;  // the position of this head
  std::uint32_t bytes = 0;
  std::uint32_t records = 0;
  friend bool operator==(const CommitHead&, const CommitHead&) = default;
};

inline constexpr std::size_t commit_head_bytes = 24;
// The maximum size of a commit's records. It also limits how far a reader searches for a later head.
inline constexpr std::size_t commit_bytes_limit = 8 * 1024 * 1024;

// Returns the seed of all checksums in a segment, which makes data from any other segment fail its checksum.
std::uint32_t sum_seed(const JournalId& journal, Volume volume, std::uint64_t segment_index);

void encode_commit_head(const CommitHead& head, std::uint32_t seed, char* to);
// Returns nullopt unless the bytes are a valid head for this position.
std::optional<CommitHead> decode_commit_head(std::string_view bytes, Position position, std::uint32_t seed);

}  // namespace shoal::journal
