#include "host/engine/inputs/forward_run.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "host/engine/inputs/lookahead.hpp"
#include "host/engine/partitions/pending_forwards.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

bool ForwardRun::run() {
  frontiers_.follow();
  const bool ran = run_queues();
  limit_reading();
  return ran;
}

bool ForwardRun::run_queues() {
  std::vector<Shard*>& shards = ctx_.shared_state.lists[ShardList::forwarded_to];
  if (shards.empty() || ctx_.is_draining() || !outflow_.capacity().for_message()) return false;
  const Outflow::Turns turns(outflow_);
  ctx_.slice.begin();
  bool ran = false;
  auto next = shards.begin();
  do {
    Shard& shard = **next++;
    const auto type = frontiers_.types().find(shard.type_number());
    if (type == frontiers_.types().end() || !shard.may<Work::forwarded_record>() || !may_go_on()) continue;
    const std::int64_t began_ns = ctx_.options.hosts == nullptr ? 0 : ctx_.steady_ns();
    if (!run(shard, merge_.choose(type->second, shard, ctx_.turn.abi()->now_ns / ns_per_ms))) continue;
    if (began_ns != 0) shard.work().add(ctx_.steady_ns() - began_ns);
    ran = true;
  } while (next != shards.end() && may_go_on());
  std::rotate(shards.begin(), next, shards.end());  // the next slice begins with the others
  std::erase_if(shards, [](const Shard* shard) { return shard->tells().forwards().empty(); });
  return ran;
}

// Returns false if the same records would be chosen again.
bool ForwardRun::run(Shard& shard, std::span<const Pick> picks) {
  if (picks.empty()) return false;
  Lookahead lookahead;
  std::size_t ahead = 0;
  const auto look_ahead = [&] {
    return lookahead.step(ahead < picks.size() ? Heading{&shard, picks[ahead++].tell->hash()} : Heading{});
  };
  for (std::size_t i = 0; i < Lookahead::steps_ahead; ++i) look_ahead();
  bool has_changed = false;
  for (const Pick& pick : picks) {
    if (!shard.may<Work::forwarded_record>() || awaits_stash_space(shard, *pick.tell)) break;
    ForwardedRecord forwarded(to_view(pick.tell->body()));
    forwarded.decompress();
    const bool has_run = tells_.run_forwarded(shard, *pick.tell, forwarded, look_ahead().entity);
    const bool was_refused = std::exchange(pick.queue->was_refused, !has_run);
    if (was_refused && !has_run) continue;
    has_changed = true;
    if (has_run) finish(shard, pick, forwarded);
    if (!has_run || was_refused || ctx_.slice.ends_with_turn() || outflow_.must_release()) break;
  }
  if (has_changed && ctx_.turn.take_plain_tells()) shard.flags().sends_plain_tells = true;
  return has_changed;
}

void ForwardRun::finish(Shard& shard, const Pick& pick, const ForwardedRecord& forwarded) {
  if (pick.partition != nullptr && pick.partition->source->watches_order) {
    shard.flags().watched_records = 0;
    ctx_.watch_order(shard, pick.tell->hash(), forwarded.source_number(), forwarded.record());
  }
  const TellMark mark = pick.tell->tell_mark();
  shard.tells().forwards().pop(*pick.queue);
  if (pick.queue->empty() && std::exchange(pick.queue->lacks_records, false)) {
    shard.tells().arrivals().want_again(mark);
    tells_.acknowledge_later(shard);
  }
}

// A record that arrives after this wakes the lane, and waits for the next round.
void ForwardRun::limit_reading() {
  for (const auto& [number, type] : frontiers_.types()) {
    if (!type.is_merged) continue;
    limited_.clear();
    for (const MergedPartition& partition : type.partitions) {
      if (partition.own == nullptr || partition.own->order().reads_ahead) continue;
      Shard& shard = partition.own->shard();
      if (std::ranges::count(limited_, &shard) > 0) continue;
      partition.own->order().until_ms = admits_none;
      if (!shard.is_open() || partition.reader->preview(*partition.own).timestamps_ms.empty()) continue;
      merge_.limit_reading(type, shard);
      limited_.push_back(&shard);
    }
  }
}

void ForwardRun::tick() {
  frontiers_.tick();
  for (const auto& reader : sources_.readers()) {
    for (const auto& partition : reader->partitions()) publish_pending_forwards(*partition);
  }
  const std::int64_t now_ns = ctx_.steady_ns();
  const bool repeats = now_ns >= notices_due_ns_;
  if (repeats) notices_due_ns_ = now_ns + gate_notice_interval_ns;
  std::string stall;
  ctx_.shards.for_each_awake_durable([&](Shard& shard) {
    shard.tells().forwards().free_idle();
    for (auto& [sender, queue] : shard.tells().forwards().all()) {
      const bool is_stuck = !std::exchange(queue.has_moved, false) && queue.wait == ForwardWait::gated;
      if (!is_stuck) {
        queue.gated_since_ns.reset();
      } else if (!queue.gated_since_ns) {
        queue.gated_since_ns = now_ns;
        if (const auto& counters = ctx_.shards.find(shard.type_number())->plan.counters)
          count(counters->gate_waits);
      } else if (stall.empty()) {
        stall = describe_wait(shard, queue);
      }
    }
    if (shard.is_open() && !ctx_.is_draining() && !shard.flags().is_leaving) note_waits(shard, repeats);
  });
  ctx_.counters.awaited_partition.show(std::move(stall));
}

// While notices of a gate arrive, the sender neither retransmits nor reports a stall.
void ForwardRun::note_waits(Shard& shard, bool repeats) {
  const ForwardQueues::Queues& queues = shard.tells().forwards().all();
  const auto wait_of = [&](std::uint32_t source, ShardId sender) {
    const auto found = queues.find({source, sender});
    const bool has_stash = !shard.input_skips().waiting.stashes().empty();
    if (found == queues.end() || found->second.empty())
      return has_stash ? ForwardWait::stashed : ForwardWait::none;
    const Queue& queue = found->second;
    return queue.wait == ForwardWait::gated && !queue.gated_since_ns ? ForwardWait::none : queue.wait;
  };
  if (shard.tells().arrivals().note_waits(wait_of, repeats)) tells_.acknowledge_later(shard);
}

// Empty unless the queue has waited long for a partition that is not paused.
std::string ForwardRun::describe_wait(const Shard& shard, const Queue& queue) const {
  const std::chrono::nanoseconds waited(ctx_.steady_ns() - *queue.gated_since_ns);
  if (waited < ctx_.options.progress_warning || !queue.awaited) return "";
  const MergedPartition* awaited = frontiers_.types().at(shard.type_number()).find(*queue.awaited);
  if (awaited == nullptr || awaited->is_paused) return "";
  const Frontier* frontier = awaited->report.frontier.get();
  const bool is_silent =
      frontier == nullptr || ctx_.steady_ns() - awaited->report.received_ns > frontier_lifetime_ns;
  std::string_view cause;
  if (awaited->own == nullptr) {
    if (is_silent) cause = "; that shard is down or cannot be reached";
  } else if (frontiers_.unread_of(*awaited).has_unreadable) {
    cause = "; a producer's open transaction withholds them";
  }
  return fmt::format(
      "type {} shard {} has waited {} s for the older records of {}/{}, which shard {} reads{}",
      shard.type().name, shard.id().value, std::chrono::duration_cast<std::chrono::seconds>(waited).count(),
      awaited->plan->topic, awaited->plan->partition.value, awaited->shard.value, cause);
}

}  // namespace shoal::engine
