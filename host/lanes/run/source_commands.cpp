#include "host/lanes/run/source_commands.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/lanes/run/inspection.hpp"

namespace shoal::lanes {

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
  if (partition.is_topic_gone() || partition.recreated_start())
    return "its topic was deleted or truncated: see the source's status";
  return partition.is_assigned() || partition.has_failed() ? "" : "its start offset is not known yet";
}

}  // namespace

void SourceCommands::set_paused(const std::set<std::string>& names) const {
  for (const auto& reader : sources_.readers()) reader->set_paused(names.contains(reader->plan().name));
}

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
  ShardJournal* journal = partition->shard().journal();
  if (journal == nullptr) {
    reader->seek(*partition, to);
    return done(success());
  }
  if (const auto checked = check_log(*journal, outflow_); !checked) return done(checked.error());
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
    return ids_in_memory(*shard);
  }
  shard->requests().letters().clear();
  shard->throw_away([this](const Retained& retained) {
    outflow_.messages().refuse(retained, DeadLetterReason::shard_lost,
                               "an operator has reset the shard's entities");
  });
  ctx_.shared_state.are_workers_due = true;
  return std::vector<std::string>();
}

}  // namespace shoal::lanes
