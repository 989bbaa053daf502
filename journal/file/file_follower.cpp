#include "journal/file/file_follower.hpp"

#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::journal {

FileFollower::FileFollower(Storage& storage, FileLog& log, std::mutex& mutex, Options options)
    : options_(std::move(options)),
      mutex_(mutex),
      logs_(storage, log, {options_.chunk_bytes, options_.step_bytes, [this](FileFollowed result) {
                             deliver(std::move(result));
                           }}) {}

void FileFollower::follow(const std::string& type, ShardId shard, ReadFrom from) {
  const LogShard key{type_number(type), shard};
  handed_over_.erase(key);
  SHOAL_ASSERT(following_.try_emplace(key, Following{++tickets_}).second);
  command(key, Start{{type, shard}, tickets_, std::move(from)});
}

void FileFollower::unfollow(LogShard shard) {
  if (following_.erase(shard) > 0) command(shard, std::nullopt);
}

void FileFollower::command(LogShard shard, std::optional<Start> start) {
  {
    const std::lock_guard lock(mutex_);
    commands_[shard] = std::move(start);
  }
  options_.wake_log();
}

void FileFollower::hand_over(LogShard shard) {
  const auto at = following_.find(shard);
  if (at != following_.end() && at->second.cursor) handed_over_[shard] = *at->second.cursor;
  unfollow(shard);
}

std::optional<ReadCursor> FileFollower::handed_over(LogShard shard) const {
  const auto at = handed_over_.find(shard);
  return at == handed_over_.end() ? std::nullopt : std::optional(at->second);
}

std::optional<ReadCursor> FileFollower::take_handed_over(LogShard shard) {
  const auto node = handed_over_.extract(shard);
  return node ? std::optional(node.mapped()) : std::nullopt;
}

void FileFollower::refresh(std::int64_t now_ns) {
  if (following_.empty()) return;
  {
    const std::lock_guard lock(mutex_);
    refresh_ns_ = now_ns;
  }
  options_.wake_log();
}

std::optional<Followed> FileFollower::take() {
  for (;;) {
    std::unique_lock lock(mutex_);
    if (results_.empty()) return std::nullopt;
    FileFollowed result = std::move(results_.front());
    results_.pop_front();
    const bool was_full = result_bytes_ >= options_.queue_bytes_max;
    result_bytes_ -= result.followed.bytes();
    lock.unlock();
    if (was_full) options_.wake_log();
    const auto at = following_.find(result.followed.shard);
    if (at == following_.end() || at->second.ticket != result.ticket) continue;
    if (result.cursor) at->second.cursor = result.cursor;
    if (!result.followed.problem.empty()) following_.erase(at);
    return std::move(result.followed);
  }
}

bool FileFollower::has_work() const {
  return !commands_.empty() ||
         (result_bytes_ < options_.queue_bytes_max && (refresh_ns_ || logs_.has_work()));
}

bool FileFollower::work() {
  std::unique_lock lock(mutex_);
  if (!has_work()) return false;
  const auto commands = std::exchange(commands_, {});
  const auto refresh_ns = std::exchange(refresh_ns_, std::nullopt);
  const bool has_capacity = result_bytes_ < options_.queue_bytes_max;
  lock.unlock();
  for (const auto& [shard, start] : commands) {
    logs_.unfollow(shard);
    if (start) logs_.follow(start->name, start->ticket, start->from);
  }
  if (refresh_ns) logs_.refresh(*refresh_ns);
  if (has_capacity) logs_.step();
  return true;
}

void FileFollower::deliver(FileFollowed result) {
  bool was_empty = false;
  {
    const std::lock_guard lock(mutex_);
    was_empty = results_.empty();
    result_bytes_ += result.followed.bytes();
    results_.push_back(std::move(result));
  }
  if (was_empty) options_.wake_lane();
}

}  // namespace shoal::journal
