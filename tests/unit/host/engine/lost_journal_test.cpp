// Goal: a durable shard whose log does not know a partition of which records have finished reads nothing of
// it, at every start, until it is told to; with an empty log its entities answer nothing either. Method: a
// lane that is run by hand, on a log in memory that is emptied between starts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"
#include "tests/unit/host/engine/memory_records.hpp"

namespace shoal::engine::durable_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* reason = "the group has read it";

class LostJournalTest : public testing::Test {
 protected:
  LostJournalTest() { EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {})); }

  // A host that reads partition 0 of a topic as long as anything comes of it.
  void start(const std::string& topic, Offset from, const char* lost_reason) {
    issues_.clear();
    Lane::Options options;
    options.outputs.emplace_back();
    options.clock = clock_by_hand(now_ns_);
    options.make_reader = [this](const SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
      return std::unique_ptr<kafka::PartitionReader>(std::make_unique<Records>(bodies_, [](std::int32_t) {}));
    };
    options.on_issue = [this](const PartitionEvent& issue) { issues_.push_back(issue.reason); };
    lane_ = make_lane(std::move(options));
    lane_->use_log(std::make_unique<MemoryLog>(journal_, lane_->waker()));
    lane_->connect({lane_.get()});
    TypePlan type;
    type.placement = std::make_shared<Placement>(1, partition_of);
    type.type = registry_.find_type("register");
    type.policy = policy_of(Durability::state);
    type.counters = std::make_shared<TypeCounters>();
    lane_->open_type(type);
    SourcePlan source;
    source.type = type.type->number;
    source.message = modules::message_number("add");
    source.partitions.push_back({topic, Partition{0}, from, {}, std::make_shared<PartitionCounters>()});
    source.partitions.back().lost_reason = lost_reason;
    EXPECT_TRUE(lane_->open_source(source));
    for (int round = 0; round < 1'000; ++round) lane_->run_once();
  }
  void stop() {
    lane_->drain();
    while (lane_->run_once()) continue;
  }

  std::string query() {
    std::string answer = "nothing";
    Message query;
    query.id = "a0";
    query.type = registry_.find_type("register")->number;
    query.message = modules::message_number("look");
    query.body = "{}";
    query.deadline = Clock::time_point::max();
    query.on_reply = [&answer](Result<Reply> reply) {
      answer = reply ? reply.value().body : reply.error().message;
    };
    auto message_batch = std::make_unique<MessageBatch>();
    engine::add(*message_batch, query);
    EXPECT_TRUE(lane_->put(message_batch));
    for (int round = 0; round < 1'000; ++round) lane_->run_once();
    return answer;
  }

  Bodies bodies_{{0, std::vector<std::string>(6, R"({"by":1})")}};
  std::vector<std::string> issues_;
  std::int64_t now_ns_ = 0;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  MemoryJournal journal_;
  std::unique_ptr<Lane> lane_;
};

TEST_F(LostJournalTest, AnEmptyLogHoldsAtEveryStartUntilItIsToldToGoOn) {
  for (int times = 0; times < 3; ++times) {
    start("topic", Offset{4}, reason);
    EXPECT_THAT(issues_, ElementsAre(reason));
    EXPECT_THAT(query(), HasSubstr("that log is lost"));
    stop();
  }
  start("topic", Offset{4}, "");
  EXPECT_THAT(query(), HasSubstr("\"sum\":2"));
  stop();
  start("topic", Offset{4}, reason);
  EXPECT_THAT(issues_, IsEmpty()) << "the log knows it now";
  EXPECT_THAT(query(), HasSubstr("\"sum\":2"));
  stop();
}

// Nothing of it has come while it was read, so that only its beginning is known.
TEST_F(LostJournalTest, APartitionWithoutNewRecordsIsKnownToo) {
  start("topic", Offset{6}, "");
  stop();
  start("topic", Offset{0}, reason);
  EXPECT_THAT(issues_, IsEmpty());
  EXPECT_THAT(query(), HasSubstr("\"sum\":0"));
  stop();
}

TEST_F(LostJournalTest, ALogThatLacksOnePartitionHoldsThatOneAlone) {
  start("topic", Offset{0}, "");
  stop();
  start("another", Offset{4}, reason);
  EXPECT_THAT(issues_, ElementsAre(reason));
  EXPECT_THAT(query(), HasSubstr("\"sum\":6"));
  stop();
}

}  // namespace
}  // namespace shoal::engine::durable_test
