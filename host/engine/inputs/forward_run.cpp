#include "host/engine/inputs/forward_run.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "host/engine/inputs/lookahead.hpp"
#include "host/engine/partitions/pending_forwards.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t gate_open = INT64_MAX;
constexpr std::int64_t gate_closed = -1;  // records without a timestamp always pass

// A record with the same timestamp may be older, so it goes first. One without a timestamp delays nothing.
std::int64_t gate_before(std::int64_t next_ms) { return next_ms < 0 ? gate_open : next_ms - 1; }

// No probe would confirm such a timestamp soon.
bool is_from_future(const LaneContext& ctx, const shoal_record& record) {
  constexpr std::int64_t clock_skew_ms_max = 1'000;
  return record.timestamp_ms > ctx.turn.abi()->now_ns / ns_per_ms + clock_skew_ms_max;
}

// The consumer's end is as old as its last fetch, so an older record may be on its way. The gate follows the
// last record, or the last probe that has found nothing beyond it.
std::int64_t gate_at_end(const LanePartition& partition, const kafka::Preview& next, bool is_future) {
  const PartitionCounters& counters = partition.counters();
  const std::int64_t last_ms = std::max<std::int64_t>(counters.last_timestamp, 0);
  if (next.has_unreadable) return gate_before(last_ms);
  // The time is read first, so the end is at least as recent.
  const std::int64_t probed_ms = counters.probed_ms;
  const std::int64_t end = counters.probed_end;
  if (is_future || probed_ms == 0) return gate_open;
  const bool is_confirmed =
      end != unknown_offset && end != unanswered_offset && Offset{end} <= partition.position();
  return gate_before(is_confirmed ? std::max(last_ms, probed_ms) : last_ms);
}

std::int64_t gate_of(SourceReader& reader, const LanePartition& partition, bool is_future) {
  // A stashed record may be waiting for a forwarded one.
  if (partition.has_stashed() && reader.blockers(partition).has_any(partition_limits)) return gate_open;
  // While the topic is verified, the consumer is at the last logged record, which may follow unfinished ones.
  if (partition.proof() && partition.proof_step() != ProofStep::successor &&
      partition.proof()->offset > partition.position())
    return gate_closed;
  const kafka::Preview next = reader.preview(partition);
  if (next.timestamps_ms.empty())
    return next.is_at_end ? gate_at_end(partition, next, is_future) : gate_closed;
  return gate_before(next.timestamps_ms.front());
}

}  // namespace

bool ForwardRun::run() {
  std::vector<Shard*>& shards = ctx_.shared_state.lists[ShardList::forwarded_to];
  if (shards.empty() || ctx_.is_draining() || !outflow_.capacity().for_message()) return false;
  const Outflow::Turns turns(outflow_);
  ctx_.slice.begin();
  bool ran = false;
  auto next = shards.begin();
  do {
    Shard& shard = **next++;
    const std::int64_t began_ns = ctx_.options.hosts == nullptr ? 0 : ctx_.steady_ns();
    bool has_run = false;
    gate_ms_.reset();
    ForwardQueues& queues = shard.tells().forwards();
    for (std::size_t left = queues.all().size(); left > 0 && may_go_on(); --left) {
      if (Queue& queue = queues.next(); !queue.empty()) has_run |= run(shard, queue);
    }
    if (has_run && began_ns != 0) shard.work().add(ctx_.steady_ns() - began_ns);
    ran |= has_run;
  } while (next != shards.end() && may_go_on());
  std::rotate(shards.begin(), next, shards.end());  // the next slice begins with the others
  std::erase_if(shards, [](const Shard* shard) { return shard->tells().forwards().empty(); });
  return ran;
}

// Runs a batch from the queue's older buffer.
bool ForwardRun::run(Shard& shard, Queue& queue) {
  Lookahead lookahead;
  std::size_t ahead_at = queue.front_at;
  const auto look_ahead = [&] {
    if (ahead_at == queue.older.bytes()) return lookahead.step({});
    const Envelope& ahead = queue.older.at(ahead_at);
    ahead_at += ahead.size();
    return lookahead.step({&shard, ahead.hash()});
  };
  bool ran = false;
  for (auto left = SourceReader::batch_records_max; left > 0 && shard.may<Work::forwarded_record>(); --left) {
    const Envelope& tell = queue.front();
    ForwardedRecord forwarded(to_view(tell.body()));
    if (!passes_gate(shard, queue, forwarded.record()) || awaits_stash_space(shard, tell)) break;
    for (std::size_t i = 0; !ran && i < Lookahead::steps_ahead; ++i) look_ahead();
    forwarded.decompress();
    if (!tells_.run_forwarded(shard, tell, forwarded, look_ahead().entity)) break;
    ran = true;
    if (is_ordered_) {
      shard.flags().watched_records = 0;
      ctx_.watch_order(shard, tell.hash(), forwarded.source_number(), forwarded.record());
    }
    const TellMark mark = tell.tell_mark();
    shard.tells().forwards().pop(queue);
    if (queue.empty() && std::exchange(queue.lacks_records, false)) {
      shard.tells().arrivals().want_again(mark);
      tells_.acknowledge_later(shard);
    }
    if (ctx_.slice.ends_with_turn() || outflow_.must_release() || queue.front_at == 0) break;
  }
  if (ran && ctx_.turn.take_plain_tells()) shard.flags().sends_plain_tells = true;
  return ran;
}

bool ForwardRun::passes_gate(Shard& shard, Queue& queue, const shoal_record& record) {
  const Envelope& tell = queue.front();
  const bool is_future = is_from_future(ctx_, record);
  if (!gate_ms_ || is_future_ != is_future || source_ != tell.sender_id() ||
      topic_ != to_view(record.topic)) {
    is_future_ = is_future;
    source_ = tell.sender_id();
    topic_ = to_view(record.topic);
    is_ordered_ = std::ranges::any_of(sources_.readers(), [this](const auto& reader) {
      return reader->plan().name == source_ && reader->plan().is_gated;
    });
    gate_ms_ = std::max(find_gate(shard), shard.tells().windows().stalled_stream_time_ms());
  }
  const bool is_gated = record.timestamp_ms > *gate_ms_;
  if (std::exchange(queue.is_gated, is_gated) == is_gated) return !is_gated;
  queue.notice_due_ns = 0;
  shard.tells().arrivals().gate_opened(tell.tell_mark());
  const auto& counters = ctx_.shards.find(shard.type_number())->plan.counters;
  if (is_gated && counters != nullptr) count(counters->gate_waits);
  return !is_gated;
}

std::int64_t ForwardRun::find_gate(const Shard& shard) const {
  if (shard.is_resetting()) return gate_open;
  std::optional<std::int64_t> gate_ms;
  for (const auto& reader : sources_.readers()) {
    if (reader->plan().name != source_) continue;
    if (!reader->plan().is_gated) return gate_open;
    for (const auto& partition : reader->partitions()) {
      if (&partition->shard() == &shard && partition->plan().topic == topic_)
        gate_ms = std::min(gate_ms.value_or(gate_open), gate_of(*reader, *partition, is_future_));
    }
  }
  // A shard opens before its partitions do.
  if (!gate_ms) return sources_.may_feed(shard, source_, topic_) ? gate_closed : gate_open;
  return records_.paused() == &shard ? std::min(*gate_ms, gate_before(records_.next_timestamp_ms()))
                                     : *gate_ms;
}

void ForwardRun::tick() {
  for (const auto& reader : sources_.readers()) {
    for (const auto& partition : reader->partitions()) {
      publish_pending_forwards(*partition);
      std::int64_t gated_ms = unknown_offset;
      for (const auto& [sender, queue] : partition->shard().tells().forwards().all()) {
        if (!queue.is_gated) continue;
        const ForwardedRecord first(to_view(queue.front().body()));
        const shoal_record& record = first.record();
        if (to_view(record.topic) == partition->plan().topic &&
            record.timestamp_ms > gate_of(*reader, *partition, is_from_future(ctx_, record)))
          gated_ms = std::max(gated_ms, record.timestamp_ms);
      }
      partition->counters().gated_timestamp.store(gated_ms, std::memory_order_relaxed);
    }
  }
  for (const auto& [key, durable] : ctx_.shards.durable()) {
    ForwardQueues& queues = durable.shard->tells().forwards();
    queues.free_idle();
    for (auto& [sender, queue] : queues.all()) report_gated(*durable.shard, queue);
  }
}

// While these notices arrive, the sender neither retransmits nor reports a stall.
void ForwardRun::report_gated(Shard& shard, Queue& queue) {
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  if (!queue.is_gated || now_ns < queue.notice_due_ns || ctx_.is_draining() || shard.flags().is_leaving)
    return;
  queue.notice_due_ns = now_ns + gate_notice_interval_ns;
  shard.tells().arrivals().gate_closed(queue.front().tell_mark());
  tells_.acknowledge_later(shard);
}

}  // namespace shoal::engine
