#include "host/command/pipeline_steps.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "host/command/output/entity_text.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {

Result<std::uint64_t> PipelineSteps::take(Step step) {
  SHOAL_TRY(reply, client_.call(endpoints::reset_pipeline, {{type_}, step, epoch_}));
  std::map<std::string, std::set<std::uint32_t>> confirmed;
  std::uint64_t highest = 0;
  for (const management::PipelineOnHost& host : reply.value.hosts) {
    if (!host.obstacle.empty())
      return error(ErrorCode::failed, "host {}: {}", printable(host.id), printable(host.obstacle));
    for (const management::ResetType& type : host.types) {
      shard_counts_[type.name] = std::max(shard_counts_[type.name], type.shard_count);
      confirmed[type.name].insert(type.shards.begin(), type.shards.end());
      highest = std::max(highest, type.epoch);
    }
  }
  if (std::string why = unanswered_text(reply.value.unanswered); !why.empty())
    return error(ErrorCode::failed, std::move(why));
  for (const auto& [type, count] : shard_counts_) {
    if (count > 0 && confirmed[type].size() == count) continue;
    return error(ErrorCode::failed, "not all shards of type {} are open now: see 'shoal shard list'",
                 printable(type));
  }
  return highest;
}

Result<std::string> PipelineSteps::inspect() {
  SHOAL_TRY(highest, take(Step::inspect));
  epoch_ = (highest + 1) | 1U;
  std::string text = "These types lose all entities, rows, alarms, watermarks and tells in flight:\n";
  for (const auto& [type, count] : shard_counts_)
    text += fmt::format("  {} ({} shard{})\n", printable(type), count, count == 1 ? "" : "s");
  return text;
}

Result<void> PipelineSteps::erase() {
  for (const Step step : {Step::begin, Step::drain, Step::erase}) SHOAL_TRYV(take(step));
  return success();
}

// If the sources were resumed before the last shard had finished, that shard may have discarded new input.
Result<void> PipelineSteps::finish() {
  for (const Step step : {Step::finish, Step::inspect}) SHOAL_TRYV(take(step));
  return success();
}

}  // namespace shoal::command
