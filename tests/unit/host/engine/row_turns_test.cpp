// Goal: entities use rows through the ABI; at the memory bound, input that adds rows waits, while reminders
// and input that frees memory run. Method: fakes, driven by hand.

#include <memory>
#include <string>

#include "host/engine/inputs/due_turns.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

// "put KEY" puts a row of 10 kB, "spoil KEY" does so and fails, and "drop KEY" erases the row. `on_reminder`
// erases the row "1", and cancels the reminder "cancelled".
class RowTurnsPart : public DeliveryPart {
 protected:
  RowTurnsPart() {
    fake = table_;
    table_.size = sizeof table_;
    table_.flags = SHOAL_ENTITY_TYPE_ROWS;
    table_.receive = receive;
    table_.on_reminder = [](void* turns, void* slot, const shoal_turn* turn, shoal_bytes name, auto next) {
      turn->effects->row_erase(turn, to_bytes("1"));
      turn->effects->cancel_reminder(turn, to_bytes("cancelled"));
      return fake.on_reminder(turns, slot, turn, name, next);
    };
    table_.describe_row = [](void*, const shoal_row* row, const shoal_writer* to) {
      return to->write(to->state, row->key);
    };
    TypePolicy policy;
    policy.row_budget = budget_;
    open_durable(policy);
  }

  void run_ms(std::int64_t ms) {
    for (; ms >= 0; ms -= 100) {
      for (int round = 0; round < 3; ++round) run_for_ms(0);
      due_.run_reminders();
      due_.show();
      if (ms > 0) pass_ms(100);
    }
  }
  // The keys of the entity's rows, from the paged listing.
  std::string keys_of(const std::string& id) {
    std::string keys;
    RowQuery query{id, "", 2};
    do {
      list_rows(ctx_, outflow_, &shard(), query, [&](Result<RowPage> page) {
        for (const RowPage::Item& row : page.value().rows) keys += row.json;
        query.from = page.value().next;
      });
      query.from.clear();
      run_ms(0);
    } while (!query.from.empty());
    return keys;
  }
  const TypeCounters& type_counters() const { return *ctx_.shards.find(type_)->plan.counters; }

  std::shared_ptr<RowBudget> budget_ = std::make_shared<RowBudget>(35'000);
  DueTurns due_{ctx_, outflow_};

 private:
  static shoal_status receive(void* turns, void* slot, const shoal_turn* turn, std::uint32_t,
                              shoal_bytes body) {
    const std::string_view command = to_view(body);
    const std::string value(10'000, 'x');
    const shoal_row row{to_bytes(command.substr(command.find(' ') + 1)), to_bytes(value)};
    if (command.starts_with("drop ")) return turn->effects->row_erase(turn, row.key);
    if (command.find(' ') == std::string_view::npos) return fake.receive(turns, slot, turn, 0, body);
    const shoal_status status = turn->effects->row_put(turn, &row);
    return command.starts_with("spoil ") ? shoal_status{SHOAL_STATUS_FAILED} : status;
  }

  static inline shoal_entity_type fake;
};

TEST_F(RowTurnsPart, RowsOutliveTheirShardButNotAFailedTurnOrAnErasure) {
  for (const char* body : {"put 3", "put 1", "spoil 4", "put 2"}) tell("a0", body);
  tell("a0", "put " + std::string(SHOAL_ROW_KEY_BYTES_MAX + 1, '5'));
  run_ms(1'000);
  close(0);
  EXPECT_EQ(budget_->bytes_used, 0U);
  open(0);
  EXPECT_EQ(keys_of("a0"), "123");
  EXPECT_EQ(type_counters().rows, 3U);
  shard().journal()->rows().put("b0", "1", "");
  EXPECT_THAT(ids_in_memory(shard()), testing::Contains("b0")) << "a reset erases it without a state too";
  ASSERT_TRUE(shard().erase(ctx_.turn, "a0", now_ns_));
  EXPECT_EQ(keys_of("a0"), "");
}

TEST_F(RowTurnsPart, AtTheBoundInputThatAddsRowsWaitsForInputThatFreesSome) {
  for (const char* body : {"put 1", "put 2", "put 3"}) tell("a0", body);
  tell("b0", "put 4");
  run_ms(300);
  EXPECT_EQ(keys_of("b0"), "");
  EXPECT_THAT(type_counters().retrying.reason.text(), testing::HasSubstr("node.row_memory_percent"));
  tell("a0", "drop 2");
  run_ms(2'000);
  EXPECT_EQ(keys_of("b0"), "4");
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
}

TEST_F(RowTurnsPart, AtTheBoundACallerIsTurnedAwayAndCanFreeRows) {
  for (const char* body : {"put 1", "put 2", "put 3"}) tell("a0", body);
  run_ms(0);
  ask("a0", "put 4");
  tell("a0", "drop 2");
  run_ms(2'000);
  EXPECT_THAT(answers_, testing::ElementsAre(testing::HasSubstr("node.row_memory_percent")));
  EXPECT_EQ(keys_of("a0"), "13");
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
}

TEST_F(RowTurnsPart, AReminderOvertakesTheTurnThatWaitsForTheMemoryWhichItFrees) {
  for (const char* body : {"remind", "put 1", "put 2", "put 3", "put 4"}) tell("a0", body);
  run_ms(0);
  EXPECT_EQ(keys_of("a0"), "123");
  run_ms(2'000);
  EXPECT_EQ(keys_of("a0"), "234");
  EXPECT_EQ(turns_, (Lines{"a0 remind", "a0 on_reminder"}));
}

TEST_F(RowTurnsPart, AllDueRemindersOvertakeAtOnceUnlessAnEarlierOneCancelsThem) {
  for (const char* body : {"put 1", "put 2", "put 3", "put 4"}) tell("a0", body);
  run_ms(0);
  std::string content;
  append_content({}, content);
  Reminders& reminders = shard().journal()->reminders();
  for (int i = 0; i < 100; ++i) reminders.apply("a0", {std::to_string(i), i, content});
  reminders.apply("a0", {"cancelled", 50, content});
  run_ms(100);
  EXPECT_EQ(turns_of("a0 on_reminder"), 100);
  EXPECT_EQ(reminders.size(), 0U);
  EXPECT_EQ(keys_of("a0"), "234");
}

TEST_F(RowTurnsPart, ABacklogOfRemindersDoesNotWaitForTicks) {
  std::string content;
  append_content({}, content);
  for (int i = 0; i < 5'000; ++i) shard().journal()->reminders().apply("a0", {std::to_string(i), 0, content});
  EXPECT_TRUE(due_.run_reminders());
  EXPECT_LT(turns_.size(), 5'000U) << "other work comes in between";
  while (ctx_.shared_state.are_reminders_due && due_.run_reminders()) poll_log();
  EXPECT_EQ(turns_.size(), 5'000U);
}

}  // namespace
}  // namespace shoal::engine
