#include "host/lanes/entities/unrecovered_entities.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "host/lanes/messages/lane_clock.hpp"

namespace shoal::lanes {

std::string with_another_module(std::string_view why) {
  return std::string(why) + ": load a module that can read it";
}

void UnrecoveredEntities::park(const Turn& turn, std::string_view id, std::string_view why) {
  parked_.insert_or_assign(std::string(id),
                           FailureBudget::Parked{turn.steady_now_ns() / ns_per_ms, 0,
                                                 "the entity could not be recovered: " + std::string(why)});
}

void UnrecoveredEntities::cannot_checkpoint(std::string_view id, std::string_view why) {
  if (std::exchange(needs_whole_log_, true)) return;
  spdlog::error(
      "type {} shard {}: the state of entity {} cannot be written to a checkpoint: {}: the shard goes on, "
      "but its log only grows until a module is loaded that can write it, or the host is restarted",
      context_.type->name, context_.id.value, id, why);
}

}  // namespace shoal::lanes
