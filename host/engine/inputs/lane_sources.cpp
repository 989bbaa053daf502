#include "host/engine/inputs/lane_sources.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "host/engine/partitions/pending_forwards.hpp"
#include "host/engine/partitions/record_preparer.hpp"
#include "host/kafka/group_reader.hpp"
#include "host/kafka/lane_consumer.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

using Claim = kafka::GroupAssignment::Claim;
using OwnClaim = LanePartition::Claim;

// This allows responses of the full size. A longer queue would only cost page faults and cache misses.
constexpr std::size_t queue_bytes_max = std::size_t{64} << 20U;
// Alignment pauses the partitions of a backfill in turn, so all their queues fill up.
constexpr std::size_t timed_queue_bytes_max = std::size_t{24} << 20U;

kafka::GroupAssignment::Key group_key_of(const LanePartition& partition) {
  return {partition.plan().topic, partition.plan().partition};
}

Claim claim_of(const SourceReader& reader, const LanePartition& partition) {
  return reader.plan().assignment->state_of_claim(group_key_of(partition));
}

OwnClaim own_claim(Claim claim) { return claim == Claim::held ? OwnClaim::held : OwnClaim::revoked; }

// Rewinds the partition to before the records that wait for ordered asks, which could take a long time to
// run. Only an unbroken run of the newest records is returned, because any record behind them would run
// twice. Requires: no batch of the partition's records is running.
void return_held_records(SourceReader& reader, LanePartition& partition) {
  if (!partition.has_held_records() || !partition.is_assigned() || partition.has_failed() ||
      partition.is_leaving())
    return;
  OffsetLedger& ledger = partition.ledger();
  const auto ticket_if_own = [&](const Input& held) -> std::optional<Ticket> {
    if (origin_number_of(held.tag()) != partition.origin()) return std::nullopt;
    return ledger.ticket_of(ticket_of(held.tag()), ticket_bits);
  };
  std::vector<Ticket> tickets;
  partition.shard().remove_held_if([&](const Input& held) {
    if (const auto ticket = ticket_if_own(held)) tickets.push_back(*ticket);
    return false;
  });
  std::ranges::sort(tickets, std::greater<>());
  Offset first = partition.position();
  std::size_t returned = 0;
  for (const Ticket ticket : tickets) {
    const auto offset = ticket.value + 1 == ledger.next_ticket().value ? ledger.take_back() : std::nullopt;
    if (!offset) break;
    first = *offset;
    ++returned;
  }
  if (returned == 0) return;
  partition.shard().remove_held_if([&](const Input& held) {
    const auto ticket = ticket_if_own(held);
    if (!ticket || *ticket < ledger.next_ticket()) return false;
    partition.release(payload_bytes(*held.record()));
    return true;
  });
  reader.rewind(partition, first, returned);
}

}  // namespace

void LaneSources::set_outline(SourceOutline outline) {
  version_ += std::erase_if(outlines_, [&outline](const auto& other) {
    return other.second.type == outline.type && other.second.definition != outline.definition;
  });
  if (SourceReader* reader = find(outline.source)) reader->follow(outline);
  const LaneType* type = ctx_.shards.find(outline.type);
  SourceOutline& stored = outlines_[outline.source];
  const bool has_new_topics = stored.partition_counts.size() != outline.partition_counts.size();
  stored.counted_ns = outline.counted_ns;  // it changes often
  if (stored != outline) ++version_;
  stored = std::move(outline);
  if (type != nullptr && has_new_topics)
    type->for_each_shard([this](const Shard& shard) { log_topics(shard); });
}

void LaneSources::set_paused(const std::set<std::string>& names) {
  paused_ = names;
  ++version_;
  for (const auto& reader : readers_) reader->set_paused(names.contains(reader->plan().name));
}

bool LaneSources::feeds(const SourceOutline& outline, const Shard& shard) const {
  return outline.type == shard.type_number() &&
         outline.definition == ctx_.shards.find(outline.type)->plan.policy.definition;
}

std::size_t LaneSources::sources_without_partition(const Shard& shard) const {
  const auto reaches_shard = [&shard](const auto& topic) { return topic.second > shard.id().value; };
  std::size_t sources = 0;
  for (const auto& [source, outline] : outlines_) {
    if (feeds(outline, shard) && !outline.is_partial &&
        std::ranges::none_of(outline.partition_counts, reaches_shard))
      ++sources;
  }
  return sources;
}

std::vector<std::uint32_t> LaneSources::partition_counts(const LaneType& type) const {
  const TypePolicy& policy = type.plan.policy;
  std::vector<std::uint32_t> counts(type.shards.size());
  std::size_t started = 0;
  for (const auto& [source, outline] : outlines_) {
    if (outline.type != type.name->number || outline.definition != policy.definition) continue;
    ++started;
    for (const auto& [topic, count] : outline.partition_counts) {
      for (std::uint32_t number = 0; number < count && !outline.is_partial; ++number)
        ++counts[number % counts.size()];
    }
  }
  for (const auto& numbers : policy.partial_sources) {
    for (const std::uint32_t number : numbers) ++counts[number % counts.size()];
  }
  if (started < policy.source_count + policy.partial_sources.size()) std::ranges::fill(counts, 0);
  return counts;
}

// A shard without a partition of a topic may get one while no host runs. Its log must then show that the
// topic was read before, or the new partition would start at its end.
void LaneSources::log_topics(const Shard& shard) const {
  if (!shard.is_durable() || !shard.journal()->is_open()) return;
  Positions& positions = shard.journal()->positions();
  for (const auto& [source, outline] : outlines_) {
    if (!outline.starts_at_end || !feeds(outline, shard)) continue;
    for (const auto& [topic, partition_count] : outline.partition_counts) {
      const std::uint32_t number = journal::source_number(topic, outline.offsets_name);
      if (partition_count > shard.id().value || positions.has_recovered(number)) continue;
      positions.begin_partition(number, placeholder_partition, Offset{0});
      positions.make_overdue();
    }
  }
}

// Whether the source was read before this partition existed. Requires: the shard's log lacks the partition.
bool LaneSources::is_added(const SourceReader& reader, const LanePartition& partition) const {
  const Positions& positions = partition.shard().journal()->positions();
  if (positions.has_recovered(partition.source_number())) return true;
  const auto outline = outlines_.find(reader.plan().source);
  if (partition.plan().is_named || outline == outlines_.end()) return false;
  return std::ranges::any_of(outline->second.partition_counts, [&](const auto& topic) {
    return positions.has_recovered(journal::source_number(topic.first, partition.plan().offsets_name));
  });
}

Result<void> LaneSources::open(SourcePlan plan) {
  std::vector<PartitionPlan> partitions = std::move(plan.partitions);
  // Another member of the group may have read beyond the offsets of a handover.
  for (PartitionPlan& partition : partitions) partition.needs_start |= plan.assignment != nullptr;
  if (!ctx_.origins.has_capacity(partitions.size())) {
    return error(ErrorCode::overloaded, "this lane has too many partitions: give the host more lanes");
  }
  SHOAL_TRY(reader, reader_of(std::move(plan)));
  if (const auto outline = outlines_.find(reader->plan().source); outline != outlines_.end())
    reader->follow(outline->second);
  const std::size_t before = reader->partitions().size();
  SHOAL_TRYV(reader->assign(partitions, [this, type = reader->plan().type](Partition partition) -> Shard& {
    Shard* shard = ctx_.shards.find(type, ctx_.catalogue.at(type).placement->shard_of(partition));
    SHOAL_ASSERT(shard != nullptr);
    return *shard;
  }));
  for (std::size_t i = before; i < reader->partitions().size(); ++i) {
    LanePartition& partition = *reader->partitions()[i];
    partition.set_origin(ctx_.origins.add({reader, &partition, nullptr}));
  }
  for (std::size_t i = before; i < reader->partitions().size(); ++i) {
    align(*reader, *reader->partitions()[i]);
    regroup(reader->partitions()[i]->shard());
  }
  return success();
}

// Called when the shard's partitions have changed.
void LaneSources::regroup(const Shard& shard) {
  ++version_;
  const TypePolicy& policy = ctx_.shards.find(shard.type_number())->plan.policy;
  if (!policy.joins_by_timestamp) return;
  std::vector<JoinInput> inputs;
  for_each_partition(shard, [&inputs](SourceReader& reader, LanePartition& partition) {
    inputs.push_back({&reader, &partition});
  });
  joins_.set(shard, std::move(inputs),
             policy.orders_topics_apart ? ShardJoins::Scope::each_topic : ShardJoins::Scope::all_topics);
}

SourceReader* LaneSources::find(SourceIndex source) const {
  for (const auto& reader : readers_) {
    if (reader->plan().source == source) return reader.get();
  }
  return nullptr;
}

Result<SourceReader*> LaneSources::reader_of(SourcePlan plan) {
  if (SourceReader* reader = find(plan.source)) return reader;
  SHOAL_TRY(consumer, ctx_.options.make_reader ? ctx_.options.make_reader(plan) : make_consumer(plan));
  if (plan.assignment) consumer = std::make_unique<kafka::GroupReader>(std::move(consumer), plan.assignment);
  readers_.push_back(std::make_unique<SourceReader>(std::move(plan), std::move(consumer),
                                                    ctx_.options.on_issue, ctx_.options.clock));
  SourceReader& reader = *readers_.back();
  if (const SourcePlan& own = reader.plan(); own.preparation.is_needed())
    reader.set_preparer(std::make_shared<RecordPreparer>(own.preparation, own.message, ctx_.options.formats));
  return &reader;
}

Result<std::unique_ptr<kafka::PartitionReader>> LaneSources::make_consumer(const SourcePlan& plan) {
  kafka::LaneConsumer::Options options;
  options.wake_fd = ctx_.inbox.wake_fd();
  options.names_group = plan.commits;
  options.client_id = "shoal-" + plan.name + "-" + std::to_string(ctx_.options.index.value);
  options.commit_note = plan.commit_note;
  options.last_commit_note = plan.last_commit_note;
  options.connections = plan.connections;
  options.prefetch_bytes_max = plan.prefetch_bytes_max;
  options.partition_count = plan.partitions_per_lane;
  options.queue_bytes_max = plan.time.is_on() ? timed_queue_bytes_max : queue_bytes_max;
  options.latency =
      std::chrono::milliseconds(ctx_.shards.find(plan.type)->plan.policy.intervals.latency_ns / ns_per_ms);
  options.joins = ctx_.shards.find(plan.type)->plan.policy.joins_by_timestamp;
  SHOAL_TRY(consumer, kafka::LaneConsumer::create(ctx_.options.kafka, plan.group, options));
  return std::unique_ptr<kafka::PartitionReader>(std::move(consumer));
}

void LaneSources::for_each_partition(const Shard& shard,
                                     const std::function<void(SourceReader&, LanePartition&)>& visit) const {
  for (const auto& reader : readers_) {
    for (std::size_t i = reader->partitions().size(); i > 0; --i) {
      LanePartition& partition = *reader->partitions()[i - 1];
      if (&partition.shard() == &shard) visit(*reader, partition);
    }
  }
}

void LaneSources::align(const Shard& shard) {
  log_topics(shard);
  for_each_partition(shard, [this](SourceReader& reader, LanePartition& partition) {
    partition.forget_revoked_position();
    align(reader, partition);
  });
}

void LaneSources::begin(const FoundStart& found) {
  SourceReader* reader = find(found.source);
  if (reader == nullptr) return;
  for (const auto& partition : reader->partitions()) {
    if (partition->assignment_id() != found.assignment_id || !partition->plan().needs_start) continue;
    partition->start_found(found);
    align(*reader, *partition);
  }
}

void LaneSources::align(SourceReader& reader, LanePartition& partition) {
  ctx_.shards.use(partition.shard());
  partition.forget_time();
  if (!partition.shard().recovery().misplaced().empty())
    return reader.fail(partition, partition.shard().recovery().misplaced());
  if (reader.plan().assignment && partition.plan().needs_start) return;  // `follow_groups` asks for it
  ShardJournal* journal = partition.shard().journal();
  if (journal == nullptr) {
    if (partition.plan().needs_start) return reader.ask_for_start(partition);
    if (partition.is_assigned()) return;
    return reader.read_from(partition, partition.plan().start, std::nullopt, partition.origin());
  }
  if (!journal->is_open()) return;
  publish_pending_forwards(partition);
  if (partition.forward_bytes() > 0) note_forward(reader.plan().type);
  const Partition number = partition.plan().partition;
  const auto* position = journal->positions().find(partition.source_number(), number);
  if (position == nullptr && !partition.can_resume()) {
    if (partition.plan().needs_start) return reader.ask_for_start(partition);
    if (!partition.plan().lost_reason.empty()) return reader.fail(partition, partition.plan().lost_reason);
    if (partition.plan().start_if_added) {
      if (is_added(reader, partition)) partition.start_as_added();
      journal->positions().make_overdue();  // after a crash, the partition would start at a later end
    }
    journal->positions().begin_partition(partition.source_number(), number, partition.plan().start);
  }
  const bool has_last = position != nullptr && position->last.offset >= Offset{0};
  const auto last = has_last ? std::optional(position->last) : std::nullopt;
  if (partition.can_resume()) return reader.resume_after_revoke(partition, last);
  const Offset from =
      position == nullptr ? partition.plan().start : std::max(position->start(), partition.floor());
  const std::int64_t reset = partition.counters().reset_offset.exchange(unknown_offset);
  if (reset != unknown_offset && position != nullptr && reset != from.value)
    partition.counters().ignored_offset = reset;
  partition.set_replayed_up_to(position == nullptr ? from : std::max(from, position->end()));
  const bool is_known = partition.is_assigned() && ctx_.origins[partition.origin()].partition == &partition;
  if (is_known && !has_last && partition.position() == from && partition.ledger().window() == 0)
    return partition.restore_time(reader.plan());
  ctx_.origins.forget(partition.origin());
  reader.read_from(partition, from, last, ctx_.origins.add({&reader, &partition, nullptr}));
}

// The partitions of one rebalance are claimed together, and all stop before one is released, so that a join
// never runs with only some of them.
void LaneSources::follow_groups(const Shard* busy) {
  for (const auto& reader : readers_) {
    if (!reader->plan().assignment) continue;
    for (const auto& partition : reader->partitions()) {
      if (partition->claim() != OwnClaim::none)
        partition->set_claim(own_claim(claim_of(*reader, *partition)));
    }
    const kafka::GroupAssignment::Keys unclaimed = reader->plan().assignment->unclaimed();
    for (const auto& partition : reader->partitions()) {
      if (partition->claim() != OwnClaim::none) follow_claim(*reader, *partition, busy);
      if (partition->claim() != OwnClaim::none || partition->is_leaving() || ctx_.is_draining()) continue;
      const auto key = group_key_of(*partition);
      if (!std::ranges::binary_search(unclaimed, key) || !reader->plan().assignment->claim(key)) continue;
      partition->set_claim(OwnClaim::held);
      partition->counters().reading = Reading::not_yet;
      reader->ask_for_start(*partition);
    }
  }
}

void LaneSources::follow_claim(SourceReader& reader, LanePartition& partition, const Shard* busy) {
  const Claim claim = claim_of(reader, partition);
  const bool was_revoked = partition.claim() == OwnClaim::revoked;
  partition.set_claim(own_claim(claim));
  if (!was_revoked || &partition.shard() == busy) return;
  // A rewind would discard the outcome of a commit.
  if (claim == Claim::lost || !partition.is_committing()) return_held_records(reader, partition);
  if (claim == Claim::revoked) {
    // A retried turn could delay the rebalance indefinitely. A durable shard would run its records anyway.
    const bool leaves_records = partition.awaits_retries() && !partition.shard().is_durable();
    const std::uint64_t may_stay = leaves_records ? partition.retained_records() : 0;
    if (partition.is_assigned() && !partition.has_failed() && partition.ledger().unfinished() > may_stay)
      return;
    if (!reader.has_committed(partition)) reader.commit_soon(ctx_.options.clock.now());
    if (!reader.has_committed(partition)) return;
  }
  release_claim(reader, partition);
}

void LaneSources::follow_pauses(const Shard* busy) const {
  for (const auto& reader : readers_) {
    if (!reader->plan().is_paused) continue;
    for (const auto& partition : reader->partitions()) {
      if (&partition->shard() != busy && !partition->is_committing())
        return_held_records(*reader, *partition);
      if (partition->open_asks() > 0) reader->note_activity();
    }
  }
}

// The unfinished records of a shard without a log are left to the partition's next reader. Those of a durable
// shard may be on their way into its log, so they stay in flight, and are not read again here.
void LaneSources::release_claim(SourceReader& reader, LanePartition& partition) {
  const bool is_lost = claim_of(reader, partition) == Claim::lost;
  const bool was_read = partition.is_assigned();
  reader.suspend(partition, is_lost && was_read ? PartitionEvent::Kind::lost : PartitionEvent::Kind::left);
  if (was_read && !partition.shard().is_durable()) {
    partition.forget_unfinished(partition.ledger().committable());
    ctx_.origins.forget(partition.origin());
    partition.set_origin(ctx_.origins.add({&reader, &partition, nullptr}));
  }
  reader.plan().assignment->release(group_key_of(partition));
}

bool LaneSources::has_lost_log(const Shard& shard) const {
  if (!shard.journal()->log_ownership().was_empty()) return false;
  bool is_lost = false;
  for_each_partition(shard, [&is_lost](SourceReader& reader, LanePartition& partition) {
    if (partition.plan().lost_reason.empty()) return;
    reader.fail(partition, partition.plan().lost_reason);
    is_lost = true;
  });
  return is_lost;
}

void LaneSources::forget_unfinished(const Shard& shard) {
  for_each_partition(shard, [this](const SourceReader&, LanePartition& partition) {
    ctx_.origins.forget(partition.origin());
    partition.set_origin(0);
    partition.forget_unfinished(partition.ledger().committable());
  });
}

bool LaneSources::has_finished(const Shard& shard) const {
  const bool leaves_records = shard.ordered_asks().leaves_records() || !shard.may<Work::consumed_record>();
  bool is_waiting = false;
  for_each_partition(shard, [&](const SourceReader&, const LanePartition& partition) {
    const std::uint64_t may_stay =
        leaves_records || partition.awaits_retries() ? partition.retained_records() : 0;
    is_waiting |= !partition.has_failed() && partition.ledger().unfinished() > may_stay;
  });
  return !is_waiting;
}

bool LaneSources::commit(const Shard& shard) const {
  const Clock::time_point now = ctx_.options.clock.now();
  bool has_committed = true;
  for_each_partition(shard, [&](SourceReader& reader, const LanePartition& partition) {
    if (reader.has_committed(partition)) return;
    reader.commit_soon(now);
    has_committed = reader.has_committed(partition) && has_committed;
  });
  return has_committed;
}

std::vector<SourcePlan> LaneSources::give_back(const Shard& shard) {
  std::vector<SourcePlan> plans;
  for_each_partition(shard, [&](SourceReader& reader, LanePartition& partition) {
    if (plans.empty() || plans.back().source != reader.plan().source) plans.push_back(reader.plan());
    if (partition.claim() != OwnClaim::none) release_claim(reader, partition);
    ctx_.origins.forget(partition.origin());
    plans.back().partitions.push_back(reader.leave(partition));
  });
  regroup(shard);
  return plans;
}

LaneSources::Readers LaneSources::remove(TypeNumber type) {
  Readers removed;
  for (std::unique_ptr<SourceReader>& reader : readers_) {
    if (reader->plan().type == type) removed.push_back(std::move(reader));
  }
  std::erase(readers_, nullptr);
  ++version_;
  return removed;
}

bool LaneSources::is_drained() const {
  for (const auto& reader : readers_) {
    for (const auto& partition : reader->partitions()) {
      const std::uint64_t may_stay = partition->retained_records() + partition->awaited_messages();
      if (!partition->has_failed() && partition->ledger().unfinished() > may_stay) return false;
    }
  }
  return true;
}

bool LaneSources::limit_prefetch() const {
  bool has_waiting = false;
  for (const auto& reader : readers_) has_waiting |= reader->limit_prefetch();
  return has_waiting;
}

void LaneSources::commit_last() const {
  for (const auto& reader : readers_) {
    if (const auto committed = reader->commit_now(last_commit_timeout); !committed) {
      spdlog::error("source {}: the final offset commit failed, so some records will be read again: {}",
                    reader->plan().name, committed.error().message);
    }
  }
}

}  // namespace shoal::engine
