#include "host/features/repair/lane/source_commands.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/engine/inputs/inspection.hpp"
#include "host/engine/inputs/reliable_tells.hpp"

namespace shoal::engine {

namespace {

std::string why_undrained(const SourceReader& reader, const LanePartition& partition) {
  if (!reader.plan().is_paused) return "it is not paused";
  if (reader.has_batch_out()) return "a batch of records is running";
  if (const std::uint64_t count = partition.ledger().unfinished(); count > 0) {
    return fmt::format(
        "{} records are in flight{}", count,
        partition.has_stashed() ? ", and some are stashed: restart the host to return them to Kafka" : "");
  }
  // Those at a gate wait for older records, which the pause keeps in Kafka.
  if (const std::uint64_t count = partition.counters().forwards_pending;
      count > partition.counters().forwards_gated)
    return fmt::format("{} forwarded records are waiting for their entities", count);
  if (const std::size_t count = partition.open_asks(); count > 0)
    return fmt::format("{} ordered asks of its records wait for their replies", count);
  return reader.has_committed(partition) ? "" : "its offset is not committed yet";
}

std::string why_unseekable(const LanePartition& partition) {
  if (partition.is_leaving() || !partition.shard().may<Work::upkeep>()) return "its shard is not open";
  if (partition.is_topic_gone() && !partition.recreated_start())
    return "its topic was deleted: see the source's status";
  return partition.is_assigned() || partition.has_failed() ? "" : "its start offset is not known yet";
}

bool has_lost_position(const LanePartition& partition) {
  ShardJournal* journal = partition.shard().journal();
  if (journal == nullptr || !partition.has_failed()) return false;
  const std::int64_t end = partition.counters().probed_end;
  if (partition.recreated_start() || (end >= 0 && end < partition.position().value)) return true;
  if (partition.failure() != LanePartition::Failure::stopped) return false;
  return partition.proof_step() == ProofStep::failed ||
         journal->positions().find(partition.source_number(), partition.plan().partition) == nullptr;
}

std::int64_t processed_until_ms(const LanePartition& partition, const config::SourceTime& time) {
  ShardJournal* journal = partition.shard().journal();
  if (journal == nullptr) return -1;
  const auto* logged = journal->positions().find(partition.source_number(), partition.plan().partition);
  if (logged == nullptr) return -1;
  if (time.kind != config::RecordTime::timestamp || logged->watermark_ms < 0)
    return std::max(logged->last.timestamp_ms, logged->newest_ms);
  return std::max(logged->last.timestamp_ms, logged->watermark_ms + time.lateness_ms);
}

Result<Shard*> find_timed_shard(LaneContext& ctx, TypeNumber type, ShardId number) {
  Shard* shard = ctx.shards.find(type, number);
  if (shard == nullptr || ctx.is_draining() || !shard->may<Work::upkeep>() ||
      !ctx.shards.find(type)->plan.policy.is_timed)
    return error(ErrorCode::unavailable, "it is not open on this host");
  return shard;
}

}  // namespace

std::vector<PartitionState> SourceCommands::inspect(SourceIndex source) const {
  std::vector<PartitionState> all;
  SourceReader* reader = sources_.find(source);
  if (reader == nullptr) return all;
  if (reader->plan().is_paused && !ctx_.is_draining()) reader->commit_soon(ctx_.options.clock.now());
  for (const auto& partition : reader->partitions()) {
    if (partition->counters().reading != Reading::elsewhere) all.push_back(inspect(*reader, *partition));
  }
  return all;
}

PartitionState SourceCommands::inspect(SourceReader& reader, const LanePartition& partition) const {
  PartitionState found{partition.plan().topic,
                       partition.plan().partition,
                       partition.shard().id(),
                       partition.is_assigned() ? std::optional(partition.position()) : std::nullopt,
                       why_undrained(reader, partition),
                       ctx_.is_draining() ? "the host is shutting down" : why_unseekable(partition)};
  if (found.unseekable.empty()) found.unseekable = found.undrained;
  found.is_resetting = partition.shard().is_resetting();
  found.has_lost_position = has_lost_position(partition);
  found.processed_until_ms = processed_until_ms(partition, reader.plan().time);
  if (!ctx_.turn.has_sent_request_ids()) return found;
  const std::chrono::milliseconds window(
      ctx_.shards.find(reader.plan().type)->plan.policy.requests.longest_window_ms);
  const auto left = reader.active_at() + window - ctx_.options.clock.now();
  found.deduplicated_for = std::max(std::chrono::ceil<std::chrono::seconds>(left), std::chrono::seconds(0));
  return found;
}

void SourceCommands::seek(SourceIndex source, const std::string& topic, Partition number, Offset to,
                          const Done& done) const {
  SourceReader* reader = sources_.find(source);
  LanePartition* partition = reader == nullptr ? nullptr : reader->find(topic, number);
  if (partition == nullptr) return done(error(ErrorCode::unavailable, "its shard has moved"));
  if (std::string why = inspect(*reader, *partition).unseekable; !why.empty())
    return done(error(ErrorCode::unavailable, std::move(why)));
  ShardJournal* journal = ctx_.shards.use(partition->shard())->journal();
  if (journal == nullptr) {
    reader->seek(*partition, to);
    return done(success());
  }
  if (const auto checked = check_log(*journal, outflow_); !checked) return done(checked.error());
  ctx_.order_watch.clear();
  journal->seek(partition->source_number(), number, to, ctx_.options.clock.wall_ns());
  reader->seek(*partition, to);
  reply_after_commit(ctx_, outflow_, *journal, {}, [done](const Result<Reply>& reply) {
    if (reply && reply.value().status == SHOAL_STATUS_OK) return done(success());
    done(error(ErrorCode::unreachable, "the shard's log has not confirmed the seek"));
  });
}

Result<std::vector<std::string>> SourceCommands::begin_reset(TypeNumber type, ShardId number) const {
  Shard* shard = ctx_.shards.find(type, number);
  if (shard == nullptr || ctx_.is_draining() || !shard->may<Work::reset>())
    return error(ErrorCode::unavailable, "its shard is not open");
  std::string obstacle;
  sources_.for_each_partition(*shard,
                              [&obstacle](const SourceReader& reader, const LanePartition& partition) {
                                if (const std::string why = why_undrained(reader, partition); !why.empty())
                                  obstacle = fmt::format("source {}: {}", reader.plan().name, why);
                              });
  if (!obstacle.empty()) return error(ErrorCode::unavailable, std::move(obstacle));
  if (const std::size_t asks = shard->is_durable() ? shard->journal()->asks().size() : shard->asks_at_risk();
      asks > 0) {
    return error(ErrorCode::unavailable,
                 "its entities have {} open asks, whose replies would bring them back: try again when these "
                 "have ended",
                 asks);
  }
  if (shard->is_durable()) {
    shard->journal()->reset_letters();
    shard->journal()->annotate({journal::AnnotationKind::reordered, {}, 0});
    return ids_in_memory(*shard);
  }
  shard->requests().letters().clear();
  shard->throw_away([this](const Input& input) {
    outflow_.messages().refuse(input, DeadLetterReason::shard_lost,
                               "an operator has reset the shard's entities");
  });
  ctx_.shared_state.are_workers_due = true;
  return std::vector<std::string>();
}

std::vector<ShardEpoch> SourceCommands::epochs(TypeNumber type) const {
  std::vector<ShardEpoch> all;
  ctx_.shards.for_each([&](const Shard& shard) {
    if (shard.type_number() == type && find_timed_shard(ctx_, type, shard.id()))
      all.push_back({shard.id(), shard.journal()->watermarks().epoch()});
  });
  return all;
}

void SourceCommands::set_epoch(TypeNumber type, const ShardEpoch& next, const Done& done) const {
  const Result<Shard*> found = find_timed_shard(ctx_, type, next.shard);
  if (!found) return done(found.error());
  Shard& shard = *found.value();
  ShardJournal& journal = *shard.journal();
  const std::uint64_t epoch = journal.watermarks().epoch();
  const bool finishes = next.epoch % 2 == 0;
  if (epoch > next.epoch || (finishes && epoch + 1 < next.epoch))
    return done(error(ErrorCode::refused, "it is not part of this reset"));
  if (const auto checked = check_log(journal, outflow_); !checked) return done(checked);
  if (epoch < next.epoch) {
    if (finishes) journal.positions().forget_watermarks();
    journal.set_epoch(next.epoch);
  }
  await_commit(ctx_, outflow_, shard, done);
}

// The acknowledgements are logged, or a recovery would let the old tells hold back the new watermarks.
void SourceCommands::confirm_drained(TypeNumber type, ShardId number, const Done& done) const {
  const Result<Shard*> found = find_timed_shard(ctx_, type, number);
  if (!found) return done(found.error());
  const Shard& shard = *found.value();
  if (const std::size_t asks = shard.journal()->asks().size(); asks > 0)
    return done(error(ErrorCode::unavailable,
                      "{} asks wait for their replies: 'shoal skip {}' lists those that are being retried",
                      asks, shard.type().name));
  for (const auto& [target, window] : shard.tells().windows().all()) {
    const std::string& receiver = receiver_of(shard, window);
    if (window.queue.empty() ||
        std::ranges::count(ctx_.shards.find(type)->plan.policy.pipeline, journal::type_number(receiver)) == 0)
      continue;
    return done(error(ErrorCode::unavailable,
                      "type {0} has not acknowledged {1} tells: 'shoal skip {0}' lists what blocks them",
                      receiver, window.queue.size()));
  }
  if (const auto checked = check_log(*shard.journal(), outflow_); !checked) return done(checked);
  shard.journal()->flush_acknowledgements();
  await_commit(ctx_, outflow_, shard, done);
}

}  // namespace shoal::engine
