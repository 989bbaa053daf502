#include "host/engine/inputs/forward_merge.hpp"

#include <algorithm>
#include <tuple>

#include "host/engine/inputs/reliable_tells.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// No probe would confirm a timestamp that is further ahead of the clock soon.
constexpr std::int64_t clock_skew_ms_max = 1'000;
constexpr std::size_t group_picks_min = 32;

// A partition's unfinished records precede those that it had forwarded to its own shard before a recovery.
bool awaits_replay(const MergedPartition& partition, const Shard& shard) {
  return partition.shard == shard.id() && (partition.own == nullptr || partition.own->is_replaying());
}

void gate(ForwardQueues::Queue& queue, const MergedPartition* awaited) {
  queue.wait = ForwardWait::gated;
  queue.awaited = awaited == nullptr ? std::nullopt : std::optional(awaited->key);
}

}  // namespace

std::span<const ForwardMerge::Pick> ForwardMerge::choose(const TypeFrontiers& type, Shard& shard,
                                                         std::int64_t wall_ms) {
  wall_ms_ = wall_ms;
  picks_.clear();
  begin(type, shard, Purpose::choosing);
  std::size_t group_count = type.topics_apart ? type.topic_count : 1;
  if (!type.keeps_order) group_count = cursors_.size();
  group_count = std::max<std::size_t>(group_count, 1);
  ++turn_;
  for (std::size_t index = 0; Cursor & cursor : cursors_) {
    const MergedPartition* partition = cursor.pick.partition;
    const std::size_t group = !type.keeps_order ? index++ : partition == nullptr ? 0 : partition->topic;
    cursor.group = (group + turn_) % group_count;
  }
  if (group_count > 1) std::ranges::sort(cursors_, {}, &Cursor::group);
  for (std::span<Cursor> rest = cursors_; !rest.empty();) {
    const auto end = std::ranges::upper_bound(rest, rest.front().group, {}, &Cursor::group);
    merge({rest.begin(), end}, std::max(SourceReader::batch_records_max / group_count, group_picks_min));
    rest = {end, rest.end()};
  }
  return picks_;
}

// A record of the shard's own partition wins a tie against a queued one.
void ForwardMerge::limit_reading(const TypeFrontiers& type, Shard& shard) {
  begin(type, shard, Purpose::reading);
  for (const Cursor& cursor : cursors_) {
    if (cursor.timestamp_ms >= 0) hold(cursor, {});
  }
  for (const MergedPartition& partition : type.partitions) {
    if (partition.shard == shard.id() && partition.own != nullptr && !partition.own->order().reads_ahead)
      partition.own->order().until_ms = std::min(common_.until_ms, held_limit_of(partition).until_ms);
  }
}

// Finds the queues' first records, and the limits of the partitions that have none among them.
void ForwardMerge::begin(const TypeFrontiers& type, Shard& shard, Purpose purpose) {
  type_ = &type;
  shard_ = &shard;
  purpose_ = purpose;
  common_ = {type.keeps_order && type.is_starting && type.lacks_sources ? admits_none : admits_all};
  paused_ = {};
  topics_.assign(type.topic_count, {});
  queued_.assign(type.partitions.size(), 0);
  cursors_.clear();
  for (auto& [sender, queue] : shard.tells().forwards().all()) {
    if (purpose == Purpose::choosing) queue.wait = ForwardWait::none;
    if (queue.empty()) continue;
    Cursor cursor{.at = queue.front_at, .pick = {&queue}};
    read(cursor);
    const MergedPartition* partition = cursor.pick.partition;
    const bool is_early = partition == nullptr ? type.lacks_sources : awaits_replay(*partition, shard);
    if (is_early && !shard.is_resetting()) {
      gate(queue, partition);
      continue;
    }
    if (partition != nullptr) ++queued_of(*partition);
    // The record that unstashes the others may be a newer one.
    if (awaits_stash_space(shard, queue.front())) {
      queue.wait = ForwardWait::stashed;
    } else {
      cursors_.push_back(cursor);
    }
  }
  for (const MergedPartition& partition : type.partitions) {
    if (queued_of(partition) == 0) await(partition);
  }
}

// Ties between timestamps are broken by the topic's name. Within a topic, the shard's own partitions have
// priority, since a growth moves keys out of them.
void ForwardMerge::read(Cursor& cursor) const {
  cursor.pick.tell = &cursor.pick.queue->at(cursor.at);
  const ForwardedRecord forwarded(to_view(cursor.pick.tell->body()));
  cursor.timestamp_ms = forwarded.record().timestamp_ms;
  const MergedPartition* partition =
      type_->find(forward_cause(forwarded.source_number(), Partition{forwarded.record().partition}));
  cursor.pick.partition = partition;
  if (partition == nullptr) return;
  const std::size_t place = 2 * std::size_t{partition->topic} + (partition->shard == shard_->id() ? 0 : 1);
  cursor.rank =
      place * type_->partitions.size() + static_cast<std::size_t>(partition - type_->partitions.data());
}

std::size_t& ForwardMerge::queued_of(const MergedPartition& partition) {
  return queued_[static_cast<std::size_t>(&partition - type_->partitions.data())];
}

// Lowers the limits to what a partition without a queued record admits.
void ForwardMerge::await(const MergedPartition& partition) {
  if (!type_->keeps_order || shard_->is_resetting()) return;
  if (partition.shard == shard_->id()) return await_own(partition);
  if (!type_->is_merged) return;
  const bool may_forward = partition.source->misplaced == config::MisplacedRecords::forward;
  const Frontier* frontier = partition.report.frontier.get();
  if (frontier == nullptr) {
    const bool is_empty = partition.plan->counters->probed_end == 0;
    if (may_forward && !is_empty) scope_of(partition).lower({admits_none, &partition});
    return;
  }
  std::int64_t until_ms = may_forward ? frontiers_.reported_until_ms(partition) : admits_all;
  for (auto sent = std::ranges::lower_bound(frontier->sent, shard_->id(), {}, &Frontier::Sent::receiver);
       sent != frontier->sent.end() && sent->receiver == shard_->id(); ++sent) {
    if (shard_->tells().arrivals().next_from(sent->sender, partition.shard) < sent->end)
      until_ms = admits_none;
  }
  (frontier->is_held ? topics_[partition.topic].all : scope_of(partition)).lower({until_ms, &partition});
}

void ForwardMerge::await_own(const MergedPartition& partition) {
  // A shard opens before its partitions do.
  if (partition.own == nullptr) return scope_of(partition).lower({admits_none, &partition});
  const LanePartition& own = *partition.own;
  Limit& scope = LaneFrontiers::is_held(partition) ? topics_[partition.topic].all : scope_of(partition);
  if (const TellWindows::Window* window = own.own_window();
      window != nullptr && !own.is_replaying() &&
      shard_->tells().arrivals().next_from(window->source, shard_->id()) < window->next())
    return scope.lower({admits_none, &partition});
  if (purpose_ == Purpose::reading && !own.order().reads_ahead) return;  // ShardJoins orders such partitions
  const Unread unread = frontiers_.unread_of(partition);
  if (unread.is_at_end) return await_confirmation(partition, unread);
  scope.lower({lagging_until_ms(*partition.reader, own, unread.until_ms), &partition});
}

// A growth moves a key from an own partition to another shard's. The consumer's end is as old as its last
// fetch, so the key's older record may be on its way. Forwarded records therefore follow the partition's last
// record, or the last probe that has found nothing beyond it.
void ForwardMerge::await_confirmation(const MergedPartition& partition, const Unread& unread) {
  if (partition.source->scatters_keys) return;
  const PartitionCounters& counters = partition.own->counters();
  const std::int64_t last_ms = std::max<std::int64_t>(counters.last_timestamp, 0);
  TopicLimits& topic = topics_[partition.topic];
  if (unread.has_unreadable) topic.readable.lower({limit_before(last_ms), &partition});
  // The time is read first, so the end is at least as recent.
  const std::int64_t probed_ms = counters.probed_ms;
  const bool is_confirmed = Offset{counters.probed_end} <= partition.own->position();
  if (probed_ms != 0)
    topic.probed.lower({limit_before(is_confirmed ? std::max(last_ms, probed_ms) : last_ms), &partition});
}

// Returns the limit that the partition lowers, unless it has failed.
ForwardMerge::Limit& ForwardMerge::scope_of(const MergedPartition& partition) {
  if (type_->topics_apart) return topics_[partition.topic].all;
  return partition.is_paused ? paused_ : common_;
}

// Returns the limit that applies to the partition, but not to all others.
ForwardMerge::Limit ForwardMerge::held_limit_of(const MergedPartition& partition) const {
  Limit limit = topics_[partition.topic].all;
  if (partition.is_paused) limit.lower(paused_);
  return limit;
}

ForwardMerge::Limit ForwardMerge::limit_of(const Cursor& cursor) const {
  const MergedPartition* partition = cursor.pick.partition;
  if (partition == nullptr || cursor.timestamp_ms < 0) return {};
  const TopicLimits& topic = topics_[partition->topic];
  Limit limit = held_limit_of(*partition);
  limit.lower(common_);
  if (partition->shard == shard_->id()) return limit;
  limit.lower(topic.readable);
  if (cursor.timestamp_ms <= wall_ms_ + clock_skew_ms_max) limit.lower(topic.probed);
  return limit;
}

// Makes newer records wait for one that cannot run yet, unless it waits for an operator. `limit` stops it.
void ForwardMerge::hold(const Cursor& cursor, const Limit& limit) {
  const MergedPartition* partition = cursor.pick.partition;
  if (partition == nullptr || !type_->keeps_order || cursor.timestamp_ms > held_limit_of(*partition).until_ms)
    return;
  scope_of(*partition)
      .lower({std::max(cursor.timestamp_ms, admits_none), limit.cause == nullptr ? partition : limit.cause});
}

void ForwardMerge::merge(std::span<Cursor> cursors, std::size_t picks_max) {
  const auto is_later = [](const Cursor& one, const Cursor& other) {
    return std::tie(one.timestamp_ms, one.rank) > std::tie(other.timestamp_ms, other.rank);
  };
  std::ranges::make_heap(cursors, is_later);
  for (std::size_t picked = 0; !cursors.empty() && picked < picks_max;) {
    std::ranges::pop_heap(cursors, is_later);
    Cursor& oldest = cursors.back();
    Queue& queue = *oldest.pick.queue;
    const MergedPartition* partition = oldest.pick.partition;
    const Limit limit = limit_of(oldest);
    const bool waits = oldest.timestamp_ms > limit.until_ms;
    if (waits) {
      gate(queue, limit.cause);
    } else {
      picks_.push_back(oldest.pick);
      ++picked;
    }
    // A record that has found its mailbox full probably does so again.
    if (waits || queue.was_refused) {
      hold(oldest, limit);
      cursors = cursors.first(cursors.size() - 1);
      continue;
    }
    oldest.at += oldest.pick.tell->size();
    const bool goes_on = oldest.at < queue.end();
    if (goes_on) read(oldest);
    if (!goes_on || oldest.pick.partition != partition) {
      if (goes_on && oldest.pick.partition != nullptr) ++queued_of(*oldest.pick.partition);
      if (partition != nullptr && --queued_of(*partition) == 0) await(*partition);
    }
    if (goes_on) {
      std::ranges::push_heap(cursors, is_later);
    } else {
      cursors = cursors.first(cursors.size() - 1);
    }
  }
}

}  // namespace shoal::engine
