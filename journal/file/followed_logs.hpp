#pragma once
// FollowedLogs does the file I/O for FileFollower: it finds the new records of the followed shards, and reads
// them. It shares the volume indexes with its FileLog, so a later claim has nothing left to scan. The class
// is synchronous and not thread-safe. [log]
//
// A record is delivered only if it was first seen to be synced, and its epoch's claim was afterwards seen to
// be the newest. A later owner creates its claim before it scans, so it recovers that record. This is the
// owner's own commit rule (README.md).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "journal/file/file_log.hpp"
#include "journal/log_follower.hpp"

namespace shoal::journal {

struct FileFollowed {
  Followed followed;
  std::uint64_t ticket = 0;            // as passed to `follow`
  std::optional<ReadCursor> cursor{};  // where the shard continues after this result
};

class FollowedLogs {
 public:
  struct Options {
    std::size_t chunk_bytes = 0;   // a result may be longer by one record
    std::uint64_t step_bytes = 0;  // about how much one step scans, and how much it reads
    std::function<void(FileFollowed)> deliver;
  };

  // `storage` and `log` must outlive this object.
  FollowedLogs(Storage& storage, FileLog& log, Options options);
  ~FollowedLogs();

  void follow(const ShardName& name, std::uint64_t ticket, const ReadFrom& from = {});
  void unfollow(LogShard shard);
  void refresh(std::int64_t now_ns);
  // Whether `step` has something to do.
  bool has_work() const { return !due_.empty() || !passes_.empty(); }
  void step();

 private:
  struct Shard {
    ShardName name;
    std::uint64_t ticket = 0;
    Sequence from;
    std::optional<ReadCursor> bookmark;  // reset if it turns out to be unusable
    std::vector<Link> chain{};           // as it was last read
    std::optional<ReadCursor> cursor{};
    bool has_result = false;
    bool is_in_pass = false;

    void move_behind(const Link& last);
  };
  class Pass;
  // Shards that read a volume's tail do not wait for those that read it from a checkpoint.
  enum class PassKind : std::uint8_t { first, tail };
  using PassKey = std::pair<PassKind, Volume>;
  struct Planned {
    ReadPlan plan;
    std::vector<Link> chain;
  };

  VolumeIndex& index_of(const Shard& shard);
  std::set<Volume> scan();
  Result<bool> scan(const std::vector<LogShard>& shards, std::uint64_t bytes);
  Result<bool> examine(LogShard key, Shard& shard, std::map<PassKey, std::vector<Planned>>& planned);
  Result<bool> drop_unusable_bookmark(Shard& shard, const std::vector<Link>& chain);
  Result<bool> is_newest(const Shard& shard);
  Result<std::optional<ReadPlan>> plan(LogShard key, const Shard& shard, const std::vector<Link>& chain);
  void read();
  void complete(LogShard key, Shard& shard, std::int64_t at_ns) const;
  void fail(LogShard key, const std::string& why);

  Storage& storage_;
  FileLog& log_;
  ClaimFiles claims_;
  const Options options_;
  std::map<LogShard, Shard> shards_;
  std::set<LogShard> due_;  // the shards that have yet to answer the last refresh
  std::int64_t refreshed_ns_ = 0;
  std::uint64_t refreshes_ = 0;
  std::map<PassKey, std::unique_ptr<Pass>> passes_;
  PassKey last_pass_{};  // the passes take turns
};

}  // namespace shoal::journal
