#include "host/engine/inputs/waiting_entities.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "host/engine/entities/shard.hpp"

namespace shoal::engine {

namespace {

struct AffectedSum {
  void add(std::uint64_t more, std::string_view one_id, std::string_view its_reason) {
    count += more;
    id = one_id;
    reason = its_reason;
  }
  void publish(AffectedEntities& to) const {
    if (to.count.exchange(count, std::memory_order_relaxed) == 0 && count == 0) return;
    to.id.show(std::string(id));
    to.reason.show(std::string(reason));
  }

  std::uint64_t count = 0;
  std::string_view id;
  std::string_view reason;
};

// There may be millions of unreadable entities, but only few parked ones.
void add_unreadable(const Shard& shard, AffectedSum& sum) {
  const auto& all = shard.unrecovered().all();
  const CrashGuard& guard = shard.guard();
  const auto example =
      std::ranges::find_if(all, [&](const auto& one) { return !guard.is_parked(one.first); });
  if (example == all.end()) return;
  std::uint64_t count = all.size();
  for (const auto& [id, parked] : guard.parked()) count -= guard.is_configured(id) ? 0 : all.count(id);
  if (guard.configured() != nullptr) {
    for (const std::string& id : *guard.configured()) count -= all.count(id);
  }
  sum.add(count, example->first, example->second.reason);
}

}  // namespace

void publish_waiting_entities(const LaneType& type) {
  AffectedSum retrying;
  AffectedSum unreadable;
  std::uint64_t full = 0;
  type.for_each_awake([&](const Shard& shard) {
    if (const auto& errors = shard.retrying().errors; !errors.empty())
      retrying.add(errors.size(), errors.begin()->first, errors.begin()->second);
    add_unreadable(shard, unreadable);
    if (shard.blockers<Work::reliable_tell>().has_any({Blocker::letters_full, Blocker::letters_overfull}))
      ++full;
  });
  retrying.publish(type.plan.counters->retrying);
  unreadable.publish(type.plan.counters->unreadable);
  type.plan.counters->shards_full_of_letters.store(full, std::memory_order_relaxed);
}

}  // namespace shoal::engine
