#include "host/features/type_jobs/lane/erasure_deadlines.hpp"

#include <cstdlib>

#include "host/api/percent.hpp"

namespace shoal::engine {

namespace {

// The annotation is set this much too late, so that it is rarely written.
constexpr std::int64_t remains_slack_ms = 3'600'000;

// A checkpoint repeats the keys and the replies of requests until they expire, even for an erased entity.
// Another checkpoint therefore follows when they have.
void follow_remains(ShardJournal& journal, std::int64_t now_ms) {
  constexpr Annotations::Kind remains = Annotations::Kind::remains;
  const auto due_ms = static_cast<std::int64_t>(journal.annotations().value(remains));
  const std::int64_t expired_ms = now_ms + stored_key_retention_ms;
  if (journal.log().has_erasures() && journal.tables().keys.size() + journal.requests().window().size() > 0) {
    if (due_ms < expired_ms && cluster::active_version() >= erasure_remains_version)
      journal.annotations().set({remains, {}, static_cast<std::uint64_t>(expired_ms + remains_slack_ms)});
  } else if (due_ms > 0 && due_ms <= now_ms && journal.checkpoint().is_committed()) {
    journal.checkpoint().request();
    journal.annotations().set({remains, {}, 0});
  }
}

}  // namespace

bool ErasureDeadlines::purge(const Shard& shard, journal::Sequence through) {
  ShardJournal& journal = *shard.journal();
  if (journal.log().erased_ms() == 0 && journal.annotations().value(Annotations::Kind::remains) == 0)
    return true;
  Checkpoint& checkpoint = journal.checkpoint();
  // A recovery that finds an unfinished checkpoint makes the next one due.
  if (checkpoint.is_committed() && !checkpoint.is_due() && checkpoint.last_begin() > through) return true;
  checkpoint.request();
  return false;
}

bool ErasureDeadlines::is_overdue(const Shard& shard) const {
  const auto limit = ctx_.shards.find(shard.type_number())->plan.policy.erase_within;
  const std::int64_t erased_ms = shard.journal()->log().erased_ms();
  return limit && erased_ms > 0 && unix_ms() - erased_ms > limit->count();
}

std::string ErasureDeadlines::obstacle(const Shard& shard) {
  if (!shard.unrecovered().needs_whole_log()) return "";
  return fmt::format("the state of entity {} cannot be read or saved, so the shard keeps its whole log",
                     management::percent_encode(shard.unrecovered().checkpoint_blocker()));
}

// Half of the time is left for the checkpoint. An erasure in the far future was logged under a wrong clock.
void ErasureDeadlines::tick() {
  const std::int64_t now_ms = unix_ms();
  for (const LaneType& type : ctx_.shards.types()) {
    const auto limit = type.plan.policy.erase_within;
    if (type.plan.policy.durability == Durability::none) continue;
    type.for_each_awake([&](const Shard& shard) {
      if (!shard.is_open() || shard.is_closing()) return;
      ShardJournal& journal = *shard.journal();
      const std::int64_t erased_ms = journal.log().erased_ms();
      if (erased_ms > 0) ctx_.log->require_deletion(journal.log_shard());
      if (!limit) return;
      follow_remains(journal, now_ms);
      if (erased_ms > 0 && std::abs(now_ms - erased_ms) >= limit->count() / 2) journal.checkpoint().request();
    });
  }
}

}  // namespace shoal::engine
