#pragma once
// LogScan iterates over the commits of one volume of the file log, and distinguishes the volume's end from
// damage. A volume is a sequence of segment files, and a commit is a header (the head) followed by log
// records. The scan can run while the volume is being written.
//
// The volume ends where no intact commit follows. A commit is synced before the next head is written, so a
// later head after a broken commit proves damage. All damage is reported with the error `refused`.
//
// The writing process may delete a segment or reuse its file under another name. Commits that were already
// read remain valid, but nothing more is trusted from a file whose name is gone. The scan is then "cut off".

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
  Position position;         // the position of the commit's head
  Position end;              // the position after the commit's last record
  std::string_view records;  // the checksums are verified; valid until the next call
};

class LogScan {
 public:
  // Starts at `from` or at the first segment after the last missing segment, whichever is later. `from` must
  // be the position of an existing or future commit head. Fails with `refused` if the volume has no segments,
  // and with not_found if the segment of `from` was deleted concurrently.
  static Result<LogScan> begin(Storage& storage, const JournalId& journal, Volume volume, Position from);

  // Returns the next commit, or nullopt at the end or if the scan is cut off. Fails with not_found if the
  // scan is cut off before `end`. Requires: `end`, if given, is a commit boundary before which everything was
  // synced.
  Result<std::optional<ScannedCommit>> next(std::optional<Position> end);

  // Like `next`, but stops at the first broken commit without deciding whether that is the volume's end or
  // damage.
  Result<std::optional<ScannedCommit>> next_whole();

  // Moves to the next intact commit head after `next` has reported damage. Returns false if there is none.
  Result<bool> skip_damage();

  // Discards the read buffer, so that the next read sees the file's current contents.
  void forget_window() { window_used_ = 0; }

  // Whether the scan stopped early, because the current or the next segment was deleted before it was read.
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
  Result<std::optional<Position>> first_head(std::uint64_t index, std::uint64_t from, std::uint64_t end);
  Error damaged() const;
  Error gone() const;

  Storage& storage_;
  JournalId journal_;
  Volume volume_;
  std::uint64_t segment_bytes_ = 0;
  Position position_;
  Position synced_end_;
  std::unique_ptr<File> segment_;  // the segment that contains position_
  std::uint32_t seed_ = 0;
  std::vector<char> window_;
  std::uint64_t window_at_ = 0;  // the window's offset in the segment
  std::size_t window_used_ = 0;
  bool is_truncated_ = false;  // the file has ended within the last read
};

}  // namespace shoal::journal
