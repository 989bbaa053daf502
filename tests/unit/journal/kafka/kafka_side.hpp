#pragma once
// KafkaSide: one lane's Kafka log on a topic in memory, and all that the log has told it.

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "journal/kafka/kafka_log.hpp"
#include "journal/record_codec.hpp"
#include "tests/sim/journal/kafka_memory.hpp"

namespace shoal::journal::kafka_side {

inline constexpr std::uint32_t test_lease_ms = 2'000;

// As fast as it can be.
class NoChance final : public sim::Chance {
 public:
  std::uint64_t below(std::uint64_t end) override { return end - 1; }
};

class KafkaSide final : public LogListener {
 public:
  KafkaSide(sim::MemoryKafka& kafka, std::uint64_t owner) {
    auto memory = std::make_unique<sim::MemoryClient>(kafka, chance_, false);
    client = memory.get();
    KafkaLogOptions options;
    options.owner = OwnerId(owner);
    options.random = [next = owner * 100]() mutable { return ++next; };
    options.journal_of = [this](const std::string&) { return journal; };
    options.watch = [this](WatchedShard wanted) {
      watched.push_back(wanted.type);
      KafkaWatch made = std::make_shared<const WatchedShard>(std::move(wanted));
      last_watch = made;
      return made;
    };
    options.on_foreign = [this](const std::string&, ShardId, Offset offset) {
      foreign.push_back(offset.value);
    };
    options.ends = [this] { return std::exchange(seen_ends, nullptr); };
    options.are_ends_current = [this] { return are_ends_current; };
    options.record_bytes_max = 400;
    options.append_bytes_max = 2'000;
    options.chunk_bytes = 300;
    options.scanned_bytes_max = 1;
    options.chunks_out_max = 2;
    options.wake = [this] { ++wakes; };
    log = std::make_unique<KafkaLog>(std::move(memory), std::move(options));
  }

  void claimed(const Claimed& outcome) override { claims.push_back(outcome); }
  void claim_refused(const ClaimRefused& outcome) override { refusals.push_back(outcome); }
  void committed(const Committed& outcome) override { through = outcome.through; }
  void failed(const Failed& outcome) override { failures.push_back(outcome); }
  void read_chunk(const ReadChunk& chunk) override {
    std::string_view rest = chunk.bytes;
    while (const auto record = take_record(rest)) sequences.push_back(header_of(*record)->sequence.value);
    if (gives_back) return log->give_back(chunk);
    retained.push_back(chunk);
  }
  void read_end(const ReadEnd& outcome) override { ends.push_back(outcome.records); }
  void shard_closed(LogShard which) override { closed.push_back(which); }
  void disk_full(const std::string& message) override { full.push_back(message); }
  void disk_has_space() override { ++capacity; }

  // Until nothing more comes; all lands.
  void settle() {
    while (log->poll(*this) || land()) {
    }
  }
  bool land() const {
    for (std::uint32_t partition = 0; partition < partition_count; ++partition) {
      if (client->land(partition, sim::Landing::acknowledged)) return true;
    }
    return false;
  }
  void poll() {
    while (log->poll(*this)) {
    }
  }
  void claim(std::optional<Decision> decision = std::nullopt, std::uint32_t lease_ms = test_lease_ms) {
    log->claim({"list", ShardId(0), decision, lease_ms});
    settle();
  }
  Sequence append(std::size_t bytes = 10) {
    const std::string text(bytes, 'x');
    const std::array events{Event{0, 1, text}};
    TurnRecord turn;
    turn.entity = "e";
    turn.events = events;
    return log->append(shard, turn);
  }
  void append_and_commit(int times) {
    for (int i = 0; i < times; ++i) {
      append(100);
      log->submit();
      settle();
    }
  }
  void see_end(std::int64_t end) {
    seen_ends = std::make_shared<const KafkaEnds>(KafkaEnds{{shard, Offset(end)}});
  }
  void checkpoint() {
    const Sequence begin = log->append(shard, CheckpointBegin{});
    log->append(shard, CheckpointEnd{begin});
    log->submit();
  }

  const LogShard shard{type_number("list"), ShardId(0)};
  std::optional<JournalId> journal = JournalId{1};
  NoChance chance_;
  sim::MemoryClient* client = nullptr;
  std::unique_ptr<KafkaLog> log;
  std::uint32_t partition_count = 1;
  bool gives_back = true;
  bool are_ends_current = false;
  int wakes = 0;
  std::vector<Claimed> claims;
  std::vector<ClaimRefused> refusals;
  Sequence through;
  std::vector<Failed> failures;
  std::vector<std::uint64_t> sequences;
  std::vector<ReadChunk> retained;
  std::vector<std::uint64_t> ends;
  std::vector<LogShard> closed;
  std::vector<std::string> full;
  int capacity = 0;
  std::vector<std::string> watched;
  std::weak_ptr<const WatchedShard> last_watch;
  std::vector<std::int64_t> foreign;
  std::shared_ptr<const KafkaEnds> seen_ends;
};

}  // namespace shoal::journal::kafka_side
