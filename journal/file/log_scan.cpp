#include "journal/file/log_scan.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "journal/file/data_file.hpp"
#include "journal/record_codec.hpp"
#include "journal/record_sums.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

constexpr std::size_t window_bytes = 256 * 1024;  // fits in the CPU cache

// Returns the first valid commit header in `bytes`, which start at position `begin`.
std::optional<Position> head_in(std::string_view bytes, Position begin, std::uint32_t seed) {
  std::array<char, commit_head_bytes> pattern;
  encode_commit_head({}, 0, pattern.data());
  // Every commit header begins with the same four magic bytes.
  const std::string_view magic(pattern.data(), 4);
  for (std::size_t at = bytes.find(magic); at != std::string_view::npos; at = bytes.find(magic, at + 1)) {
    const Position position(begin.value + at);
    if (decode_commit_head(bytes.substr(at), position, seed)) return position;
  }
  return std::nullopt;
}

// Reads the header of the segment with that index. Returns nullopt if the segment's name no longer exists,
// because the file may then have been reused for another segment.
Result<std::optional<SegmentHead>> read_head(Storage& storage, const JournalId& journal, Volume volume,
                                             std::uint64_t index) {
  const std::string path = segment_path(volume, index);
  auto segment = storage.open(path, Access::read);
  if (!segment && segment.error().code == ErrorCode::not_found) return std::optional<SegmentHead>();
  if (!segment) return std::move(segment).error();
  Sector sector{};
  SHOAL_TRY(read, segment.value()->read_at(0, sector));
  auto head = decode_segment_head({sector.data(), read}, journal);
  if (head && head.value().volume == volume && head.value().index == index) {
    return std::optional(head.value());
  }
  SHOAL_TRY(stands, storage.exists(path));
  if (!stands) return std::optional<SegmentHead>();
  if (!head) return error(head.error().code, "{}: {}", path, head.error().message);
  return error(ErrorCode::refused,
               "{}: the file contains a different segment: restore the original journal directory", path);
}

// Returns nullopt if the file has no valid header of this journal. A read failure is an error instead,
// because it proves nothing about the header.
Result<std::optional<SegmentHead>> find_head(File& segment, const JournalId& journal) {
  Sector sector{};
  SHOAL_TRY(read, segment.read_at(0, sector));
  auto head = decode_segment_head({sector.data(), read}, journal);
  return head ? std::optional(head.value()) : std::nullopt;
}

// Returns the first index after the last gap. Segments are deleted oldest first, so any segments before a gap
// are deleted ones that reappeared after a power failure. Requires: `indexes` is not empty.
std::uint64_t first_of(const std::vector<std::uint64_t>& indexes) {
  std::size_t first = indexes.size() - 1;
  while (first > 0 && indexes[first - 1] + 1 == indexes[first]) --first;
  return indexes[first];
}

}  // namespace

Result<LogScan> LogScan::begin(Storage& storage, const JournalId& journal, Volume volume, Position from) {
  for (;;) {
    SHOAL_TRY(volumes, list_volumes(storage));
    const auto found = volumes.find(volume);
    if (found == volumes.end() || found->second.empty()) {
      return error(ErrorCode::refused,
                   "{} and all later segments are missing: restore the original directory or a backup of the "
                   "journal (docs/operations/backup.md)",
                   segment_path(volume, 0));
    }
    const std::uint64_t first = first_of(found->second);
    auto head = read_head(storage, journal, volume, first);
    // The header is needed only for the segments' size, since each commit's checksums cover its place.
    if (!head && head.error().code == ErrorCode::refused) {
      if (auto next = read_head(storage, journal, volume, first + 1); next && next.value())
        head = std::move(next);
    }
    if (!head) return std::move(head).error();
    if (!head.value()) continue;  // deleted since it was listed
    LogScan scan(storage, journal, volume);
    scan.segment_bytes_ = head.value()->bytes;
    const Position earliest(first * scan.segment_bytes_ + sector_bytes);
    scan.position_ = std::max(from, earliest);
    scan.synced_end_ = scan.position_;
    SHOAL_TRYV(scan.open_segment(scan.index()));
    return scan;
  }
}

std::string LogScan::path() const { return segment_path(volume_, index()); }

Result<void> LogScan::open_segment(std::uint64_t index) {
  SHOAL_TRY(segment, storage_.open(segment_path(volume_, index), Access::read));
  segment_ = std::move(segment);
  seed_ = sum_seed(journal_, volume_, index);
  window_used_ = 0;
  return success();
}

// Returns `wanted` bytes of the segment, or fewer at its end. The view is valid until the next call.
Result<std::string_view> LogScan::bytes_at(std::uint64_t offset, std::size_t wanted) {
  wanted = static_cast<std::size_t>(std::min<std::uint64_t>(wanted, segment_bytes_ - offset));
  if (offset < window_at_ || offset + wanted > window_at_ + window_used_) {
    const std::uint64_t rest = segment_bytes_ - offset;
    const std::uint64_t size = std::min<std::uint64_t>(rest, std::max(wanted, window_bytes));
    // Bytes that are already in the window are kept.
    std::uint64_t retained = 0;
    if (window_at_ <= offset && offset < window_at_ + window_used_) {
      retained = window_at_ + window_used_ - offset;
      std::memmove(window_.data(), window_.data() + (offset - window_at_), retained);
    }
    window_at_ = offset;
    window_used_ = retained;
    if (window_.size() < size) window_.resize(size);
    const std::span<char> capacity = std::span(window_).first(size).subspan(retained);
    SHOAL_TRY(read, segment_->read_at(offset + retained, capacity));
    window_used_ = retained + read;
    is_truncated_ = read < capacity.size();
  }
  const std::size_t at = static_cast<std::size_t>(offset - window_at_);
  return std::string_view(window_.data() + at, std::min(wanted, window_used_ - at));
}

// Returns nullopt if there is no complete commit at this position.
Result<std::optional<ScannedCommit>> LogScan::read_commit() {
  SHOAL_TRY(head_bytes, bytes_at(offset(), commit_head_bytes));
  const std::optional<CommitHead> head = decode_commit_head(head_bytes, position_, seed_);
  if (!head) return std::optional<ScannedCommit>();
  SHOAL_TRY(bytes, bytes_at(offset(), commit_head_bytes + head->bytes));
  if (bytes.size() != commit_head_bytes + head->bytes) return std::optional<ScannedCommit>();
  const std::string_view records = bytes.substr(commit_head_bytes);
  if (!are_whole(records, head->records, seed_)) return std::optional<ScannedCommit>();
  return std::optional<ScannedCommit>({position_, Position(position_.value + bytes.size()), records});
}

// Returns the position at which the commits continue in the next segment, or nullopt if they do not continue.
Result<std::optional<Position>> LogScan::next_segment() {
  const std::uint64_t next = index() + 1;
  auto segment = storage_.open(segment_path(volume_, next), Access::read);
  if (!segment && segment.error().code == ErrorCode::not_found) return std::optional<Position>();
  if (!segment) return std::move(segment).error();
  SHOAL_TRY(head, find_head(*segment.value(), journal_));
  if (!head || head->previous_end != position_ || head->volume != volume_ || head->index != next)
    return std::optional<Position>();
  return std::optional<Position>(Position(next * segment_bytes_ + sector_bytes));
}

// Segments are deleted oldest first, and the segment that is being written is never deleted.
Result<bool> LogScan::is_cut_off() const {
  SHOAL_TRY(volumes, list_volumes(storage_));
  const std::vector<std::uint64_t>& indexes = volumes[volume_];
  const auto is_there = [&](std::uint64_t index) {
    return std::binary_search(indexes.begin(), indexes.end(), index);
  };
  if (indexes.empty() || indexes.back() <= index()) return false;
  return !is_there(index()) || !is_there(index() + 1);
}

// Returns the segment's first commit header between the offsets `from` and `end`.
Result<std::optional<Position>> LogScan::first_head(std::uint64_t index, std::uint64_t from,
                                                    std::uint64_t end) {
  auto opened = storage_.open(segment_path(volume_, index), Access::read);
  if (!opened && opened.error().code == ErrorCode::not_found) return std::optional<Position>();
  if (!opened) return std::move(opened).error();
  const std::uint32_t seed = sum_seed(journal_, volume_, index);
  std::vector<char> bytes(window_bytes);
  // Reads overlap, so that a header that straddles the end of one read is complete at the start of the next.
  for (; from < end; from += bytes.size() - commit_head_bytes) {
    const std::uint64_t size = std::min<std::uint64_t>(bytes.size(), end - from);
    SHOAL_TRY(read, opened.value()->read_at(from, std::span(bytes).first(size)));
    if (const auto head = head_in({bytes.data(), read}, Position(index * segment_bytes_ + from), seed))
      return head;
  }
  return std::optional<Position>();
}

// Whether a commit header follows offset `from` as closely as the next one would.
Result<bool> LogScan::head_stands(std::uint64_t index, std::uint64_t from) {
  SHOAL_TRY(head, first_head(index, from,
                             std::min(segment_bytes_, from + commit_bytes_limit + 2 * commit_head_bytes)));
  return head.has_value();
}

Result<bool> LogScan::skip_damage() {
  std::uint64_t from = offset() + 1;
  for (std::uint64_t at = index();; ++at, from = sector_bytes) {
    SHOAL_TRY(is_there, storage_.exists(segment_path(volume_, at)));
    if (!is_there) return false;
    SHOAL_TRY(head, first_head(at, from, segment_bytes_));
    if (!head) continue;
    SHOAL_TRYV(open_segment(at));
    position_ = synced_end_ = *head;
    return true;
  }
}

// Whether writing to the segment has started.
Result<bool> LogScan::segment_stands(std::uint64_t index) {
  auto segment = storage_.open(segment_path(volume_, index), Access::read);
  if (!segment && segment.error().code == ErrorCode::not_found) return false;
  if (!segment) return std::move(segment).error();
  SHOAL_TRY(head, find_head(*segment.value(), journal_));
  return head && head->volume == volume_ && head->index == index;
}

// Looks for proof that the current position was synced. The first commit of the next segment is no proof,
// because it is written together with that segment's header. The segment after the next one is proof, because
// it is started only after a sync, unless the next segment is missing and was therefore deleted.
Result<bool> LogScan::later_head_stands() {
  SHOAL_TRY(here, head_stands(index(), offset() + 1));
  if (here) return true;
  SHOAL_TRY(next, head_stands(index() + 1, sector_bytes + 1));
  if (next) return true;
  SHOAL_TRY(is_there, storage_.exists(segment_path(volume_, index() + 1)));
  if (!is_there) return false;
  return segment_stands(index() + 2);
}

Error LogScan::damaged() const {
  return error(ErrorCode::refused,
               "{} is damaged at byte {}, where synced data cannot be read: restore a backup of the journal "
               "(docs/operations/backup.md)",
               path(), offset());
}

Error LogScan::gone() const {
  return error(ErrorCode::not_found, "{} was deleted before it was read: its owner no longer needs it",
               path());
}

Result<std::optional<ScannedCommit>> LogScan::next(std::optional<Position> end) {
  return advance(end, AtBreak::check_for_damage);
}

Result<std::optional<ScannedCommit>> LogScan::next_whole() { return advance(std::nullopt, AtBreak::stop); }

Result<std::optional<ScannedCommit>> LogScan::advance(std::optional<Position> end, AtBreak at_break) {
  std::optional<Position> doubted;
  while (!end || position_ < *end) {
    SHOAL_TRY(commit, read_commit());
    // The first commit of a segment proves nothing, because it was written with the segment's header, which
    // may not be synced either.
    if (commit && offset() != sector_bytes) synced_end_ = commit->position;
    if (commit && !commit->records.empty()) {
      position_ = commit->end;
      return commit;
    }
    SHOAL_TRY(next, next_segment());
    if (next) {
      auto opened = open_segment(next->value / segment_bytes_);
      if (!opened && opened.error().code == ErrorCode::not_found && !end) break;  // cut off
      SHOAL_TRYV(std::move(opened));
      synced_end_ = position_;
      position_ = *next;
      continue;
    }
    if (commit) break;  // a mark
    if (at_break == AtBreak::stop) break;
    // The name is checked only after the read, because the bytes may already belong to a segment that reuses
    // the file.
    SHOAL_TRY(stands, storage_.exists(path()));
    if (!stands && end) return gone();
    if (!stands) break;
    if (end) return damaged();
    // A segment has its full size before anything is written to it.
    if (is_truncated_) return damaged();
    SHOAL_TRY(later, later_head_stands());
    if (!later) break;
    // The writer may have appended more since the first read, here or in the next segment, so the position is
    // read once more before it is reported as corrupt.
    if (doubted == position_) return damaged();
    doubted = position_;
    window_used_ = 0;
  }
  return std::optional<ScannedCommit>();
}

}  // namespace shoal::journal
