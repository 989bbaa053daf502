#pragma once
// FileLog: the logs of one lane's shards in a directory of a local file system: FORMAT.md has its bytes,
// README.md the rule by which its owners share it. Synchronous, no thread of its own; one caller at a time.
// FileLaneLog puts it behind LaneLog.
//
// After an error of the disk it is broken: nothing more is written by it, whatever the disk says then.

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
#include "journal/file/volume_index.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

struct FileLogOptions {
  OwnerId owner;
  DataFileOptions data;
  // Why something stays that nobody needs, once for each reason; it is tried again. May be empty.
  std::function<void(const std::string& why)> on_undeleted;
};

using ClaimOutcome = std::variant<Claimed, ClaimRefused>;

enum class CommitState : std::uint8_t {
  done,
  disk_full,  // nothing counts; the same buffer is to be tried again
  broken,
};

struct CommitOutcome {
  CommitState state = CommitState::done;
  std::string message;  // unless done
  std::vector<Committed> committed;
  std::vector<LogShard> closed;  // of those counted
  std::vector<Failed> failed;
};

class FileLog {
 public:
  // Makes the journal where there is none yet, and a volume of its own. Deletes what no claim names and
  // no one writes any more, where all claims can be read. overloaded: the disk is full.
  static Result<std::unique_ptr<FileLog>> open(Storage& storage, const FileLogOptions& options);

  const JournalId& journal() const { return journal_; }
  const DataFile& data() const { return *data_; }
  DataFile& data() { return *data_; }

  ClaimOutcome claim(const ClaimRequest& request);

  // A claim and a plan scan whole volumes. These do about `bytes` of that beforehand, so that the caller can
  // commit in between. They write nothing and decide nothing. False: little is left, or the claim or plan
  // will say what is wrong. Requires: the shard of a plan is owned.
  bool scan_for_claim(const ClaimRequest& request, std::uint64_t bytes);
  bool scan_for_plan(LogShard shard, std::uint64_t bytes);

  // Writes, syncs and looks. The buffer may be cleared afterwards, unless the disk is full. `beside_sync` is
  // as in DataFile::commit. Requires: no record is longer than data().commit_bytes_max().
  CommitOutcome commit(CommitBuffer& buffer, const DataFile::BesideSync& beside_sync = {});

  // To be called when there is nothing to do, nor to be tried again: notes in the file, unsynced, that all of
  // it is synced. overloaded: there is no room for that, which the next commit says as well.
  Result<void> idle();
  // Something of the log could not be written: nothing more is, unless there was only no room.
  void note_failure(const Error& failure);
  // Why nothing more is written; empty where that is not so.
  const std::string& broken() const { return broken_; }

  // A request to read a shard, and the plan for reading several in one go, each named once; no plan where it
  // holds nothing. Requires: the shard is owned, and `through` counts; held from the moment at which
  // `through` was the last to count until all is read.
  struct ReadRequest {
    LogShard shard;
    Epoch epoch;
    Sequence from;
    Sequence through;
  };
  Result<std::optional<ReadPlan>> plan(const ReadRequest& request);
  std::unique_ptr<LogRead> read(std::vector<ReadPlan> plans) const;

  // Of these shards, a checkpoint that ends later deletes nothing until it is no longer held.
  void hold(std::map<LogShard, Sequence> held);

  bool owns(LogShard shard, Epoch epoch) const;
  // The last record that counts, or that was there before the claim. Requires: owned.
  Sequence committed(LogShard shard) const;
  // Where the shard's last checkpoint that counts begins, else its claim: nothing behind it goes. Requires:
  // owned.
  Position needed_from(LogShard shard) const { return owned_.at(shard).needed_from; }
  // Looks whether the ownership still holds, and ends it if not. Requires: owned.
  std::optional<Failed> check_fence(LogShard shard);
  // Ends this ownership: nothing of it counts from now on. None: it is not owned.
  std::optional<Epoch> abandon(LogShard shard);
  std::vector<std::pair<LogShard, Epoch>> abandon_all();

 private:
  // An ownership that holds, as far as is known here.
  struct Owned {
    Claim claim;
    std::vector<Link> chain;  // up to the claim itself, and there to what counts
    std::string type;
    std::string directory;
    std::unique_ptr<File> file;  // of the claim
    std::string next_path;
    Position needed_from;
    std::map<Sequence, Position> begun;  // checkpoints without an end, and the commits of their begins
  };
  struct Predecessor {
    Link link;
    Sequence last_synced;
    std::string again;           // its records that are whole and not known to be synced
    std::uint32_t lease_ms = 0;  // 0: nobody answers on one
  };
  using Key = std::pair<LogShard, Epoch>;

  FileLog(Storage& storage, const JournalId& journal, const FileLogOptions& options)
      : storage_(storage), journal_(journal), options_(options), claims_(storage, journal) {}

  Result<ClaimOutcome> try_claim(const ClaimRequest& request);
  Result<ClaimOutcome> seal(const ClaimRequest& request, LogShard shard, const std::string& directory,
                            Epoch epoch, std::unique_ptr<File>& file);
  Result<Predecessor> read_predecessor(LogShard shard, const Link& link);
  Result<void> append_again(LogShard shard, Epoch epoch, std::string_view records);
  VolumeIndex& index_of(Volume volume);

  void settle(const CommitBuffer::Part& part, Position commit, CommitOutcome& outcome);
  void deleted(const Result<void>& outcome);
  void delete_what_may_go();
  void delete_below(const Owned& owned, Position begin);
  Result<void> delete_own_segments();
  Result<void> collect(const std::set<Volume>& volumes);

  Storage& storage_;
  JournalId journal_;
  FileLogOptions options_;
  ClaimFiles claims_;
  std::unique_ptr<DataFile> data_;
  std::string broken_;     // why
  std::string undeleted_;  // said last
  std::unordered_map<LogShard, Owned> owned_;
  // Claims whose files stand, empty, since what they follow could not be read.
  struct Begun {
    Epoch epoch;
    std::unique_ptr<File> file;
  };
  std::unordered_map<LogShard, Begun> begun_;
  std::map<Volume, VolumeIndex> indexes_;
  // Of every claim that names this volume and may still stand: its file, and from where on its records
  // are needed.
  struct Need {
    std::string claim_path;
    Position from;
  };
  std::map<Key, Need> needs_;
  // A checkpoint that counts: below its begin all may go.
  struct Deletable {
    Epoch epoch;
    Sequence through;  // of the commit that has its end
    Position begin;
  };
  std::map<LogShard, Deletable> deletable_;
  std::map<LogShard, Sequence> held_;
};

}  // namespace shoal::journal
