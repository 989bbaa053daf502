#include "host/engine/entities/blocking/batch_queue.hpp"

#include <algorithm>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

namespace {

// The pause grows with the batch, so that a few failing entities hardly delay the retries of others.
constexpr std::size_t retry_pause_per_entity_ms = 10;
constexpr std::size_t retry_pause_ms_max = 1'000;

}  // namespace

BatchQueue::Group& BatchQueue::add(const BatchKind& kind, const EntityRef& entity, std::int64_t now_ns) {
  auto group = std::ranges::find(groups_, kind, &Group::kind);
  if (group == groups_.end()) group = groups_.insert(group, {kind});
  group->members.push_back({entity, now_ns + std::int64_t{kind.wait_ms} * ns_per_ms});
  return *group;
}

BatchQueue::Group* BatchQueue::find_due(std::int64_t now_ns, const IsFull& is_full) {
  const auto due = std::ranges::find_if(groups_, [&](const Group& group) {
    if (now_ns < earliest_ns(group)) return false;
    return group.is_urgent || group.members.front().due_ns <= now_ns || is_full(group);
  });
  if (due == groups_.end()) return nullptr;
  groups_.splice(groups_.end(), groups_, due);
  return &*due;
}

void BatchQueue::drop_empty() {
  groups_.remove_if([](const Group& group) { return group.members.empty(); });
}

std::optional<std::int64_t> BatchQueue::next_due_ns() const {
  std::optional<std::int64_t> first;
  for (const Group& group : groups_)
    first = std::min(first.value_or(INT64_MAX), std::max(group.members.front().due_ns, earliest_ns(group)));
  return first;
}

void BatchQueue::pause_retries(std::size_t entity_count, std::int64_t now_ns) {
  const std::size_t pause_ms = std::min(entity_count * retry_pause_per_entity_ms, retry_pause_ms_max);
  retries_from_ns_ = std::max(retries_from_ns_, now_ns + static_cast<std::int64_t>(pause_ms) * ns_per_ms);
}

void BatchQueue::forget(ShardId shard) {
  for (Group& group : groups_)
    std::erase_if(group.members, [shard](const Member& member) { return member.entity.shard == shard; });
  drop_empty();
}

}  // namespace shoal::engine
