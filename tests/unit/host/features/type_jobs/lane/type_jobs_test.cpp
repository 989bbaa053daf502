// Goal: publishing existing states misses no entity and overtakes no newer state, and an erased entity leaves
// the log in time, whatever happens to the shard meanwhile. Method: hosts that are run by hand under a fake
// clock, with both logs and durabilities, with and without a state store.
#include <gmock/gmock.h>

#include <map>
#include <random>
#include <set>

#include "host/engine/inputs/inspection.hpp"
#include "host/features/type_jobs/lane/erasure_deadlines.hpp"
#include "host/features/type_jobs/lane/state_publishing.hpp"
#include "tests/unit/host/engine/read_ahead_hosts.hpp"

namespace shoal::engine::read_ahead_test {
namespace {

using testing::HasSubstr;
using Texts = std::map<std::string, std::string>;  // by id

// A consumer of the topic that deduplicates by the emits' ids.
struct ReadModel {
  void add(std::string_view id, shoal_bytes value, std::span<const shoal_header> headers) {
    if (!emit_ids.emplace(to_view(headers.back().value)).second) return;
    const auto has = [&](std::string_view text) {
      return std::ranges::any_of(headers, [&](const shoal_header& header) {
        return to_view(header.name) == text || to_view(header.value) == text;
      });
    };
    const std::string key(id);
    if (is_null(value)) {
      texts.erase(key);
      erased.insert(key);
    } else if (has("shoal-existing")) {
      ++existing;
      last_existing = to_view(value);
      EXPECT_FALSE(erased.contains(key)) << id << " has returned after its erasure";
      EXPECT_TRUE(to_view(value).substr(1).ends_with(texts[key])) << id << " has overtaken a newer state";
      texts[key] = to_view(value).substr(1);
    } else {
      erased.erase(key);
      has("appended") ? texts[key] += to_view(value) : texts[key] = to_view(value).substr(1);
    }
  }

  Texts texts;
  std::set<std::string> erased;
  std::set<std::string> emit_ids;
  std::size_t existing = 0;
  std::string last_existing;
};

class TypeJobsTest : public ReadAheadTest {
 protected:
  struct Producer final : kafka::RecordSender {
    Producer(ReadModel& to, Host& of) : model(to), host(of) {}
    kafka::SendResult send(LaneIndex lane, std::uint64_t tag, kafka::SinkTopic, shoal_bytes key,
                           shoal_bytes value, std::span<const shoal_header> headers, std::int64_t) override {
      model.add(to_view(key), value, headers);
      const kafka::DeliveryReport report{tag, true, false, 0, ""};
      host.group->lane(lane).put(std::span(&report, 1));
      return {};
    }
    ReadModel& model;
    Host& host;
  };

  TypeJobsTest() {
    adjust_lane_ = [this](Host& host, Lane::Options& options) {
      options.outputs.push_back({topic_, {}});
      options.sinks = {"changes"};
      options.producer = &producers_.emplace_back(model_, host);
    };
  }
  ~TypeJobsTest() override {
    for (Host& host : hosts_) stop(host);
  }

  Lane& lane_of(Host& host) { return host.group->lane(*host.type, the_shard); }
  Host& await_open(Host& host) {
    open(host);
    run_until([&] {
      const Shard* shard = lane_of(host).find_shard(host.type->number, the_shard);
      return shard != nullptr && shard->is_open();
    });
    return host;
  }
  Host& restart(Host& host, const Tally* generation = nullptr) {
    stop(host);
    return await_open(start(generation != nullptr ? *generation : one_, host.states));
  }
  // The host stands still forever, with whatever it has not committed.
  Host& crash(Host& host) {
    host.is_paused = true;
    return await_open(start(one_));
  }

  ReadModel model_;
  std::string topic_ = "changes";
  std::deque<Producer> producers_;
};

class StatePublishingTest : public TypeJobsTest {
 protected:
  StatePublishing& part(Host& host) { return lane_of(host).part<StatePublishing>(); }
  std::uint64_t progress(Host& host) {
    return journal_of(host).annotations().value(Annotations::Kind::published, topic_);
  }
  // Two thirds of the entities are not active.
  Host& start_filled(int count) {
    Host& host = start_owner(one_);
    for (int number = 0; number < count; ++number) {
      const std::string id = "e" + std::to_string(number);
      wanted_[id] = ask(host, id, "+a");
      if (number % 3 != 0) ask(host, id, "passivate");
    }
    pass(200);
    return host;
  }
  Host& begin(Host& former, const Tally* generation = nullptr) {
    policy_.publish = "changes";
    Host& host = restart(former, generation);
    if (GetParam().durability == Durability::events) {
      const std::uint64_t before = journal_of(host).appended();
      EXPECT_TRUE(part(host).start(shard_of(host)));
      run_until([&] { return journal_of(host).committed() > before; });
    }
    return host;
  }
  void finish(Host& host) {
    pass(200);
    run_until([&] { return !part(host).is_pending(shard_of(host)); });
    pass(200);
  }

  Texts wanted_;
};

TEST_P(StatePublishingTest, TheTopicEndsWithEachNewestStateThroughChangesMovesAndCrashes) {
  constexpr int count = 1'500;
  const unsigned seed = std::random_device()();
  SCOPED_TRACE("seed " + std::to_string(seed));
  std::mt19937 random(seed);
  Host* host = &begin(start_filled(count));
  for (int round = 0; round < 4; ++round) {
    const auto before = progress(*host);
    run_until([&] { return progress(*host) > before || before == journal::published_all; });
    for (auto left = random() % 3; left > 0; --left) {
      const std::string id = "e" + std::to_string(random() % count);
      if (random() % 3 == 0 && wanted_.erase(id) > 0) {
        erase(*host, id);
      } else {
        wanted_[id] = ask(*host, id, "+b");
      }
    }
    host = random() % 2 == 0 ? &crash(*host) : &restart(*host);
  }
  finish(*host);
  EXPECT_EQ(model_.texts, wanted_);
}

TEST_P(StatePublishingTest, ANewOwnerContinuesInsteadOfStartingOver) {
  Host& first = begin(start_filled(1'500));
  run_until([&] { return progress(first) > journal::published_none; });
  shard_of(first).flags().is_leaving = true;  // no further step
  pass(300);
  ASSERT_THAT(model_.existing, testing::AllOf(testing::Gt(0U), testing::Lt(wanted_.size())));
  checkpoint(first);
  Host& second = crash(first);
  finish(second);
  EXPECT_EQ(model_.texts, wanted_);
  EXPECT_EQ(model_.existing, wanted_.size());
  finish(restart(second));
  EXPECT_EQ(model_.existing, wanted_.size());
}

TEST_P(StatePublishingTest, StatesArePublishedAgainOnlyIfTheTopicLacksThem) {
  const std::size_t each = GetParam().durability == Durability::state ? 1 : 0;
  policy_.publish = "changes";
  Host* host = &start_filled(1);
  finish(*(host = &restart(*host)));
  EXPECT_EQ(model_.existing, 0U) << "it has published from the start";
  policy_.publish.clear();
  host = &restart(*host);
  EXPECT_THAT(part(*host).start(shard_of(*host)).error().message, HasSubstr("publishes nothing"));
  ask(*host, "e0", "+b");
  policy_.publish = "changes";
  model_ = {};
  finish(*(host = &crash(*host)));
  EXPECT_EQ(model_.existing, each);
  topic_ = "another";
  finish(*(host = &restart(*host)));
  EXPECT_EQ(model_.existing, 2 * each);
  ASSERT_TRUE(part(*host).start(shard_of(*host)));
  finish(*host);
  EXPECT_EQ(model_.existing, 2 * each + 1);
  EXPECT_EQ(model_.texts, (Texts{{"e0", "ab"}}));
}

TEST_P(StatePublishingTest, AnUnreadableStateIsReportedAndOldStatesAreConverted) {
  Host& filled = start_filled(20);
  ask(filled, "bad", "+!");
  checkpoint(filled);
  Host& host = begin(filled, &generations_.emplace_back(Tally::Options{
                                 .name = "two", .state_version = 2, .has_handlers = false, .refused = '!'}));
  run_until([&] { return !part(host).obstacle(shard_of(host)).empty(); });
  EXPECT_EQ(part(host).obstacle(shard_of(host)), "entity bad: its state cannot be read");
  erase(host, "bad");
  finish(host);
  EXPECT_EQ(model_.texts, wanted_);
  EXPECT_EQ(model_.existing, wanted_.size());
  EXPECT_EQ(model_.last_existing, "2a");
}

class ErasureDeadlineTest : public TypeJobsTest {
 protected:
  static constexpr std::int64_t limit_ms = 6'000;

  ErasureDeadlineTest() { policy_.erase_within = std::chrono::milliseconds(limit_ms); }

  bool has_history(Host& host, const std::string& id) {
    std::optional<bool> has_records;
    read_history(lane_of(host).core().ctx, &shard_of(host), {id, journal::Sequence(1), 100, 1 << 20},
                 [&](const auto& found) { has_records = !found.value().records.empty(); });
    run_until([&] { return has_records.has_value(); });
    return has_records.value_or(true);
  }
  bool is_overdue(Host& host) { return lane_of(host).part<ErasureDeadlines>().is_overdue(shard_of(host)); }
  Host& start_with_erasure() {
    Host& host = start_owner(one_);
    for (const char* id : {"gone", "kept"}) ask(host, id, "+secret");
    checkpoint(host);
    erase(host, "gone");
    return host;
  }
  void expect_gone(Host& host) {
    EXPECT_FALSE(has_history(host, "gone"));
    EXPECT_FALSE(host.states->state(log_shard(), "gone"));
    EXPECT_EQ(journal_of(host).log().erased_ms(), 0);
    EXPECT_EQ(ask(host, "kept"), "secret");
  }
};

TEST_P(ErasureDeadlineTest, AQuietShardWritesOneCheckpointInTime) {
  Host& host = start_with_erasure();
  pass(limit_ms / 2 - 500);
  EXPECT_TRUE(has_history(host, "gone"));
  pass(1'000);
  expect_gone(host);
  const journal::Sequence begin = journal_of(host).checkpoint().last_begin();
  pass(limit_ms);
  EXPECT_EQ(journal_of(host).checkpoint().last_begin(), begin);
}

// A small shard would write a checkpoint anyway when it opens.
TEST_P(ErasureDeadlineTest, ALargeShardKeepsTheDeadlineThroughRestartsAndCrashes) {
  checkpoint_bytes_ = 16 * 1024;
  light_checkpoint_bytes_ = 1;
  Host* host = &start_owner(one_);
  fill(*host);
  for (const char* id : {"gone", "kept"}) ask(*host, id, "+secret");
  checkpoint(*host);
  erase(*host, "gone");
  const std::int64_t erased_ms = journal_of(*host).log().erased_ms();
  pass(500);
  host = &restart(*host);
  EXPECT_EQ(shard_of(*host).states().is_resumed(), GetParam().has_store);
  EXPECT_EQ(journal_of(*host).log().erased_ms(), erased_ms);
  host = &crash(*host);
  pass(200);
  EXPECT_EQ(journal_of(*host).log().erased_ms(), erased_ms);
  EXPECT_TRUE(has_history(*host, "gone"));
  pass(erased_ms + limit_ms - now_ns_ / ns_per_ms);
  expect_gone(*host);
  EXPECT_EQ(journal_of(restart(*host)).log().erased_ms(), 0);
}

TEST_P(ErasureDeadlineTest, APurgeEndsWithTheCommitOfALaterCheckpoint) {
  policy_.erase_within.reset();
  Host& host = start_with_erasure();
  pass(limit_ms);
  EXPECT_TRUE(has_history(host, "gone"));
  const journal::Sequence through{journal_of(host).appended()};
  run_until([&] { return ErasureDeadlines::purge(shard_of(host), through); });
  expect_gone(host);
  erase(host, "kept");
  EXPECT_TRUE(ErasureDeadlines::purge(shard_of(host), through)) << "later erasures do not prolong it";
}

TEST_P(ErasureDeadlineTest, AMissedDeadlineIsReportedUntilTheCheckpointIsPossible) {
  Host& host = start_with_erasure();
  ask(host, "stuck", "+?");
  const_cast<UnrecoveredEntities&>(shard_of(host).unrecovered()).keep_whole_log("stuck", 1);
  pass(limit_ms - 500);
  EXPECT_FALSE(is_overdue(host));
  pass(1'000);
  EXPECT_TRUE(is_overdue(host));
  EXPECT_THAT(ErasureDeadlines::obstacle(shard_of(host)), HasSubstr("entity stuck"));
  erase(host, "stuck");
  run_until([&] { return !is_overdue(host); });
  expect_gone(host);
}

TEST_P(ErasureDeadlineTest, AnotherCheckpointFollowsWhenTheStoredRepliesHaveExpired) {
  Host& first = start_owner(one_);
  ask(first, "gone", "+secret", "key");
  erase(first, "gone");
  pass(limit_ms);
  Host& host = restart(first);
  pass(limit_ms);
  const journal::Sequence begin = journal_of(host).checkpoint().last_begin();
  now_ns_ += 24 * static_cast<std::int64_t>(tally::hour_ms) * ns_per_ms;
  pass(1'000);
  EXPECT_EQ(journal_of(host).checkpoint().last_begin(), begin);
  now_ns_ += static_cast<std::int64_t>(tally::hour_ms) * ns_per_ms;
  pass(1'000);
  EXPECT_GT(journal_of(host).checkpoint().last_begin(), begin);
  EXPECT_EQ(journal_of(host).tables().keys.size() + journal_of(host).requests().window().size(), 0U);
  EXPECT_EQ(journal_of(host).annotations().value(Annotations::Kind::remains), 0U);
}

const std::vector<Setting> job_settings{{"file_state", false, Durability::state},
                                        {"kafka_state", true, Durability::state},
                                        {"kafka_events", true, Durability::events},
                                        {"file_events_in_memory", false, Durability::events, false}};
INSTANTIATE_TEST_SUITE_P(Each, StatePublishingTest, testing::ValuesIn(job_settings), name_of);
INSTANTIATE_TEST_SUITE_P(Each, ErasureDeadlineTest, testing::ValuesIn(job_settings), name_of);

}  // namespace
}  // namespace shoal::engine::read_ahead_test
