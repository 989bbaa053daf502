#pragma once
// KafkaShard represents one period of ownership (an epoch) of the Kafka partition that holds a shard's log.
// The epoch starts with a claim message, which fences earlier owners. A "message" is one Kafka record, and
// may hold many log records. KafkaLog owns and drives the object, on its lane. [lane]
//
//   scanning ─► claiming ─► owned ─► over (closed, refused or failed: reported once, as the last outcome)
//
// The object runs one fetch at a time. A fetch serves the claim, a read-back (see offset_rule.hpp), a read
// for the lane, or a peek at what others wrote while the owner was idle.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

#include "journal/kafka/commit_windows.hpp"
#include "journal/kafka/kafka_chain.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/kafka/kafka_topic.hpp"
#include "journal/kafka/offset_rule.hpp"
#include "journal/lane_log.hpp"
#include "journal/log_memory.hpp"

namespace shoal::journal {

struct KafkaLogOptions {
  OwnerId owner;
  std::function<std::uint64_t()> random;  // distinguishes the owner's claims
  // Returns the journal id of the type's topic. While the id is unknown, the claim waits.
  std::function<std::optional<JournalId>(const std::string& type)> journal_of;
  // Returns the text form of this host's Writer for the type (see writer.hpp).
  std::function<std::string(const std::string& type)> writer_of = [](const std::string&) {
    return std::string();
  };
  // Called when following a shard, and when claiming one that a cluster has owned. `ends` must include the
  // shard until the result is destroyed.
  std::function<KafkaWatch(WatchedShard)> watch = [](const WatchedShard&) { return nullptr; };
  // Called for each skipped Kafka record that Shoal did not write. A record is reported once, unless another
  // KafkaLog reads the shard later.
  std::function<void(const std::string& type, ShardId shard, Offset offset)> on_foreign =
      [](const std::string&, ShardId, Offset) {};
  // Called by each poll, to get the partitions' end offsets. Returns null if no end offset has changed since
  // the last call.
  std::function<std::shared_ptr<const KafkaEnds>()> ends = [] { return nullptr; };
  // Whether the last result of `ends` is still being confirmed, so that it holds for the present.
  std::function<bool()> are_ends_current = [] { return false; };
  // If set, this returns the sequence number at which a log begins that has never been claimed.
  std::function<Sequence(LogShard)> first_of{};
  // If set, a claim is refused unless this admits its log. It must outlive the KafkaLog.
  LogMemory* memory = nullptr;
  std::size_t append_bytes_max = 8 * 1024 * 1024;
  std::size_t record_bytes_max = record_bytes_max_default;
  std::size_t chunk_bytes = 512 * 1024;  // a chunk may be longer by one message
  std::size_t chunks_out_max = 4;
  std::size_t fetches_max = 8;  // the limit of concurrent fetches; each has its own queue
  // A claim that has scanned this much looks for a bookmark at the log's end.
  std::size_t scanned_bytes_max = 1024 * 1024;
  std::function<void()> wake;
};

// A chunk that is handed to the listener.
struct KafkaChunkOut {
  ReadChunk chunk;
  std::string bytes;
};
struct KafkaShardClosed {
  LogShard shard;
};
// No broker is acknowledging writes. The listener receives this as `disk_full`.
struct KafkaHeld {
  std::string message;
};
// A broker responds again. The listener receives this as `disk_has_space`.
struct KafkaGoesOn {};
using KafkaOutcome = std::variant<Claimed, ClaimRefused, Committed, Failed, KafkaChunkOut, ReadEnd,
                                  KafkaShardClosed, KafkaHeld, KafkaGoesOn>;

class KafkaShard;

// The data that the shards of one KafkaLog share.
struct KafkaShared {
  KafkaShared(KafkaTopics& kafka, const KafkaLogOptions& log_options) : topics(kafka), options(log_options) {}

  KafkaTopics& topics;
  const KafkaLogOptions& options;
  std::vector<KafkaOutcome> outcomes;
  CommitWindows windows;
  std::vector<std::string> spare;  // reusable message buffers
  std::uint64_t next_ticket = 1;
  std::size_t bytes_waiting = 0;  // the size of the appended log records that have no outcome yet
  bool is_blocked = false;        // the producer's queue is full
  std::size_t fetches = 0;
  std::deque<KafkaShard*> to_fetch;  // shards that wait until they may start a fetch
  std::size_t chunks_out = 0;
  std::vector<KafkaShard*> to_hand_over;     // shards that wait for the lane to return a chunk
  std::unordered_set<LogShard> prioritized;  // these shards go first in both queues
  // How far this host has read the log of each shard that it claimed. A later claim cannot have a lower
  // offset.
  std::unordered_map<LogShard, Offset> known_ends;
};

class KafkaShard {
 public:
  // Starts the claim. `followed` is the chain as far as the lane has read ahead, if it has.
  KafkaShard(KafkaShared& shared, ClaimRequest request, KafkaPlace place, const JournalId& journal,
             std::optional<KafkaChain> followed);
  ~KafkaShard();
  KafkaShard(const KafkaShard&) = delete;
  KafkaShard& operator=(const KafkaShard&) = delete;

  // Like LaneLog::append. Log records are discarded once the epoch has ended.
  Sequence append(const RecordBody& body);
  void submit();
  void read(const ReadFrom& from);
  std::string bookmark() const { return chain_.bookmark(); }
  bool has_appended() const { return next_.value != submitted_.value + 1; }
  Result<bool> has_deleted() const;
  void require_deletion() { skips_deletion_ = false; }

  // Tells the shard the end offset that was observed for its partition. This lets an idle owner notice
  // messages from others, and fetch them to learn whether a newer claim has fenced it.
  void ends_at(Offset end);
  // Whether commits or requests are waiting for the shard's fetch.
  bool is_urgent() const { return wants_read_back_ || shared_.prioritized.contains(shard_); }
  void start_fetch();
  // Hands a waiting chunk to the lane, if the limit allows.
  void hand_over();
  // Produces the messages that are waiting for the producer.
  void send();

  void written(const KafkaWritten& outcome);
  void fetched(Offset offset, std::string_view bytes);
  void fetched_all();
  void fetch_failed(const std::string& message);

 private:
  enum class Phase : std::uint8_t { scanning, claiming, owned, over };
  enum class Fetching : std::uint8_t { nothing, claim, read_back, read, peek };

  struct Message {
    KafkaTicket ticket;
    KafkaHead head;
    KafkaMarks marks;
    bool is_acknowledged = false;
    std::optional<Offset> offset;
    std::string bytes;  // kept until the producer has accepted the message
  };
  struct ReadCommand {
    Sequence first;
    Sequence through;
    bool is_ready = false;  // all requested log records are committed
    Offset start;
    std::string bookmark;
  };
  struct Reading {
    KafkaChain chain;
    Offset expected;
    std::string bytes;
    std::size_t records = 0;
    std::uint64_t records_total = 0;
  };
  struct Deletable {
    Offset before;
    Sequence through;  // the end of the checkpoint
  };

  // Claiming
  void send_claim();
  void take_for_claim(Offset offset, const KafkaMessage& message);
  void count_scanned(std::size_t bytes);
  void take_for_skip();
  void miss_claim();
  void claim_written(const KafkaWritten& outcome);
  void own();
  void refuse(ClaimRefusal reason, const std::string& what, std::optional<Decision> standing = {});
  void refuse_void();
  void note_owner(const KafkaMessage& message, KafkaTaken taken);
  std::string owner_named() const;
  // Appending
  void finish_message();
  void seal(const KafkaHead& head, const KafkaMarks& marks, std::string& bytes);
  void settle();
  void commit_front();
  std::optional<KafkaTaken> take_as_owner(Offset offset, const KafkaMessage& message);
  void take_for_read_back(Offset offset, const KafkaMessage& message);
  void continue_read_back(bool is_found, bool is_at_end);
  void take_for_peek(Offset offset, const KafkaMessage& message);
  void fail(LogFailure reason, const std::string& what);
  void fail_deleted(Offset missing, const KafkaMessage& found);
  void fail_overtaken(const Claim& newer);
  // Reading
  void make_reads_ready();
  void begin_read();
  void take_for_read(Offset offset, const KafkaMessage& message);
  void read_on();
  void delete_what_may_go();
  // Fetching
  Fetching wanted() const;
  void fetch_on();
  void take_anchor(Offset offset, const KafkaHead& head);
  void fetch_without_bookmark();
  void report_foreign(Offset offset) const;
  void end_fetch();
  void end();
  std::string named(const std::string& what) const;

  KafkaShared& shared_;
  ClaimRequest request_;
  KafkaPlace place_;
  LogShard shard_;
  JournalId journal_;
  KafkaChain chain_;
  std::optional<KafkaChain> followed_;  // until the first read
  Phase phase_ = Phase::scanning;

  std::string writer_;      // this host's Writer, as text
  std::string owner_host_;  // the host that the log named last

  KafkaHead claim_;
  KafkaTicket claim_ticket_;
  std::optional<Offset> claim_offset_;
  bool is_last_check_ = false;  // the current fetch is the final check of the claim's outcome

  Epoch epoch_;
  Sequence next_;
  Sequence submitted_;
  Sequence committed_;
  LogMemory::Extent extent_;  // may be null
  std::string filling_;
  std::uint32_t filling_count_ = 0;
  KafkaMarks filling_marks_;
  std::deque<Message> ready_;      // messages that wait for the producer
  std::deque<Message> in_flight_;  // messages that the producer has accepted
  bool wants_read_back_ = false;
  KafkaWatch watch_;
  Offset seen_end_;

  std::deque<ReadCommand> reads_;
  std::optional<Reading> reading_;
  bool is_held_ = false;
  std::optional<Deletable> deletable_;
  bool skips_deletion_ = false;  // the next checkpoint deletes nothing

  Fetching fetching_ = Fetching::nothing;
  std::optional<KafkaChain> unverified_;  // a bookmark's chain, until the fetch has delivered its anchor
  std::size_t scanned_bytes_ = 0;
  bool seeks_bookmark_ = false;  // the claim's fetch has skipped to the log's last messages
  bool is_queued_ = false;       // this shard is in KafkaShared::to_fetch
};

}  // namespace shoal::journal
