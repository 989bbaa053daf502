#pragma once
// TransactionPort is the interface through which lanes hand the emits of exactly-once types to the host's
// transactional producer. host/transactions implements it, and its README has the protocol.
//
// A shard's *mark* is the sequence number of the last log record whose emits Kafka has committed. Its
// *floors* are offsets of the output topics, from which its unconfirmed emits can be found; lanes only store
// them. No call waits for Kafka. Calls for a stream that was closed are ignored. [lane]

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/messages/outbox.hpp"
#include "journal/ids.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// An emit stream is the emits of one shard during one period in which a lane owns the shard's log.
struct EmitStreamId {
  journal::LogShard shard;
  LaneIndex lane;
  std::uint64_t ownership = 0;  // LogOwnership::number
  friend bool operator==(const EmitStreamId&, const EmitStreamId&) = default;
};

struct EmitStream {
  EmitStreamId id;
  std::string type;
  std::uint32_t shard_count = 0;  // of the type
  journal::JournalId journal{};
  // The transactional id that may still commit some of the shard's emits; empty if there is none.
  std::string unfenced{};
  // A higher mark cannot belong to this log.
  journal::Sequence mark_max{};
  // A lower mark is out of date, and so does not tell which emits `unfenced` has committed.
  journal::Sequence mark_min{};
  std::string floors{};
};

// All emits of some committed log records of one shard, in order.
struct EmitBatch {
  // Approximates what the host and librdkafka need for a record besides its content.
  static constexpr std::size_t emit_overhead_bytes = 128;

  Outbox emits{SIZE_MAX};
  std::vector<journal::Sequence> sequences;  // the log record of each emit

  std::size_t bytes() const { return emits.bytes() + sequences.size() * emit_overhead_bytes; }
};

// An emit that Kafka has refused for itself or for its topic, and not only along with other emits.
struct FaultyEmit {
  std::shared_ptr<const EmitBatch> batch{};  // null if no such emit is known
  std::size_t at = 0;
  bool is_of_topic = false;  // Kafka refuses all emits to that sink
  friend bool operator==(const FaultyEmit&, const FaultyEmit&) = default;
};

struct TransactionEvent {
  enum class Kind : std::uint8_t {
    log_producer,     // the transactional id `text` and `floors` must be appended to the shard's log
    prove_ownership,  // a log record must be appended, to show that the shard still owns its log
    committed,        // consumers can read the shard's emits up to `mark`
    stalled,          // the shard's emits wait for the reason `text`, or no longer wait if that is empty
    refused,          // Kafka has refused an emit to `output`; it will be retried
  };

  Kind kind;
  EmitStreamId stream;
  std::string text{};
  journal::Sequence mark{};
  OutputIndex output = 0;
  FaultyEmit faulty{};  // for `refused`
  std::string floors{};
};

class TransactionPort {
 public:
  virtual ~TransactionPort() = default;

  // Called when the shard has recovered. Replaces an earlier stream of the shard.
  virtual void open(EmitStream stream) = 0;
  // Answers `log_producer`, when the log record with the transactional id is committed.
  virtual void producer_logged(const EmitStreamId& stream, const std::string& transactional_id) = 0;
  // Answers `prove_ownership`, when that log record is committed.
  virtual void ownership_proven(const EmitStreamId& stream) = 0;
  // Queues the batch until it is readable. The caller bounds the bytes that it has queued.
  virtual void submit(const EmitStreamId& stream, std::shared_ptr<const EmitBatch> batch) = 0;
  // Replaces all queued batches, and ends the pause after a refusal. A transaction that has begun may still
  // commit.
  virtual void resubmit(const EmitStreamId& stream,
                        std::vector<std::shared_ptr<const EmitBatch>> batches) = 0;
  // From now on, the stream's emits do not wait for the transaction interval.
  virtual void expedite(const EmitStreamId& stream) = 0;
  // Drops the queued batches. A transaction that has begun may still commit.
  virtual void close(const EmitStreamId& stream) = 0;
  // Removes and returns the events of the lane's streams, oldest first.
  virtual std::vector<TransactionEvent> take_events(LaneIndex lane) = 0;
  // Only a backlog or a closing shard begins a transaction before this time, on the steady clock.
  virtual std::int64_t next_transaction_ns() const = 0;
};

}  // namespace shoal::engine
