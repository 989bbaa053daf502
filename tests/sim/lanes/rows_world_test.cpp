// Goal: a shard's rows equal a std::map through failed turns, erasures and checkpoints: in the owner, in a
// standby after each log record, in a recovery from each checkpoint, and in an export. Method: random turns
// on the production ShardJournal, by seed; then the same with planted bugs, which the oracle has to catch.
// In half of the seeds, the rows do not fit into memory, and recoveries also start at light checkpoints.

#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/shard_log/shard_journal.hpp"
#include "host/engine/turns/turn_effects.hpp"
#include "host/features/backup/erasures.hpp"
#include "tests/sim/lanes/large_state.hpp"
#include "tests/sim/lanes/machine_states.hpp"
#include "tests/sim/seeds.hpp"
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

// Plays the lane's part in writing a journal's rows to a state store, one step at a time.
class StoredRows {
 public:
  explicit StoredRows(std::uint64_t seed) : store_({seed}) {}

  void open(ShardJournal& journal) { journal.store().open(*queue_, {}, watch_); }
  bool is_idle() const { return step_ == Step::collect; }
  void step(ShardJournal& journal) {
    RowWriteBack& write_back = journal.rows().write_back();
    if (step_ == Step::collect) {
      write_back.collect(journal.rows().bytes() > budget_->bytes_max ? 0.6 : 0, rows_);
      counts_.clear();
      write_back.stored().save(RowTable::rows, counts_);
    } else if (step_ == Step::write) {
      mark.row_counts = counts_;
      EXPECT_TRUE(store_.write({}, {.rows = std::exchange(rows_, {})}, mark));
    } else {
      write_back.written();
    }
    step_ = static_cast<Step>((static_cast<int>(step_) + 1) % 3);
  }
  std::uint64_t row_hits() const { return store_.row_hits(); }

  journal::StoreMark mark;

 private:
  enum class Step : std::uint8_t { collect, write, confirm };

  sim::MachineStates store_;
  std::unique_ptr<journal::LaneStore> queue_ = store_.connect();
  std::shared_ptr<RowBudget> budget_ = sim::budget_of_ten_rows();
  TurnWatch watch_;
  Step step_ = Step::collect;
  std::vector<journal::RowWrite> rows_;
  std::vector<journal::RowCount> counts_;
};

class RowsWorld final : public WithFakeLane {
 public:
  RowsWorld(std::uint64_t seed, RowBug bug)
      : random_(seed),
        bug_(bug),
        takes_events_(seed % 2 == 0),
        is_large_(seed % 4 >= 2),
        owner_store_(seed),
        standby_store_(seed) {
    owner_store_.open(*owner_);
    standby_store_.open(*standby_);
  }

  sim::StoreCoverage coverage;

  // Returns the first breach, or an empty string.
  std::string run() {
    owner_->claim();
    owner_->claimed(claim_at(1), 0);
    owner_->recovered();
    for (int step = 0; step < 400 && breach_.empty(); ++step) {
      const std::size_t choice = pick(100);
      if (is_large_) write_back();
      if (choice == 0 && is_large_) {
        fill(entities_[pick(entities_.size())]);
      } else if (choice < 85) {
        run_turn(entities_[pick(entities_.size())]);
      } else if (choice < (is_large_ ? 88 : 86)) {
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
    check_count(*owner_, owner_store_);
    check_count(*standby_, standby_store_);
    coverage.row_hits = owner_store_.row_hits();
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
  // Reading all rows would leave no hole, so a large run mostly tries one seek.
  void expect(ShardJournal& journal, const Oracle& oracle, const char* who) {
    const bool is_right = is_large_ && pick(40) > 0 ? seeks_right(journal.rows(), oracle)
                                                    : content_of(journal.rows(), entities_) == oracle;
    if (breach_.empty() && (!is_right || journal.store().has_failed())) breach_ = who;
  }
  bool seeks_right(Rows& rows, const Oracle& oracle) {
    const Oracle::key_type sought{entities_[pick(entities_.size())], "k" + std::to_string(pick(25))};
    const auto seek = std::array<shoal_seek, 4>{SHOAL_SEEK_EQUAL, SHOAL_SEEK_AT_OR_AFTER, SHOAL_SEEK_AFTER,
                                                SHOAL_SEEK_BEFORE}[pick(4)];
    auto wanted = seek == SHOAL_SEEK_EQUAL   ? oracle.find(sought)
                  : seek == SHOAL_SEEK_AFTER ? oracle.upper_bound(sought)
                                             : oracle.lower_bound(sought);
    if (seek == SHOAL_SEEK_BEFORE) wanted = wanted == oracle.begin() ? oracle.end() : std::prev(wanted);
    const Row* row = rows.seek(sought.first, sought.second, seek);
    if (wanted == oracle.end() || wanted->first.first != sought.first) return row == nullptr;
    return row != nullptr && row->key() == wanted->first.second && row->value() == wanted->second;
  }
  // The time of a change is its index in `history_`, so a log record tells which rows it has to result in.
  std::int64_t now_ns() const { return static_cast<std::int64_t>(history_.size()) * ns_per_ms; }

  // Gives the entity so many rows that they are erased in steps.
  void fill(const std::string& id) {
    for (std::size_t first = 20; first < 100; first += 8) run_turn(id, first);
  }
  // Changes random rows, or else puts eight consecutive ones.
  void run_turn(const std::string& id, std::optional<std::size_t> first = {}) {
    turn_.begin_batch(now_ns(), 0);
    turn_.begin({}, {id});
    owner_->begin(turn_);
    owner_->enter(turn_, &slot_);
    Oracle changed = oracle_;
    for (std::size_t left = first ? 8 : pick(8); left > 0; --left) {
      const std::string key = "k" + std::to_string(first ? *first + left : pick(20));
      // A value begins with the number of its entity's life.
      const std::string value = std::to_string(lives_[id]) + std::string(pick(4) * 30, "abc"[pick(3)]);
      if (first || pick(3) > 0) {
        EXPECT_EQ(recorded_.rows().put(id, key, value), SHOAL_STATUS_OK);
        changed[{id, key}] = value;
      } else {
        EXPECT_EQ(recorded_.rows().erase(id, key) == SHOAL_STATUS_OK, changed.erase({id, key}) == 1);
      }
    }
    expect(*owner_, changed, "turn");
    if (!first && pick(5) == 0) {
      if (bug_ == RowBug::no_undo) recorded_.rows().keep();
      return turn_.roll_back();
    }
    const bool erases = !first && pick(40) == 0 && turn_effects().erase(turn_.abi()) == SHOAL_STATUS_OK;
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

  void write_back() {
    for (std::size_t left = pick(4); left > 0; --left) standby_store_.step(*standby_);
    for (std::size_t left = pick(4); left > 0; --left) owner_store_.step(*owner_);
    if (!light_ && pick(10) == 0) {
      light_ = owner_->begin_light_checkpoint();
      owner_->rows().write_back().begin_flush();
      while (!owner_->try_end_light_checkpoint()) continue;
    } else if (light_ && !owner_->rows().write_back().is_flushing()) {
      owner_store_.mark.resume = *std::exchange(light_, std::nullopt);
      ++coverage.light_checkpoints;
    }
    if (owner_store_.mark.resume.is_set() && pick(20) == 0) check_resumed_recovery();
  }
  // The store may be anywhere between the light checkpoint and the end of the log.
  void check_resumed_recovery() {
    owner_->append_progress();
    const auto recovered = make_journal();
    owner_store_.open(*recovered);
    recovered->rows().write_back().resume(owner_store_.mark.row_counts);
    for (std::size_t sequence = owner_store_.mark.resume.begin.value; sequence <= log_.size(); ++sequence)
      replay(*recovered, log_.at(sequence));
    if (breach_.empty() && content_of(recovered->rows(), entities_) != oracle_) breach_ = "resumed recovery";
    ++coverage.resumed_recoveries;
  }
  void check_count(ShardJournal& journal, StoredRows& store) {
    while (!store.is_idle() || journal.rows().write_back().has_work()) store.step(journal);
    journal.rows().free_erased(SIZE_MAX);
    if (breach_.empty() && journal.rows().size() != oracle_.size()) breach_ = "count";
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
  bool is_large_;
  StoredRows owner_store_;
  StoredRows standby_store_;
  std::optional<journal::ResumePoint> light_;  // until its rows are written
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
  sim::StoreCoverage coverage;
  for (const std::uint64_t seed : sim::seed_batch(seed_count)) {
    RowsWorld world(seed, RowBug::none);
    EXPECT_EQ(world.run(), "") << "seed " << seed;
    coverage += world.coverage;
  }
  EXPECT_TRUE(coverage.has_recoveries()) << coverage;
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
