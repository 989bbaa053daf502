#pragma once
// Owner: a process with a file log, in few words. What it appends are texts, as turns of one entity; a
// checkpoint holds all texts of the shard so far, so that a reader has the whole list whatever was deleted.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "journal/file/file_log.hpp"

namespace shoal::sim {

inline constexpr const char* type_name = "list";
inline constexpr std::uint32_t owner_lease_ms = 2'000;

inline journal::LogShard log_shard(std::uint32_t shard) {
  return {journal::type_number(type_name), ShardId(shard)};
}

// What a shard holds: each text at its sequence.
using Texts = std::map<std::uint64_t, std::string>;

// Collects the texts of the records that it gets. After a gap it starts over, as a lane does.
struct ReadTexts final : journal::RecordSink {
  void record(journal::LogShard shard, std::string_view bytes) override;

  Texts texts;
  std::uint64_t next = 0;  // the sequence after the last record, or 0
  // An owner's read resets these. It must not deliver a whole checkpoint that begins after its first record.
  std::uint64_t first = 0;
  bool has_later_checkpoint = false;
};

class Owner {
 public:
  // Chance is drawn from `random`, for the numbers of owners and volumes.
  Owner(journal::Storage& storage, std::uint64_t segment_bytes, std::function<std::uint64_t()> random,
        std::size_t spare_segments_max = 0);

  Result<void> open();
  std::variant<journal::Claimed, journal::ClaimRefused> claim(
      std::uint32_t shard, std::optional<journal::Decision> decision = std::nullopt,
      std::uint32_t lease_ms = owner_lease_ms, std::string bookmark = {});
  // What counts of the shard; it goes on from there. Requires: the buffer is empty.
  // It continues `ahead`, of which `cursor` is the place.
  Result<Texts> read(std::uint32_t shard, ReadTexts ahead = {},
                     std::optional<journal::ReadCursor> cursor = {});
  // What counts up to there, beside what it goes on with.
  Result<Texts> read_through(std::uint32_t shard, journal::Sequence through, ReadTexts ahead = {},
                             std::optional<journal::ReadCursor> cursor = {});

  // Into the buffer; gives the sequence.
  std::uint64_t append(std::uint32_t shard, const std::string& text);
  // Whether one record holds all texts.
  bool checkpoint_fits(std::uint32_t shard) const;
  // Begin, snapshot and end, into the buffer.
  void append_checkpoint(std::uint32_t shard);
  // The same in two: begin and snapshot, and the end.
  journal::Sequence begin_checkpoint(std::uint32_t shard);
  // Of a shard that holds nothing any more.
  journal::Sequence begin_empty_checkpoint(std::uint32_t shard);
  void end_checkpoint(std::uint32_t shard, journal::Sequence begin);
  // Appends a light checkpoint, and returns its bookmark.
  std::string append_light(std::uint32_t shard);
  void append_closed(std::uint32_t shard);
  // Of the record that is appended next.
  std::uint64_t next(std::uint32_t shard) const { return shards_.at(shard).next.value; }
  // The shard is not owned any more.
  void forget(std::uint32_t shard) { shards_.erase(shard); }
  // The buffer is empty afterwards, unless the disk is full.
  journal::CommitOutcome commit();
  const journal::CommitBuffer& buffer() const { return buffer_; }
  // Leaves what is in the buffer for `commit_aside`, apart from what is appended after it. Requires: nothing
  // was left before.
  void set_aside();
  bool has_aside() const { return !aside_.empty(); }
  // As `commit`. Beside its sync the records in the buffer are written, if they go with it: so early that the
  // sync has them, or so late that it has not.
  enum class Ahead : std::uint8_t { before_sync, after_sync };
  journal::CommitOutcome commit_aside(Ahead ahead = Ahead::before_sync);
  // From now on their head as well, which is wrong.
  void commit_ahead() { commits_ahead_ = true; }

  journal::FileLog& log() { return *log_; }
  // What the log has said of files that it could not delete.
  const std::string& undeleted() const { return undeleted_; }
  bool owns(std::uint32_t shard) const { return log_->owns(log_shard(shard), shards_.at(shard).epoch); }
  // All texts, with those that were appended and do not count yet.
  const Texts& texts(std::uint32_t shard) { return shards_.at(shard).texts; }

 private:
  struct Shard {
    journal::Epoch epoch;
    journal::Sequence next;
    Texts texts;
    std::optional<journal::CommitBuffer::PartIndex> part;
  };

  void write_ahead(const journal::DataFile::Place& next);
  void write_head(const journal::DataFile::Place& of);
  journal::Sequence put(Shard& shard, std::uint32_t number, const journal::RecordBody& body);

  journal::Storage& storage_;
  journal::FileLogOptions options_;
  std::string undeleted_;
  std::unique_ptr<journal::FileLog> log_;
  journal::CommitBuffer buffer_;
  journal::CommitBuffer aside_;
  bool commits_ahead_ = false;
  std::map<std::uint32_t, Shard> shards_;
};

}  // namespace shoal::sim
