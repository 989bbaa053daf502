#pragma once
// LogScan: iterates over the commits of one volume, and distinguishes its end from damage. It can run while
// the volume is being written.
//
// The volume ends where no intact commit follows. A commit is synced before the next head is written, so a
// later head after a broken commit proves damage. All damage is reported as `refused`.
//
// The writer may delete a segment or reuse its file under another name. Commits that were already read remain
// valid, but nothing more is trusted from a file whose name is gone: the scan is cut off there.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "journal/file/sector.hpp"
#include "journal/file/storage.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

struct ScannedCommit {
  Position position;         // of its head
  Position end;              // after its last record
  std::string_view records;  // with verified checksums; valid until the next call
};

class LogScan {
 public:
  // Starts at `from`, which is the position of an existing or future commit head, or at the first segment
  // after the last gap, whichever is later. refused: the volume has no segments. not_found: the segment of
  // `from` was deleted concurrently.
  static Result<LogScan> begin(Storage& storage, const JournalId& journal, Volume volume, Position from);

  // Returns nothing at the end or if cut off. not_found: cut off before `end`. Requires: `end`, if given, is
  // a commit boundary before which everything was synced.
  Result<std::optional<ScannedCommit>> next(std::optional<Position> end);

  // Like `next`, but stops at the first broken commit without deciding whether that is the end.
  Result<std::optional<ScannedCommit>> next_whole();

  // Discards the read buffer, so that the next read sees the file's current contents.
  void forget_window() { window_used_ = 0; }

  // Whether the scan stopped early, because this segment or the next was deleted before it was read.
  Result<bool> is_cut_off() const;

  // Where the next commit is expected.
  Position position() const { return position_; }
  // Everything before this position is known to be synced.
  Position synced_end() const { return synced_end_; }

 private:
  LogScan(Storage& storage, const JournalId& journal, Volume volume)
      : storage_(storage), journal_(journal), volume_(volume) {}

  enum class AtBreak : std::uint8_t { stop, check_for_damage };

  Result<std::optional<ScannedCommit>> advance(std::optional<Position> end, AtBreak at_break);
  std::uint64_t index() const { return position_.value / segment_bytes_; }
  std::uint64_t offset() const { return position_.value % segment_bytes_; }
  std::string path() const;
  Result<void> open_segment(std::uint64_t index);
  Result<std::string_view> bytes_at(std::uint64_t offset, std::size_t wanted);
  Result<std::optional<ScannedCommit>> read_commit();
  Result<std::optional<Position>> next_segment();
  Result<bool> later_head_stands();
  Result<bool> segment_stands(std::uint64_t index);
  Result<bool> head_stands(std::uint64_t index, std::uint64_t from);
  Error damaged() const;
  Error gone() const;

  Storage& storage_;
  JournalId journal_;
  Volume volume_;
  std::uint64_t segment_bytes_ = 0;
  Position position_;
  Position synced_end_;
  std::unique_ptr<File> segment_;  // contains position_
  std::uint32_t seed_ = 0;
  std::vector<char> window_;
  std::uint64_t window_at_ = 0;  // the window's offset in the segment
  std::size_t window_used_ = 0;
};

}  // namespace shoal::journal
