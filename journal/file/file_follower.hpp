#pragma once
// FileFollower implements LogFollower for FileLaneLog, which owns it. It passes the lane's commands to
// FollowedLogs on the log's thread, and the results back. The tags say which side uses a member.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "journal/file/followed_logs.hpp"
#include "journal/log_follower.hpp"

namespace shoal::journal {

class FileFollower final : public LogFollower {
 public:
  struct Options {
    std::size_t chunk_bytes = 0;
    std::size_t queue_bytes_max = 0;  // one step may exceed this
    std::uint64_t step_bytes = 0;
    std::function<void()> wake_lane;
    std::function<void()> wake_log;
  };

  // `mutex` guards what the two sides share. All references must outlive this object.
  FileFollower(Storage& storage, FileLog& log, std::mutex& mutex, Options options);

  // [lane]
  void follow(const std::string& type, ShardId shard, ReadFrom from) override;
  void unfollow(LogShard shard) override;
  void hand_over(LogShard shard) override;
  void refresh(std::int64_t now_ns) override;
  std::optional<Followed> take() override;
  // Returns the cursor that `hand_over` has left for the shard. The second function also forgets it.
  std::optional<ReadCursor> handed_over(LogShard shard) const;
  std::optional<ReadCursor> take_handed_over(LogShard shard);

  // Whether `work` has something to do. Requires: the mutex is held. [log]
  bool has_work() const;
  // Does one bounded step. Returns false if there was nothing to do. [log]
  bool work();

 private:
  struct Following {
    std::uint64_t ticket = 0;  // distinguishes the results from those of an earlier `follow`
    std::optional<ReadCursor> cursor{};
  };
  struct Start {
    ShardName name;
    std::uint64_t ticket = 0;
    ReadFrom from;
  };

  void command(LogShard shard, std::optional<Start> start);
  void deliver(FileFollowed result);

  const Options options_;
  // [lane]
  std::unordered_map<LogShard, Following> following_;
  std::unordered_map<LogShard, ReadCursor> handed_over_;
  std::uint64_t tickets_ = 0;

  std::mutex& mutex_;
  std::map<LogShard, std::optional<Start>> commands_;  // each shard's last command; nullopt stops it
  std::optional<std::int64_t> refresh_ns_;
  std::deque<FileFollowed> results_;
  std::size_t result_bytes_ = 0;

  FollowedLogs logs_;  // [log]
};

}  // namespace shoal::journal
