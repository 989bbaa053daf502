#pragma once
// FileLaneLog: the file log behind LaneLog, without a thread: the lane's calls are orders, and whoever
// calls `work` writes, syncs and looks, claims, and reads, while the lane fills the next buffer. LogThread
// does so from a thread of its own; a simulator from wherever it wants to.
//
// Bounds: four buffers (one filled, two waiting, one being written), together append_bytes_max by
// has_capacity; chunks_out_max chunks with the lane, and two of each shard that is read here; one outcome per
// shard and commit.
//
// While the log writes, what is committed gathers, so that one sync does for all of it. What has gathered
// enough waits as it is: the next commit, whose records are written while the one before is synced.
//
// Claims and commits take turns: the next commit waits for one claim at most, and the next claim for one
// commit. The volumes that a claim or a read needs are scanned beforehand, in steps that take turns likewise.
//
// A read begins when all has counted whose commit was handed over before it: it waits with its shard's last
// such sequence, and later commits overtake it.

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
#include "journal/file/file_log.hpp"
#include "journal/file/recent.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

struct FileLaneLogOptions {
  FileLogOptions log;
  std::size_t append_bytes_max = 8 * 1024 * 1024;
  std::size_t record_bytes_max = record_bytes_max_default;
  std::size_t chunk_bytes = 64 * 1024;     // a chunk may be longer by one record
  std::size_t chunks_out_max = 32;         // with the lane at a time
  std::size_t gather_bytes = 1024 * 1024;  // a commit that waits gets more until it has so many
  std::int64_t disk_full_retry_ms = 500;   // `work` is to be called again after so long
  // Of a volume, scanned between two commits. More than a commit holds, so that a scan catches up with a
  // volume that is being written.
  std::uint64_t scan_step_bytes = 16 * 1024 * 1024;
  // The thread for what can be done ahead (the next segment once the current one is half full, the next
  // commit's records): one of its own where one can be had. `deferred` alone: `work`, when it comes to it.
  std::launch ahead = std::launch::async | std::launch::deferred;
  std::function<void()> wake;  // [log]
};

class FileLaneLog : public LaneLog {
 public:
  // `storage` outlives it, and is called by the threads that work ahead as well. [control]
  static Result<std::unique_ptr<FileLaneLog>> open(Storage& storage, FileLaneLogOptions options);
  // Requires: nobody is in `work`.
  ~FileLaneLog() override;
  FileLaneLog(const FileLaneLog&) = delete;
  FileLaneLog& operator=(const FileLaneLog&) = delete;

  void claim(ClaimRequest request) override;
  void read(LogShard shard, Sequence from) override;
  void give_back(const ReadChunk& chunk) override;
  Sequence append(LogShard shard, const RecordBody& body) override;
  void submit() override;
  bool has_capacity() const override;
  std::size_t record_bytes_max() const override { return options_.record_bytes_max; }
  std::uint64_t retained_bytes(LogShard shard) const override;
  LogSpace space() const override { return {space_bytes_, freed_bytes_}; }
  void close(LogShard shard) override;
  bool poll(LogListener& listener) override;

  // Does one thing after the other: claims until a commit waits, then that commit, then a piece of a read.
  // False: there was nothing to do, or it waits for the lane or for room on the disk. [log]
  bool work();
  // To be called when there has been nothing to do for a moment: notes in the file that all of it is synced.
  // [log]
  void idle();

 protected:
  FileLaneLog(FileLaneLogOptions options, std::unique_ptr<FileLog> log);

  // The lane has ordered something. [lane]
  virtual void on_command() {}
  // Whether `work` would find something. Requires: `mutex_` is held. [log]
  bool has_commands() const;
  bool waits_for_capacity() const { return writing_ != nullptr; }           // on the disk [log]
  bool wants_mark() const { return !is_marked_ && !waits_for_capacity(); }  // `idle` would write one [log]

  const FileLaneLogOptions options_;
  mutable std::mutex mutex_;  // of what is between both sides
  bool is_stopping_ = false;  // `work` ends soon

 private:
  // [lane]
  struct Shard {
    Epoch epoch;
    Sequence next;
    Sequence submitted;  // the last that a commit was asked for
    CommitBuffer::PartIndex part = 0;
    std::uint64_t part_of = 0;  // the number of the buffer that has the part
    Position needed_from{};
  };
  using Shards = std::unordered_map<LogShard, Shard>;
  struct DiskFull {
    std::string message;
  };
  struct DiskHasSpace {};
  struct ShardClosed {
    LogShard shard;
  };
  // The place of a claim or checkpoint that counts: nothing before it is the shard's any more.
  struct NeededFrom {
    LogShard shard;
    Position position;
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
  void report_needed(LogShard shard) { report(NeededFrom{shard, log_->needed_from(shard)}); }
  void show_end();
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
  Recent<Shards> recent_;  // that were appended to
  BufferPointer filling_;
  std::uint64_t filling_number_ = 1;
  bool is_commit_wanted_ = false;
  bool is_disk_full_ = false;
  std::vector<Outcome> delivering_;
  std::unordered_map<std::uint32_t, std::unique_ptr<FilledChunk>> chunks_;  // with the lane

  // Between both.
  std::deque<ClaimRequest> queued_claims_;
  std::vector<FileLog::ReadRequest> queued_reads_;
  std::deque<BufferPointer> waiting_;
  std::vector<BufferPointer> spare_;
  std::size_t bytes_handed_over_ = 0;  // and not settled
  std::size_t chunks_out_ = 0;
  std::vector<Outcome> outcomes_;
  std::atomic<std::uint64_t> end_{0};  // where the next commit goes
  std::atomic<std::uint64_t> space_bytes_{0};
  std::atomic<std::uint64_t> freed_bytes_{0};

  // [log]
  std::unique_ptr<FileLog> log_;
  std::deque<ClaimRequest> claims_;  // taken together; later ones wait, so that reads can begin in between
  std::vector<FileLog::ReadRequest> reads_;
  std::map<LogShard, Epoch> unread_;  // claimed, and not yet asked for
  BufferPointer writing_;
  bool is_reported_full_ = false;
  bool is_marked_ = true;
  std::future<Result<std::unique_ptr<File>>> next_segment_;
  std::unique_ptr<ChunkFiller> reading_;
  std::uint32_t next_chunk_id_ = 0;
};

}  // namespace shoal::journal
