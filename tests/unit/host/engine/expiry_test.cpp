// Goal: an entity is erased `erase_after` after its last change, whatever happens to its shard meanwhile.
// Method: hosts that are run by hand under a fake clock, with both logs and durabilities, with and without a
// state store.
#include <map>
#include <random>

#include "tests/unit/host/engine/read_ahead_hosts.hpp"

namespace shoal::engine::read_ahead_test {
namespace {

constexpr std::int64_t limit_ms = 4'000;
constexpr std::int64_t late_ms = 500;  // covers a tick, and the opening of a shard

class ExpiryTest : public ReadAheadTest {
 protected:
  ExpiryTest() { policy_.erase_after = std::chrono::milliseconds(limit_ms); }

  std::int64_t now_ms() const { return now_ns_ / ns_per_ms; }
  void pass_until(std::int64_t ms) { pass(ms - now_ms()); }
  static std::uint64_t expired(const Host& host) { return host.type->sum(&TypeCounters::expired); }
  // Returns the host that continues with the state store of `host`.
  Host& restart(Host& host) {
    stop(host);
    Host& next = start(one_, host.states);
    open(next);
    ask(next, "nobody");
    return next;
  }
};

TEST_P(ExpiryTest, OnlyAChangeKeepsAnEntity) {
  Host& host = start_owner(one_);
  for (const char* id : {"read", "changed", "passivated", "failed"}) ask(host, id, "+1");
  const std::int64_t changed_ms = now_ms();
  ask(host, "passivated", "passivate");
  pass(limit_ms / 2);
  ask(host, "changed", "+2");
  ask(host, "failed", "fail");
  pass_until(changed_ms + limit_ms - late_ms);
  EXPECT_EQ(ask(host, "read"), "1");
  EXPECT_EQ(expired(host), 0U);
  pass(2 * late_ms);
  EXPECT_EQ(expired(host), 3U);
  EXPECT_EQ(host.type->sum(&TypeCounters::entities), 1U);
  EXPECT_FALSE(host.states->state(log_shard(), "passivated"));
  Host& next = restart(host);
  EXPECT_EQ(ask(next, "changed"), "12");
  EXPECT_EQ(ask(next, "read", "+3"), "3");
  EXPECT_EQ(ask(next, "passivated"), "");
}

TEST_P(ExpiryTest, ExistingEntitiesGetTheWholeTimeOnce) {
  policy_.erase_after.reset();
  Host& before = start_owner(one_);
  ask(before, "a", "+1");
  EXPECT_EQ(journal_of(before).last_changes(), nullptr);
  pass(limit_ms / 2);
  checkpoint(before);
  policy_.erase_after = std::chrono::milliseconds(limit_ms);
  Host& enabled = restart(before);
  const std::int64_t enabled_ms = now_ms();
  pass(limit_ms / 2);
  Host& again = restart(enabled);
  pass_until(enabled_ms + limit_ms - late_ms);
  EXPECT_EQ(expired(again), 0U);
  pass(2 * late_ms);
  EXPECT_EQ(expired(again), 1U);
}

TEST_P(ExpiryTest, AChangeCountsWhileExpiryIsDisabled) {
  Host& first = start_owner(one_);
  ask(first, "a", "+1");
  checkpoint(first);
  policy_.erase_after.reset();
  Host& disabled = restart(first);
  pass(limit_ms);
  ask(disabled, "a", "+2");
  policy_.erase_after = std::chrono::milliseconds(limit_ms);
  Host& enabled = restart(disabled);
  pass(limit_ms / 2);
  EXPECT_EQ(ask(enabled, "a"), "12");
}

TEST_P(ExpiryTest, AShorterTimeCountsFromTheLastChange) {
  policy_.erase_after = std::chrono::days(30);
  Host& before = start_owner(one_);
  ask(before, "old", "+1");
  pass(limit_ms);
  ask(before, "recent", "+1");
  checkpoint(before);
  policy_.erase_after = std::chrono::milliseconds(limit_ms);
  Host& shortened = restart(before);
  pass(late_ms);
  EXPECT_EQ(ask(shortened, "old"), "");
  EXPECT_EQ(ask(shortened, "recent"), "1");
}

TEST_P(ExpiryTest, ARememberedEntityWithoutAStateExpires) {
  policy_.remembered_starts_a_second = 100;
  Host& first = start_owner(one_);
  ask(first, "a");
  checkpoint(first);
  Host& second = restart(first);
  EXPECT_EQ(journal_of(second).remembered().size(), 2U) << "with the entity that `restart` asks";
  pass(limit_ms + late_ms);
  EXPECT_EQ(journal_of(second).remembered().size(), 0U);
  Host& third = restart(second);
  EXPECT_FALSE(journal_of(third).remembered().has("a", hash_of("a")));
}

TEST_P(ExpiryTest, NoRestartMoveOrCheckpointAltersTheTimes) {
  struct Known {
    std::string text;
    std::int64_t changed_ms = 0;
  };
  std::map<std::string, Known> model;
  std::mt19937 random(1);
  Host* owner = &start_owner(one_);
  Host* standby = &start_reader(one_);
  for (int step = 0; step < 240; ++step) {
    const std::string id = std::to_string(random() % 16);
    Known& known = model[id];
    const std::string text = ask(*owner, id);
    const std::int64_t age_ms = now_ms() - known.changed_ms;
    if (text.empty() && age_ms > limit_ms - 50) known.text.clear();
    ASSERT_EQ(text, age_ms > limit_ms + late_ms ? "" : known.text) << "step " << step << ", age " << age_ms;
    if (random() % 3 == 0 && (known.text.empty() || age_ms < limit_ms - late_ms)) {
      ASSERT_EQ(ask(*owner, id, "+x"), known.text += "x");
      known.changed_ms = now_ms();
    }
    if (random() % 2 == 0) ask(*owner, id, "passivate");
    if (step % 30 == 9) checkpoint(*owner);
    if (step % 30 == 19) owner = &restart(*owner);
    if (step % 30 == 29) {
      catch_up(*standby);
      owner->is_paused = step % 60 == 29;  // the standby then fences it
      if (!owner->is_paused) close(*owner);
      open(*standby);
      ask(*standby, "nobody");
      stop(*owner);
      owner = std::exchange(standby, &start_reader(one_));
    }
    pass(120);
  }
}

INSTANTIATE_TEST_SUITE_P(Each, ExpiryTest,
                         testing::Values(Setting{"file_state", false, Durability::state},
                                         Setting{"kafka_events", true, Durability::events},
                                         Setting{"file_events_in_memory", false, Durability::events, false},
                                         Setting{"kafka_state_in_memory", true, Durability::state, false}),
                         [](const auto& each) { return std::string(each.param.name); });

}  // namespace
}  // namespace shoal::engine::read_ahead_test
