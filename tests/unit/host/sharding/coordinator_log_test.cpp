// Goal: the next coordinator reads all that has counted and nothing that came late, with the file log and
// with the Kafka log. Method: logs on one directory, or on one topic in memory, that work when the test says.
#include "host/sharding/coordinator_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "host/modules/temporary_directory.hpp"
#include "journal/file/file_lane_log.hpp"
#include "journal/file/file_observer.hpp"
#include "journal/file/posix_storage.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "journal/kafka/kafka_observer.hpp"
#include "tests/sim/journal/kafka_memory.hpp"

namespace shoal::host_sharding {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using LogAnswer = CoordinatorLog::Answer;
using CommandKind = sharding::LogCommand::Kind;

constexpr std::size_t small_record_bytes = 400;

// A log, and one step of its disk or broker.
struct WorkedLog {
  std::unique_ptr<journal::LaneLog> log;
  std::function<bool()> work;
};

class Claimant {
 public:
  explicit Claimant(WorkedLog made)
      : raw(*made.log), work_(std::move(made.work)), log_(std::move(made.log)) {}

  void command(CommandKind kind, std::vector<std::string> records = {}) {
    if (kind == CommandKind::claim) ++attempt_.value;
    log_.carry_out({kind, attempt_, std::move(records), std::exchange(expected, std::nullopt)});
  }
  // Lets the log do all that it can. At most one answer comes of that.
  std::optional<LogAnswer> settle() {
    std::optional<LogAnswer> last;
    for (bool goes_on = true; goes_on;) {
      std::optional<LogAnswer> answer = log_.poll();
      EXPECT_FALSE(answer && last);
      goes_on = work_() || answer.has_value();
      if (answer) last = std::move(answer);
    }
    return last;
  }
  LogAnswer answer_to(CommandKind kind, std::vector<std::string> records = {}) {
    command(kind, std::move(records));
    return settle().value_or(LogAnswer{.why = "no answer"});
  }
  std::vector<std::string> claim() {
    LogAnswer answer = answer_to(CommandKind::claim);
    EXPECT_EQ(answer.kind, LogAnswer::Kind::claimed) << answer.why;
    epoch = answer.epoch;
    return std::move(answer.records);
  }
  void write(CommandKind kind, std::vector<std::string> records) {
    const LogAnswer answer = answer_to(kind, std::move(records));
    EXPECT_EQ(answer.kind, LogAnswer::Kind::committed) << answer.why;
  }
  // What a crash has left of an order.
  void write_raw(const std::vector<journal::RecordBody>& bodies) {
    for (const auto& body : bodies) raw.append({journal::type_number(coordinator_type), ShardId{0}}, body);
    raw.submit();
    EXPECT_FALSE(settle());
  }

  journal::LaneLog& raw;
  std::uint64_t epoch = 0;
  std::optional<sharding::LogPosition> expected;  // the condition of the next claim

 private:
  std::function<bool()> work_;
  CoordinatorLog log_;
  sharding::Attempt attempt_;
};

class CoordinatorLogTest : public testing::TestWithParam<std::string> {
 protected:
  WorkedLog make_log() { return GetParam() == "file" ? file_log() : kafka_log(); }

  WorkedLog file_log() {
    journal::FileLaneLogOptions options;
    options.log.owner = journal::OwnerId{random_()};
    options.log.data.segment_bytes = 64 * 1024;
    options.log.data.random = std::ref(random_);
    options.record_bytes_max = small_record_bytes;
    options.ahead = std::launch::deferred;
    options.wake = [] {};
    auto log = journal::FileLaneLog::open(*storage_, std::move(options)).value();
    std::function<bool()> work = [worked = log.get()] { return worked->work(); };
    return {std::move(log), std::move(work)};
  }

  WorkedLog kafka_log() {
    auto client = std::make_unique<sim::MemoryClient>(kafka_, chance_, false);
    std::function<bool()> work = [worked = client.get()] {
      return worked->land(0, sim::Landing::acknowledged);
    };
    journal::KafkaLogOptions options;
    options.owner = journal::OwnerId{random_()};
    options.random = std::ref(random_);
    options.journal_of = [](const std::string&) { return std::optional(journal::JournalId{1}); };
    options.record_bytes_max = small_record_bytes;
    options.wake = [] {};
    return {std::make_unique<journal::KafkaLog>(std::move(client), std::move(options)), std::move(work)};
  }

  sharding::LogContents observe() {
    std::promise<void> woken;
    journal::FileObserver of_files(*storage_, {coordinator_type, ShardId{0}}, [&] { woken.set_value(); });
    journal::KafkaObserver of_kafka(std::make_unique<sim::MemoryClient>(kafka_, chance_, false),
                                    journal::JournalId{1}, coordinator_type, ShardId{0});
    journal::LogObserver* observer = &of_kafka;
    if (GetParam() == "file") observer = &of_files;
    observer->read();
    if (GetParam() == "file") woken.get_future().wait();
    return CoordinatorLog::contents_of(observer->poll().value()).value();
  }

  class NoDelays final : public sim::Chance {
   public:
    std::uint64_t below(std::uint64_t end) override { return end - 1; }
  };

  std::mt19937_64 random_{std::random_device{}()};
  modules::TemporaryDirectory directory_ = modules::TemporaryDirectory::make().value();
  std::unique_ptr<journal::PosixStorage> storage_ = journal::PosixStorage::open(directory_.path()).value();
  sim::MemoryKafka kafka_{1};
  NoDelays chance_;
  Claimant first_{make_log()};
  Claimant second_{make_log()};
};

TEST_P(CoordinatorLogTest, TheNextOneReadsWhatHasCountedInAHigherEpoch) {
  EXPECT_THAT(first_.claim(), IsEmpty());
  first_.write(CommandKind::append, {"one"});
  first_.write(CommandKind::append, {"two"});
  EXPECT_THAT(second_.claim(), ElementsAre("one", "two"));
  EXPECT_GT(second_.epoch, first_.epoch);
}

TEST_P(CoordinatorLogTest, AConditionalClaimSucceedsOnlyIfNothingHappenedSinceTheRead) {
  first_.expected = second_.expected = observe().position;
  first_.claim();
  EXPECT_EQ(second_.answer_to(CommandKind::claim).kind, LogAnswer::Kind::lost);
  first_.write(CommandKind::append, {"one"});
  second_.expected = observe().position;
  first_.write(CommandKind::checkpoint, {"two"});
  EXPECT_THAT(second_.answer_to(CommandKind::claim).why, HasSubstr("renewed"));
  EXPECT_THAT(observe().records, ElementsAre("two"));
  second_.expected = observe().position;
  EXPECT_THAT(second_.claim(), ElementsAre("two"));
}

TEST_P(CoordinatorLogTest, ACheckpointStandsForAllBeforeIt) {
  first_.claim();
  first_.write(CommandKind::append, {"one"});
  first_.write(CommandKind::checkpoint, {"left", "right"});
  first_.write(CommandKind::append, {"two"});
  EXPECT_THAT(second_.claim(), ElementsAre("left", "right", "two"));
}

TEST_P(CoordinatorLogTest, WhatIsLongerThanARecordComesBackWhole) {
  std::string text;
  while (text.size() < 5 * small_record_bytes) text += std::to_string(text.size());
  first_.claim();
  first_.write(CommandKind::checkpoint, {text, "short"});
  first_.write(CommandKind::append, {text});
  EXPECT_THAT(second_.claim(), ElementsAre(text, "short", text));
}

TEST_P(CoordinatorLogTest, WhatACrashHasCutIsLeftOut) {
  first_.claim();
  first_.write(CommandKind::append, {"one"});
  const journal::StoredState half{"homes", 1, 2, "half"};
  first_.write_raw({journal::CheckpointBegin{}, journal::Snapshot{{"homes", 1, 1, "left"}, {}},
                    journal::States{{&half, 1}, {}}});
  EXPECT_THAT(second_.claim(), ElementsAre("one"));
  second_.write(CommandKind::append, {"two"});
  EXPECT_THAT(Claimant(make_log()).claim(), ElementsAre("one", "two"));
}

TEST_P(CoordinatorLogTest, ALateWriteOfTheOldCoordinatorIsLostAndNobodyReadsIt) {
  first_.claim();
  first_.write(CommandKind::append, {"one"});
  first_.command(CommandKind::append, {"late"});
  EXPECT_THAT(second_.claim(), ElementsAre("one"));
  const LogAnswer answer = first_.settle().value_or(LogAnswer{});
  EXPECT_EQ(answer.kind, LogAnswer::Kind::lost);
  EXPECT_THAT(answer.why, HasSubstr("_coordinator"));
  second_.write(CommandKind::append, {"two"});
  first_.command(CommandKind::release);
  EXPECT_THAT(first_.claim(), ElementsAre("one", "two"));
}

TEST_P(CoordinatorLogTest, AnAttemptThatWasReleasedGetsNoAnswer) {
  first_.command(CommandKind::claim);
  first_.command(CommandKind::release);
  EXPECT_FALSE(first_.settle());
  first_.claim();
  first_.command(CommandKind::append, {"one"});
  first_.command(CommandKind::release);
  EXPECT_FALSE(first_.settle());
}

TEST_P(CoordinatorLogTest, AClaimWaitsForTheEndOfTheAttemptBeforeIt) {
  first_.command(CommandKind::claim);
  first_.command(CommandKind::release);
  first_.claim();
  const std::uint64_t epoch = first_.epoch;
  first_.command(CommandKind::append, {"one"});
  first_.command(CommandKind::release);
  EXPECT_THAT(first_.claim(), ElementsAre("one"));
  EXPECT_GT(first_.epoch, epoch);
}

TEST_P(CoordinatorLogTest, TheLossOfAnEarlierAttemptDoesNotEndTheNext) {
  first_.claim();
  second_.claim();
  first_.command(CommandKind::release);
  first_.claim();
  first_.write(CommandKind::append, {"one"});
}

TEST_P(CoordinatorLogTest, AClaimThatIsRefusedIsLostWithTheReason) {
  first_.claim();
  if (GetParam() == "file") {
    const auto claim = storage_->open("shards/_coordinator/0/1", journal::Access::read_and_write);
    ASSERT_TRUE(claim.value()->write_at(20, "damage"));
  } else {
    kafka_.append(0, kafka_.at(0, 0) + "damage");
  }
  const LogAnswer answer = second_.answer_to(CommandKind::claim);
  EXPECT_EQ(answer.kind, LogAnswer::Kind::lost);
  EXPECT_THAT(answer.why, HasSubstr("_coordinator"));
}

INSTANTIATE_TEST_SUITE_P(Logs, CoordinatorLogTest, testing::Values("file", "kafka"),
                         [](const auto& each) { return each.param; });

}  // namespace
}  // namespace shoal::host_sharding
