#pragma once
// A CommitBuffer holds the log records of several shards that are written and synced as one group commit. The
// lane fills the buffer and hands it to the log's thread; only one of the two uses it at a time. `clear`
// keeps the buffer's memory for reuse.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "journal/claim.hpp"
#include "journal/ids.hpp"
#include "journal/record.hpp"

namespace shoal::journal {

class CommitBuffer {
 public:
  // Summarizes the buffer's records for one epoch (period of ownership) of one shard.
  struct Part {
    LogShard shard;
    Epoch epoch;
    // The sequence number of the part's last record.
    Sequence through;
    std::optional<Sequence> begins_checkpoint;
    std::optional<Sequence> ends_checkpoint;  // for a checkpoint that ends here, where it began
    bool closes = false;
  };
  using PartIndex = std::size_t;

  CommitBuffer();

  PartIndex add_part(LogShard shard, Epoch epoch);
  // Requires: the sequence numbers of a part are consecutive, and the buffer stays below 4 GiB.
  void append(PartIndex part, Sequence sequence, const RecordBody& body);
  // Appends an encoded record from elsewhere in the log, and changes the record's epoch to the part's epoch.
  void append_again(PartIndex part, std::string_view record);

  bool empty() const { return records_ == 0; }
  std::uint32_t records() const { return records_; }
  // The size of the records.
  std::size_t bytes() const;
  std::span<const Part> parts() const { return parts_; }
  void clear();

  // The buffer is written in pieces, where a piece is the run of records that one call writes. On disk,
  // headers precede a piece, so they are placed in the `headroom` bytes in front of the piece in memory. For
  // every piece but the first, this overwrites records that have already been written.
  static constexpr std::size_t headroom = 536;  // enough for a segment header and a commit header
  struct Piece {
    std::span<char> with_headroom;
    std::size_t bytes = 0;
    std::uint32_t records = 0;
    bool is_last = false;
    // Set if the records were written ahead of time; see `written_beside`.
    std::optional<std::uint64_t> beside_sync;
  };
  bool is_written() const { return written_ == used_; }
  // Requires: some records are unwritten, and no record is longer than bytes_max.
  Piece next_piece(std::size_t bytes_max);
  void piece_written(const Piece& piece, Position at);
  // Notes that the buffer's records are already in the file. They were written ahead of time, while an
  // earlier write was being synced (see DataFile::write_ahead). `write` is the number of that earlier write.
  // Requires: nothing more is appended.
  void written_beside(std::uint64_t write) { beside_sync_ = write; }
  // The position in the log files at which the first piece was written.
  Position position() const { return *position_; }

 private:
  char* capacity_for(std::size_t bytes);
  void take(std::size_t bytes);
  void note(PartIndex part, Sequence sequence, const RecordBody& body);

  std::vector<char> bytes_;
  std::size_t used_;
  std::size_t written_;
  std::optional<Position> position_;
  std::optional<std::uint64_t> beside_sync_;
  std::uint32_t records_ = 0;
  std::vector<Part> parts_;
};

}  // namespace shoal::journal
