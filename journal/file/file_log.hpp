#pragma once
// FileLog stores the logs of one lane's shards in a directory of a local file system. A process becomes the
// owner of a shard's log by writing a claim, which starts a new epoch and fences earlier owners. The log
// records go into the lane's volume, a sequence of segment files. ../FORMAT.md specifies the format, and
// README.md the fencing protocol.
//
// The class is synchronous and not thread-safe; FileLaneLog adapts it to LaneLog. After an I/O error the log
// is broken and never writes again, even if the disk recovers.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#include "journal/file/claim_files.hpp"
#include "journal/file/commit_buffer.hpp"
#include "journal/file/data_file.hpp"
#include "journal/file/log_read.hpp"
#include "journal/file/storage.hpp"
#include "journal/file/volume_indexes.hpp"
#include "journal/lane_log.hpp"
#include "journal/log_memory.hpp"

namespace shoal::journal {

struct FileLogOptions {
  OwnerId owner;
  DataFileOptions data;
  // If set, this is called once per distinct reason when obsolete data cannot be deleted. The deletion is
  // retried.
  std::function<void(const std::string& why)> on_undeleted;
  // If set, this returns the sequence number at which a log begins that has never been claimed.
  std::function<Sequence(LogShard)> first_of{};
  // If set, this returns the id that a claim reports instead of the journal's (see `read_log_id`).
  std::function<Result<JournalId>(const std::string& type)> id_of{};
  // If set, a claim is refused unless this admits its log. It must outlive the FileLog.
  LogMemory* memory = nullptr;
};

using ClaimOutcome = std::variant<Claimed, ClaimRefused>;

enum class CommitState : std::uint8_t {
  done,
  disk_full,  // nothing is committed; retry with the same buffer
  broken,
};

struct CommitOutcome {
  CommitState state = CommitState::done;
  std::string message;  // explains a state other than `done`
  std::vector<Committed> committed;
  std::vector<LogShard> closed;  // the shards whose `closed` record was committed
  std::vector<Failed> failed;
};

class FileLog {
 public:
  // Creates the journal if necessary, and a new volume. If all claims are readable, also deletes the volumes
  // that no process is writing and that no claim references. Fails with `overloaded` if the disk is full.
  static Result<std::unique_ptr<FileLog>> open(Storage& storage, const FileLogOptions& options);

  const JournalId& journal() const { return journal_; }
  const DataFile& data() const { return *data_; }
  DataFile& data() { return *data_; }

  ClaimOutcome claim(const ClaimRequest& request);
  // Returns a bookmark before the shard's record `next`, which has not been appended yet. [any-thread]
  std::string bookmark(LogShard shard, Epoch epoch, Sequence next) const;

  struct ReadRequest {
    LogShard shard;
    Epoch epoch;
    Sequence from;
    Sequence through;
    std::optional<ReadCursor> cursor{};  // a bookmark, or how far the shard has been followed
  };

  // `claim` and `plan` have to scan volumes. The following two functions do about `bytes` of that scan
  // in advance, so that the caller can commit in between. They have no other effect. They return false if
  // little is left to scan, or on an error, which `claim` or `plan` will then report. Requires: for
  // `scan_for_plan`, this log owns the shard.
  bool scan_for_claim(const ClaimRequest& request, std::uint64_t bytes);
  bool scan_for_plan(const ReadRequest& request, std::uint64_t bytes);

  // Writes and syncs the buffer, and checks that no newer claim has fenced its shards. The buffer may then be
  // cleared, unless the disk is full. See DataFile::commit for `beside_sync`.
  // Requires: no log record exceeds data().commit_bytes_max().
  CommitOutcome commit(CommitBuffer& buffer, const DataFile::BesideSync& beside_sync = {});

  // Writes a mark, without a sync, which says that everything before the mark is synced. Call this when there
  // is nothing to do or to retry. Fails with `overloaded` if there is no space for the mark; the next commit
  // will then report the full disk too.
  Result<void> idle();
  // Notes a failed write. The log is then broken, unless the disk was merely full.
  void note_failure(const Error& failure);
  // Returns why the log is broken, or an empty string if it is not.
  const std::string& broken() const { return broken_; }

  // `plan` prepares the read of one shard, and returns nullopt if there are no log records. `read` executes
  // the plans of distinct shards in one pass.
  // Requires: this log owns the shard, and `through` is committed. The shard must be held (see `hold`) from
  // the time when `through` was its last committed record until the read ends.
  Result<std::optional<ReadPlan>> plan(const ReadRequest& request);
  std::unique_ptr<LogRead> read(std::vector<ReadPlan> plans) const;

  // A commit or `hold` may erase an index.
  VolumeIndexes& indexes() { return indexes_; }

  // Replaces the set of held shards, whose log records must be kept for pending reads. Each shard maps to the
  // lowest `through` of its reads. While the shard is held, checkpoints after that record delete nothing.
  void hold(std::map<LogShard, Sequence> held);
  // Whether a deletion waits for a read to end.
  bool has_held_deletions() const { return !deletable_.empty(); }

  bool owns(LogShard shard, Epoch epoch) const;
  // Returns the number of the shard's last committed log record, including those of earlier owners. Requires:
  // this log owns the shard.
  Sequence committed(LogShard shard) const;
  // Returns the start of the shard's last committed checkpoint, or else of its claim. Everything from there
  // on is kept. Requires: this log owns the shard.
  Position needed_from(LogShard shard) const { return owned_.at(shard).needed_from; }
  // See inherited_bytes.hpp. Requires: this log owns the shard.
  std::uint64_t inherited_by(LogShard shard) const { return owned_.at(shard).inherited_bytes; }
  // Checks that no newer claim exists, and ends the ownership if one does. Requires: this log owns the shard.
  std::optional<Failed> check_fence(LogShard shard);
  // Ends the ownership, so that nothing more is committed in its epoch. Returns that epoch, or nullopt if
  // this log does not own the shard.
  std::optional<Epoch> abandon(LogShard shard);
  std::vector<std::pair<LogShard, Epoch>> abandon_all();

 private:
  // An ownership that is not known to have been fenced.
  struct Owned {
    Claim claim;
    // The valid claims, oldest first. The last entry is this log's own claim, and its end advances with each
    // commit.
    std::vector<Link> chain;
    std::string type;
    std::string directory;
    std::unique_ptr<File> file;  // the claim's open file
    std::string next_path;
    Position needed_from;
    Sequence checkpoint_begin;           // of the last checkpoint that has ended in this epoch, or 0
    std::map<Sequence, Position> begun;  // unfinished checkpoints, with the commits in which they begin
    LogMemory::Extent extent{};          // may be null
    std::uint64_t inherited_bytes = 0;
  };
  struct Predecessor {
    Link link;
    Sequence last_synced;
    std::string again;            // the predecessor's intact records that are not known to be synced
    std::uint32_t lease_ms = 0;   // 0 if no earlier owner's lease is outstanding
    Sequence checkpoint_begin{};  // of a checkpoint that ends in `again`, or 0
  };
  using Key = std::pair<LogShard, Epoch>;

  FileLog(Storage& storage, const JournalId& journal, const FileLogOptions& options)
      : storage_(storage),
        journal_(journal),
        options_(options),
        claims_(storage, journal),
        indexes_(storage, journal) {}

  Result<ClaimOutcome> try_claim(const ClaimRequest& request);
  Result<ClaimOutcome> seal(const ClaimRequest& request, LogShard shard, const std::string& directory,
                            Epoch epoch, std::unique_ptr<File>& file);
  VolumeIndex& index_for(const ClaimRequest& request, const std::vector<Link>& chain);
  Result<Predecessor> read_predecessor(const ClaimRequest& request, const std::vector<Link>& chain);
  Result<void> append_again(LogShard shard, Epoch epoch, std::string_view records);
  bool has_usable_cursor(const ReadRequest& request) const;

  void settle(const CommitBuffer::Part& part, Position commit, CommitOutcome& outcome);
  void deleted(const Result<void>& outcome);
  void delete_what_may_go();
  void delete_unneeded_data();
  void delete_below(const Owned& owned, Position begin);
  Result<void> delete_own_segments();
  Result<void> collect(const std::set<Volume>& volumes);

  Storage& storage_;
  JournalId journal_;
  FileLogOptions options_;
  ClaimFiles claims_;
  std::unique_ptr<DataFile> data_;
  std::string broken_;  // why the log is broken
  // The volumes that deleted claims referred to. It is set while `delete_unneeded_data` has work.
  std::optional<std::set<Volume>> released_;
  std::string undeleted_;  // the last reason that was passed to `on_undeleted`
  std::unordered_map<LogShard, Owned> owned_;
  // A claim whose file exists but is still empty, because the previous owner's log records could not be read.
  struct Begun {
    Epoch epoch;
    std::unique_ptr<File> file;
  };
  std::unordered_map<LogShard, Begun> begun_;
  VolumeIndexes indexes_;
  std::atomic<std::uint64_t> last_commit_{0};  // the position of the last commit that was synced
  // There is one Need for each claim that references this volume and may still exist. It has the claim's
  // file, and the first position that the claim needs.
  struct Need {
    std::string claim_path;
    Position from;
  };
  std::map<Key, Need> needs_;
  // A committed checkpoint. Everything before the checkpoint's start may be deleted.
  struct Deletable {
    Epoch epoch;
    Sequence through;  // the last record of the commit that contains the checkpoint's end
    Position begin;
  };
  std::map<LogShard, Deletable> deletable_;
  std::map<LogShard, Sequence> held_;
};

}  // namespace shoal::journal
