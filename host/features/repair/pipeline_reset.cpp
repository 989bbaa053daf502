#include "host/features/repair/pipeline_reset.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/pipelines.hpp"
#include "host/engine/lane.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "host/features/repair/shard_reset.hpp"

namespace shoal::control {

namespace {

using ResetStep = management::PipelineReset::Step;

struct PipelineStep {
  Result<void> run(management::PipelineOnHost& outcome) const {
    const config::Pipeline pipeline = pipeline_of(*config, request.type);
    if (pipeline.types.empty())
      return error(ErrorCode::refused, "type {} does not run on event time", request.type);
    if (!std::ranges::includes(parts.lanes->paused_sources(), pipeline.sources)) {
      return error(ErrorCode::refused, "the pipeline is not paused: run 'shoal source pause {}'",
                   fmt::to_string(fmt::join(pipeline.sources, " ")));
    }
    for (const std::string& name : pipeline.types) {
      outcome.types.push_back({name});
      if (const auto type = parts.types->find(name)) SHOAL_TRYV(run(*type, outcome.types.back()));
    }
    return success();
  }

  Result<void> run(const engine::OpenType& type, management::ResetType& outcome) const {
    if (type.definition != config->definition_of(type.name))
      return error(ErrorCode::unavailable, "type {} is being reopened: see 'shoal app show'", type.name);
    outcome.shard_count = type.shard_count;
    const auto list = [number = type.number](engine::Lane& lane) {
      return lane.part<engine::SourceCommands>().epochs(number);
    };
    SHOAL_TRY(shards, await_lanes<std::vector<engine::ShardEpoch>>(is_stopping, [&](const auto& done) {
                parts.lanes->gather<engine::ShardEpoch>(list, std::move(done));
              }));
    for (const engine::ShardEpoch& one : shards) {
      if (const auto done = run(type, one); !done)
        return error(ErrorCode::unavailable, "type {} shard {}: {}", type.name, one.shard.value,
                     done.error().message);
      outcome.shards.push_back(one.shard.value);
      outcome.epoch = std::max(outcome.epoch, one.epoch);
    }
    if (request.step == ResetStep::finish)
      spdlog::info("type {}: an operator has reset {} shards with their pipeline", type.name, shards.size());
    return success();
  }

  Result<void> run(const engine::OpenType& type, const engine::ShardEpoch& one) const {
    if (request.step == ResetStep::inspect) return success();
    if (request.step == ResetStep::begin) return set_epoch(type, one.shard, request.epoch);
    if (request.step == ResetStep::finish) return set_epoch(type, one.shard, request.epoch + 1);
    if (one.epoch != request.epoch) return error(ErrorCode::refused, "it is not part of this reset");
    if (request.step == ResetStep::erase)
      SHOAL_TRYV(reset_shard(*parts.lanes, parts.store, type, one.shard, is_stopping));
    return drain(type, one.shard);
  }

  Result<void> set_epoch(const engine::OpenType& type, ShardId shard, std::uint64_t epoch) const {
    return await_lanes<void>(is_stopping, [&](const auto& done) {
      parts.lanes->lane(type, shard).put([number = type.number, shard, epoch, done](engine::Lane& lane) {
        lane.part<engine::SourceCommands>().set_epoch(number, {shard, epoch}, done);
      });
    });
  }

  Result<void> drain(const engine::OpenType& type, ShardId shard) const {
    const auto until = std::chrono::steady_clock::now() + seek_step_timeout;
    for (;;) {
      Result<void> drained = await_lanes<void>(is_stopping, [&](const auto& done) {
        parts.lanes->lane(type, shard).put([number = type.number, shard, done](engine::Lane& lane) {
          lane.part<engine::SourceCommands>().confirm_drained(number, shard, done);
        });
      });
      if (drained || is_stopping || std::chrono::steady_clock::now() >= until) return drained;
      ::poll(nullptr, 0, static_cast<int>(seek_poll_interval.count()));
    }
  }

  const SourceSeek::Parts& parts;
  const management::PipelineReset& request;
  const std::atomic<bool>& is_stopping;
  std::shared_ptr<const config::Config> config = parts.config->get();
};

}  // namespace

management::PipelineOnHost reset_pipeline(const SourceSeek::Parts& parts,
                                          const management::PipelineReset& request,
                                          const std::atomic<bool>& is_stopping) {
  const PipelineStep step{parts, request, is_stopping};
  management::PipelineOnHost outcome{step.config->node.name};
  if (const Result<void> done = step.run(outcome); !done) outcome.obstacle = done.error().message;
  return outcome;
}

}  // namespace shoal::control
