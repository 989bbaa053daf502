#include "host/features/repair/lane/skip_run.hpp"

#include <fmt/core.h>

#include "host/engine/outputs/commit_wait.hpp"
#include "host/features/repair/lane/skip_messages.hpp"
#include "host/features/repair/lane/skip_outputs.hpp"

namespace shoal::engine {

namespace {

struct SkipMethod {
  SkipProgress (*inspect)(const SkipScope&, const BlockageName&);
  void (*skip)(SkipScope&, const BlockageName&);
};

// Whether a durable shard would keep one more dead letter in its log, for lack of a topic. The new letter of
// a replay replaces the old one.
bool adds_letter_to_log(const SkipScope& scope, const Input& input) {
  if (input.is_for<TellWindow>()) {
    const TypeNumber sender = input.message()->tell_mark().peer_type;
    return !scope.ctx.table.dead_letter_routes.find(scope.shard.type_number(), sender);
  }
  const bool is_reminder = input.scheduled() != nullptr && input.scheduled()->is_durable();
  return (is_reminder || input.is_for<OpenAsk>()) && !scope.letter_output();
}

// Returns why skipping would push older dead letters out of the log, or an empty string. A stash is admitted
// as a whole, because a later request could not count the letters that are not committed yet.
std::string input_obstacle(const SkipScope& scope, const BlockageName& name) {
  constexpr std::size_t header_bytes = 2'048;  // a generous estimate for one letter
  const Entity* entity = scope.shard.entities().find(name.subject, hash_of(name.subject));
  const Attachment* attachment = entity == nullptr ? nullptr : scope.shard.entities().attachment_of(*entity);
  if (attachment == nullptr || !scope.shard.is_durable() || name.number == 0) return "";
  std::size_t letters = 0;
  std::size_t bytes = 0;
  const auto add = [&](const std::list<OwnedInput>& queue, std::uint64_t first) {
    for (const OwnedInput& input : queue) {
      const bool is_named = first <= input.stamp() && input.stamp() <= name.number;
      if (!is_named || input.is_skipped() || !adds_letter_to_log(scope, *input)) continue;
      ++letters;
      bytes += input.bytes() + header_bytes;
    }
  };
  if (name.kind == BlockageName::Kind::stash) {
    add(attachment->stash, 0);
  } else {
    add(attachment->held, name.number);
    add(attachment->waiting, name.number);
  }
  if (letters <= scope.shard.journal()->emits().letter_capacity(bytes)) return "";
  return fmt::format(
      "the shard's log has no space for more dead letters ({} needed): replay or discard some with "
      "'shoal dead-letters', or set types.{}.dead_letter_topic",
      letters, scope.shard.type().name);
}

SkipProgress inspect_input(const SkipScope& scope, const BlockageName& name) {
  return scope.shard.input_skips().inspect(name);
}

void skip_input(SkipScope& scope, const BlockageName& name) {
  scope.obstacle = input_obstacle(scope, name);
  if (scope.obstacle.empty()) scope.skipped += scope.shard.input_skips().skip(name);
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
  open->for_each_awake([&](Shard& shard) {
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

void SkipRun::tick() {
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

}  // namespace shoal::engine
