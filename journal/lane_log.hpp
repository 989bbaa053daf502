#pragma once
// LaneLog is the asynchronous interface through which a lane uses the logs of its shards. The file log and
// the Kafka log implement it. No call blocks; `poll` delivers the results. A process becomes the owner of a
// shard's log by writing a claim, which starts a new epoch and fences earlier owners. In this file, "record"
// means a record of such a log.
//
//   claim ─► Claimed ─► read ─► ReadChunk… ─► ReadEnd ─► append… submit ─► Committed… ─► close ─► Closed
//        └─► ClaimRefused   └─► Failed                                 └─► Failed (the epoch is over)
//
// A shard may be read again at any time until it is closed, concurrently with appends.
//
// An append is committed when it is durable and the owner has then verified that no newer claim exists. Only
// committed records may cause a reply, an output to Kafka, a write to the state store or a Kafka offset
// commit. Committed is cumulative: it covers all records up to `through`.
//
// Failed ends the epoch, and uncommitted appends must not be acknowledged. The shard discards its entities
// and, if it is still assigned to this host, claims the log again. The next read may nevertheless find
// uncommitted records, if they were written before a newer owner fixed the end of the epoch.
//
// Deletion is automatic. Once a checkpoint_end record is committed, the records before the matching
// checkpoint_begin are no longer read, and are deleted when all earlier reads have finished.
//
// Back-pressure: `has_capacity` is false while `append_bytes_max` bytes are waiting to be written, or the
// disk is full. The lane then pauses consuming. It may still append the work that it has begun, because that
// work is bounded.
//
// All calls are made on the lane's thread. [lane]

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "journal/chain.hpp"
#include "journal/claim.hpp"
#include "journal/ids.hpp"
#include "journal/log_follower.hpp"
#include "journal/read_from.hpp"
#include "journal/record.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

inline constexpr std::size_t record_bytes_max_default = 1024 * 1024;

// The hard limit of a log whose writers fill their records up to `record_bytes_max`. The headroom lets a log
// record hold one Kafka record of that size, with its metadata.
constexpr std::size_t with_headroom(std::size_t record_bytes_max) {
  return record_bytes_max + record_bytes_max / 20;
}

struct Claimed {
  LogShard shard;
  Epoch epoch;
  Decision decision;
  Sequence next;  // the sequence number of the next append; the lane must read all earlier records
  // How long earlier owners may still answer reads under their leases, or 0 if no earlier owner can.
  std::uint32_t earlier_lease_ms = 0;
  // The valid epochs still in the log, ending with this one. Those before the request's bookmark may be
  // missing.
  std::vector<OwnedEpoch> epochs;
  JournalId journal{};
  std::int64_t loss_accepted_ms = 0;  // see LogMemory::loss_accepted_ms
};

enum class ClaimRefusal : std::uint8_t {
  newer_claim,     // another owner has claimed the log concurrently
  stale_decision,  // a claim with a newer assignment by the coordinator exists
  damaged,         // the log is corrupt; the message names the file
  storage,         // reading or writing failed
  broken,          // an earlier write failed, and this LaneLog accepts no more writes
};

struct ClaimRefused {
  std::string type;
  ShardId shard;
  ClaimRefusal reason = ClaimRefusal::newer_claim;
  std::string message;
  // The coordinator's decision in the conflicting claim; the next claim needs a newer decision. This is
  // always set for `stale_decision`, and is set for `newer_claim` if the log has read the conflicting claim.
  std::optional<Decision> standing{};
};

// All records of this shard up to and including `through` are committed.
struct Committed {
  LogShard shard;
  Epoch epoch;
  Sequence through;
};

enum class LogFailure : std::uint8_t {
  newer_claim,  // the shard has another owner
  storage,      // this LaneLog accepts no more writes, which ends the epochs of all its shards
  damaged,      // the data to be read is corrupt
};

struct Failed {
  LogShard shard;
  Epoch epoch;
  LogFailure reason = LogFailure::newer_claim;
  std::string message;
};

// Records of one shard, in order and with verified checksums. `bytes` is valid until the chunk is passed to
// `give_back`. Iterate with take_record (journal/record_header.hpp).
struct ReadChunk {
  LogShard shard;
  std::string_view bytes;
  std::size_t records = 0;
  std::uint32_t id = 0;  // identifies the chunk in give_back
};

// All chunks of the read have been delivered.
struct ReadEnd {
  LogShard shard;
  std::uint64_t records = 0;
};

// Receives a LaneLog's results. `poll` calls the listener in chronological order, and the listener may call
// back into the log.
class LogListener {
 public:
  virtual ~LogListener() = default;
  virtual void claimed(const Claimed& outcome) = 0;
  virtual void claim_refused(const ClaimRefused& outcome) = 0;
  virtual void committed(const Committed& outcome) = 0;
  virtual void failed(const Failed& outcome) = 0;
  virtual void read_chunk(const ReadChunk& chunk) = 0;
  virtual void read_end(const ReadEnd& outcome) = 0;
  // The `closed` record is committed. This is the shard's last result, and the shard may now be claimed
  // elsewhere.
  virtual void shard_closed(LogShard shard) = 0;
  // Writes are stalled until `disk_has_space`, because the disk is full or, for the Kafka log, because no
  // broker is acknowledging them. `message` explains the problem to the operator.
  virtual void disk_full(const std::string& message) = 0;
  virtual void disk_has_space() = 0;
};

// The disk usage of the files that this log has created.
struct LogSpace {
  std::uint64_t bytes = 0;        // the files in use, including spare files that are kept for reuse
  std::uint64_t freed_bytes = 0;  // the total that has become obsolete since the log was opened
};

enum class CommitPriority : std::uint8_t {
  paced,   // it waits rather than delay urgent commits
  urgent,  // it waits only for earlier commits of its own shard
  forced,  // it never waits
};

// The part of a log whose shards commit separately, so that each shard's commit has its own cost.
class ShardCommits {
 public:
  // Submits only this shard's appends. Returns false, and does nothing, if too many commits are in flight.
  // The caller then tries again after the log's next result.
  // Requires: the shard is claimed, and neither failed nor closed.
  virtual bool try_submit(LogShard shard, CommitPriority priority) = 0;

 protected:
  ~ShardCommits() = default;
};

class LaneLog {
 public:
  virtual ~LaneLog() = default;

  // The result is Claimed or ClaimRefused. Requires: the shard is not claimed through this LaneLog.
  virtual void claim(ClaimRequest request) = 0;

  // Reads the shard's records from `from` or from the start of the last checkpoint, whichever is later. The
  // read includes everything that was submitted before this call, and waits until all of that is committed.
  // Later appends are not included.
  //
  // Only a limited number of chunks is outstanding at a time. The last result is ReadEnd or Failed, or Closed
  // if the shard is closed meanwhile. The reads of one shard run sequentially, and may wait until every
  // claimed shard has been read once or closed.
  // Requires: the shard is claimed, and has neither failed nor begun closing.
  virtual void read(LogShard shard, ReadFrom from) = 0;
  // Returns a bookmark (read_from.hpp) at or before the shard's next append, without any I/O. It may be
  // empty. Requires: the shard is claimed, and neither failed nor closed.
  virtual std::string bookmark(LogShard) const { return {}; }
  virtual void give_back(const ReadChunk& chunk) = 0;
  // A hint that requests are waiting for the shard's recovery. Until the end of its next read, the shard is
  // served before others. A log that reads all its shards in one pass ignores this.
  virtual void prioritize(LogShard) {}

  // Adds a record to the next commit, and returns the record's sequence number. This does not allocate once
  // the buffers have warmed up.
  // Requires: the shard is claimed, and neither failed nor closed;
  // encoded_bytes(body) <= with_headroom(record_bytes_max()).
  virtual Sequence append(LogShard shard, const RecordBody& body) = 0;
  // Submits all appends since the last call as one group commit. Each shard in the commit gets Committed or
  // Failed. A commit is not atomic: after a crash, a prefix of each shard's records may be present.
  virtual void submit() = 0;
  // Null if one commit covers all shards.
  virtual ShardCommits* shard_commits() { return nullptr; }
  virtual bool has_capacity() const = 0;
  virtual std::size_t record_bytes_max() const = 0;
  // Returns how many bytes of the shared log this shard prevents from being deleted: everything since the
  // start of its last committed checkpoint, in any owner's files. Returns 0 if each shard has its own log.
  // Requires: the shard is claimed, and neither failed nor closed.
  virtual std::uint64_t retained_bytes(LogShard shard) const = 0;
  // Returns false while the deletion of the records before the shard's last committed checkpoint is pending,
  // and fails while it is refused. The log keeps trying. Requires: as for `retained_bytes`.
  virtual Result<bool> has_deleted(LogShard) const { return true; }
  // Forbids the log to keep the records before the shard's next checkpoint. Requires: likewise.
  virtual void require_deletion(LogShard) {}
  // The log's usage of the host's disk, which is zero if the log is stored elsewhere.
  virtual LogSpace space() const { return {}; }
  // Returns a number that grows while claims read long logs, which yields no result until the end.
  virtual std::uint64_t scan_progress() const { return 0; }
  // Reads the logs of shards that this log has not claimed. Null if the log cannot do that.
  virtual LogFollower* follower() { return nullptr; }

  // Appends a `closed` record and submits it. The result is shard_closed or failed.
  // Requires: the shard is claimed and has not failed; `earlier_lease_ms` has expired, because the next owner
  // will not wait for any lease.
  virtual void close(LogShard shard) = 0;

  // Delivers all pending results to the listener, and returns false if there were none. The log calls its
  // wake function, from any thread, when the first result becomes pending.
  virtual bool poll(LogListener& listener) = 0;
};

}  // namespace shoal::journal
