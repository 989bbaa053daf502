#pragma once
// LocalShards tracks the shards that this host's lanes were told to open. It passes the commands of the shard
// region (sharding::Region) to the lanes, and returns the results to the region. For each `open`, the region
// is eventually told exactly one way in which the shard ended: closed, lost or refused.
//
// In two cases this class closes a shard by itself, and informs the region afterwards. One is that another
// owner has fenced the shard. The other is that the shard's log holds states in a format version that is
// newer than the module can read, and also newer than the version stated in the open command.
//
// Only `on_shard_event` is thread-safe. This object must outlive the lanes' threads. Bounds: one close in
// flight per shard; results are buffered until the next call of `answer`.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cluster/sharding/allocation/load.hpp"
#include "cluster/sharding/protocol/region.hpp"
#include "host/engine/group/lane_group.hpp"

namespace shoal::host_sharding {

class LocalShards {
 public:
  // A closing shard has `close_limit` to finish its in-flight Kafka records. The lanes call `wake` when there
  // is a result.
  LocalShards(engine::LaneGroup& lanes, std::chrono::milliseconds close_limit, std::function<void()> wake)
      : lanes_(lanes), close_limit_(close_limit), wake_(std::move(wake)) {}

  // Returns false if the type has been withdrawn, which means that this host no longer opens its shards. In
  // that case, the region receives no result.
  bool open(std::shared_ptr<const engine::OpenType> type, const sharding::ShardCommand& command);
  void close(sharding::ShardKey key);
  void on_shard_event(const engine::ShardEvent& event) { put(event); }  // [any-thread]
  // Passes all buffered results to the region.
  void answer(sharding::Region& region, std::int64_t now_ms);
  // Returns the load that each shard last published, without waiting for the lanes.
  std::vector<sharding::Measures::Shard> measures() const;
  // True if a lane has reported that its log has failed permanently.
  bool has_broken_journal() const { return has_broken_journal_; }

 private:
  struct Closed {
    sharding::ShardKey key;
    // The encoded Kafka offsets at which the shard stopped, for its next host.
    std::string handover;
  };
  using Answer = std::variant<engine::ShardEvent, Closed>;
  struct Local {
    std::shared_ptr<const engine::OpenType> type;
    std::uint32_t commanded_version = 0;  // the command's state version, which is always allowed
    std::uint32_t module_version = 0;     // the highest state version that the module could read at `open`
    bool is_open = false;
    bool is_closing = false;
    bool is_given_away = false;  // the region has requested the close
    // The assignment under which another owner has fenced this host.
    std::optional<sharding::Decision> standing{};
  };

  static bool may_open_with(const Local& local, std::uint32_t state_version);
  void put(Answer answer);
  void take(const engine::ShardEvent& event, sharding::Region& region);
  void take(Closed closed, sharding::Region& region, std::int64_t now_ms);
  void begin_close(sharding::ShardKey key, Local& local, std::chrono::milliseconds limit);

  engine::LaneGroup& lanes_;
  const std::chrono::milliseconds close_limit_;
  const std::function<void()> wake_;
  std::map<sharding::ShardKey, Local> shards_;
  bool has_broken_journal_ = false;

  std::mutex mutex_;  // guards `answers_`
  std::vector<Answer> answers_;
};

}  // namespace shoal::host_sharding
