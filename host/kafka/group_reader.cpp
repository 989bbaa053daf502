#include "host/kafka/group_reader.hpp"

namespace shoal::kafka {

Result<std::vector<PartitionSlot>> GroupReader::assign(std::span<const PartitionStart> starts) {
  SHOAL_TRY(slots, consumer_->assign(starts));
  for (std::size_t i = 0; i < starts.size(); ++i)
    partitions_[slots[i]] = {starts[i].topic, starts[i].partition};
  return slots;
}

Result<void> GroupReader::unassign(std::span<const PartitionSlot> slots) {
  for (const PartitionSlot slot : slots) commits_.erase(slot);
  return consumer_->unassign(slots);
}

CommitStart GroupReader::commit(std::span<const CommitPosition> positions) {
  if (!commits_.empty()) return CommitStart::busy;
  for (const auto& [slot, next] : positions) commits_[slot] = assignment_->commit(partitions_.at(slot), next);
  return CommitStart::started;
}

// The member sends one commit at a time, so those in flight cannot overtake this one.
Result<void> GroupReader::commit_now(std::span<const CommitPosition> positions,
                                     std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  commits_.clear();
  commit(positions);
  Result<void> result = success();
  for (const auto& [slot, one] : std::exchange(commits_, {})) {
    const auto outcome = assignment_->outcome(
        *one, std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now()));
    if (!outcome) {
      return error(ErrorCode::deadline,
                   "offset commit: the group coordinator did not accept it within {} ms; check that the "
                   "brokers are running",
                   timeout.count());
    }
    if (!outcome->empty()) result = error(ErrorCode::unavailable, *outcome);
  }
  return result;
}

void GroupReader::poll(std::vector<ConsumerEvent>& events) {
  using Kind = ConsumerEvent::Kind;
  consumer_->poll(events);
  std::erase_if(commits_, [&](const auto& each) {
    const auto outcome = assignment_->outcome(*each.second);
    if (!outcome) return false;
    events.push_back(
        {outcome->empty() ? Kind::committed : Kind::commit_failed, each.first, each.second->next, *outcome});
    return true;
  });
}

}  // namespace shoal::kafka
