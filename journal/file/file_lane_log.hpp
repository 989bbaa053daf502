#pragma once
// FileLaneLog implements LaneLog on the file log, without a thread of its own. The calls of the lane only
// queue commands. Whoever calls `work` executes the claims (which take ownership of a shard's log), commits
// and reads, while the lane fills the next buffer. That caller is LogThread in a host, and the scheduler in a
// simulator. The tags [lane] and [log] say which of the two sides uses a member.
//
// Submitted log records accumulate while the log is writing, so that one sync commits them all. Once a buffer
// is large enough it becomes the next commit, whose records are written while the previous commit is synced.
//
// Claims and commits alternate, so a claim waits for at most one commit, and a commit for at most one claim.
// The volumes (sequences of data files) that a claim or a read needs are scanned beforehand, in steps that
// also alternate with commits.
//
// A read starts once its shard's previously submitted records are committed. Later commits may overtake the
// read.
//
// Bounds: there are four buffers (one filling, two waiting, one being written), which `has_capacity` limits
// to append_bytes_max in total. The lane holds at most chunks_out_max chunks, and this class holds two for
// each shard that is being read. There is one outcome per shard and commit.

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "journal/file/chunk_filler.hpp"
#include "journal/file/commit_buffer.hpp"
#include "journal/file/file_follower.hpp"
#include "journal/file/file_log.hpp"
#include "journal/file/recent.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

struct FileLaneLogOptions {
  FileLogOptions log;
  std::size_t append_bytes_max = 8 * 1024 * 1024;
  std::size_t record_bytes_max = record_bytes_max_default;
  std::size_t chunk_bytes = 64 * 1024;     // a chunk may be longer by one record
  std::size_t chunks_out_max = 32;         // the most chunks that the lane may hold at a time
  std::size_t read_bytes_max = SIZE_MAX;   // shrinks the chunks of shards that are read together
  std::size_t gather_bytes = 1024 * 1024;  // a waiting commit grows until it has this size
  std::int64_t disk_full_retry_ms = 500;   // the delay before `work` should be retried on a full disk
  // How much of a volume is scanned between two commits. This exceeds a commit's size, so that a scan catches
  // up with a volume that is being written.
  std::uint64_t scan_step_bytes = 16 * 1024 * 1024;
  // Says how the next segment and the next commit's records are prepared. By default that happens on a
  // separate thread, if one is available. With only `deferred`, `work` prepares them when they are needed.
  std::launch ahead = std::launch::async | std::launch::deferred;
  std::function<void()> wake;  // wakes the lane when there are results. [log]
};

class FileLaneLog : public LaneLog {
 public:
  // `storage` must outlive the log. The threads that prepare segments and commits also call `storage`.
  // [control]
  static Result<std::unique_ptr<FileLaneLog>> open(Storage& storage, FileLaneLogOptions options);
  // Requires: no thread is in `work`.
  ~FileLaneLog() override;
  FileLaneLog(const FileLaneLog&) = delete;
  FileLaneLog& operator=(const FileLaneLog&) = delete;

  void claim(ClaimRequest request) override;
  void read(LogShard shard, ReadFrom from) override;
  std::string bookmark(LogShard shard) const override;
  void give_back(const ReadChunk& chunk) override;
  Sequence append(LogShard shard, const RecordBody& body) override;
  void submit() override;
  bool has_capacity() const override;
  std::size_t record_bytes_max() const override { return options_.record_bytes_max; }
  std::uint64_t retained_bytes(LogShard shard) const override;
  LogSpace space() const override { return {space_bytes_, freed_bytes_}; }
  LogFollower* follower() override { return &follower_; }
  void close(LogShard shard) override;
  bool poll(LogListener& listener) override;

  // Does one step: executes claims until a commit is waiting, then that commit, then a piece of a read, or
  // else of the followed logs. Returns false if there was nothing to do, or if the log is waiting for the
  // lane or for disk space. [log]
  bool work();
  // Call this after a short idle period. It writes a mark to the file, which says that everything is synced.
  // [log]
  void idle();

 protected:
  FileLaneLog(Storage& storage, FileLaneLogOptions options, std::unique_ptr<FileLog> log);

  // Called when the lane has queued a command. [lane]
  virtual void on_command() {}
  // Whether `work` has something to do. Requires: `mutex_` is held. [log]
  bool has_commands() const;
  // True while the disk is full. [log]
  bool waits_for_capacity() const { return writing_ != nullptr; }
  bool wants_mark() const { return !is_marked_ && !waits_for_capacity(); }  // `idle` would write a mark [log]

  const FileLaneLogOptions options_;
  mutable std::mutex mutex_;  // guards the state shared by the lane and the log
  bool is_stopping_ = false;  // makes `work` return soon

 private:
  // The position of a committed claim or checkpoint. The shard needs nothing before it in this volume.
  struct NeededFrom {
    LogShard shard;
    Position position;
    std::uint64_t inherited_bytes;
  };
  // [lane]
  struct Shard {
    Epoch epoch;
    Sequence next;
    Sequence submitted;  // the sequence number of the last submitted record
    CommitBuffer::PartIndex part = 0;
    std::uint64_t part_of = 0;  // the number of the buffer that `part` refers to
    NeededFrom needed{};
  };
  using Shards = std::unordered_map<LogShard, Shard>;
  struct DiskFull {
    std::string message;
  };
  struct DiskHasSpace {};
  struct ShardClosed {
    LogShard shard;
  };
  using Outcome = std::variant<Claimed, ClaimRefused, NeededFrom, Committed, Failed,
                               std::unique_ptr<FilledChunk>, ReadEnd, ShardClosed, DiskFull, DiskHasSpace>;
  using BufferPointer = std::unique_ptr<CommitBuffer>;

  Shard& own(LogShard shard);
  void disown(LogShard shard);
  void hand_over();
  void gather();
  bool is_gathering() const;
  void deliver(Outcome& outcome, LogListener& listener);

  // [log]
  void take_reads_and_commit();
  void do_claims();
  void do_claim(const ClaimRequest& request);
  bool write(CommitBuffer& buffer);
  void report(Outcome outcome);
  void report_needed(LogShard shard) {
    report(NeededFrom{shard, log_->needed_from(shard), log_->inherited_by(shard)});
  }
  void publish_end();
  void take_segment();
  void prepare_segment(const CommitBuffer& buffer);
  std::future<void> write_ahead(const DataFile::Place& place);
  void hold_what_is_read();
  bool start_reading();
  bool read_on();
  void fail_read(const FileLog::ReadRequest& request, const Error& why);
  void fail_reading(const Error& why);
  void fail_all(const std::string& why);

  // [lane]
  Shards shards_;
  Recent<Shards> recent_;  // the shards that were recently appended to
  BufferPointer filling_;
  std::uint64_t filling_number_ = 1;
  bool is_commit_wanted_ = false;
  bool is_disk_full_ = false;
  std::vector<Outcome> delivering_;
  std::unordered_map<std::uint32_t, std::unique_ptr<FilledChunk>> chunks_;  // the chunks that the lane holds

  // The lane and the log share the following members.
  std::deque<ClaimRequest> queued_claims_;
  std::vector<FileLog::ReadRequest> queued_reads_;
  std::deque<BufferPointer> waiting_;
  std::vector<BufferPointer> spare_;
  std::size_t bytes_handed_over_ = 0;  // bytes that were submitted and have no outcome yet
  std::size_t chunks_out_ = 0;
  std::vector<Outcome> outcomes_;
  std::atomic<std::uint64_t> end_{0};  // the position of the next commit
  std::atomic<std::uint64_t> space_bytes_{0};
  std::atomic<std::uint64_t> freed_bytes_{0};

  // [log]
  std::unique_ptr<FileLog> log_;
  // Claims are taken from the queue as a group. Later claims wait, so that reads can start between the
  // groups.
  std::deque<ClaimRequest> claims_;
  std::vector<FileLog::ReadRequest> reads_;
  std::map<LogShard, Epoch> unread_;  // shards that are claimed, but have not requested a read yet
  BufferPointer writing_;
  bool is_reported_full_ = false;
  bool is_marked_ = true;
  std::future<Result<std::unique_ptr<File>>> next_segment_;
  std::unique_ptr<ChunkFiller> reading_;
  std::uint32_t next_chunk_id_ = 0;

  FileFollower follower_;  // has its own members for each side
};

}  // namespace shoal::journal
