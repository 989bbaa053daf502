#include "host/sharding/local_shards.hpp"

#include <algorithm>
#include <utility>

#include "host/sharding/conversion.hpp"

namespace shoal::host_sharding {

bool LocalShards::open(std::shared_ptr<const engine::OpenType> type, const sharding::ShardCommand& command) {
  const std::uint32_t module_version = type->rollout->current()->state_version_max();
  if (!lanes_.open_shard(*type, command.key.shard,
                         {to_lanes(command.decision), command.handover, command.state_version}))
    return false;
  shards_[command.key] = {
      .type = std::move(type), .commanded_version = command.state_version, .module_version = module_version};
  return true;
}

// Until the shard is open, the lane may have validated its log against either the generations at the time of
// `open` or the current ones, so the lower version applies. A shard that the lane has rejected waits until it
// is closed, whereas an unnecessary close only costs a second recovery.
bool LocalShards::may_open_with(const Local& local, std::uint32_t state_version) {
  const std::uint32_t current = local.type->rollout->current()->state_version_max();
  return state_version <=
         std::max(local.commanded_version, local.is_open ? current : std::min(local.module_version, current));
}

void LocalShards::close(sharding::ShardKey key) {
  const auto found = shards_.find(key);
  if (found == shards_.end()) return;
  found->second.is_given_away = true;
  begin_close(key, found->second, close_limit_);
}

void LocalShards::begin_close(sharding::ShardKey key, Local& local, std::chrono::milliseconds limit) {
  if (std::exchange(local.is_closing, true)) return;
  lanes_.close_shard(*local.type, key.shard, limit, [this, key](std::string handover) {
    put(Closed{key, std::move(handover)});
  });
}

void LocalShards::put(Answer answer) {
  {
    const std::lock_guard lock(mutex_);
    answers_.push_back(std::move(answer));
  }
  wake_();
}

void LocalShards::answer(sharding::Region& region, std::int64_t now_ms) {
  std::vector<Answer> answers;
  {
    const std::lock_guard lock(mutex_);
    answers.swap(answers_);
  }
  for (Answer& each : answers) {
    if (auto* closed = std::get_if<Closed>(&each)) {
      take(std::move(*closed), region, now_ms);
    } else {
      take(std::get<engine::ShardEvent>(each), region);
    }
  }
}

std::vector<sharding::Measures::Shard> LocalShards::measures() const {
  std::vector<sharding::Measures::Shard> all;
  all.reserve(shards_.size());
  for (const auto& [key, local] : shards_) {
    const engine::ShardLoad& load = (*local.type->loads)[key.shard.value];
    all.push_back({key, load.work_ns, load.memory_bytes, load.log_bytes});
  }
  return all;
}

void LocalShards::take(const engine::ShardEvent& event, sharding::Region& region) {
  const sharding::ShardKey key{to_sharding(event.type), event.shard};
  const auto found = shards_.find(key);
  if (found == shards_.end()) return;
  Local& local = found->second;
  switch (event.kind) {
    case engine::ShardEvent::Kind::opened:
      local.is_open = true;
      if (!local.is_closing) region.opened(key);
      break;
    case engine::ShardEvent::Kind::taken:
      if (event.standing) local.standing = to_sharding(*event.standing);
      begin_close(key, local, {});
      break;
    case engine::ShardEvent::Kind::broken:
      has_broken_journal_ = true;
      break;
    case engine::ShardEvent::Kind::state_version:
      region.found_state_version(key, event.state_version);
      if (!may_open_with(local, event.state_version)) begin_close(key, local, {});
      break;
  }
}

void LocalShards::take(Closed closed, sharding::Region& region, std::int64_t now_ms) {
  const Local local = std::move(shards_.extract(closed.key).mapped());
  if (local.is_given_away) {
    region.closed(closed.key, std::move(closed.handover));
  } else if (local.standing) {
    region.refused(closed.key, *local.standing);
  } else {
    region.lost(closed.key, now_ms);
  }
}

}  // namespace shoal::host_sharding
