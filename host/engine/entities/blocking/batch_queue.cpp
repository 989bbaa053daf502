#include "host/engine/entities/blocking/batch_queue.hpp"

#include <algorithm>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

BatchQueue::Group& BatchQueue::add(const BatchKind& kind, const EntityRef& entity, std::int64_t now_ns) {
  auto group = std::ranges::find(groups_, kind, &Group::kind);
  if (group == groups_.end()) group = groups_.insert(group, {kind});
  group->members.push_back({entity, now_ns + std::int64_t{kind.wait_ms} * ns_per_ms});
  return *group;
}

BatchQueue::Group* BatchQueue::find_due(std::int64_t now_ns, const IsFull& is_full) {
  const auto due = std::ranges::find_if(groups_, [&](const Group& group) {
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
    first = std::min(first.value_or(INT64_MAX), group.members.front().due_ns);
  return first;
}

void BatchQueue::forget(ShardId shard) {
  for (Group& group : groups_)
    std::erase_if(group.members, [shard](const Member& member) { return member.entity.shard == shard; });
  drop_empty();
}

}  // namespace shoal::engine
