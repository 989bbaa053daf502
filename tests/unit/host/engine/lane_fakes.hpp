#pragma once
// Fakes for the parts of a lane: a clock, a producer, a consumer and a log that do what the test says, and an
// entity type that is part of the test. No thread runs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/inputs/settler.hpp"
#include "host/engine/shards/durable_shards.hpp"
#include "tests/unit/host/engine/memory_log.hpp"

namespace shoal::engine {

using Lines = std::vector<std::string>;

struct FakeProducer final : kafka::RecordSender {
  kafka::SendResult send(LaneIndex, std::uint64_t tag, kafka::SinkTopic, shoal_bytes, shoal_bytes value,
                         std::span<const shoal_header>, std::int64_t) override;

  kafka::SendStatus status = kafka::SendStatus::sent;
  Lines values;
  std::vector<std::int64_t> timestamps_ms;
  std::vector<kafka::DeliveryReport> reports;  // that nobody has got yet
};

// The transactional producer, for a type with exactly-once output. The test adds the events.
struct FakeTransactions final : TransactionPort {
  void open(EmitStream opened) override { streams.push_back(opened.id); }
  void producer_logged(const EmitStreamId&, const std::string&) override {}
  void ownership_proven(const EmitStreamId&) override { ++proofs; }
  void submit(const EmitStreamId&, std::shared_ptr<const EmitBatch> batch) override {
    submitted = batch->sequences.back();
  }
  void resubmit(const EmitStreamId&, std::vector<std::shared_ptr<const EmitBatch>>) override {}
  void expedite(const EmitStreamId&) override {}
  void close(const EmitStreamId&) override {}
  std::vector<TransactionEvent> take_events(LaneIndex) override { return std::exchange(events, {}); }
  std::int64_t next_transaction_ns() const override { return 0; }

  std::vector<EmitStreamId> streams;  // in the order in which they were opened
  std::vector<TransactionEvent> events;
  journal::Sequence submitted{};  // the last log record with emits
  int proofs = 0;
};

// One partition, and its group.
struct FakeTopic {
  std::unique_ptr<kafka::PartitionReader> make_consumer();

  std::deque<std::string> values;
  std::deque<std::string> keys;             // by offset; further records have "a0"
  std::vector<std::int64_t> timestamps_ms;  // by offset; further records have 0, and cannot be joined
  std::size_t fetched = SIZE_MAX;           // the records from this offset on are lag that has not arrived
  bool is_suspended = false;
  bool is_wanted = false;  // somebody has asked for its records while it was suspended
  bool is_assigned = false;
  bool commits_fail = false;
  std::int64_t committed = -1;
};

// The context of a lane with fakes behind it, and the parts on which the others stand. The type "fake" has
// two shards; the last digit of an id says which. An entity counts its messages, and does what their bodies
// say: emit, reply, refuse, stash (until unstash), timer, remind (both in 10 ms), tell (the entity "b1"),
// fail, "ask BODY" and "forward BODY" (to "b1"), token, answer (to the token), "flood ID" (tells 400 KiB),
// "request ID" (tells "b1" with that request id), "type NAME" (tells "b1" of that type).
// Its `on_reply` emits, or fails if the body it asked with was "refuse".
class LanePartTest : public testing::Test {
 protected:
  LanePartTest();
  ~LanePartTest() override;

  LaneType& add_type(const TypePolicy& policy = {}, std::shared_ptr<BlockingPool> pool = nullptr);
  // Adds the type and both shards. Durable ones have asked for their logs.
  void add_shards(const TypePolicy& policy = {});
  // The same with durability `state`; the shards have their logs.
  void open_durable(TypePolicy policy = {});
  Shard& shard(std::uint32_t number = 0) const { return *ctx_.shards.find(type_, ShardId{number}); }

  // The source of `topic_`, for shard 0.
  SourcePlan source_plan() const;
  // Opens it with these records.
  void feed(const Lines& values);
  LanePartition& partition() const { return *sources_.readers().front()->partitions().front(); }
  // Both put a message into the inbox. An ask has a second, and its answer comes into `answers_`.
  void tell(const std::string& id, const std::string& body, OnReply on_reply = {},
            const std::string& key = "");
  void ask(const std::string& id, const std::string& body, const std::string& key = "");

  void pass_ms(std::int64_t ms) { now_ns_ += ms * ns_per_ms; }
  // Takes in all that the log has to say.
  void poll_log();
  // Kafka acknowledges all that was sent.
  void acknowledge();

  std::int64_t now_ns_ = 1'000 * ns_per_ms;
  std::int64_t ns_per_clock_read_ = 0;  // the clock moves so much whenever it is read
  Lines turns_;                         // "ID BODY", or "ID on_timer" and the like
  Lines answers_;
  std::int64_t ns_per_turn_ = 0;  // the clock moves so much for each entry of `turns_` that is of "a0"
  std::vector<PartitionEvent> issues_;
  FakeProducer producer_;
  FakeTransactions transaction_port_;
  FakeTopic topic_;
  std::map<SourceIndex, FakeTopic> other_topics_;  // for the sources from index 1 on
  DeadLetterLog dead_letter_log_{1};
  MemoryJournal journal_;
  shoal_entity_type table_;
  const TypeNumber type_ = journal::type_number("fake");
  const std::shared_ptr<PartitionCounters> counters_ = std::make_shared<PartitionCounters>();

  std::size_t timed_turns_ = 0;  // the entries of `turns_` that have moved the clock

  LaneContext ctx_{options()};
  Outflow outflow_{ctx_};
  LaneSources sources_{ctx_};
  RecordRun records_{ctx_, outflow_, sources_};
  ReliableTells tells_{ctx_, outflow_};
  MessageRun messages_{ctx_, outflow_, tells_, [] {}};
  Settler settler_{ctx_, outflow_, records_, messages_, tells_};
  ReadAheads read_aheads_{ctx_};
  DurableShards durable_{ctx_, outflow_, sources_, records_, messages_, read_aheads_};

 private:
  LaneOptions options();
};

}  // namespace shoal::engine
