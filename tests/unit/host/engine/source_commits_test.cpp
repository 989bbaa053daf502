// Goal: the group has each partition's offset from the beginning on, gets it again before Kafka forgets it
// and whenever it is asked for, and moves past what ends a log and is no record. What fails again and again
// is told, and its end. In a cluster a partition begins where its log, its former home or an answer says.
// Method: a lane that is run by hand, and a reader that keeps what is committed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/engine/partitions/shard_sources.hpp"
#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

using namespace std::chrono_literals;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

using Commit = std::vector<std::int64_t>;  // by slot

// What a reader was asked for, and what it says.
struct Group {
  std::vector<Commit> commits;
  std::vector<kafka::ConsumerEvent> events;  // to be told next
  std::string failure;                       // of each commit; empty: it succeeds
  std::int64_t records = 0;                  // of each partition
};

class GroupReader final : public kafka::PartitionReader {
 public:
  explicit GroupReader(Group& group) : group_(group) {}

  Result<std::vector<kafka::PartitionSlot>> assign(std::span<const kafka::PartitionStart> starts) override {
    std::vector<kafka::PartitionSlot> slots;
    for (const kafka::PartitionStart& start : starts) {
      slots.emplace_back(static_cast<std::uint32_t>(next_.size()));
      next_.push_back(start.offset.value);
      partitions_.push_back(start.partition.value);
    }
    return slots;
  }
  Result<void> unassign(std::span<const kafka::PartitionSlot> slots) override {
    std::erase_if(group_.events,
                  [&](const auto& event) { return std::ranges::count(slots, event.slot) > 0; });
    return success();
  }
  std::size_t take(kafka::PartitionSlot slot, std::span<shoal_record> records) override {
    std::int64_t& next = next_[slot.value];
    std::size_t count = 0;
    for (; next < group_.records; ++next) {
      records[count] = {};
      records[count].size = sizeof(shoal_record);
      records[count].partition = partitions_[slot.value];
      records[count].offset = next;
      records[count].key =
          to_bytes(partitions_[slot.value] == 0 ? std::string_view("a0") : std::string_view("a1"));
      records[count++].value = to_bytes(std::string_view("{\"by\":1}"));
    }
    return count;
  }
  void release() override {}
  kafka::CommitStart commit(std::span<const kafka::CommitPosition> positions) override {
    group_.commits.emplace_back();
    for (const kafka::CommitPosition& position : positions) {
      group_.commits.back().push_back(position.next.value);
      const auto kind = group_.failure.empty() ? kafka::ConsumerEvent::Kind::committed
                                               : kafka::ConsumerEvent::Kind::commit_failed;
      group_.events.push_back({kind, position.slot, position.next, group_.failure});
    }
    return kafka::CommitStart::started;
  }
  Result<void> commit_now(std::span<const kafka::CommitPosition> positions,
                          std::chrono::milliseconds) override {
    commit(positions);
    group_.events.clear();
    if (!group_.failure.empty()) return error(ErrorCode::unavailable, group_.failure);
    return success();
  }
  void poll(std::vector<kafka::ConsumerEvent>& events) override {
    events.insert(events.end(), group_.events.begin(), group_.events.end());
    group_.events.clear();
  }
  std::optional<std::int64_t> high_watermark(kafka::PartitionSlot) const override { return group_.records; }

 private:
  Group& group_;
  std::vector<std::int64_t> next_;        // by slot
  std::vector<std::int32_t> partitions_;  // likewise
};

class SourceCommitsTest : public testing::Test {
 protected:
  SourceCommitsTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {}));
    make_lane(nullptr);
  }
  void make_lane(std::shared_ptr<Hosts> hosts) {
    Lane::Options options;
    options.hosts = std::move(hosts);
    options.host_number = 1;
    options.clock = clock_by_hand(now_ns_);
    options.make_reader = [this](const SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
      return std::unique_ptr<kafka::PartitionReader>(std::make_unique<GroupReader>(group_));
    };
    options.on_issue = [this](const PartitionEvent& issue) { issues_.push_back(issue); };
    lane_ = engine::make_lane(std::move(options));
    lane_->use_log(std::make_unique<MemoryLog>(journal_, lane_->waker()));
    lane_->connect({lane_.get()});
  }
  ~SourceCommitsTest() override { stop(); }
  void stop() {
    lane_->drain();
    while (lane_->run_once()) continue;
  }

  // Gives a source of it without partitions.
  SourcePlan open_type(Durability durability) {
    TypePlan type;
    type.placement = std::make_shared<Placement>(shard_count, partition_of);
    type.type = registry_.find_type("register");
    type.policy.durability = durability;
    lane_->open_type(type);
    SourcePlan source;
    source.type = type_ = type.type->number;
    source.message = modules::message_number("add");
    return source;
  }
  // Two partitions that the group knows up to 5 and not at all.
  void open_source(Durability durability) {
    SourcePlan source = open_type(durability);
    for (const auto& counters : counters_) {
      const Partition partition{static_cast<std::int32_t>(source.partitions.size())};
      source.partitions.push_back({"topic", partition, Offset{partition.value == 0 ? 5 : 0}, {}, counters});
    }
    counters_[0]->committed = 5;
    EXPECT_TRUE(lane_->open_source(source));
  }
  // Partition 0 comes with its shard, as in a cluster.
  void arrive(std::string handover = "") {
    for (const SourcePlan& plan : feeds_.arrive(type_, ShardId{0}, std::move(handover)))
      EXPECT_TRUE(lane_->open_source(plan));
    run(5s);
  }
  void follow_shards(Durability durability) {
    SourcePlan source = open_type(durability);
    source.partitions.push_back({"topic", Partition{0}, Offset{1}, {}, counters_[0]});
    feeds_.add(type_, ShardId{0}, source);
    arrive();
  }
  // The shard closes, and opens again without its partition. Gives its handover.
  std::string leave() {
    std::string handover = "not closed";
    lane_->close_shard(type_, ShardId{0}, 1s,
                       [&](const ClosedShard& closed) { handover = handover_of(closed.sources); });
    run(5s);
    lane_->open_shard(type_, ShardId{0});
    return handover;
  }
  void answer(const PartitionEvent& question, Offset start, std::string lost_reason = "") {
    EXPECT_EQ(question.kind, PartitionEvent::Kind::start_wanted);
    lane_->begin_partition({question.source, question.assignment_id, start, std::move(lost_reason)});
    run(5s);
  }
  // Most of the time passes at once.
  void run(std::chrono::nanoseconds time) {
    const std::int64_t end_ns = now_ns_ + time.count();
    now_ns_ = std::max(now_ns_, end_ns - std::chrono::nanoseconds(5s).count());
    while (now_ns_ < end_ns) lane_->run_once();
  }
  Commit committed() const { return {counters_[0]->committed, counters_[1]->committed}; }
  void with_source(const std::function<void(SourceReader&)>& act) { lane_->with_source({}, act); }

  Group group_;
  TypeNumber type_;
  ShardSources feeds_;
  std::vector<PartitionEvent> issues_;
  std::vector<std::shared_ptr<PartitionCounters>> counters_{std::make_shared<PartitionCounters>(),
                                                            std::make_shared<PartitionCounters>()};
  std::int64_t now_ns_ = 0;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  MemoryJournal journal_;
  std::unique_ptr<Lane> lane_;
};

TEST_F(SourceCommitsTest, OffsetsThatDoNotChangeAreCommittedEachHour) {
  open_source(Durability::none);
  run(1s);
  EXPECT_THAT(group_.commits, ElementsAre(Commit{5, 0})) << "at first, though nothing has come";
  run(59min);
  EXPECT_THAT(group_.commits, SizeIs(1));
  run(5min);
  EXPECT_THAT(group_.commits, ElementsAre(Commit{5, 0}, Commit{5, 0}));
  run(1h);
  run(1h);
  EXPECT_THAT(group_.commits, SizeIs(4));
}

TEST_F(SourceCommitsTest, AllAreCommittedAgainWhenSomebodyAsksForItAndAtTheEnd) {
  group_.records = 8;
  open_source(Durability::none);
  run(5s);
  EXPECT_THAT(committed(), ElementsAre(8, 8));
  group_.commits.clear();
  with_source([](SourceReader& reader) { reader.commit_again(); });
  run(5s);
  EXPECT_THAT(group_.commits, ElementsAre(Commit{8, 8}));
  stop();
  EXPECT_THAT(group_.commits, ElementsAre(Commit{8, 8}, Commit{8, 8}));
}

// Where the group has an offset of it, a journal that knows nothing counts as lost.
TEST_F(SourceCommitsTest, OfADurableTypeOnlyWhatItsJournalMayKnowIsCommitted) {
  open_source(Durability::state);
  run(3h);
  EXPECT_THAT(group_.commits, Each(Commit{5}));
  group_.records = 8;
  run(5s);
  EXPECT_THAT(committed(), ElementsAre(8, 8));
}

TEST_F(SourceCommitsTest, WhatEndsALogAndIsNoRecordHasFinished) {
  group_.records = 8;
  open_source(Durability::none);
  run(5s);
  group_.events.push_back({kafka::ConsumerEvent::Kind::end_reached, kafka::PartitionSlot{1}, Offset{11}, ""});
  run(5s);
  EXPECT_EQ(counters_[1]->position, 11);
  EXPECT_EQ(counters_[1]->next_commit, 11);
  EXPECT_EQ(counters_[1]->committed, 11);
  EXPECT_EQ(counters_[1]->lost, 0U);
  group_.events.push_back({kafka::ConsumerEvent::Kind::end_reached, kafka::PartitionSlot{1}, Offset{9}, ""});
  run(5s);
  EXPECT_EQ(counters_[1]->position, 11) << "it was told too late";
}

TEST_F(SourceCommitsTest, CommitsThatFailAreToldUntilOneSucceeds) {
  group_.failure = "a consumer has joined";
  open_source(Durability::none);
  run(5s);
  ASSERT_FALSE(issues_.empty());
  EXPECT_GE(group_.commits.size(), 3U) << "they are tried again";
  for (const PartitionEvent& issue : issues_) {
    EXPECT_EQ(issue.kind, PartitionEvent::Kind::commit_failed);
    EXPECT_EQ(issue.reason, "a consumer has joined");
  }
  group_.failure.clear();
  issues_.clear();
  run(5s);
  ASSERT_THAT(issues_, SizeIs(2));
  for (const PartitionEvent& issue : issues_) EXPECT_EQ(issue.kind, PartitionEvent::Kind::committed);
  issues_.clear();
  run(2h);
  EXPECT_THAT(issues_, IsEmpty());
}

TEST_F(SourceCommitsTest, APartitionWithoutAStartIsNeitherReadNorCommitted) {
  group_.records = 8;
  follow_shards(Durability::none);
  ASSERT_THAT(issues_, SizeIs(1));
  const PartitionEvent first = issues_.back();
  EXPECT_EQ(leave(), "");
  EXPECT_EQ(issues_.back().kind, PartitionEvent::Kind::left);
  EXPECT_EQ(issues_.back().next, Offset{-1});
  arrive();
  answer(first, Offset{2});
  EXPECT_EQ(counters_[0]->reading, Reading::not_yet) << "the answer is of an earlier stay";
  EXPECT_THAT(group_.commits, IsEmpty());

  answer(issues_.back(), Offset{6});
  EXPECT_EQ(counters_[0]->in, 2U);
  EXPECT_EQ(counters_[0]->committed, 8);
}

TEST_F(SourceCommitsTest, APartitionGoesOnWhereItsFormerHomeEnded) {
  group_.records = 8;
  follow_shards(Durability::none);
  answer(issues_.back(), Offset{0});
  const std::string handover = leave();
  EXPECT_EQ(issues_.back().next, Offset{8});
  EXPECT_EQ(counters_[0]->reading, Reading::elsewhere);
  group_.commits.clear();
  group_.records = 11;
  run(2h);
  EXPECT_THAT(group_.commits, IsEmpty()) << "it was given away";

  issues_.clear();
  arrive(handover);
  EXPECT_THAT(issues_, IsEmpty());
  EXPECT_EQ(counters_[0]->in, 11U);
  EXPECT_EQ(counters_[0]->committed, 11);
}

TEST_F(SourceCommitsTest, InAClusterACommitThatFailsLeavesTimeForTheHandover) {
  stop();
  make_lane(std::make_shared<Hosts>(1));
  group_.records = 8;
  group_.failure = "no coordinator";
  SourcePlan source = open_type(Durability::none);
  source.partitions.push_back({"topic", Partition{0}, Offset{0}, {}, counters_[0]});
  lane_->open_shard(type_, ShardId{0});
  EXPECT_TRUE(lane_->open_source(source));
  run(5s);
  std::optional<Offset> end;
  lane_->close_shard(type_, ShardId{0}, 1s,
                     [&](const ClosedShard& closed) { end = closed.sources.at(0).partitions.at(0).start; });
  run(2s);
  EXPECT_EQ(end, std::nullopt);
  run(2s);
  EXPECT_EQ(end, Offset{8});
  stop();
}

TEST_F(SourceCommitsTest, APartitionThatItsLogKnowsAsksNobody) {
  group_.records = 8;
  follow_shards(Durability::state);
  answer(issues_.at(0), Offset{3});
  leave();
  issues_.clear();
  group_.records = 11;
  arrive();
  EXPECT_THAT(issues_, IsEmpty());
  EXPECT_EQ(counters_[0]->in, 8U);
  EXPECT_EQ(counters_[0]->committed, 11);
}

TEST_F(SourceCommitsTest, APartitionThatOnlyTheGroupKnowsIsHeld) {
  group_.records = 8;
  follow_shards(Durability::state);
  answer(issues_.at(0), Offset{3}, "the journal was lost");
  EXPECT_EQ(issues_.back().reason, "the journal was lost");
  EXPECT_EQ(counters_[0]->in, 0U);
  EXPECT_THAT(group_.commits, IsEmpty());
}

TEST_F(SourceCommitsTest, AShardThatHasLostItsLogCommitsNothing) {
  group_.records = 8;
  follow_shards(Durability::state);
  answer(issues_.at(0), Offset{0});
  journal_.failure = journal::LogFailure::newer_claim;
  journal_.fails_next = true;
  group_.records = 11;
  run(5s);
  group_.commits.clear();
  run(2h);
  EXPECT_EQ(leave(), "");
  EXPECT_THAT(group_.commits, IsEmpty());
  EXPECT_EQ(counters_[0]->in, counters_[0]->done);
}

}  // namespace
}  // namespace shoal::engine::durable_test
