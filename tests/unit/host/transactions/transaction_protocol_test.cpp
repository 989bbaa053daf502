// Goal: the protocol takes its steps in the safe order, keeps its interval and size, isolates a refused emit,
// and keeps emits until they are readable. Method: the test plays both the lane and Kafka. The lane simulator
// covers races and crashes.
#include "host/transactions/transaction_protocol.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/host/transactions/emit_streams.hpp"

namespace shoal::transactions {
namespace {

using journal::Sequence;
using testing::HasSubstr;
using Kind = engine::TransactionEvent::Kind;
using Marks = std::map<std::uint32_t, std::uint64_t>;  // by shard

constexpr std::int64_t interval_ns = 100'000'000;
constexpr std::int64_t second_ns = 1'000'000'000;

OutputOffsets out(std::int64_t offset) { return {{"out", {Offset{offset}}}}; }

class TransactionProtocolTest : public testing::Test {
 protected:
  // Unless a test does so itself, the brokers confirm each commit when they are asked.
  std::shared_ptr<const Request> next() {
    auto request = protocol_.next(now_ns_);
    for (; request && confirms_ && std::holds_alternative<ReadEnds>(*request);
         request = protocol_.next(now_ns_))
      complete();
    return request;
  }
  void pass_time_until_due() {
    ASSERT_TRUE(is_idle());
    now_ns_ = protocol_.due_ns().value();
  }
  // Commits a transaction, and lets the brokers confirm it.
  void commit() {
    complete();
    now_ns_ += interval_ns / 2;
    ASSERT_TRUE(std::holds_alternative<ReadEnds>(*protocol_.next(now_ns_)));
    complete();
  }
  void read_ends(std::int64_t after_ns, const Outcome& outcome) {
    now_ns_ += after_ns;
    take<ReadEnds>();
    complete(outcome);
  }
  // Shard 0 commits the log records 1 to 3, which end at offset 14 of a topic whose floor is 10.
  void commit_three() {
    confirms_ = false;
    open_two();
    protocol_.submit(stream_id(0), batch_of({1, 2, 2, 3}));
    take_transaction();
    complete({.has_begun = false, .stable = out(10)});
    take_transaction();
    complete({.written = out(14)});
  }
  template <class Wanted>
  Wanted take() {
    const auto request = next();
    if (request == nullptr) throw std::runtime_error("no request is due");
    return std::get<Wanted>(*request);
  }
  // Completes the request, and handles the events as a lane would.
  void complete(const Outcome& outcome = {}) {
    protocol_.complete(outcome, now_ns_);
    handle_events();
  }
  void handle_events() {
    for (const engine::TransactionEvent& event : protocol_.take_events(LaneIndex{0})) {
      const std::uint32_t shard = event.stream.shard.shard.value;
      if (event.kind == Kind::log_producer && logs_) protocol_.producer_logged(event.stream, event.text);
      if (event.kind == Kind::log_producer) floors_[shard] = *decode_offsets(event.floors);
      if (event.kind == Kind::prove_ownership) asked_for_proof_.push_back(shard);
      if (event.kind == Kind::committed) committed_[shard] = event.mark.value;
      if (event.kind == Kind::stalled) stalls_[shard] = event.text;
    }
  }
  void read_marks(Marks marks) {
    Outcome outcome;
    for (const auto& stream : take<ReadMarks>().streams)
      outcome.marks.emplace_back(marks[stream.shard.shard.value]);
    complete(outcome);
  }
  Marks take_transaction() {
    Marks marks;
    for (const auto& part : take<Transaction>().parts) marks[part.stream.shard.shard.value] = part.mark.value;
    return marks;
  }
  void open_two() {
    for (const std::uint32_t shard : {0U, 1U}) protocol_.open({stream_id(shard), "car", 2});
    take<InitProducer>();
    complete();
    read_marks({});
  }
  void replace_producer(const Marks& marks) {
    take<InitProducer>();
    complete();
    take<Fence>();
    complete();
    read_marks(marks);
  }
  bool is_idle() { return next() == nullptr; }

  TransactionProtocol protocol_{{.prefix = "p-",
                                 .host = "a",
                                 .interval_ns = interval_ns,
                                 .transaction_bytes = 8 * engine::EmitBatch::emit_overhead_bytes,
                                 .wake_lane = [](LaneIndex) {}}};
  std::int64_t now_ns_ = 0;
  bool logs_ = true;
  bool confirms_ = true;
  std::map<std::uint32_t, OutputOffsets> floors_;
  Marks committed_;
  std::vector<std::uint32_t> asked_for_proof_;
  std::map<std::uint32_t, std::string> stalls_;
};

TEST_F(TransactionProtocolTest, SendsOnlyAfterTheFenceTheMarkAndTheLog) {
  logs_ = false;
  protocol_.open({stream_id(0), "car", 1, {0xab}, "former", Sequence{9}});
  protocol_.submit(stream_id(0), batch_of({5, 7, 7, 9}));
  EXPECT_EQ(take<InitProducer>().transactional_id, "p-producer-a-1");
  complete();
  EXPECT_EQ(take<Fence>().transactional_id, "former");
  complete();
  EXPECT_EQ(take<ReadMarks>().place, (MarkPlace{"p-marks-ab00000000000000", "p-car"}));
  complete({.marks = {Sequence{5}}});
  EXPECT_TRUE(is_idle());
  protocol_.producer_logged(stream_id(0), "p-producer-a-1");
  const Transaction::Slice slice = take<Transaction>().parts.at(0).slices.at(0);
  EXPECT_EQ(std::pair(slice.first, slice.end), std::pair(std::size_t{1}, std::size_t{4}));
  EXPECT_EQ(committed_[0], 5U);
  commit();
  EXPECT_EQ(committed_[0], 9U);
}

TEST_F(TransactionProtocolTest, WaitsForTheIntervalUnlessAShardCloses) {
  open_two();
  protocol_.submit(stream_id(0), batch_of({1}));
  take_transaction();
  commit();
  protocol_.submit(stream_id(0), batch_of({2}));
  EXPECT_TRUE(is_idle());
  EXPECT_EQ(protocol_.due_ns(), interval_ns);
  protocol_.expedite(stream_id(0));
  EXPECT_EQ(take_transaction(), (Marks{{0, 2}}));
}

TEST_F(TransactionProtocolTest, SplitsABacklogOnlyBetweenLogRecords) {
  open_two();
  protocol_.submit(stream_id(0), batch_of({1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3}));
  EXPECT_EQ(take_transaction(), (Marks{{0, 2}}));
  complete();
  EXPECT_EQ(take_transaction(), (Marks{{0, 3}}));
}

TEST_F(TransactionProtocolTest, AMarkBeyondTheLogStallsOnlyItsShard) {
  for (const std::uint32_t shard : {0U, 1U}) {
    protocol_.open({stream_id(shard), "car", 2, {}, "", Sequence{4}});
    protocol_.submit(stream_id(shard), batch_of({5}));
  }
  take<InitProducer>();
  complete();
  read_marks({{0, 5}, {1, 4}});
  ASSERT_THAT(asked_for_proof_, testing::ElementsAre(0));
  protocol_.ownership_proven(stream_id(0));
  handle_events();
  EXPECT_THAT(stalls_[0], HasSubstr("--topic p-car:0 --reset-offsets"));
  EXPECT_EQ(take_transaction(), (Marks{{1, 5}}));
  commit();
  pass_time_until_due();
  read_marks({{0, 0}});
  EXPECT_EQ(stalls_[0], "");
  EXPECT_EQ(take_transaction(), (Marks{{0, 5}}));
}

TEST_F(TransactionProtocolTest, AFencedHostDoesNotTakeTheNextHomesMarkForARestoredJournal) {
  open_two();
  protocol_.submit(stream_id(0), batch_of({1}));
  take_transaction();
  complete({"fenced"});
  replace_producer({{0, 7}});
  EXPECT_THAT(asked_for_proof_, testing::ElementsAre(0));
  now_ns_ += 1'000 * interval_ns;
  EXPECT_TRUE(is_idle());
  EXPECT_THAT(stalls_, testing::IsEmpty());
}

TEST_F(TransactionProtocolTest, ALostMarkStallsAShardOnlyWhileItsCommitIsInDoubt) {
  open_two();
  protocol_.expedite(stream_id(0));
  protocol_.submit(stream_id(0), batch_of({1}));
  take_transaction();
  commit();
  protocol_.submit(stream_id(0), batch_of({2}));
  take_transaction();
  complete({.failure = "the transactional id has expired", .may_have_committed = false});
  replace_producer({});
  EXPECT_EQ(take_transaction(), (Marks{{0, 2}}));
  commit();
  protocol_.submit(stream_id(0), batch_of({3}));
  take_transaction();
  complete({"no answer"});
  replace_producer({{0, 1}});
  EXPECT_THAT(stalls_[0], HasSubstr("has lost the output position"));
  pass_time_until_due();
  read_marks({{0, 3}});
  EXPECT_EQ(stalls_[0], "");
  EXPECT_EQ(committed_[0], 3U);
}

TEST_F(TransactionProtocolTest, ReportsARepeatedFailureUntilACommitSucceeds) {
  open_two();
  protocol_.submit(stream_id(0), batch_of({1}));
  for (const char* stall : {"", "no right"}) {
    take_transaction();
    complete({"no right"});
    now_ns_ += interval_ns;
    replace_producer({});
    EXPECT_EQ(stalls_[0], stall);
  }
  take_transaction();
  complete();
  EXPECT_EQ(stalls_[0], "");
}

TEST_F(TransactionProtocolTest, AShardStopsAtItsRefusedEmitWhileTheOthersGoOn) {
  open_two();
  protocol_.submit(stream_id(0), batch_of({1, 2, 3}));
  protocol_.submit(stream_id(1), batch_of({1}));
  take_transaction();
  complete({.failure = "too large", .refusals = {{stream_id(0), Sequence{3}}, {stream_id(1), Sequence{1}}}});
  replace_producer({});
  EXPECT_EQ(take_transaction(), (Marks{{0, 3}}));
  complete({.failure = "too large", .refusals = {{stream_id(0), Sequence{2}}}});
  replace_producer({});
  EXPECT_EQ(take_transaction(), (Marks{{0, 1}}));
  complete();
  EXPECT_EQ(take_transaction(), (Marks{{1, 1}}));
  commit();
  pass_time_until_due();
  EXPECT_EQ(stalls_, (std::map<std::uint32_t, std::string>{{0, "too large"}}));
  EXPECT_EQ(take_transaction(), (Marks{{0, 2}}));
  complete();
  EXPECT_EQ(stalls_[0], "");
}

TEST_F(TransactionProtocolTest, LogsFloorsBeforeItSendsToANewTopic) {
  open_two();
  protocol_.submit(stream_id(0), batch_of({1}));
  take_transaction();
  logs_ = false;
  complete({.has_begun = false, .stable = out(10)});
  EXPECT_EQ(floors_[0], out(10));
  EXPECT_TRUE(is_idle());
  protocol_.producer_logged(stream_id(0), "p-producer-a-1");
  EXPECT_EQ(take_transaction(), (Marks{{0, 1}}));
}

TEST_F(TransactionProtocolTest, KeepsEmitsAndFloorsUntilTheStableOffsetHasPassed) {
  commit_three();
  read_ends(second_ns, {.stable = out(14)});
  read_ends(second_ns, {.failure = "no leader"});
  EXPECT_EQ(committed_[0], 0U);
  EXPECT_EQ(floors_[0], out(10));
  read_ends(second_ns, {.stable = out(20'000)});
  EXPECT_EQ(committed_[0], 3U);
  EXPECT_EQ(floors_[0], out(20'000));
  EXPECT_EQ(floors_[1], out(10)) << "an idle shard logs them less often";
}

TEST_F(TransactionProtocolTest, SendsOnlyTheAbortedEmitsAgainAfterTheOperatorHasEndedAHang) {
  commit_three();
  read_ends(60 * second_ns, {.stable = out(12)});
  EXPECT_THAT(stalls_[0], HasSubstr("abort --topic out --partition 0 --start-offset 12"));
  EXPECT_EQ(stalls_[1], "");
  take<InitProducer>();
  complete();
  take<Fence>();
  complete();
  read_ends(second_ns, {.stable = out(16)});
  const Search search = take<ReadMarks>().searches.at(0);
  EXPECT_EQ(search.log_name, "0000000000000000/car/0");
  EXPECT_EQ(*search.floors, out(10));
  const Found found{.readable_max = Sequence{3}, .aborted = {{Sequence{2}, 1}}};
  complete({.marks = {Sequence{3}}, .found = {{stream_id(0).shard, found}}});
  EXPECT_EQ(committed_[0], 1U);
  EXPECT_EQ(floors_[0], out(10)) << "the next owner must find the same";
  const Transaction::Part part = take<Transaction>().parts.at(0);
  ASSERT_EQ(part.slices.size(), 1U);
  EXPECT_EQ(std::pair(part.slices[0].first, part.slices[0].end), std::pair(std::size_t{2}, std::size_t{3}));
  EXPECT_EQ(part.mark, Sequence{3});
  complete({.written = out(16)});
  read_ends(second_ns, {.stable = out(18)});
  EXPECT_EQ(committed_[0], 3U);
}

TEST_F(TransactionProtocolTest, KeepsItsFloorsForAbortedEmitsAboveAMarkThatMayBeOutdated) {
  commit_three();
  protocol_.submit(stream_id(0), batch_of({4}));
  read_ends(interval_ns, {.stable = out(16)});
  take_transaction();
  complete({"no answer"});
  take<InitProducer>();
  complete();
  take<Fence>();
  complete();
  take<ReadMarks>();
  complete({.marks = {Sequence{3}}, .found = {{stream_id(0).shard, {.aborted = {{Sequence{4}, 0}}}}}});
  EXPECT_EQ(floors_[0], out(10));
  now_ns_ += interval_ns;
  EXPECT_EQ(take_transaction(), (Marks{{0, 4}}));
}

TEST_F(TransactionProtocolTest, SearchesIfTheStableOffsetHasPassedLate) {
  commit_three();
  read_ends(6 * second_ns, {.stable = out(16)});
  EXPECT_EQ(committed_[0], 0U);
  EXPECT_EQ(take<ReadMarks>().searches.size(), 1U);
}

TEST_F(TransactionProtocolTest, DoesNotWaitForRecordsThatKafkaNoLongerHas) {
  commit_three();
  now_ns_ += 6 * second_ns;
  EXPECT_TRUE(take<ReadEnds>().with_ends);
  complete({.stable = out(0), .ends = out(0)});
  read_marks({{0, 3}});
  EXPECT_EQ(committed_[0], 3U);
}

}  // namespace
}  // namespace shoal::transactions
