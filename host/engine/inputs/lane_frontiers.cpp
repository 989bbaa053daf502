#include "host/engine/inputs/lane_frontiers.hpp"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "host/engine/context/beat.hpp"

namespace shoal::engine {

namespace {

// The interval between a lane's publications grows with the cluster, so that its number of messages does not.
constexpr std::int64_t publish_interval_ns = 2 * ns_per_ms;
constexpr std::int64_t publish_interval_per_peer_ns = 3 * ns_per_ms;
// Lag is a backlog when it has lasted this long, plus a fetch and a commit. An idle lane looks once a tick.
constexpr std::int64_t backlog_after_ns = 150 * ns_per_ms;

std::uint64_t key_of(const PartitionPlan& plan) {
  return forward_cause(journal::source_number(plan.topic, plan.offsets_name), plan.partition);
}

}  // namespace

void LaneFrontiers::follow() {
  if (std::exchange(sources_version_, sources_.version()) != sources_.version()) list_partitions();
  if (ctx_.frontiers->version() != board_version_) read_board();
  if (!merges_any_) return;
  const std::int64_t before_ns = std::exchange(now_ns_, ctx_.steady_ns());
  // While the process was frozen, its consumers and its probes have learned of no new records.
  if (before_ns != 0 && now_ns_ - before_ns > frontier_lifetime_ns)
    trusted_from_ms_ = ctx_.options.clock.wall_ns() / ns_per_ms;
  bool has_news = false;
  for (const auto& [number, type] : types_) {
    const LaneType* open = type.is_merged ? ctx_.shards.find(number) : nullptr;
    if (open == nullptr) continue;
    for (const MergedPartition& partition : type.partitions) {
      if (partition.own == nullptr) continue;
      find_backlog(partition, backlog_after_ns + 2 * open->plan.policy.intervals.latency_ns);
      has_news |= partition.own->order().has_news;
    }
  }
  is_deferred_ = has_news || now_ns_ / frontier_repeat_ns != repeat_round_;
  if (is_deferred_ && now_ns_ >= due_ns_) publish();
}

void LaneFrontiers::tick() {
  // A type may have opened without a source, or the cluster's version may have risen.
  const bool is_stale = std::ranges::any_of(ctx_.shards.types(), [this](const LaneType& type) {
    const auto known = types_.find(type.name->number);
    return type.plan.policy.durability != Durability::none &&
           (known == types_.end() || known->second.definition != type.plan.policy.definition);
  });
  if (is_stale) list_partitions();
  read_board();
  follow();
  for (const auto& [number, type] : types_) {
    if (!type.is_merged) continue;
    if (ctx_.shards.find(number) != nullptr) note_waiter(ctx_, number);  // the other partitions' records wait
    std::vector<std::int64_t> gated_ms(type.topic_count, admits_none);
    const auto gated_in = [&, apart = type.topics_apart](const MergedPartition& one) -> std::int64_t& {
      return gated_ms[apart ? one.topic : 0];
    };
    for (const MergedPartition& one : type.partitions) {
      if (one.report.frontier != nullptr)
        gated_in(one) = std::max(gated_in(one), one.report.frontier->gated_ms);
    }
    for (const MergedPartition& one : type.partitions) {
      if (one.own == nullptr) continue;
      const bool is_awaited = gated_in(one) > one.own->order().published.until_ms;
      one.own->counters().gated_timestamp = is_awaited ? gated_in(one) : unknown_offset;
    }
  }
}

void LaneFrontiers::list_partitions() {
  types_.clear();
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.policy.durability != Durability::none) list_partitions(type, types_[type.name->number]);
  }
  for (const auto& reader : sources_.readers()) {
    const auto type = types_.find(reader->plan().type);
    if (type == types_.end()) continue;
    for (const auto& own : reader->partitions()) {
      const auto index = type->second.indexes.find(key_of(own->plan()));
      if (index == type->second.indexes.end()) continue;
      type->second.partitions[index->second].reader = reader.get();
      type->second.partitions[index->second].own = own.get();
    }
  }
  read_board();
}

void LaneFrontiers::list_partitions(const LaneType& type, TypeFrontiers& known) const {
  const TypePolicy& policy = type.plan.policy;
  known.definition = policy.definition;
  known.keeps_order = policy.joins_by_timestamp;
  known.topics_apart = policy.orders_topics_apart;
  known.forwards = sources_.has_forwarded(type.name->number);
  std::size_t source_count = 0;
  for (const auto& [index, source] : sources_.outlines()) {
    if (source.type != type.name->number || source.definition != policy.definition) continue;
    ++source_count;
    known.forwards |= source.expects_misplaced;
    known.is_starting |= source.is_starting;
    for (const PartitionPlan& plan : *source.partitions)
      known.partitions.push_back({&plan, &source, key_of(plan), 0,
                                  type.plan.placement->shard_of(plan.partition),
                                  sources_.is_paused(source.name)});
  }
  known.lacks_sources = source_count < policy.source_count + policy.partial_sources.size();
  std::ranges::sort(known.partitions, {}, [](const MergedPartition& one) {
    return std::tie(one.plan->topic, one.plan->partition);
  });
  for (std::size_t index = 0; index < known.partitions.size(); ++index) {
    MergedPartition& one = known.partitions[index];
    if (index == 0 || known.partitions[index - 1].plan->topic != one.plan->topic) ++known.topic_count;
    one.topic = known.topic_count - 1;
    known.indexes[one.key] = index;
  }
}

// A shard that publishes frontiers waits for those of all others, so one frontier turns the merge on.
void LaneFrontiers::read_board() {
  board_version_ = ctx_.frontiers->version();
  merges_any_ = false;
  for (auto& [number, type] : types_) {
    if (!type.keeps_order || type.partitions.size() < 2 || !are_forwards_merged()) continue;
    const std::vector<FrontierBoard::Entry> entries = ctx_.frontiers->entries_of(number);
    type.is_merged = type.forwards || !entries.empty();
    merges_any_ |= type.is_merged;
    for (const FrontierBoard::Entry& entry : entries) {
      const auto index =
          type.indexes.find(forward_cause(entry.frontier->source_number, entry.frontier->partition));
      if (index != type.indexes.end()) type.partitions[index->second].report = entry;
    }
  }
}

Unread LaneFrontiers::unread_of(const MergedPartition& partition) const {
  return engine::unread_of(*partition.reader, *partition.own, records_.next_timestamp_ms(*partition.own),
                           trusted_from_ms_);
}

// A single stopped partition is waited for. It holds up its whole topic, which the others would then
// overtake.
bool LaneFrontiers::is_held(const MergedPartition& partition) {
  return partition.reader->plan().is_held && !partition.source->is_starting;
}

std::int64_t LaneFrontiers::reported_until_ms(const MergedPartition& partition) const {
  const Frontier& frontier = *partition.report.frontier;
  if (now_ns_ - partition.report.received_ns <= frontier_lifetime_ns) return frontier.until_ms;
  const PartitionCounters& counters = *partition.plan->counters;
  if (counters.probed_end != unknown_offset &&
      !may_have_records(counters, frontier.position, trusted_from_ms_))
    return admits_all;
  return frontier.until_ms == admits_all ? frontier.silent_until_ms : frontier.until_ms;
}

void LaneFrontiers::find_backlog(const MergedPartition& partition, std::int64_t grace_ns) const {
  LanePartition& own = *partition.own;
  PartitionOrder& order = own.order();
  const bool is_at_end = own.shard().is_open() && unread_of(partition).is_at_end;
  if (is_at_end) order.caught_up_ns = now_ns_;
  const bool is_live = order.caught_up_ns && now_ns_ - *order.caught_up_ns <= grace_ns &&
                       !partition.is_paused && !is_held(partition);
  // The next reader of a partition that leaves will find a backlog.
  order.has_backlog = own.is_leaving() || (!is_at_end && (order.has_backlog || !is_live));
  order.reads_ahead = order.has_backlog && order.oversized != own.position();
  order.has_news |= order.has_backlog;
  if (order.reads_ahead) order.until_ms = admits_all;
}

// Without a backlog, a frontier lists only records that should have arrived by now. A receiver that has just
// recovered still waits for them.
void LaneFrontiers::add_frontier(const MergedPartition& partition, bool repeats) {
  LanePartition& own = *partition.own;
  PartitionOrder& order = own.order();
  if (!own.shard().is_open() || (!order.has_news && !repeats)) return;
  Frontier frontier{.type = own.shard().type_number(),
                    .source_number = own.source_number(),
                    .partition = own.plan().partition,
                    .is_held = is_held(partition),
                    .until_ms = admits_all,
                    .silent_until_ms = order.unread_until_ms,
                    .position = own.position(),
                    .gated_ms = gated_ms_of(own),
                    .sent = std::exchange(order.sent_earlier, sent_by(own))};
  if (std::exchange(order.has_news, false)) frontier.sent = order.sent_earlier;
  if (order.has_backlog) {
    const Unread unread = unread_of(partition);
    frontier.until_ms =
        lagging_until_ms(*partition.reader, own, unread.is_at_end ? order.unread_until_ms : unread.until_ms);
    // Records that are in a batch are lost with this host.
    if (records_.next_timestamp_ms(own)) frontier.position = own.ledger().committable();
    order.has_news = true;  // the end of the backlog has to be published at once
  }
  if (frontier == order.published && !repeats) return;
  order.published = frontier;
  outgoing_.push_back(std::move(frontier));
}

void LaneFrontiers::publish() {
  const std::int64_t round = now_ns_ / frontier_repeat_ns;
  const bool repeats = std::exchange(repeat_round_, round) != round;
  RemoteRouter* remote = outflow_.messages().remote();
  const std::int64_t peers = remote == nullptr ? 0 : remote->peer_count();
  due_ns_ =
      now_ns_ + std::min(publish_interval_ns + peers * publish_interval_per_peer_ns, frontier_repeat_ns);
  is_deferred_ = false;
  outgoing_.clear();
  for (const auto& [number, type] : types_) {
    for (const MergedPartition& partition : type.partitions) {
      if (type.is_merged && partition.own != nullptr) add_frontier(partition, repeats);
    }
  }
  if (outgoing_.empty()) return;
  if (remote != nullptr) remote->broadcast(outgoing_);
  const bool has_news = ctx_.frontiers->post(outgoing_, now_ns_);
  read_board();
  for (Inbox* inbox : outflow_.messages().router().inboxes()) {
    if (has_news && inbox != &ctx_.inbox) inbox->put(std::span<const kafka::DeliveryReport>{});
  }
}

}  // namespace shoal::engine
