#include "host/engine/outputs/write_back.hpp"

#include <cstddef>
#include <utility>

namespace shoal::engine {

namespace {

// The clock hands pass at least this fraction of their tables at once, so that writes are not tiny.
constexpr double swept_share_min = 1.0 / 32;
constexpr std::size_t erased_rows_freed_for_memory = 4'096;

}  // namespace

template <class Visit>
void WriteBack::for_each_shard(const Visit& visit) const {
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.policy.durability == Durability::none) continue;
    type.for_each_awake_with_readers([&](Shard& shard) {
      if (shard.states().is_store_open()) visit(shard);
    });
  }
}

void WriteBack::tick() {
  if (ctx_.store == nullptr) return;
  for (const LaneType& type : ctx_.shards.types()) {
    if (budget_ == nullptr) budget_ = type.plan.policy.row_budget;
  }
  if (ctx_.ticks.is_full) measure();
  if (!ctx_.is_draining()) begin_light_checkpoints();
  is_under_way_ = true;
  step();
}

void WriteBack::measure() {
  std::size_t id_bytes = 0;
  Shard* largest = nullptr;
  std::uint64_t lane_interval = 0;
  bool has_large_shard = false;
  for_each_shard([&](Shard& shard) {
    const std::size_t own = shard.states().ledger().id_bytes();
    id_bytes += own;
    if (largest == nullptr || own > largest->states().ledger().id_bytes()) largest = &shard;
    if (!shard.is_open()) return;
    // The checkpoints' own records count as growth, and must not make the next ones due.
    lane_interval += 2 * std::max<std::uint64_t>({shard.memory_bytes(), ctx_.options.checkpoint_bytes / 4,
                                                  shard.light_checkpoint().last_bytes()});
    has_large_shard = has_large_shard || (shard.journal()->checkpoint().is_large() &&
                                          shard.light_checkpoint().is_mostly_stored());
  });
  shared_interval_bytes_ = has_large_shard ? 2 * lane_interval : 0;
  if (largest == nullptr || id_bytes <= ctx_.options.stored_id_bytes_max) return;
  largest->states().forget_ids();
  ctx_.ticks.next_full = 0;
}

void WriteBack::begin_light_checkpoints() {
  for_each_shard([&](Shard& shard) {
    if (!shard.is_open() || !ctx_.log->has_capacity()) return;
    LightCheckpoint::Tick tick{ctx_.ticks.count, shard.memory_bytes(), ctx_.options.light_checkpoint_bytes};
    const std::uint64_t retained =
        shared_interval_bytes_ > 0 ? ctx_.log->retained_bytes(shard.journal()->log_shard()) : 0;
    if (retained > 0) tick.shared_log = {retained, shared_interval_bytes_};
    shard.light_checkpoint().tick(tick);
  });
}

// All tables lose the same fraction, as if one clock hand went through all of them.
bool WriteBack::step() {
  const double excess = budget_ == nullptr ? 0 : budget_->excess();
  const double share = excess > 0 ? swept_share_min + 2 * excess : 0;
  bool has_worked = false;
  std::size_t row_bytes = 0;
  is_under_way_ = false;
  // Idle shards have rows to evict too.
  if (share > 0 || (budget_ != nullptr && budget_->is_full())) ctx_.shards.for_each([](const Shard&) {});
  for_each_shard([&](Shard& shard) {
    ShardJournal& journal = *shard.journal();
    if (share > 0) journal.rows().free_erased(erased_rows_freed_for_memory);
    if (share > 0) journal.reminders().free_erased(erased_rows_freed_for_memory);
    if (ctx_.log->has_capacity()) has_worked |= shard.light_checkpoint().step();
    has_worked |= shard.states().write_back_rows(share);
    row_bytes += journal.tables().row_bytes();
    const bool is_writing = shard.light_checkpoint().is_under_way() || shard.states().has_rows_to_write();
    is_under_way_ = is_under_way_ || is_writing;
    if (journal.has_unsubmitted() && (is_writing || shard.states().awaits_light_checkpoint()))
      ctx_.pacer.add(journal, ctx_.shared_state.are_rows_full ? CommitWait::caller : CommitWait::state);
  });
  // A lane with less than its share could free too little, and would wait for the others.
  const bool is_full = budget_ != nullptr && budget_->is_full() && !ctx_.is_draining() &&
                       row_bytes >= budget_->bytes_max / ctx_.options.lane_count;
  is_under_way_ = is_under_way_ || is_full;
  has_worked |= std::exchange(ctx_.shared_state.are_rows_full, is_full) != is_full;
  ctx_.pacer.submit_due();
  backlog_.release_chunks();
  return has_worked;
}

}  // namespace shoal::engine
