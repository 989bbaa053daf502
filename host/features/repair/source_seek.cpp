#include "host/features/repair/source_seek.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "host/features/repair/shard_reset.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/saved_seeks.hpp"

namespace shoal::control {

namespace {

Error of_partition(const engine::PartitionState& partition, const std::string& why) {
  return error(ErrorCode::unavailable, "{}: {}", sources::name_of(partition.topic, partition.partition), why);
}

}  // namespace

management::PartitionPosition position_of(const engine::PartitionState& partition) {
  return {partition.topic, partition.partition.value,
          partition.position ? std::optional(partition.position->value) : std::nullopt};
}

Result<std::vector<engine::PartitionState>> SourceSeek::inspect() const {
  return await_lanes<std::vector<engine::PartitionState>>(is_stopping_, [this](auto done) {
    parts_.lanes->gather<engine::PartitionState>(
        [index = index_](engine::Lane& lane) { return lane.part<engine::SourceCommands>().inspect(index); },
        std::move(done));
  });
}

management::SourceOnHost SourceSeek::run() {
  management::SourceOnHost outcome{config_->node.name,
                                   parts_.lanes->paused_sources().contains(request_.source)};
  outcome.pipeline_sources = pipeline_.sources;
  Result<void> result = plan(outcome);
  if (result && request_.applies && (!moves_.empty() || !outcome.reset_shards.empty()))
    result = apply(outcome.reset_shards);
  // A shard may yet move here, so the targets of all partitions are saved.
  if (result && request_.applies) result = sources::save_seeks(*config_, source(), targets_);
  if (!result) outcome.obstacle = result.error().message;
  return outcome;
}

Result<void> SourceSeek::check_source() const {
  const std::set<std::string> paused = parts_.lanes->paused_sources();
  if (!paused.contains(source().name))
    return error(ErrorCode::refused, "the source is not paused: run 'shoal source pause {}'", source().name);
  if (source().offsets == config::OffsetStorage::module &&
      durability_of(*config_, source().type) == config::Durability::none) {
    return error(ErrorCode::refused,
                 "module {} stores the source's offsets: change them there while no host runs",
                 source().offsets_module);
  }
  if (!request_.resets_state || source().time.is_on()) return success();
  for (const config::Source& other : config_->sources) {
    if (other.type != source().type || paused.contains(other.name)) continue;
    return error(ErrorCode::refused,
                 "source {0} also feeds type {1}, whose state would be reset: run 'shoal source pause {0}'",
                 other.name, other.type);
  }
  if (const auto type = parts_.types->find(source().type); type && type->pool) {
    return error(ErrorCode::refused,
                 "the state of the blocking type {} cannot be reset while it runs: restart the hosts instead",
                 source().type);
  }
  return success();
}

Result<void> SourceSeek::plan(management::SourceOnHost& outcome) {
  SHOAL_TRYV(check_source());
  if (config_->cluster.is_on() && source().offsets == config::OffsetStorage::none &&
      durability_of(*config_, source().type) == config::Durability::none)
    outcome.warning = "add no new host before you resume, because the source has offsets = \"none\"";
  const std::vector<kafka::TopicPartition> all = parts_.sources->partitions_of(index_);
  if (all.empty()) return success();
  SHOAL_TRY(client, kafka::TopicClient::create(config_->kafka, "shoal-" + config_->node.name + "-seek"));
  const sources::FindOffsets find = [&client](const kafka::StartQuestion& question) {
    return client->start_offsets(question, sources::seek_lookup_timeout);
  };
  SHOAL_TRY(targets, sources::seek_targets(request_, all, find));
  outcome.partition_count = targets.size();
  targets_ = targets;
  SHOAL_TRY(partitions, inspect());
  for (const engine::PartitionState& partition : partitions) {
    const auto target = targets.find({partition.topic, partition.partition});
    if (target == targets.end()) continue;
    outcome.partitions.push_back(position_of(partition));
    outcome.partitions.back().target = target->second.value;
    moves_.push_back({partition, target->second});
  }
  if (source().time.is_on()) SHOAL_TRYV(check_timed(targets, find));
  for (const auto& [partition, to] : moves_) {
    if (!partition.unseekable.empty()) return of_partition(partition, partition.unseekable);
    if (partition.deduplicated_for.count() == 0 || to >= partition.position.value_or(to)) continue;
    return error(ErrorCode::unavailable,
                 "entities have sent messages with request ids, so receivers would drop their repeats until "
                 "request_window has passed: try again in {} s",
                 partition.deduplicated_for.count());
  }
  return request_.resets_state && !source().time.is_on() ? plan_reset(targets, outcome) : success();
}

// The entities of a timed type are erased with their whole pipeline, before the seek (see
// pipeline_reset.hpp).
Result<void> SourceSeek::check_timed(const sources::SeekTargets& targets,
                                     const sources::FindOffsets& find) const {
  const auto refuse = [this](const std::string& why) {
    return error(ErrorCode::refused,
                 "{0}: to reprocess the whole pipeline, run 'shoal source pause {1}' and 'shoal source seek "
                 "{1} --to earliest --reset-state'",
                 why, fmt::to_string(fmt::join(pipeline_.sources, " ")));
  };
  if (request_.resets_state && targets.size() < parts_.sources->partitions_of(index_).size())
    return refuse("a reset of only some partitions would leave windows incomplete");
  for (const auto& [partition, to] : moves_) {
    if (request_.resets_state) {
      if (request_.applies && !partition.is_resetting)
        return refuse("the reset of the source's pipeline has not begun");
      continue;
    }
    const Offset position = partition.position.value_or(to);
    if (to >= position) continue;
    const std::string name = sources::name_of(partition.topic, partition.partition);
    if (!partition.has_lost_position)
      return refuse(
          fmt::format("{} cannot move backwards, because watermarks have passed its records", name));
    // A truncated topic still begins with records that have run. Only their timestamps identify them.
    SHOAL_TRY(newer, find({std::nullopt,
                           {{partition.topic, partition.partition}},
                           config::Start::time,
                           partition.processed_until_ms + 1}));
    if (const Offset first = std::min(newer.front().start, position); to < first) {
      return refuse(
          fmt::format("{0} can move back only as far as '--to {0}={1}', because the timestamps of its "
                      "earlier records show that they may have run",
                      name, first.value));
    }
  }
  return success();
}

// A source that forwards feeds every shard from every partition, including the shards without a partition.
Result<void> SourceSeek::plan_reset(const sources::SeekTargets& targets,
                                    management::SourceOnHost& outcome) const {
  const auto type = parts_.types->find(source().type);
  if (!type) return error(ErrorCode::unavailable, "type {} is not open yet", source().type);
  std::set<ShardId> fed;
  for (const auto& [partition, to] : targets) fed.insert(type->placement->shard_of(partition.second));
  const std::vector<management::SourceStatus> statuses = parts_.sources->status();
  std::string names;  // a forwarded record may wait for the backlog of any of these
  for (const management::SourceStatus& status : statuses) {
    if (status.type == source().type) names += (names.empty() ? "" : " ") + status.name;
  }
  for (const management::SourceStatus& status : statuses) {
    if (status.type == source().type && status.forwards_pending > 0) {
      return error(ErrorCode::refused,
                   "{} forwarded records are pending, and would run after the reset: to let them run now, "
                   "first run 'shoal source seek {} --to latest --yes', which skips all unread records, and "
                   "repeat the reset when they have run",
                   status.forwards_pending, names);
    }
    if (status.name != source().name || status.forwarding_cause.empty()) continue;
    if (targets.size() < parts_.sources->partitions_of(index_).size()) {
      return error(ErrorCode::refused,
                   "the source forwards records, so an entity's state may come from any partition: seek all "
                   "partitions, or leave out --reset-state");
    }
    for (ShardId shard{0}; shard.value < type->shard_count; ++shard.value) fed.insert(shard);
  }
  const auto list_open = [number = type->number, fed](engine::Lane& lane) {
    std::vector<std::uint32_t> open;
    lane.for_each_shard(number, [&](const engine::Shard& shard) {
      if (fed.contains(shard.id()) && shard.may<engine::Work::upkeep>()) open.push_back(shard.id().value);
    });
    return open;
  };
  SHOAL_TRY(shards, await_lanes<std::vector<std::uint32_t>>(is_stopping_, [&](const auto& done) {
              parts_.lanes->gather<std::uint32_t>(list_open, std::move(done));
            }));
  outcome.reset_shard_count = fed.size();
  outcome.reset_shards = std::move(shards);
  return success();
}

Result<void> SourceSeek::apply(const std::vector<std::uint32_t>& reset_shards) const {
  const auto type = parts_.types->find(source().type);
  if (!type) return error(ErrorCode::unavailable, "type {} is not open yet", source().type);
  if (std::ranges::any_of(moves_,
                          [&](const Move& move) { return move.partition.shard.value >= type->shard_count; }))
    return error(ErrorCode::unavailable, "type {} has been reopened meanwhile: try again", type->name);
  for (const std::uint32_t shard : reset_shards) {
    if (const auto erased = reset_shard(*parts_.lanes, parts_.store, *type, ShardId{shard}, is_stopping_);
        !erased)
      return error(ErrorCode::unavailable, "shard {}: {}", shard, erased.error().message);
    spdlog::info("type {} shard {}: an operator has reset its entities", type->name, shard);
  }
  for (const Move& move : moves_) {
    const auto moved = await_lanes<void>(is_stopping_, [&](const auto& done) {
      parts_.lanes->lane(*type, move.partition.shard).put([index = index_, move, done](engine::Lane& lane) {
        lane.part<engine::SourceCommands>().seek(index, move.partition.topic, move.partition.partition,
                                                 move.to, done);
      });
    });
    if (!moved) return of_partition(move.partition, moved.error().message);
    parts_.sources->forget_issues(index_, {move.partition.topic, move.partition.partition});
    spdlog::info("source {}: an operator has moved {} to offset {}", source().name,
                 sources::name_of(move.partition.topic, move.partition.partition), move.to.value);
  }
  return await_commits();
}

// Without a log, a seek survives a crash only once the consumer group has it.
Result<void> SourceSeek::await_commits() const {
  const auto until = std::chrono::steady_clock::now() + seek_step_timeout;
  for (;;) {
    SHOAL_TRY(partitions, inspect());
    const auto pending =
        std::ranges::find_if(partitions, [](const auto& one) { return !one.undrained.empty(); });
    if (pending == partitions.end()) return success();
    if (is_stopping_ || std::chrono::steady_clock::now() >= until)
      return of_partition(*pending, pending->undrained);
    ::poll(nullptr, 0, static_cast<int>(seek_poll_interval.count()));
  }
}

}  // namespace shoal::control
