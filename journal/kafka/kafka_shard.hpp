#pragma once
// KafkaShard: one ownership of a shard's partition, from the claim to the end of the epoch. KafkaLog owns and
// drives it. [lane]
//
//   scanning ─► claiming ─► owned ─► over (closed, refused or failed: reported once, as the last outcome)
//
// It runs one fetch at a time: for the claim, for a read-back (offset_rule.hpp), for a read, or to peek at
// what others wrote while the owner was idle.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "journal/kafka/kafka_chain.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/kafka/kafka_topic.hpp"
#include "journal/kafka/offset_rule.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

struct KafkaLogOptions {
  OwnerId owner;
  std::function<std::uint64_t()> random;  // distinguishes the owner's claims
  // Returns the journal id of the type's topic. While it is unknown, the claim waits.
  std::function<std::optional<JournalId>(const std::string& type)> journal_of;
  // Returns this host's writer for the type, as text (writer.hpp).
  std::function<std::string(const std::string& type)> writer_of = [](const std::string&) {
    return std::string();
  };
  // Called when claiming a shard that a cluster has owned. From then on, `ends` must include its type.
  std::function<void(const std::string& type)> watch = [](const std::string&) {};
  // Called for each foreign record that is skipped; once, unless another log reads the shard later.
  std::function<void(const std::string& type, ShardId shard, Offset offset)> on_foreign =
      [](const std::string&, ShardId, Offset) {};
  // Called by each poll. Returns null if no end offset has changed since the last call.
  std::function<std::shared_ptr<const KafkaEnds>()> ends = [] { return nullptr; };
  std::size_t append_bytes_max = 8 * 1024 * 1024;
  std::size_t record_bytes_max = record_bytes_max_default;
  std::size_t chunk_bytes = 512 * 1024;  // a chunk may be longer by one message
  std::size_t chunks_out_max = 4;
  std::size_t fetches_max = 8;  // concurrent fetches; each has its own queue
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
struct KafkaHeld {
  std::string message;
};
struct KafkaGoesOn {};
using KafkaOutcome = std::variant<Claimed, ClaimRefused, Committed, Failed, KafkaChunkOut, ReadEnd,
                                  KafkaShardClosed, KafkaHeld, KafkaGoesOn>;

class KafkaShard;

// The parts that the shards of one log share.
struct KafkaShared {
  KafkaShared(KafkaTopics& kafka, const KafkaLogOptions& log_options) : topics(kafka), options(log_options) {}

  KafkaTopics& topics;
  const KafkaLogOptions& options;
  std::vector<KafkaOutcome> outcomes;
  std::vector<std::string> spare;  // reusable message buffers
  std::uint64_t next_ticket = 1;
  std::size_t bytes_waiting = 0;  // of records that are appended but not yet settled
  bool is_blocked = false;        // the producer's queue is full
  std::size_t fetches = 0;
  std::deque<KafkaShard*> to_fetch;  // waiting for a free fetch slot
  std::size_t chunks_out = 0;
  std::vector<KafkaShard*> to_hand_over;  // waiting for the lane to return a chunk
  // How far this host has read the log of each shard that it claimed. A later claim cannot have a lower
  // offset.
  std::unordered_map<LogShard, Offset> known_ends;
};

class KafkaShard {
 public:
  // Starts the claim.
  KafkaShard(KafkaShared& shared, ClaimRequest request, KafkaPlace place, const JournalId& journal);
  ~KafkaShard();
  KafkaShard(const KafkaShard&) = delete;
  KafkaShard& operator=(const KafkaShard&) = delete;

  // Like LaneLog::append. Records are discarded once the epoch has ended.
  Sequence append(const RecordBody& body);
  void submit();
  void read(Sequence from);
  bool has_appended() const { return next_.value != submitted_.value + 1; }

  // Reports the partition's observed end offset.
  void ends_at(Offset end);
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
    std::string bytes;  // until the producer has accepted it
  };
  struct ReadCommand {
    Sequence first;
    Sequence through;
    bool is_ready = false;  // all requested records are committed
    Offset start;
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
  Phase phase_ = Phase::scanning;

  std::string writer_;      // this host's
  std::string owner_host_;  // the host that the log named last

  KafkaHead claim_;
  KafkaTicket claim_ticket_;
  std::optional<Offset> claim_offset_;
  bool is_last_check_ = false;  // the final check of the claim's outcome

  Epoch epoch_;
  Sequence next_;
  Sequence submitted_;
  Sequence committed_;
  std::string filling_;
  std::uint32_t filling_count_ = 0;
  KafkaMarks filling_marks_;
  std::deque<Message> ready_;      // waiting for the producer
  std::deque<Message> in_flight_;  // accepted by the producer
  bool wants_read_back_ = false;
  Offset seen_end_;

  std::deque<ReadCommand> reads_;
  std::optional<Reading> reading_;
  bool is_held_ = false;
  std::optional<Deletable> deletable_;
  bool skips_deletion_ = false;  // at the next checkpoint

  Fetching fetching_ = Fetching::nothing;
  bool is_queued_ = false;  // for a fetch slot
};

}  // namespace shoal::journal
