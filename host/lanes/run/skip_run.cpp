#include "host/lanes/run/skip_run.hpp"

#include "host/lanes/run/inspection.hpp"
#include "host/lanes/run/skip_messages.hpp"
#include "host/lanes/run/skip_outputs.hpp"

namespace shoal::lanes {

namespace {

struct SkipMethod {
  SkipProgress (*inspect)(const SkipScope&, const BlockageName&);
  void (*skip)(SkipScope&, const BlockageName&);
};

SkipProgress inspect_input(const SkipScope& scope, const BlockageName& name) {
  return scope.shard.input_skips().inspect(name);
}

void skip_input(SkipScope& scope, const BlockageName& name) {
  scope.skipped += scope.shard.input_skips().skip(name);
}

SkipMethod method_for(const BlockageName& name) {
  using enum BlockageName::Kind;
  if (name.kind == turn || name.kind == stash) return {inspect_input, skip_input};
  if (name.kind == ask || name.kind == asks) return {inspect_asks, skip_asks};
  if (name.kind == tells) return {inspect_tells, skip_tells};
  if (name.kind == emits && name.subject.empty()) return {inspect_logged_emits, skip_logged_emits};
  return {inspect_in_partition, skip_in_partition};
}

}  // namespace

Shard* SkipRun::find_open(TypeNumber type, ShardId shard) const {
  Shard* found = ctx_.shards.find(type, shard);
  return found != nullptr && found->may<Work::upkeep>() && !found->flags().is_leaving && !ctx_.is_draining()
             ? found
             : nullptr;
}

std::vector<Blockage> SkipRun::find(TypeNumber type, BlockageSearch search) const {
  std::vector<Blockage> found;
  const LaneType* open = ctx_.shards.find(type);
  if (open == nullptr) return found;
  open->for_each_shard([&](Shard& shard) {
    if (!shard.may<Work::upkeep>()) return;
    const SkipScope scope = scope_of(shard);
    shard.input_skips().find(search == BlockageSearch::all ? shard_blockages_max : 1, found);
    find_logged_emits(scope, found);
    find_asks(scope, search, found);
    find_tells(scope, search, found);
  });
  find_in_partitions(ctx_, outflow_.outputs(), sources_, type, found);
  return found;
}

void SkipRun::publish() const {
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.counters != nullptr)
      type.plan.counters->blockages.show(find(type.name->number, BlockageSearch::for_issues));
  }
}

std::optional<SkipProgress> SkipRun::inspect(TypeNumber type, const BlockageName& name) const {
  Shard* shard = find_open(type, name.shard);
  if (shard == nullptr) return std::nullopt;
  return method_for(name).inspect(scope_of(*shard), name);
}

void SkipRun::skip(TypeNumber type, const BlockageName& name, const Done& done) const {
  Shard* shard = find_open(type, name.shard);
  if (shard == nullptr) return done(std::nullopt);
  ShardJournal* journal = shard->journal();
  if (journal != nullptr && !check_log(*journal, outflow_)) return done(std::nullopt);
  ctx_.begin_turns(ctx_.steady_ns());
  // The ids of staged emits contain the next sequence number. And input that an earlier request has skipped
  // may be unlogged.
  if (journal != nullptr) journal->append_progress();
  SkipScope scope = scope_of(*shard);
  method_for(name).skip(scope, name);
  sources_.for_each_partition(*shard, [this](SourceReader& reader, const LanePartition&) {
    reader.commit_soon(ctx_.options.clock.now());
  });
  SkipProgress progress = method_for(name).inspect(scope, name);
  progress.skipped = scope.skipped;
  progress.obstacle = scope.obstacle;
  if (journal == nullptr) return done(progress);
  if (outflow_.messages().ask_capacity() == 0) return done(std::nullopt);
  reply_after_commit(ctx_, outflow_, *journal, {}, [done, progress](const Result<Reply>& reply) {
    done(reply && reply.value().status == SHOAL_STATUS_OK ? std::optional(progress) : std::nullopt);
  });
}

}  // namespace shoal::lanes
