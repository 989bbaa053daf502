#include "host/kafka/group_assignment.hpp"

namespace shoal::kafka {

namespace {

constexpr const char* not_assigned = "the partition is no longer assigned to this host";

}  // namespace

template <class Predicate>
GroupAssignment::Keys GroupAssignment::keys_where(Predicate matches) const {
  const std::lock_guard lock(mutex_);
  Keys keys;
  for (const auto& [key, entry] : entries_) {
    if (matches(entry)) keys.push_back(key);
  }
  return keys;
}

GroupAssignment::Keys GroupAssignment::assigned() const {
  return keys_where([](const Entry&) { return true; });
}

GroupAssignment::Keys GroupAssignment::unclaimed() const {
  return keys_where([](const Entry& entry) { return !entry.is_claimed; });
}

GroupAssignment::Keys GroupAssignment::revoked() const {
  return keys_where([](const Entry& entry) { return entry.is_revoked; });
}

// Requires: the mutex is locked.
void GroupAssignment::cancel_commit(Entry& entry) {
  const auto commit = std::exchange(entry.commit, nullptr);
  if (commit && !commit->outcome_) commit->outcome_ = not_assigned;
  changed_.notify_all();
}

void GroupAssignment::assign(const Keys& partitions) {
  const std::lock_guard lock(mutex_);
  for (const Key& key : partitions) entries_.try_emplace(key);
}

void GroupAssignment::revoke(const Keys& partitions) {
  const std::lock_guard lock(mutex_);
  for (const Key& key : partitions) {
    const auto found = entries_.find(key);
    if (found == entries_.end()) continue;
    found->second.is_revoked = true;
    if (!found->second.is_claimed) entries_.erase(found);
  }
}

void GroupAssignment::lose(const Keys& partitions) {
  const std::lock_guard lock(mutex_);
  for (const Key& key : partitions) {
    if (auto lost = entries_.extract(key)) cancel_commit(lost.mapped());
  }
}

GroupAssignment::Commits GroupAssignment::take_commits() {
  const std::lock_guard lock(mutex_);
  Commits commits;
  for (const auto& [key, entry] : entries_) {
    if (entry.commit && !std::exchange(entry.commit->is_sent_, true)) commits.push_back(entry.commit);
  }
  return commits;
}

void GroupAssignment::finish(Commit& commit, std::string error) {
  const std::lock_guard lock(mutex_);
  commit.outcome_ = std::move(error);
  changed_.notify_all();
}

void GroupAssignment::retry(Commit& commit) {
  const std::lock_guard lock(mutex_);
  commit.is_sent_ = false;
}

void GroupAssignment::wait_for_work(std::chrono::milliseconds timeout) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, timeout, [this] { return has_work_; });
  has_work_ = false;
}

void GroupAssignment::wake() {
  const std::lock_guard lock(mutex_);
  has_work_ = true;
  changed_.notify_all();
}

bool GroupAssignment::claim(const Key& partition) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(partition);
  return found != entries_.end() && !std::exchange(found->second.is_claimed, true);
}

GroupAssignment::Claim GroupAssignment::state_of_claim(const Key& partition) const {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(partition);
  if (found == entries_.end() || !found->second.is_claimed) return Claim::lost;
  return found->second.is_revoked ? Claim::revoked : Claim::held;
}

void GroupAssignment::release(const Key& partition) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(partition);
  if (found == entries_.end()) return;
  has_work_ = true;
  cancel_commit(found->second);
  found->second.is_claimed = false;
  if (found->second.is_revoked) entries_.erase(found);
}

std::shared_ptr<GroupAssignment::Commit> GroupAssignment::commit(const Key& partition, Offset next) {
  auto commit = std::make_shared<Commit>(partition, next);
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(partition);
  if (found == entries_.end() || !found->second.is_claimed) {
    commit->outcome_ = not_assigned;
    return commit;
  }
  has_work_ = true;
  cancel_commit(found->second);
  return found->second.commit = commit;
}

std::optional<std::string> GroupAssignment::outcome(const Commit& commit,
                                                    std::chrono::milliseconds timeout) const {
  std::unique_lock lock(mutex_);
  if (timeout.count() > 0)
    changed_.wait_for(lock, timeout, [&commit] { return commit.outcome_.has_value(); });
  return commit.outcome_;
}

}  // namespace shoal::kafka
