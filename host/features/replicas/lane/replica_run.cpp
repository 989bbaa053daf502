#include "host/features/replicas/lane/replica_run.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "host/api/body_codec.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/replicas.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t pull_timeout_ns = 3 * pull_wait_ns;
constexpr std::string_view pull_id = "pull";  // an ask must have an id, although a pull addresses a shard
constexpr std::size_t changes_at_once = 256;  // per worker

std::string change_body(const Change& change, shoal_codec codec) {
  Buffer text;
  detail::write_json(detail::ValueView::of(change), text, detail::Unwritable::replace);
  return management::transcode(text.view(), codec).value();
}

}  // namespace

ReplicaRun::ReplicaRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources, MessageRun& messages)
    : ctx_(ctx), outflow_(outflow), sources_(sources), messages_(messages) {
  if (ctx_.options.replicas != nullptr) follow_board();
}

// The pulled types are dealt out to the lanes.
void ReplicaRun::follow_board() {
  board_ = ctx_.options.replicas;
  adopt();
  const Replicas& replicas = *ctx_.shared_state.replicas;
  const std::vector<std::shared_ptr<Followed>> former = std::exchange(followed_, {});
  for (std::size_t index = ctx_.options.index.value; index < replicas.size();
       index += ctx_.options.lane_count) {
    const Replica& replica = replicas[index];
    if (replica.bytes_max == 0) continue;
    const auto known = std::ranges::find_if(
        former, [&](const auto& one) { return one->index == index && one->type == replica.number; });
    Followed& followed = *followed_.emplace_back(
        known == former.end() ? std::make_shared<Followed>(Followed{index, replica.number}) : *known);
    if (followed.follower) followed.follower->set_scan_bytes_max(replica.bytes_max);
  }
  if (std::ranges::none_of(replicas, &Replica::is_read)) board_ = nullptr;
}

void ReplicaRun::adopt() {
  version_ = board_->version();
  ctx_.shared_state.replicas = board_->snapshot();
  ctx_.turn.set_replicas(ctx_.shared_state.replicas.get());
  open_prepared();
}

// A durable shard that waits is on the list `to_claim`, which needs no call.
void ReplicaRun::open_prepared() {
  for (const LaneType& type : ctx_.shards.types()) {
    if (!type.memory->is_preparing || !ctx_.shards.is_prepared(type)) continue;
    type.memory->is_preparing = false;
    ctx_.shared_state.are_workers_due = true;
    type.for_each_shard([this](const Shard& shard) {
      if (shard.is_durable()) return;
      messages_.take_up_waiting(shard);
      ctx_.report({ShardEvent::Kind::opened, shard.type_number(), shard.id()});
    });
  }
}

bool ReplicaRun::may_pull() const {
  const RemoteRouter* remote = outflow_.messages().remote();
  return !ctx_.is_draining() && !outflow_.waits_for_producer() &&
         (remote == nullptr || !remote->is_parting()) && outflow_.messages().ask_capacity() > 0;
}

std::optional<std::int64_t> ReplicaRun::next_due_ns() const {
  std::optional<std::int64_t> earliest_ns;
  if (followed_.empty() || !may_pull()) return earliest_ns;
  for (const auto& followed : followed_) {
    if (const auto due_ns = followed->follower ? followed->follower->next_due_ns() : std::nullopt)
      earliest_ns = std::min(*due_ns, earliest_ns.value_or(INT64_MAX));
  }
  return earliest_ns;
}

bool ReplicaRun::run_due() {
  refresh();
  bool has_worked = false;
  for (const auto& followed : followed_) has_worked |= pull(followed);
  for (const LaneType& type : ctx_.shards.types()) {
    const auto message = type.plan.policy.change_message;
    if (!message || ctx_.is_draining()) continue;
    type.for_each_shard([&](Shard& shard) {
      has_worked |= notify(shard, shard.worker()->id(), *message);
      if (shard.generations().has_stand_ins())
        has_worked |= notify(shard, shard.worker()->stand_in_id(), *message);
    });
  }
  if (has_worked) outflow_.release();
  return has_worked;
}

bool ReplicaRun::pull(const std::shared_ptr<Followed>& shared) {
  Followed& followed = *shared;
  if (!followed.follower) {
    const Catalogue::Entry* known = ctx_.catalogue.find(followed.type);
    if (known == nullptr) return false;
    followed.follower.emplace(known->placement->shard_count(),
                              (*ctx_.shared_state.replicas)[followed.index].bytes_max);
  }
  const std::optional<std::int64_t> due_ns = followed.follower->next_due_ns();
  if (!due_ns) return false;
  const std::int64_t now_ns = ctx_.steady_ns();
  bool has_pulled = false;
  for (ShardId shard{0}; *due_ns <= now_ns && shard.value < followed.follower->shard_count() && may_pull();
       ++shard.value) {
    const std::optional<Pull> due = followed.follower->take_pull(shard, now_ns);
    if (!due) continue;
    const std::string body = encode_pull(*due);
    const ReplyAddress asker = outflow_.messages().open_background_ask(
        [this, weak = std::weak_ptr(shared), shard](Result<Reply> reply) {
          if (const auto alive = weak.lock()) on_pulled(*alive, shard, std::move(reply));
        },
        now_ns + pull_timeout_ns);
    ctx_.outgoing().add_unbounded({.kind = EnvelopeKind::ask,
                                   .type = followed.type,
                                   .shard = shard,
                                   .message = pull_message,
                                   .id = pull_id,
                                   .hash = hash_of(pull_id),
                                   .body = to_bytes(std::string_view(body)),
                                   .reply_to = asker,
                                   .deadline_ns = now_ns + pull_timeout_ns});
    has_pulled = true;
  }
  return has_pulled;
}

void ReplicaRun::on_pulled(Followed& followed, ShardId shard, Result<Reply> reply) {
  ReplicaFollower& follower = *followed.follower;
  if (!reply) return follower.on_failure(shard, std::move(reply).error().message, ctx_.steady_ns());
  if (reply.value().status != SHOAL_STATUS_OK)
    return follower.on_failure(shard, std::move(reply.value().body), ctx_.steady_ns());
  follower.on_answer(shard, reply.value().body, ctx_.steady_ns());
  // At shutdown, other lanes may be gone.
  if (follower.is_complete() && !ctx_.is_draining()) board_->publish(followed.index, follower.table());
}

// At most one change message is queued for a worker.
bool ReplicaRun::notify(Shard& shard, std::string_view id, MessageNumber message) {
  std::size_t count = 0;
  for (; count < changes_at_once && (count == 0 || !ctx_.slice.ends_with_turn()); ++count) {
    if (!shard.may<Work::reminder>()) break;
    const Entity* worker = shard.wakeups().find_notifiable(id);
    if (worker == nullptr || !outflow_.prepare_own_turn()) break;
    const Replicas& replicas = *ctx_.shared_state.replicas;
    const ChangeWatch::Change* change =
        shard.change_watch(id).next(replicas, {shard.type_number(), worker->incarnation(), worker->side()});
    if (change == nullptr) break;
    if (count == 0) ctx_.begin_slice(ctx_.steady_ns());
    const shoal_codec codec = shard.generations().known().message(message).codec;
    const std::string body = change_body({replicas[change->replica].type, change->entry->id}, codec);
    EnvelopeBuffer made;
    const Envelope& tell = made.add({.type = shard.type_number(),
                                     .shard = shard.id(),
                                     .message = message,
                                     .id = id,
                                     .hash = hash_of(id),
                                     .body = to_bytes(std::string_view(body)),
                                     .codec = codec,
                                     .from_host = true});
    const MeasuredTurn measured = ctx_.measured(shard);
    const TurnResult result = shard.run(ctx_.turn, tell, nullptr);
    if (result.reason == DeadLetterReason::overloaded) break;  // the worker's queue is full
    if (result.reason != DeadLetterReason::none) {
      outflow_.messages().report(
          shard, {}, result.reason,
          fmt::format("the change message of worker {} for {}/{}: {}", id, replicas[change->replica].type,
                      change->entry->id, ctx_.turn.error()));
    }
    shard.change_watch(id).pop();
  }
  return count > 0;
}

void ReplicaRun::tick() {
  open_prepared();
  for (const LaneType& type : ctx_.shards.types()) {
    if (!type.plan.policy.is_replicated()) continue;
    type.for_each_shard([&](const Shard& shard) {
      if (!shard.is_open()) return;
      ChangeFeed& feed = *shard.journal()->feed();
      feed.expire(ctx_.steady_ns() / ns_per_ms);
      if (!feed.is_caught_up() && has_caught_up(shard, type.plan.policy.source_count)) feed.mark_caught_up();
    });
  }
  for (const auto& followed : followed_) {
    board_->report(
        followed->index,
        followed->follower
            ? followed->follower->progress()
            : ReplicaProgress{.obstacle = "no host runs the type yet, or its source has not started"});
  }
}

bool ReplicaRun::has_caught_up(const Shard& shard, std::uint32_t source_count) const {
  std::set<SourceIndex> sources;
  bool is_behind = false;
  sources_.for_each_partition(shard, [&](const SourceReader& reader, const LanePartition& partition) {
    sources.insert(reader.plan().source);
    is_behind = is_behind || !partition.has_caught_up();
  });
  return !is_behind && sources.size() + sources_.sources_without_partition(shard) >= source_count;
}

}  // namespace shoal::engine
