#pragma once
// DataFile: what one opening of a log by one lane writes, as a row of segments of one size. Commits stand one
// after the other; the next is written when the one before is synced. One caller at a time.
//
// A segment is written whole before it is used, so that a sync changes no metadata: the first ones with
// zeros. Later ones are segments that nobody reads any more, under new names, so that in the long run each
// byte is written once. Until then they are spares, `spare_segments_max` at most.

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

// Held by whoever writes the volume, for as long as it lives: no other one deletes it.
std::string lock_path(Volume volume);
std::string segment_path(Volume volume, std::uint64_t index);
// Of a segment that nobody reads any more, and that is to be used again.
std::string spare_path(Volume volume, std::uint64_t index);
// The volumes in the data directory by their locks and segments, with the indexes of the latter,
// ascending.
Result<std::map<Volume, std::vector<std::uint64_t>>> list_volumes(Storage& storage);
// The indexes that its spares had, ascending.
Result<std::vector<std::uint64_t>> list_spares(Storage& storage, Volume volume);

struct DataFileOptions {
  std::uint64_t segment_bytes = 64 * 1024 * 1024;
  std::function<std::uint64_t()> random;  // for the volume's number
  std::size_t spare_segments_max = 32;    // kept to be used again; what goes beyond is deleted
  // Written at a time, but for a longer record: so much is still in a processor's cache after its sums were
  // made.
  std::size_t write_bytes_max = 256 * 1024;
};

class DataFile {
 public:
  // Makes a volume of its own with its first segment. overloaded: the disk is full.
  static Result<std::unique_ptr<DataFile>> create(Storage& storage, const JournalId& journal,
                                                  const DataFileOptions& options);

  Volume volume() const { return volume_; }
  std::uint64_t segment_bytes() const { return segment_bytes_; }
  // The most that one commit has; no record may be longer.
  std::size_t commit_bytes_max() const;
  // Where the next commit goes; its head may be in the next segment.
  Position end() const { return end_; }
  // The segments that are read or written: without spares.
  std::size_t segments() const { return index_ - first_index_ + 1; }
  std::size_t spare_segments() const { return spares_.size(); }
  // The segments that were spares or deleted, ever.
  std::uint64_t freed_segments() const { return first_index_; }

  // Where the records of the commit after the one that is being synced go.
  struct Place {
    File* segment = nullptr;
    std::uint64_t segment_index = 0;
    Position head;
    std::uint64_t capacity = 0;  // for the records
    std::uint64_t write = 0;     // the number of the one that is synced meanwhile
  };
  using BesideSync = std::function<void(const Place& next)>;

  // Writes and syncs what is in the buffer, in as many commits as it takes. While the last sync is to come,
  // `beside_sync` is called, if there is one: for whatever else can be done in that time. overloaded: there
  // is no room for another segment, and it may be tried again. Any other error: nothing more is to be
  // written.
  Result<void> commit(CommitBuffer& buffer, const BesideSync& beside_sync = {});

  // Writes the records of what is committed next, but not the head that makes them a commit: that says that
  // all before it is synced. From any thread, which ends before anything else is written. What fails is tried
  // again by the commit. Requires: the buffer has at most `place.room` bytes.
  void write_ahead(CommitBuffer& next, const Place& place) const;

  // Says in the file that all before `end` is synced, for whoever reads it after a kill. Not synced itself.
  Result<void> mark();

  // The segment after the current one, and the spare that it is made of, which is no spare from now on.
  struct SegmentCommand {
    std::uint64_t index = 0;
    std::optional<std::uint64_t> spare;  // none: of zeros
  };
  SegmentCommand request_segment();
  // From any thread. After an error the next order makes the segment anew. overloaded: the disk is full.
  Result<std::unique_ptr<File>> make_segment(const SegmentCommand& command) const;
  // Whether it takes no other segment: what is longer than one commit may.
  bool fits(const CommitBuffer& buffer) const {
    return buffer.bytes() <= capacity() && buffer.bytes() <= commit_bytes_max();
  }
  bool is_half_full() const { return capacity() < segment_bytes_ / 2; }
  bool wants_segment() const { return next_ == nullptr; }
  // Requires: made by the last order.
  void take_segment(std::unique_ptr<File> segment) { next_ = std::move(segment); }

  // The segments that have nothing from `position` on are read by nobody: they become spares, or are deleted.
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
  std::uint64_t writes_ = 0;  // of commits, tried
};

}  // namespace shoal::journal
