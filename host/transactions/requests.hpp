#pragma once
// These are the requests that TransactionProtocol makes of Kafka, and their outcome. TransactionClient
// executes them with librdkafka, and the simulator on a model of Kafka.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "host/engine/messages/transaction_port.hpp"
#include "host/transactions/output_offsets.hpp"
#include "journal/record.hpp"

namespace shoal::transactions {

// Replaces the host's producer with one that has initialized this transactional id.
struct InitProducer {
  std::string transactional_id;
};

// Fences another producer. Success means that its last transaction has ended, and that it can begin no other.
struct Fence {
  std::string transactional_id;
};

// The marks of a type are offsets of a consumer group. Partition n of the topic stands for shard n.
struct MarkPlace {
  std::string group;
  std::string topic;
  friend bool operator==(const MarkPlace&, const MarkPlace&) = default;
};

// Looks in the output topics for a stream's emits of the log records (after, through].
struct Search {
  engine::EmitStreamId stream;
  std::size_t index = 0;  // in ReadMarks::streams
  std::string log_name;   // as in emit ids
  journal::Sequence after;
  journal::Sequence through;
  journal::Sequence committed;  // a mark that Kafka is known to have committed
  SharedOffsets floors;
};

struct Found {
  // If some emits are in open transactions, their last offsets. The search then has no other result.
  OutputOffsets undecided{};
  journal::Sequence readable_max{};
  std::set<journal::EmitId> aborted{};  // those that were written, but have no readable copy
  bool is_complete = false;             // all records since the floors could be read
};

struct ReadMarks {
  MarkPlace place;
  std::uint32_t shard_count = 0;  // the partitions that the topic needs
  std::vector<engine::EmitStreamId> streams;
  std::vector<Search> searches{};
};

// Reads the stable offsets of all partitions of the topics.
struct ReadEnds {
  std::set<std::string> topics{};
  bool with_ends = false;  // also their high watermarks
};

struct Transaction {
  // The emits of a batch with the indexes [first, end).
  struct Slice {
    std::shared_ptr<const engine::EmitBatch> batch;
    std::size_t first = 0;
    std::size_t end = 0;
  };
  // The emits that one shard has yet to send from its log records up to `through`.
  struct Part {
    engine::EmitStreamId stream;
    MarkPlace place;
    journal::Sequence through;
    journal::Sequence mark;  // it is higher while aborted emits are sent again
    std::vector<Slice> slices;
  };

  std::vector<Part> parts{};
  // A probe sends a log record's emits only when those of the previous one are acknowledged, so that a
  // refusal identifies the log record.
  bool is_probe = false;
  // For a probe, the index in its batch of the first emit that was refused last time.
  std::optional<std::size_t> refused_at{};
  // The shards have logged floors for these topics. If an emit has another topic, nothing is sent, and the
  // outcome has that topic's stable offsets.
  SharedOffsets floors{};

  // Whether a probe also waits before the emit with this index. It sends groups of emits, and the group that
  // was refused one by one, so that a refusal comes to identify the emit. Waiting for each emit of a large
  // log record could outlast the transaction.
  bool waits_before(std::size_t at) const {
    constexpr std::size_t group_size = 32;
    return is_probe && (at % group_size == 0 || (refused_at && at / group_size == *refused_at / group_size));
  }
};

using Request = std::variant<InitProducer, Fence, ReadMarks, ReadEnds, Transaction>;

// An emit that Kafka has refused, because of that emit or of another one in the same produce request.
struct Refusal {
  engine::EmitStreamId stream;
  journal::Sequence sequence;
  engine::OutputIndex output = 0;
  std::size_t at = 0;  // its index in its batch; only a probe tells the emits of a log record apart
};

struct Outcome {
  // The cause and the next step; empty for success.
  std::string failure{};
  std::vector<journal::Sequence> marks{};  // for ReadMarks, one for each stream; 0 if it has no mark
  std::vector<Refusal> refusals{};         // for a transaction that failed because of its emits
  bool has_begun = true;                   // false if a transaction ended before anything was sent
  bool may_have_committed = true;          // false if it failed before its commit was requested
  OutputOffsets written{};                 // the last records of a transaction that has committed
  OutputOffsets stable{};                  // a topic that does not exist has no partitions
  OutputOffsets ends{};
  std::map<journal::LogShard, Found> found{};  // for each search
};

}  // namespace shoal::transactions
