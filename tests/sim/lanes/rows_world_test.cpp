// Goal: a shard's rows equal a std::map through failed turns, erasures and checkpoints: in the owner, in a
// standby after each log record, in a recovery from each checkpoint, and in an export. Method: random turns
// on the production ShardJournal, by seed; then the same with planted bugs, which the oracle has to catch.

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/shard_log/shard_journal.hpp"
#include "host/engine/turns/turn_effects.hpp"
#include "host/features/backup/erasures.hpp"
#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

enum class RowBug : std::uint8_t {
  none,
  no_undo,
  drops_deletion,
  checkpoints_unlogged_row,
  checkpoint_skips_row,
  successor_inherits_rows,
  exports_erased_rows,
};

using Oracle = std::map<std::pair<std::string, std::string>, std::string>;  // by entity and key

Oracle content_of(Rows& rows, const std::vector<std::string>& entities) {
  Oracle content;
  for (const std::string& entity : entities) {
    for (const Row* row = rows.seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER); row != nullptr;
         row = rows.seek(entity, row->key(), SHOAL_SEEK_AFTER))
      content[{entity, std::string(row->key())}] = row->value();
  }
  return content;
}

class RowsWorld final : public WithFakeLane {
 public:
  RowsWorld(std::uint32_t seed, RowBug bug) : random_(seed), bug_(bug), takes_events_(seed % 2 == 0) {}

  // Returns the first breach, or an empty string.
  std::string run() {
    owner_->claim();
    owner_->claimed(claim_at(1), 0);
    owner_->recovered();
    for (int step = 0; step < 400 && breach_.empty(); ++step) {
      const std::size_t choice = pick(100);
      if (choice < 85) {
        run_turn(entities_[pick(entities_.size())]);
      } else if (choice < 86) {
        erase(entities_[pick(entities_.size())]);
      } else if (choice < 93) {
        owner_->append_progress();
      } else {
        advance_checkpoint();
      }
      expect(*owner_, oracle_, "owner");
      follow();
    }
    owner_->append_progress();
    follow();
    expect(*standby_, oracle_, "standby");
    check_export();
    return breach_;
  }

 private:
  void TestBody() override {}
  std::size_t pick(std::size_t count) { return random_() % count; }
  std::unique_ptr<ShardJournal> make_journal() {
    return std::make_unique<ShardJournal>(ShardJournal::Options{.type = type_,
                                                                .shard = {},
                                                                .takes_events = takes_events_,
                                                                .log = &log_,
                                                                .held = &held_,
                                                                .turn = &recorded_,
                                                                .outputs = &outputs_,
                                                                .tell_times = {}});
  }
  void expect(ShardJournal& journal, const Oracle& oracle, const char* who) {
    if (breach_.empty() && content_of(journal.rows(), entities_) != oracle) breach_ = who;
  }
  // The time of a change is its index in `history_`, so a log record tells which rows it has to result in.
  std::int64_t now_ns() const { return static_cast<std::int64_t>(history_.size()) * ns_per_ms; }

  void run_turn(const std::string& id) {
    turn_.begin_batch(now_ns(), 0);
    turn_.begin({}, {id});
    owner_->begin(turn_);
    owner_->enter(turn_, &slot_);
    Oracle changed = oracle_;
    for (std::size_t left = pick(8); left > 0; --left) {
      const std::string key = "k" + std::to_string(pick(20));
      // A value begins with the number of its entity's life.
      const std::string value = std::to_string(lives_[id]) + std::string(pick(4) * 30, "abc"[pick(3)]);
      if (pick(3) > 0) {
        EXPECT_EQ(recorded_.rows().put(id, key, value), SHOAL_STATUS_OK);
        changed[{id, key}] = value;
      } else {
        EXPECT_EQ(recorded_.rows().erase(id, key) == SHOAL_STATUS_OK, changed.erase({id, key}) == 1);
      }
    }
    expect(*owner_, changed, "turn");
    if (pick(5) == 0) {
      if (bug_ == RowBug::no_undo) recorded_.rows().keep();
      return turn_.roll_back();
    }
    const bool erases = pick(40) == 0 && turn_effects().erase(turn_.abi()) == SHOAL_STATUS_OK;
    DurableState state;
    EXPECT_EQ(owner_->turn_ended(turn_, id, &slot_, state), SHOAL_STATUS_OK);
    oracle_ = std::move(changed);
    if (erases) forget(id);
    history_.push_back(oracle_);
  }
  void erase(const std::string& id) {
    owner_->flush();
    EXPECT_TRUE(owner_->stage_erasure(turn_, id, now_ns()));
    owner_->flush();
    forget(id);
    history_.push_back(oracle_);
  }
  void forget(const std::string& id) {
    std::erase_if(oracle_, [&id](const auto& row) { return row.first.first == id; });
    ++lives_[id];
  }
  void advance_checkpoint() {
    if (!owner_->checkpoint().is_under_way()) return owner_->checkpoint().begin();
    if (bug_ == RowBug::checkpoints_unlogged_row) {
      owner_->checkpoint().try_end();
    } else {
      owner_->try_end_checkpoint();
    }
  }

  static const journal::Effects* effects_of(const journal::RecordBody& body) {
    if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) return &turn->effects;
    const auto* states = std::get_if<journal::States>(&body);
    return states == nullptr ? nullptr : &states->effects;
  }
  void replay(ShardJournal& journal, const journal::Record& record) const {
    if (const auto* whole = std::get_if<journal::CheckpointPart>(&record.body)) {
      journal::CheckpointPart part = *whole;
      if (bug_ == RowBug::checkpoint_skips_row && !part.reminders.empty())
        part.reminders = part.reminders.subspan(1);
      return journal.replay(part);
    }
    if (effects_of(record.body) == nullptr) return;
    journal::Effects effects = *effects_of(record.body);
    std::vector<journal::Reminder> rows(effects.reminders.begin(), effects.reminders.end());
    if (bug_ == RowBug::drops_deletion)
      std::erase_if(rows, [](const journal::Reminder& row) { return row.due_ms == journal::row_erased; });
    if (bug_ == RowBug::successor_inherits_rows) effects.erased = {};
    effects.reminders = rows;
    journal.replay(record.header, effects);
  }

  // The log may end after any of its records.
  void follow() {
    while (followed_ < log_.size()) {
      const journal::Record& record = log_.at(++followed_);
      if (const auto* effects = effects_of(record.body)) logged_ = static_cast<std::size_t>(effects->now_ms);
      replay(*standby_, record);
      expect(*standby_, history_.at(logged_), "standby");
      const auto* end = std::get_if<journal::CheckpointEnd>(&record.body);
      if (end == nullptr) continue;
      const auto recovered = make_journal();
      for (std::size_t sequence = end->begin.value; sequence <= followed_; ++sequence)
        replay(*recovered, log_.at(sequence));
      expect(*recovered, history_.at(logged_), "recovery");
    }
  }

  void check_export() {
    backup::Erasures erasures;
    for (std::size_t sequence = 1; sequence <= log_.size(); ++sequence) erasures.note(log_.at(sequence));
    const auto imported = make_journal();
    for (std::size_t sequence = 1; sequence <= log_.size(); ++sequence) {
      journal::Record record = log_.at(sequence);
      if (bug_ != RowBug::exports_erased_rows) record.body = erasures.scrubbed(record);
      replay(*imported, record);
      const auto* part = std::get_if<journal::CheckpointPart>(&record.body);
      const journal::Effects* effects = effects_of(record.body);
      if (part == nullptr && effects == nullptr) continue;
      for (const journal::Reminder& row : part != nullptr ? part->reminders : effects->reminders) {
        const bool is_erased = row.due_ms == journal::row_put &&
                               std::stoi(std::string(row.payload)) != lives_[std::string(row.entity)];
        if (is_erased && breach_.empty()) breach_ = "export";
      }
    }
    expect(*imported, oracle_, "import");
  }

  std::mt19937 random_;
  RowBug bug_;
  bool takes_events_;
  const std::vector<std::string> entities_{"a", "ak", "b"};
  std::unique_ptr<ShardJournal> owner_ = make_journal();
  std::unique_ptr<ShardJournal> standby_ = make_journal();
  Oracle oracle_;
  std::vector<Oracle> history_{1};
  std::map<std::string, int> lives_;
  std::size_t followed_ = 0;  // the last log record that the standby has
  std::size_t logged_ = 0;    // the index in `history_` that it has to match
  std::string breach_;
};

constexpr std::uint32_t seed_count = 12;

TEST(RowsInAJournal, EqualAMap) {
  for (std::uint32_t seed = 1; seed <= seed_count; ++seed)
    EXPECT_EQ(RowsWorld(seed, RowBug::none).run(), "") << "seed " << seed;
}

TEST(RowsInAJournal, PlantedBugsAreCaught) {
  const std::map<RowBug, std::string> breaches{
      {RowBug::no_undo, "owner"},
      {RowBug::drops_deletion, "standby"},
      {RowBug::checkpoints_unlogged_row, "standby"},
      {RowBug::checkpoint_skips_row, "recovery"},
      {RowBug::successor_inherits_rows, "standby"},
      {RowBug::exports_erased_rows, "export"},
  };
  for (const auto& [bug, breach] : breaches) {
    std::uint32_t seed = 1;
    while (seed <= seed_count && RowsWorld(seed, bug).run() != breach) ++seed;
    EXPECT_LE(seed, seed_count) << "bug " << static_cast<int>(bug) << " was not caught";
  }
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
