// Goal: a partition that has more records goes on while nobody waits, and its entities' states are written
// once for all of them. What a durable type refuses comes to the dead-letter topic.
// Method: a lane that is run by hand, two partitions of two records at a time, and a log that is looked into.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"
#include "tests/unit/host/engine/memory_records.hpp"

namespace shoal::engine::durable_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::UnorderedElementsAre;

std::string add(int by, const std::string& then = "") {
  return "{\"by\":" + std::to_string(by) + (then.empty() ? "}" : ",\"then\":\"" + then + "\"}");
}

class LaneBatchesTest : public testing::Test {
 protected:
  LaneBatchesTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {}));
    alerts_.mood = AlertSink::Mood::never_reports;
    alerts_.on_report = [this](const kafka::DeliveryReport& report) { lane_->put(std::span(&report, 1)); };
    start({{"alert-topic", {}}, {"letters", {}}});
  }
  ~LaneBatchesTest() override { stop(); }

  void start(std::vector<Output> outputs) {
    Lane::Options options;
    options.outputs = std::move(outputs);
    options.sinks = {"alerts"};
    options.producer = &alerts_;
    options.dead_letters = &shown_letters_;
    options.clock = clock_by_hand(now_ns_);
    options.turn_limit.bytes_max = 1024 * 1024;
    options.on_issue = [this](const PartitionEvent& issue) { issue_ = issue.reason; };
    options.make_reader = [this](const SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
      return std::unique_ptr<kafka::PartitionReader>(
          std::make_unique<Records>(bodies_, [this](std::int32_t partition) {
            taken_.push_back(partition);
            if (on_take_) on_take_();
          }));
    };
    lane_ = make_lane(std::move(options));
    lane_->use_log(std::make_unique<MemoryLog>(journal_, lane_->waker()));
    lane_->connect({lane_.get()});
    TypePlan type;
    type.placement = std::make_shared<Placement>(shard_count, place_);
    type.type = registry_.find_type(type_);
    type.policy = policy_of(!is_durable_         ? Durability::none
                            : type_ == "account" ? Durability::events
                                                 : Durability::state);
    type.counters = std::make_shared<TypeCounters>();
    lane_->open_type(type);
  }
  void stop() {
    lane_->drain();
    while (lane_->run_once()) continue;
  }

  SourcePlan open_source() {
    SourcePlan source;
    source.type = registry_.find_type(type_)->number;
    source.message = modules::message_number("add");
    for (const auto& [partition, all] : bodies_) {
      source.partitions.push_back(
          {"topic", Partition{partition}, Offset{0}, dead_letters_, std::make_shared<PartitionCounters>()});
    }
    EXPECT_TRUE(lane_->open_source(source));
    return source;
  }

  // Reads them until there are no more.
  void run(Bodies bodies) {
    bodies_ = std::move(bodies);
    std::size_t count = 0;
    for (const auto& [partition, all] : bodies_) count += all.size();
    const SourcePlan source = open_source();
    const auto is_done = [&] {
      std::uint64_t ended = 0;
      for (const PartitionPlan& partition : source.partitions)
        ended += partition.counters->done + partition.counters->dead_letters;
      return ended == count;
    };
    for (int round = 0; round < 1'000 && !is_done(); ++round) lane_->run_once();
    EXPECT_TRUE(is_done());
  }

  void send_to_shard_2(std::string_view name, std::string body, OnReply on_reply = {}) {
    Message message;
    message.shard = ShardId{2};
    message.id = "a2";
    message.type = registry_.find_type("register")->number;
    message.message = modules::message_number(name);
    message.body = std::move(body);
    message.deadline = Clock::time_point::max();
    message.on_reply = std::move(on_reply);
    auto message_batch = std::make_unique<MessageBatch>();
    engine::add(*message_batch, message);
    EXPECT_TRUE(lane_->put(message_batch));
  }

  std::uint64_t records_of(std::uint32_t shard) {
    return journal_.records_of({journal::type_number("register"), ShardId{shard}});
  }
  std::string state_of(const std::string& id) {
    const ShardId shard{partition_of(to_bytes(std::string_view(id)), shard_count)};
    const auto state = lane_->find_shard(journal::type_number(type_), shard)->describe(id);
    return state ? state.value() : state.error().message;
  }

  std::string type_ = "register";
  PartitionOf place_ = partition_of;
  std::string issue_;  // the last one
  bool is_durable_ = true;
  Bodies bodies_;
  std::vector<std::int32_t> taken_;  // partitions, in the order in which something was taken of them
  std::function<void()> on_take_;
  std::optional<OutputIndex> dead_letters_;
  std::int64_t now_ns_ = 0;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  MemoryJournal journal_;
  AlertSink alerts_;
  DeadLetterLog shown_letters_{1};
  std::unique_ptr<Lane> lane_;
};

const std::vector<std::string> six_times_one(6, add(1));

TEST_F(LaneBatchesTest, APartitionGoesOnAndWritesAStateOnce) {
  run({{0, six_times_one}, {1, six_times_one}});
  EXPECT_THAT(taken_, ElementsAre(0, 0, 0, 1, 1, 1));
  EXPECT_EQ(records_of(0), 1U);
  EXPECT_EQ(records_of(1), 1U);
}

TEST_F(LaneBatchesTest, ItGivesWayToAMessage) {
  on_take_ = [this] {
    if (taken_.size() == 2) send_to_shard_2("look", "{}");
  };
  run({{0, six_times_one}, {1, six_times_one}});
  EXPECT_THAT(taken_, ElementsAre(0, 0, 1, 1, 1, 0));
}

TEST_F(LaneBatchesTest, TheOutputsOfItsBatchesShareOneCommit) {
  run({{0, std::vector<std::string>(4, add(1, "alert"))}, {1, six_times_one}});
  EXPECT_THAT(taken_, ElementsAre(0, 0, 1, 1, 1));
  EXPECT_EQ(records_of(0), 1U);
}

TEST_F(LaneBatchesTest, ItGivesWayToACallersReplyThatWaitsForTheLog) {
  journal_.holds = true;
  on_take_ = [this] {
    if (taken_.size() == 1) send_to_shard_2("add", add(1), [](const Result<Reply>&) {});
    if (taken_.size() == 6) journal_.let_count();
  };
  run({{0, six_times_one}, {1, six_times_one}});
  EXPECT_THAT(taken_, ElementsAre(0, 1, 0, 1, 0, 1));
}

TEST_F(LaneBatchesTest, NothingIsTakenWhileTheLogHasNoCapacity) {
  on_take_ = [this] {
    EXPECT_EQ(journal_.checks_without_capacity, 0);
    if (taken_.size() == 2) journal_.checks_without_capacity = 50;
  };
  run({{0, six_times_one}, {1, six_times_one}});
  EXPECT_EQ(journal_.checks_without_capacity, 0);
  EXPECT_THAT(taken_, ElementsAre(0, 0, 1, 1, 1, 0));
}

TEST_F(LaneBatchesTest, ItGivesWayAfterAWhile) {
  on_take_ = [this] { now_ns_ += 5'000'000; };
  run({{0, six_times_one}, {1, six_times_one}});
  EXPECT_THAT(taken_, ElementsAre(0, 0, 1, 1, 0, 1));
}

// Partition 2 has records for "a1", whose shard is 1. None of them has its turn, and all are still to be
// read.
TEST_F(LaneBatchesTest, ARecordThatBelongsElsewhereHoldsItsPartition) {
  bodies_ = {{1, six_times_one}, {2, six_times_one}};
  const SourcePlan source = open_source();
  for (int round = 0; round < 1'000; ++round) lane_->run_once();
  EXPECT_EQ(source.partitions[0].counters->done, 6U);
  const PartitionCounters& held = *source.partitions[1].counters;
  EXPECT_EQ(held.in + held.done + held.dead_letters, 0U);
  EXPECT_EQ(held.position, 0);
  EXPECT_EQ(held.next_commit, 0);
  EXPECT_THAT(issue_, HasSubstr("the key belongs to partition 1 of 4"));
}

// Whoever asked for them would come to other shards, and find nobody.
TEST_F(LaneBatchesTest, AShardWhoseEntitiesBelongElsewhereStaysClosed) {
  run({{0, {add(1)}}});
  stop();
  place_ = [](shoal_bytes, std::uint32_t) { return 3U; };
  start({{"alert-topic", {}}, {"letters", {}}});
  open_source();
  for (int round = 0; round < 1'000; ++round) lane_->run_once();
  EXPECT_EQ(lane_->counters().shards_closed, 1U);
  EXPECT_THAT(issue_,
              HasSubstr("this shard holds the state of entity a0, but the key belongs to partition 3 of 4"));
}

// The states take fewer bytes, and more, than the ones before them.
TEST_F(LaneBatchesTest, ATurnThatFailsFindsTheLastStateOfItsBatch) {
  run({{0, {add(5), add(1'000'000), add(-999'999), add(100, "fail"), add(1)}},
       {1, {add(5), add(1'000'000), add(100, "fail"), add(1)}}});
  EXPECT_EQ(state_of("a0"), R"({"sum":7,"changes":4,"filling":""})");
  EXPECT_EQ(state_of("a1"), R"({"sum":1000006,"changes":3,"filling":""})");
}

// The log has the second one, whose record has finished with that. The first one is more than it can hold.
TEST_F(LaneBatchesTest, DeadLettersOfAnySizeCome) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::takes;
  const std::string large(1'000'000, 'x');
  run({{0, {large, "y", add(1)}}});
  EXPECT_THAT(alerts_.taken(), ElementsAre("1-0 " + large, "ab01000000000000/register/0/2/0 y"));
  EXPECT_EQ(state_of("a0"), R"({"sum":1,"changes":1,"filling":""})");
}

// A zero byte and the id of a schema stand before the value.
TEST_F(LaneBatchesTest, TheDeadLetterOfAFramedValueNamesTheFormatToSet) {
  run({{0, {std::string("\0\0\0\0\7", 5) + add(1), add(1)}}});
  const DeadLetterLog::Page shown = shown_letters_.read({}, 10);
  ASSERT_EQ(shown.entries.size(), 1U);
  EXPECT_THAT(shown.entries[0].detail, HasSubstr("set format = \"registry\""));
}

// Though its first turn makes the entity, and its last one sends something.
TEST_F(LaneBatchesTest, ATurnMayRefuseALargeRecordAndStop) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::takes;
  const std::string large(800'000, ' ');
  const std::string refused = add(777, "refuse and stop") + large;
  const std::string refused_quietly = add(0, "refuse") + large;
  run({{0, {refused}}, {1, {refused_quietly, add(1)}}});
  EXPECT_THAT(alerts_.taken(), UnorderedElementsAre("ab01000000000000/register/0/1/0 " + refused,
                                                    "ab01000000000000/register/0/2/0 " +
                                                        std::string(R"({"sum":777,"changes":1})"),
                                                    "ab01000000000000/register/1/1/0 " + refused_quietly));
  EXPECT_EQ(state_of("a1"), R"({"sum":1,"changes":2,"filling":""})");
}

// Nothing follows that would record that their records have had their turns. What is sent again has its id.
TEST_F(LaneBatchesTest, DeadLettersAreNoOthersAfterARestart) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::takes;
  for (const char* type : {"register", "account"}) {
    stop();
    type_ = type;
    start({{"alert-topic", {}}, {"letters", {}}});
    run({{0, {add(1), add(1, "refuse"), "y", add(1, "refuse and grow")}}});
    const std::vector<std::string> taken = alerts_.taken();
    const std::set<std::string> letters(taken.begin(), taken.end());
    stop();
    start({{"alert-topic", {}}, {"letters", {}}});
    open_source();
    for (int round = 0; round < 200; ++round) lane_->run_once();
    for (const std::string& letter : alerts_.taken()) EXPECT_TRUE(letters.contains(letter)) << letter;
  }
  EXPECT_GE(alerts_.taken().size(), 6U);
}

TEST_F(LaneBatchesTest, ADeadLetterThatIsNotTakenStaysWithItsShard) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::reports_refusals;
  run({{0, {"y"}}});
  const auto shows = [this](const std::string& text) {
    for (int round = 0; round < 1'000; ++round) {
      lane_->run_once();
      if (lane_->counters().refused.text().find(text) != std::string::npos) return true;
    }
    return false;
  };
  EXPECT_TRUE(shows("the first to sink 'dead-letters:letters', topic letters: told to; fix the cause"));
  stop();
  start({{"alert-topic", {}}});
  EXPECT_TRUE(shows("no such sink is configured; set it as the dead_letter_topic of a source or a type"));
  stop();
  alerts_.mood = AlertSink::Mood::takes;
  start({{"alert-topic", {}}});
  EXPECT_TRUE(shows("no such sink is configured"));
  lane_->follow_outputs({{"alerts"}, {{"alert-topic", {}}, {"letters", {}}}, {}});
  for (int round = 0; round < 1'000 && alerts_.taken().empty(); ++round) lane_->run_once();
  EXPECT_THAT(alerts_.taken(), ElementsAre("ab01000000000000/register/0/1/0 y"));
}

// Its partition goes on, and its record is not committed before.
TEST_F(LaneBatchesTest, WithoutALogTheLaneKeepsWhatIsNotTaken) {
  stop();
  is_durable_ = false;
  dead_letters_ = 1;
  start({{"alert-topic", {}}, {"letters", {}}});
  alerts_.mood = AlertSink::Mood::reports_refusals;
  bodies_ = {{0, {"y", add(1)}}};
  const SourcePlan source = open_source();
  const PartitionCounters& counters = *source.partitions[0].counters;
  const auto becomes = [this](const auto& is_so) {
    for (int round = 0; round < 1'000 && !is_so(); ++round) lane_->run_once();
    return is_so();
  };
  const auto shown = [this] { return lane_->counters().retained_letters.text(); };
  EXPECT_TRUE(becomes([&] { return !shown().empty(); }));
  EXPECT_EQ(shown(),
            "topic letters rejects dead letters (1 waiting): told to; fix the cause: they are retried "
            "automatically");
  EXPECT_EQ(counters.done, 1U);
  EXPECT_EQ(counters.next_commit, 0);
  alerts_.mood = AlertSink::Mood::takes;
  EXPECT_TRUE(becomes([&] { return counters.dead_letters == 1 && shown().empty(); }));
  EXPECT_EQ(counters.next_commit, 2);
  EXPECT_THAT(alerts_.taken(), ElementsAre(testing::EndsWith(" y")));
}

// The log has the first one, the lane the second, which exceeds the limit for a turn.
TEST_F(LaneBatchesTest, ADeadLetterThatIsTooLargeIsCut) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::takes;
  alerts_.value_bytes_max = 30'000;
  run({{0, {std::string(100'000, 'x'), std::string(1'000'000, 'y'), add(1)}}});
  for (int round = 0; round < 1'000 && alerts_.taken().size() < 2; ++round) lane_->run_once();
  EXPECT_THAT(alerts_.taken(),
              UnorderedElementsAre("ab01000000000000/register/0/1/0 " + std::string(25'000, 'x'),
                                   "2-0 " + std::string(15'625, 'y')));
  EXPECT_TRUE(lane_->counters().refused.text().empty());
}

TEST_F(LaneBatchesTest, AGracefulStopLeavesNothingToBeSentAgain) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::takes;
  run({{0, {add(1, "alert"), "y"}}});
  EXPECT_EQ(alerts_.taken().size(), 2U);
  stop();
  start({{"alert-topic", {}}, {"letters", {}}});
  for (int round = 0; round < 1'000; ++round) lane_->run_once();
  EXPECT_EQ(alerts_.taken().size(), 2U);
}

// The lane ends while a shard's log is being read.
TEST_F(LaneBatchesTest, AStopBeforeAShardIsOpenLosesNothing) {
  dead_letters_ = 1;
  alerts_.mood = AlertSink::Mood::reports_refusals;
  run({{0, {"y"}}});
  stop();
  journal_.late = {journal::type_number("register"), ShardId{0}};
  start({{"alert-topic", {}}, {"letters", {}}});
  for (int round = 0; round < 1'000; ++round) lane_->run_once();
  stop();
  journal_.late.reset();
  alerts_.mood = AlertSink::Mood::takes;
  start({{"alert-topic", {}}, {"letters", {}}});
  for (int round = 0; round < 1'000 && alerts_.taken().empty(); ++round) lane_->run_once();
  EXPECT_EQ(alerts_.taken().size(), 1U);
}

// A dead letter that is only reported leaves nothing for the log; nor does anything come behind it.
TEST_F(LaneBatchesTest, ARecordThatLeftNothingIsAppendedAtAGracefulStop) {
  run({{0, {"x", "y"}}});
  stop();
  start({{"alert-topic", {}}});
  const SourcePlan source = open_source();
  for (int round = 0; round < 1'000; ++round) lane_->run_once();
  EXPECT_EQ(source.partitions[0].counters->dead_letters, 0U);
}

TEST_F(LaneBatchesTest, ARecordThatLeftNothingIsAppendedAfterAMinute) {
  run({{0, {"x", "y"}}});
  const std::uint64_t before = records_of(0);
  const auto run_for = [this](std::int64_t seconds) {
    for (const std::int64_t until = now_ns_ + seconds * 1'000'000'000; now_ns_ < until;) lane_->run_once();
  };
  run_for(55);
  EXPECT_EQ(records_of(0), before);
  run_for(10);
  EXPECT_EQ(records_of(0), before + 1);
  run_for(200);
  EXPECT_EQ(records_of(0), before + 1);
}

// The last record is what the topic is known by. Its bytes have gone when the log is told of it.
TEST_F(LaneBatchesTest, TheLogKnowsTheLastRecord) {
  run({{0, {add(1), add(2), add(3)}}});
  const std::lock_guard lock(journal_.mutex);
  journal::RecordDecoder decoder;
  const auto& records = journal_.logs[{journal::type_number("register"), ShardId{0}}].records;
  const auto record = decoder.decode(records.front());
  ASSERT_TRUE(record);
  const auto& states = std::get<journal::States>(record.value()->body);
  ASSERT_EQ(states.effects.sources.size(), 2U);
  EXPECT_EQ(states.effects.sources[1].offset, -1) << "and where the partition begins";
  shoal_record last{};
  last.key = to_bytes(std::string_view("a0"));
  last.value = to_bytes(std::string_view(bodies_[0].back()));
  EXPECT_EQ(states.effects.sources[0].offset, 2);
  EXPECT_EQ(states.effects.sources[0].crc, record_crc(last));
}

}  // namespace
}  // namespace shoal::engine::durable_test
