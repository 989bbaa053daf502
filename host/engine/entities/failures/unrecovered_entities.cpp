#include "host/engine/entities/failures/unrecovered_entities.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

std::string with_another_module(std::string_view why) {
  return fmt::format("{}: load a module that can read it", why);
}

void UnrecoveredEntities::add(const Turn& turn, std::string_view id, std::string_view why) {
  const auto [entry, is_new] = unreadable_.insert_or_assign(
      std::string(id), FailureBudget::Parked{turn.steady_now_ns() / ns_per_ms, 0,
                                             fmt::format("the entity could not be recovered: {}", why)});
  if (is_new) index_.insert(hash_of(id), &entry->first);
}

void UnrecoveredEntities::keep_whole_log(std::string_view id, std::uint64_t revision) {
  std::uint64_t& highest = only_in_log_[std::string(id)];
  highest = std::max(highest, revision);
}

std::uint64_t UnrecoveredEntities::logged_revision(std::string_view id) const {
  const auto found = needs_whole_log() ? only_in_log_.find(std::string(id)) : only_in_log_.end();
  return found == only_in_log_.end() ? 0 : found->second;
}

void UnrecoveredEntities::forget(std::string_view id) {
  if (find(id) != nullptr) {
    const auto entry = unreadable_.find(std::string(id));
    index_.erase(hash_of(id), &entry->first);
    unreadable_.erase(entry);
  }
  if (needs_whole_log()) only_in_log_.erase(std::string(id));
}

void UnrecoveredEntities::cannot_checkpoint(std::string_view id, std::string_view why) {
  const bool is_first = !needs_whole_log();
  keep_whole_log(id);
  if (!is_first) return;
  spdlog::error(
      "type {} shard {}: the state of entity {} cannot be written to a checkpoint: {}. The shard keeps "
      "running, but its log grows until you load a module that can write the state, or restart the host",
      context_.type->name, context_.id.value, id, why);
}

}  // namespace shoal::engine
