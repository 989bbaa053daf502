#pragma once
// MemoryTopics: topics of sources, the offsets of their group, and a sink, for hosts in one thread; what a
// host reads and sends with. Kafka outlives its hosts: what was sent and not acknowledged when a host is
// killed may arrive or not.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/kafka/partition_reader.hpp"
#include "host/kafka/record_sender.hpp"
#include "tests/sim/journal/chance.hpp"

namespace shoal::sim {

struct SourceRecord {
  std::string key;
  std::string value;
  std::int64_t timestamp_ms;
  std::string traceparent{};  // the only header, unless it is empty
  bool is_tombstone = false;
};

// As a lane gets it. `topic` and `from` outlive it.
shoal_record record_of(const std::string& topic, std::int32_t partition, std::int64_t offset,
                       const SourceRecord& from);

struct SunkRecord {
  std::string id;  // of the emit
  std::string value;
  std::string entity;                 // TYPE/ID, of a dead letter,
  std::optional<std::string> reason;  // and what its entity said
  std::string sender{};               // TYPE/ID, of a dead letter that was a tell
  kafka::RecordCopy whole{};
  bool is_skipped = false;  // it is the dead letter of an emit, and stands for that emit
};

SunkRecord sunk_record_of(shoal_bytes key, shoal_bytes value, std::span<const shoal_header> headers);

class MemoryTopics {
 public:
  using PartitionKey = std::pair<std::string, std::int32_t>;
  struct PartitionLog {
    std::deque<SourceRecord> records;  // those that lanes hold stay where they are
    std::int64_t committed = 0;
    bool is_stalled = false;     // its broker does not answer
    bool fills_batches = false;  // otherwise a batch has only a few records
  };

  PartitionLog& partition(const std::string& topic, std::int32_t number) {
    return partitions_[{topic, number}];
  }
  // Requires: nobody reads it.
  void recreate(const std::string& topic, std::int32_t number);
  const std::map<PartitionKey, PartitionLog>& partitions() const { return partitions_; }

  bool rejects(const SunkRecord& record) const { return refuses || (is_invalid && is_invalid(record)); }

  std::function<bool(const SunkRecord&)> is_invalid;  // may be empty
  std::function<void(const SunkRecord&)> on_sunk;
  std::function<void(const PartitionKey&, std::int64_t next)> on_commit;  // may be empty
  bool refuses = false;                                                   // the sink takes nothing

 private:
  std::map<PartitionKey, PartitionLog> partitions_;
};

// A lane's. `chance` decides how many records it gets at a time, and which commits fail.
class MemoryReader final : public kafka::PartitionReader {
 public:
  // For a planted bug: whether a partition that is assigned again continues where it was, whatever its start.
  using IgnoresRewind = std::function<bool(Partition)>;

  MemoryReader(MemoryTopics& topics, Chance& chance, IgnoresRewind ignores_rewind = {})
      : topics_(topics), chance_(chance), ignores_rewind_(std::move(ignores_rewind)) {}

  Result<std::vector<kafka::PartitionSlot>> assign(std::span<const kafka::PartitionStart> starts) override;
  Result<void> unassign(std::span<const kafka::PartitionSlot> slots) override;
  std::size_t take(kafka::PartitionSlot slot, std::span<shoal_record> records) override;
  kafka::Preview peek(kafka::PartitionSlot slot) override;
  void release() override {}
  kafka::CommitStart commit(std::span<const kafka::CommitPosition> positions) override;
  Result<void> commit_now(std::span<const kafka::CommitPosition> positions,
                          std::chrono::milliseconds timeout) override;
  void poll(std::vector<kafka::ConsumerEvent>& events) override;
  std::optional<std::int64_t> high_watermark(kafka::PartitionSlot slot) const override;

 private:
  struct Assigned {
    std::string topic;
    std::int32_t number;
    std::int64_t next;
    bool is_assigned = true;
    bool is_out_of_range = false;
    std::vector<std::int64_t> peeked{};  // the timestamps of the records that `take` has to return
  };

  void apply(const kafka::CommitPosition& position);

  MemoryTopics& topics_;
  Chance& chance_;
  IgnoresRewind ignores_rewind_;
  std::vector<Assigned> slots_;
  std::vector<kafka::CommitPosition> committing_;
  std::vector<kafka::ConsumerEvent> events_;
};

// A host's. What it has taken arrives and is reported when the world says so.
class MemorySender final : public kafka::RecordSender {
 public:
  struct Options {
    MemoryTopics* topics = nullptr;
    Chance* chance = nullptr;
    bool acknowledges_early = false;  // before it has arrived
    std::function<void(std::span<const kafka::DeliveryReport>)> on_reports;
  };
  explicit MemorySender(Options options) : options_(std::move(options)) {}

  kafka::SendResult send(LaneIndex lane, std::uint64_t tag, kafka::SinkTopic topic, shoal_bytes key,
                         shoal_bytes value, std::span<const shoal_header> headers,
                         std::int64_t timestamp_ms) override;

  // One record arrives, or those that have are reported.
  void go_on();
  bool is_idle() const { return queued_.empty() && arrived_.empty() && !is_full_reported_; }
  // Its host ends in order, and so waits until everything has arrived.
  void flush();
  // Its host is killed: of what has not arrived some does.
  void die();

 private:
  struct Queued {
    std::uint64_t tag;
    std::uint32_t bytes;
    SunkRecord record;
    kafka::RecordCopy copy;
  };

  kafka::DeliveryReport refuse(const Queued& queued) const;

  Options options_;
  std::deque<Queued> queued_;
  std::vector<kafka::DeliveryReport> arrived_;
  bool is_full_reported_ = false;
  bool is_dead_ = false;
};

}  // namespace shoal::sim
