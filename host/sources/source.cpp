#include "host/sources/source.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/source_keys.hpp"
#include "host/engine/lane.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/source_message.hpp"

namespace shoal::sources {

namespace {

std::string text_of_offset_storage(const config::Source& source) {
  switch (source.offsets) {
    case config::OffsetStorage::none:
      return " without committing offsets";
    case config::OffsetStorage::module:
      return fmt::format(", and module {} stores the offsets", source.offsets_module);
    case config::OffsetStorage::group:
      break;
  }
  return fmt::format(" as group {}", source.group);
}

}  // namespace

Source::Source(const SourceContext& context, std::shared_ptr<const config::Config> of_config,
               const config::Source& settings, engine::SourceIndex number, std::uint64_t run)
    : ctx(context),
      snapshot(std::move(of_config)),
      config(&settings),
      index(number),
      reason(type_not_loaded(config->type).message) {
  if (config->joins_group()) assignment = std::make_shared<kafka::GroupAssignment>();
  const auto is_member = [this](std::uint64_t other) {
    return ctx.is_in_cluster() && ctx.sharding()->find(cluster::Uid{other}) != nullptr;
  };
  progress = std::make_unique<SourceProgress>(
      SourceProgress::Options{config, ctx.config->kafka.bootstrap_servers, is_durable(), run,
                              std::chrono::milliseconds(ctx.config->node.progress_warning_ms),
                              request_timeout, is_member, ctx.is_in_cluster()});
  for (const std::string& topic : config->topics) {
    if (config::is_topic_pattern(topic)) {
      patterns.emplace_back(topic);
    } else {
      topics.push_back(topic);
    }
  }
}

std::shared_ptr<const config::Config> Source::config_in_effect() const {
  const auto current = ctx.current->get();
  return current->definition_of(config->type) == definition() ? current : snapshot;
}

std::string Source::why_forwarding() const {
  if (!type || !forwards()) return "";
  const std::string remedy = "; to align them, reshard the type (docs/operations/resharding.md)";
  if (std::string why = why_scattered(*snapshot, *config, counts, type->shard_count); !why.empty())
    return why_keys_scatter(*snapshot, *config).empty() ? why + remedy : why;
  if (std::ranges::none_of(partitions, [](const auto& plan) { return plan.counters->forwarded > 0; }))
    return "";
  return "a producer uses another partitioner than the type, or wrote them before partitions were added" +
         remedy;
}

void Source::set_state(State new_state, std::string new_reason) {
  const std::lock_guard lock(mutex);
  if (state == new_state && reason == new_reason) return;
  state = new_state;
  reason = std::move(new_reason);
  if (state == State::running && assignment) {
    spdlog::info("source {}: shares {} partitions with the other members of group {}", config->name,
                 partitions.size(), config->group);
  } else if (state == State::running) {
    spdlog::info("source {}: {} {} partitions{}", config->name,
                 ctx.is_in_cluster() ? "the cluster reads" : "reads", partitions.size(),
                 text_of_offset_storage(*config));
  } else {
    spdlog::warn("source {}: {}", config->name, reason);
  }
}

void Source::forget(const engine::PartitionEvent& left) {
  progress->report(left, Clock::now());
  const std::lock_guard lock(mutex);
  issues.forget(left);
  awaiting_start.erase(name_of(left.topic, left.partition));
}

void Source::send_to_reader(const engine::PartitionPlan& partition,
                            std::function<void(engine::SourceReader&)> act) const {
  ctx.lanes->submit(
      *type, type->placement->shard_of(partition.partition),
      [number = index, act = std::move(act)](engine::Lane& lane) { lane.with_source(number, act); });
}

}  // namespace shoal::sources
