// Runs in which the module is replaced. A generation ends on the word of the newest host, which has all
// shards.

#include "tests/sim/lanes/lane_host.hpp"
#include "tests/sim/lanes/lane_world.hpp"

namespace shoal::sim {

void LaneWorld::step_replacements() {
  if (!hosts_.empty() && end_replacement(*hosts_.back())) return;
  if (!chance_.once_in(replacements_->is_final() ? 600 : 80)) return;
  replacements_->command();
  roll_out();
}

void LaneWorld::roll_out() {
  trace(0, replacements_->describe());
  for (Host* host : hosts_and_standbys()) host->roll_out();
}

bool LaneWorld::end_replacement(const Host& host) {
  if (!replacements_->is_final() || !host.has_lane()) return false;
  for (std::uint32_t type = 0; type < types_.size(); ++type) {
    const engine::RolloutProgress progress = host.progress_of(type);
    const bool is_forward = replacements_->rollout_of(type).share > 0;
    const bool is_finished = plan_.bug == LaneBug::ends_before_checkpoint
                                 ? (is_forward ? progress.old_type : progress.new_type).entities == 0
                                 : progress.finished_shards.size() == lane_shards;
    if (!progress.is_applied || !is_finished) return false;
  }
  replacements_->end();
  roll_out();
  return true;
}

bool LaneWorld::conclude_replacement(const Host& host) {
  if (!replacements_ || replacements_->is_steady() || chance_.once_in(4)) return true;
  replacements_->conclude();
  roll_out();
  return run_quietly("the end of the replacement", [&] { return end_replacement(host); });
}

}  // namespace shoal::sim
