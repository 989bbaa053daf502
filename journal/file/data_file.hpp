#pragma once
// DataFile writes one volume of the file log. A volume is the sequence of equal-sized segment files that one
// lane produces while it has the log open. Each commit (a header, called the head, and a group of log
// records) is written only after the previous commit is synced. The class is not thread-safe.
//
// Segments are fully allocated before use, so that a sync changes no metadata. The first segments are filled
// with zeros. Later segments are obsolete segments under new names, so in the long run each byte is written
// only once. Up to `spare_segments_max` obsolete segments are kept for this reuse, and are called spares.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "journal/file/commit_buffer.hpp"
#include "journal/file/sector.hpp"
#include "journal/file/storage.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

inline constexpr const char* data_directory = "data";

// Returns the path of the volume's lock. The process that writes the volume holds this lock for as long as it
// has the volume open, which prevents others from deleting the volume.
std::string lock_path(Volume volume);
struct VolumeLock {
  bool has_writer = false;
  std::unique_ptr<File> file{};  // holds the lock; null if there is a writer, or no lock file
};
// Takes that lock unless a writer has it.
Result<VolumeLock> try_lock(Storage& storage, Volume volume);
std::string segment_path(Volume volume, std::uint64_t index);
// The path of an obsolete segment that waits to be reused.
std::string spare_path(Volume volume, std::uint64_t index);
// Lists the volumes that have a lock or segments, each with its segment indexes in ascending order.
Result<std::map<Volume, std::vector<std::uint64_t>>> list_volumes(Storage& storage);
// Lists the volume's spares by their former segment indexes, in ascending order.
Result<std::vector<std::uint64_t>> list_spares(Storage& storage, Volume volume);

struct DataFileOptions {
  std::uint64_t segment_bytes = 64 * 1024 * 1024;
  std::function<std::uint64_t()> random;  // draws the volume's number
  std::size_t spare_segments_max = 32;    // further obsolete segments are deleted
  // The size of one write, unless a record is longer. This much is still in the CPU cache after checksumming.
  std::size_t write_bytes_max = 256 * 1024;
};

class DataFile {
 public:
  // Creates a new volume with its first segment. Fails with `overloaded` if the disk is full.
  static Result<std::unique_ptr<DataFile>> create(Storage& storage, const JournalId& journal,
                                                  const DataFileOptions& options);

  Volume volume() const { return volume_; }
  std::uint64_t segment_bytes() const { return segment_bytes_; }
  // The maximum size of a commit, and therefore of a log record.
  std::size_t commit_bytes_max() const;
  // The position of the next commit. That commit's head may move to the next segment.
  Position end() const { return end_; }
  // The number of segments in use, excluding spares.
  std::size_t segments() const { return index_ - first_index_ + 1; }
  std::size_t spare_segments() const { return spares_.size(); }
  // The total number of segments that have become spares or were deleted.
  std::uint64_t freed_segments() const { return first_index_; }

  // Says where the next commit's records can be written while the current commit is being synced.
  struct Place {
    File* segment = nullptr;
    std::uint64_t segment_index = 0;
    Position head;
    std::uint64_t capacity = 0;  // the space available for the records
    std::uint64_t write = 0;     // the number of the write that is being synced
  };
  using BesideSync = std::function<void(const Place& next)>;

  // Writes and syncs the buffer, in as many commits as necessary. `beside_sync`, if set, is called before the
  // last sync, to start work that can overlap with that sync. Fails with `overloaded` if there is no space
  // for another segment; the call may then be retried. After any other error, nothing more may be written.
  Result<void> commit(CommitBuffer& buffer, const BesideSync& beside_sync = {});

  // Writes the next commit's records ahead of time. The commit's head is not written, because a head asserts
  // that everything before it is synced. This function may run on any thread, but must finish before anything
  // else is written. If the write fails, `commit` repeats it.
  // Requires: the buffer has at most `place.capacity` bytes.
  void write_ahead(CommitBuffer& next, const Place& place) const;

  // Writes a mark (a head without records), which tells a reader after a crash that everything before `end()`
  // is synced. The mark itself is not synced.
  Result<void> mark();

  // `request_segment` returns this description of the next segment, for `make_segment`. If a spare is reused,
  // it is removed from the list of spares.
  struct SegmentCommand {
    std::uint64_t index = 0;
    std::optional<std::uint64_t> spare;  // if absent, a new file is filled with zeros
  };
  SegmentCommand request_segment();
  // Creates the segment, and may run on any thread. After an error, the next request creates the segment
  // again. Fails with `overloaded` if the disk is full.
  Result<std::unique_ptr<File>> make_segment(const SegmentCommand& command) const;
  // Whether the buffer is certain to fit into the current segment. That is not certain for a buffer that
  // needs several commits.
  bool fits(const CommitBuffer& buffer) const {
    return buffer.bytes() <= capacity() && buffer.bytes() <= commit_bytes_max();
  }
  bool is_half_full() const { return capacity() < segment_bytes_ / 2; }
  bool wants_segment() const { return next_ == nullptr; }
  // Requires: the segment was made for the last `request_segment`.
  void take_segment(std::unique_ptr<File> segment) { next_ = std::move(segment); }

  // Turns the segments that lie entirely before `position` into spares, or deletes them.
  Result<void> remove_before(Position position);

 private:
  DataFile(Storage& storage, const JournalId& journal, Volume volume, const DataFileOptions& options);
  std::uint64_t capacity() const { return capacity_behind(end_, index_); }
  std::uint64_t capacity_behind(Position end, std::uint64_t index) const;
  Result<std::unique_ptr<File>> make_of_zeros(const std::string& path) const;
  Result<std::unique_ptr<File>> make_of_spare(const std::string& spare, const std::string& path) const;
  Result<Position> write(const CommitBuffer::Piece& piece, const BesideSync& beside_sync);
  Result<void> write_records(File& segment, std::uint64_t at, std::span<char> bytes, std::size_t heads_bytes,
                             std::uint32_t seed) const;

  Storage& storage_;
  JournalId journal_;
  Volume volume_;
  std::uint64_t segment_bytes_;
  std::size_t spare_segments_max_;
  std::size_t write_bytes_max_;
  std::unique_ptr<File> lock_;
  std::unique_ptr<File> current_;
  std::unique_ptr<File> next_;
  std::uint64_t index_ = 0;
  std::uint64_t first_index_ = 0;
  std::vector<std::uint64_t> spares_;
  Position end_;
  std::uint64_t writes_ = 0;  // counts the attempts to write a commit
};

}  // namespace shoal::journal
