#include "host/lanes/entities/unrecovered_entities.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "host/lanes/messages/lane_clock.hpp"
#include "host/modules/logged_error.hpp"

namespace shoal::lanes {

std::string why_not_loaded(const modules::EntityType& type, std::uint32_t version) {
  const std::uint32_t newest = type.behaviour.state_version();
  if (version <= newest) return modules::with_logged_error("its state could not be read");
  return "its state has version " + std::to_string(version) + ", module " + type.module_id + " " +
         type.module_version + " reads up to " + std::to_string(newest);
}

std::string with_another_module(std::string_view why) {
  return std::string(why) + ": load a module that can read it and restart the host";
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
      "but its log only grows until the host is restarted and can write it",
      context_.type->name, context_.id.value, id, why);
}

}  // namespace shoal::lanes
