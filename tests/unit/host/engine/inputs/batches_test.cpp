// Goal: batches fill across entities and shards, keep each entity's order through failures and retries, and
// let an offset be committed only once its record has succeeded or is a dead letter. Method: fakes and a
// virtual clock, driven by hand, with a real pool.
#include <chrono>
#include <mutex>
#include <random>
#include <thread>

#include "host/engine/inputs/blocking_run.hpp"
#include "host/engine/inputs/ready_run.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

// What the batch handler writes to. An input that begins with "bad" fails its batch, and one that begins with
// "junk" is undecodable. Every other one is emitted, and is its ask's reply.
struct BatchDatabase {
  shoal_status receive(std::span<shoal_batch_item> items) {
    const std::scoped_lock lock(mutex);
    std::string call;
    Lines written;
    bool is_bad = false;
    for (shoal_batch_item& item : items) {
      const std::string_view body = to_view(item.body);
      call.append(call.empty() ? "" : " ").append(body);
      is_bad = is_bad || body.starts_with("bad");
      const shoal_emit emit{sizeof emit, 0, to_bytes("out"), null_bytes, item.body, nullptr, -1, 0, 0};
      const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, item.body};
      EXPECT_EQ(item.turn->effects->emit(item.turn, &emit), SHOAL_STATUS_OK);
      EXPECT_EQ(item.turn->effects->stash(item.turn), SHOAL_STATUS_WRONG_PHASE);
      item.turn->effects->reply(item.turn, &reply);
      if (body.starts_with("junk")) {
        item.status = SHOAL_STATUS_UNDECODABLE;
      } else {
        written.emplace_back(body);
      }
    }
    calls.push_back(call);
    items[0].turn->effects->set_error(items[0].turn, to_bytes(is_down ? "it is down" : "a bad row"));
    if (is_down) return SHOAL_STATUS_RETRY;
    if (is_bad) return SHOAL_STATUS_FAILED;
    rows.insert(rows.end(), written.begin(), written.end());
    return SHOAL_STATUS_OK;
  }

  std::mutex mutex;
  bool is_down = false;
  Lines calls;
  Lines rows;
};
BatchDatabase* batch_database = nullptr;

class Batches : public LanePartTest {
 protected:
  ~Batches() override { pool_->join(); }

  void open(shoal_batch_limits limits, std::uint32_t threads = 1, const TypePolicy& policy = {}) {
    batch_database = &database_;
    now_ns_ = steady_ns() + 3'600'000 * ns_per_ms;  // the pool compares deadlines with the real clock
    limits_ = limits;
    table_.size = sizeof table_;
    table_.execution = SHOAL_EXECUTION_BLOCKING;
    table_.batch_limits = &limits_;
    table_.receive_batch = [](void*, std::uint32_t, shoal_batch_item* items, std::uint32_t count) {
      return batch_database->receive({items, count});
    };
    pool_ = std::make_shared<BlockingPool>(BlockingPool::Options{"fake", threads, 1});
    blocking_.open_port(add_type(policy, pool_));
    blocking_.share_catalogue();
    for (const ShardId number : {ShardId{0}, ShardId{1}}) ctx_.shards.add(type_, number, nullptr, now_ns_);
  }

  bool round() {
    bool has_worked = ready_.run_timers();
    has_worked |= messages_.run();
    has_worked |= records_.run();
    return blocking_.run() || has_worked;
  }
  // Runs until nothing is in flight, and all that waits for a batch or a back-off needs time to pass.
  void run_all() {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
    for (; std::chrono::steady_clock::now() < deadline; std::this_thread::yield()) {
      const bool has_worked = round();
      const std::uint64_t lent = ctx_.shards.find(type_)->memory->generations.usage(0).lent;
      if (!has_worked && lent == 0) return;
    }
    FAIL() << "a batch has not come back";
  }
  void set_down(bool is_down) {
    const std::scoped_lock lock(database_.mutex);
    database_.is_down = is_down;
  }

  BatchDatabase database_;
  shoal_batch_limits limits_{};
  std::shared_ptr<BlockingPool> pool_;
  BlockingRun blocking_{ctx_, outflow_, settler_};
  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
};

TEST_F(Batches, AsksForEntitiesOfSeveralShardsShareABatchAndGetTheirOwnReplies) {
  open({4, 10});
  ask("a0", "1");
  ask("b1", "2");
  ask("a0", "3");
  run_all();
  EXPECT_EQ(database_.calls, Lines{});
  ask("c0", "4");
  run_all();
  EXPECT_EQ(database_.calls, Lines{"1 3 2 4"});
  EXPECT_THAT(answers_, testing::UnorderedElementsAre("1", "2", "3", "4"));
  EXPECT_EQ(pool_->counters(LaneIndex{0}).turns, 1U);
  EXPECT_EQ(shard(0).entity_count() + shard(1).entity_count(), 0U);
  EXPECT_TRUE(blocking_.is_idle());
}

TEST_F(Batches, ABatchThatDoesNotFillStartsAfterItsWait) {
  open({4, 10});
  tell("a0", "1");
  run_all();
  EXPECT_EQ(blocking_.next_due_ns(), now_ns_ + 10 * ns_per_ms);
  pass_ms(9);
  tell("b0", "2");
  run_all();
  EXPECT_EQ(database_.calls, Lines{});
  pass_ms(1);
  run_all();
  EXPECT_EQ(database_.calls, Lines{"1 2"});
  EXPECT_EQ(blocking_.next_due_ns(), std::nullopt);
}

TEST_F(Batches, OneEntitysBacklogRunsInFullBatchesOneAtATime) {
  open({3, 10}, 4);
  feed({"1", "2", "3", "4", "5", "6", "7"});
  run_all();
  EXPECT_EQ(database_.calls, (Lines{"1 2 3", "4 5 6"}));
  EXPECT_EQ(counters_->next_commit, 0);  // the emits are not acknowledged
  acknowledge();
  EXPECT_EQ(counters_->next_commit, 6);
}

TEST_F(Batches, AFailedBatchHasNoEffectsAndItsInputsRunAlone) {
  open({4, 0});
  feed({"1", "bad", "junk", "2", "3", "4"});
  run_all();
  EXPECT_EQ(database_.calls, (Lines{"1 bad junk 2", "1", "bad", "junk", "2", "3 4"}));
  EXPECT_EQ(producer_.values, (Lines{"1", "2", "3", "4"}));
  acknowledge();
  EXPECT_EQ(counters_->next_commit, 6);
  EXPECT_EQ(counters_->dead_letters, 2U);
}

TEST_F(Batches, AnUndecodableInputDoesNotFailItsBatch) {
  open({3, 0});
  feed({"1", "junk", "2"});
  run_all();
  acknowledge();
  EXPECT_EQ(database_.calls, Lines{"1 junk 2"});
  EXPECT_EQ(counters_->done, 2U);
  EXPECT_EQ(counters_->dead_letters, 1U);
}

TEST_F(Batches, OnlyTheBadAskOfABatchFails) {
  open({3, 0});
  for (const char* body : {"1", "bad", "2"}) ask("a0", body);
  run_all();
  EXPECT_THAT(answers_, testing::ElementsAre("1", testing::HasSubstr("a bad row"), "2"));
}

TEST_F(Batches, AnOutageHoldsTheInputAndMakesNoDeadLetters) {
  open({3, 0});
  set_down(true);
  feed({"1", "2", "3", "4"});
  for (int attempt = 0; attempt < 50; ++attempt) {
    pass_ms(600'000);
    run_all();
  }
  acknowledge();
  EXPECT_EQ(database_.calls, Lines(50, "1 2 3"));
  EXPECT_EQ(producer_.values, Lines{});
  EXPECT_EQ(counters_->next_commit, 0);
  EXPECT_EQ(shard().retrying().errors.at("a0"), "it is down");
  set_down(false);
  pass_ms(600'000);
  run_all();
  acknowledge();
  EXPECT_EQ(database_.rows, (Lines{"1", "2", "3", "4"}));
  EXPECT_EQ(counters_->done, 4U);
  EXPECT_EQ(shard().retrying().count, 0U);
}

TEST_F(Batches, ManyKeysRetryInAFewBatchesASecondUntilOneSucceeds) {
  TypePolicy policy;
  policy.failure.backoff_min_ms = policy.failure.backoff_max_ms = 100;
  open({100, 0}, 1, policy);
  set_down(true);
  for (int key = 0; key < 1'000; ++key) tell(std::to_string(key) + "0", "old");
  run_all();
  database_.calls.clear();
  for (int step = 0; step < 500; ++step) {
    pass_ms(10);
    run_all();
  }
  EXPECT_THAT(database_.calls.size(), testing::AllOf(testing::Ge(4U), testing::Le(12U)));
  // A first attempt neither waits for the pause nor joins the retries, and its success ends the pause.
  database_.calls.clear();
  set_down(false);
  tell("new0", "new");
  run_all();
  EXPECT_EQ(database_.calls.at(0), "new");
  pass_ms(100);
  run_all();
  EXPECT_EQ(database_.rows.size(), 1'001U);
}

TEST_F(Batches, FailedBatchesAreCountedUntilAMinutePassesWithoutOne) {
  open({2, 0});
  feed({"1", "bad", "2", "bad", "3", "4"});
  run_all();
  const FailedBatches& failed = pool_->counters(LaneIndex{0}).failed_batches;
  EXPECT_EQ(failed.count(now_ns_), 2U);
  EXPECT_EQ(failed.last_error(), "a bad row");
  EXPECT_EQ(failed.count(now_ns_ + 60'000 * ns_per_ms), 0U);
}

TEST_F(Batches, ADrainingLaneLeavesRecordsAndAnswersAsksWithoutWaiting) {
  open({9, 1'000});
  feed({"1", "2"});
  ask("a0", "3");
  run_all();
  ctx_.draining = true;
  run_all();
  acknowledge();
  EXPECT_EQ(database_.calls, Lines{"3"});
  EXPECT_EQ(counters_->next_commit, 0);
  EXPECT_TRUE(blocking_.is_idle());
}

class RandomBatches : public Batches, public testing::WithParamInterface<unsigned> {};

TEST_P(RandomBatches, KeepOrderAndCommitOnlyWhatHasEnded) {
  std::mt19937 random(GetParam());
  TypePolicy policy;
  policy.breaker.rejections_max = 0;
  open({static_cast<std::uint32_t>(1 + random() % 40), static_cast<std::uint32_t>(random() % 5)}, 3, policy);
  constexpr std::int64_t total = 600;
  const auto keys = 1 + random() % 30;
  Lines all;
  std::map<std::string, Lines> wanted;
  for (std::int64_t offset = 0; offset < total; ++offset) {
    const auto kind = random() % 60;
    topic_.keys.push_back(std::to_string(random() % keys) + "0");
    all.push_back((kind == 0 ? "bad" : kind == 1 ? "junk" : "") + std::to_string(offset));
    if (kind > 1) wanted[topic_.keys.back()].push_back(all.back());
  }
  feed({});
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  for (std::size_t checked = 0; counters_->next_commit < total; std::this_thread::yield()) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
    for (auto more = random() % 20; more > 0 && topic_.values.size() < all.size(); --more)
      topic_.values.push_back(all[topic_.values.size()]);
    set_down(random() % 8 == 0);
    pass_ms(random() % 10 == 0 ? 1'000 : 1);
    round();
    acknowledge();
    const std::scoped_lock lock(database_.mutex);
    for (; std::cmp_less(checked, counters_->next_commit.load()); ++checked) {
      const bool is_good = all[checked][0] <= '9';
      ASSERT_EQ(std::ranges::count(database_.rows, all[checked]), is_good ? 1 : 0) << all[checked];
    }
  }
  std::map<std::string, Lines> found;
  for (const std::string& row : database_.rows) found[topic_.keys[std::stoul(row)]].push_back(row);
  EXPECT_EQ(found, wanted);
  EXPECT_EQ(counters_->done, database_.rows.size());
  EXPECT_THAT(producer_.values, testing::UnorderedElementsAreArray(database_.rows));
}

INSTANTIATE_TEST_SUITE_P(Seed, RandomBatches, testing::Range(0U, 10U));

}  // namespace
}  // namespace shoal::engine
