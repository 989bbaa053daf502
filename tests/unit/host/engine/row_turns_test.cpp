// Goal: entities use rows through the ABI, and a full budget delays no turn without a state store.
// Method: fakes, driven by hand.

#include <memory>
#include <string>

#include "host/engine/inputs/due_turns.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

// "put KEY" puts a row of 10 kB, "spoil KEY" does so and fails, and "drop KEY" erases the row.
class RowTurnsPart : public DeliveryPart {
 protected:
  RowTurnsPart() {
    fake = table_;
    table_.size = sizeof table_;
    table_.flags = SHOAL_ENTITY_TYPE_ROWS;
    table_.receive = receive;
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
  std::vector<std::string> ids;
  for_each_id_with_rows(shard(), {0, std::uint64_t{1} << 32},
                        [&ids](std::uint64_t, std::string_view id) { ids.emplace_back(id); });
  EXPECT_THAT(ids, testing::Contains("b0")) << "a reset erases it without a state too";
  ASSERT_TRUE(shard().erase(ctx_.turn, "a0", now_ns_));
  EXPECT_EQ(keys_of("a0"), "");
}

TEST_F(RowTurnsPart, WithoutAStateStoreRowsMayExceedTheirBudget) {
  for (const char* body : {"put 1", "put 2", "put 3", "put 4", "put 5", "drop 2"}) tell("a0", body);
  run_ms(0);
  EXPECT_EQ(keys_of("a0"), "1345");
  EXPECT_TRUE(budget_->is_full());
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
