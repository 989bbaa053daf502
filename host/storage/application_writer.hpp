#pragma once
// ApplicationWriter owns the `_application` logs for one change, and turns LaneLog's asynchronous results
// into blocking calls. Its buffers are those of the log. The class is not thread-safe.
//
// Errors: `refused` if a log seems to be damaged; `failed` if another writer has claimed it or a write has
// failed; those of LogWait. After an error, the object must be destroyed, which is like a crash.

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/application/blob_reader.hpp"
#include "host/storage/log_wait.hpp"
#include "journal/application_type.hpp"
#include "journal/lane_log.hpp"

namespace shoal::control {

class ApplicationWriter final : private journal::LogListener {
 public:
  // `wait` must be the one that the log wakes, and must outlive this object.
  ApplicationWriter(std::unique_ptr<journal::LaneLog> log, LogWait& wait)
      : log_(std::move(log)), wait_(wait) {}

  // Fences the log's earlier writers, and reads it. The other calls require this one.
  Result<void> claim(ShardId shard, application::BlobReader& reader);
  // The sequence number of the next record.
  journal::Sequence next(ShardId shard) const { return logs_.at(shard.value).next; }
  // How many claims the log has had since its last checkpoint.
  std::size_t claims(ShardId shard) const { return logs_.at(shard.value).claims; }

  // Blocks while the log's buffers are full.
  Result<void> append(ShardId shard, const journal::RecordBody& body);
  // Waits until all records that have been appended are committed.
  Result<void> commit(ShardId shard);
  // Commits a checkpoint with these blobs of the log, so that everything else is deleted.
  Result<void> retain(ShardId shard, const std::vector<application::BlobReader::Blob>& blobs);
  Result<void> close(ShardId shard);

 private:
  struct Log {
    bool is_owned = false;
    std::size_t claims = 0;
    journal::Sequence next{};
    journal::Sequence committed{};
  };
  using Visit = std::function<Result<void>(std::string_view record)>;

  // Visits the records that have been appended before the call.
  Result<void> read(ShardId shard, const Visit& visit);
  Result<void> await(const std::function<bool()>& is_done);
  void fail(bool is_damaged, const std::string& message);

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void committed(const journal::Committed& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override { chunks_.push_back(chunk); }
  void read_end(const journal::ReadEnd&) override { is_reading_ = false; }
  void shard_closed(journal::LogShard shard) override { logs_.at(shard.shard.value).is_owned = false; }
  void disk_full(const std::string& message) override { stall_ = message; }
  void disk_has_space() override { stall_.clear(); }

  const std::unique_ptr<journal::LaneLog> log_;
  LogWait& wait_;
  std::array<Log, journal::application_shards> logs_{};
  std::deque<journal::ReadChunk> chunks_;  // the log limits how many are outstanding
  bool is_reading_ = false;
  std::uint64_t commits_ = 0;
  std::string stall_;
  Result<void> status_ = success();
};

}  // namespace shoal::control
