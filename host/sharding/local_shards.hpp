#pragma once
// LocalShards: the shards that the lanes were ordered to open. It gives the region's orders to the lanes, and
// the lanes' answers to the region. Each `open` ends with one answer: closed, lost or refused.
//
// A shard whose log another claim has taken, or is newer than both the module and the order, is closed first.
// So nothing of it is left when the region hears of it.
//
// One thread at a time, except `hear`. It outlives the threads of the lanes. Bounds: a shard has one close
// under way, and its answers wait until the next `answer`.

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
#include "host/lanes/group/lane_group.hpp"

namespace shoal::host_sharding {

class LocalShards {
 public:
  // The records that a closing shard has taken may finish within `close_limit`. Lanes call `wake`.
  LocalShards(lanes::LaneGroup& lanes, std::chrono::milliseconds close_limit, std::function<void()> wake)
      : lanes_(lanes), close_limit_(close_limit), wake_(std::move(wake)) {}

  // False where the type is withdrawn; no answer follows.
  bool open(std::shared_ptr<const lanes::OpenType> type, const sharding::ShardCommand& order);
  void close(sharding::ShardKey key);
  void hear(const lanes::ShardEvent& event) { put(event); }  // [any-thread]
  // Tells the region all that the lanes have said.
  void answer(sharding::Region& region, std::int64_t now_ms);
  // As the lanes have last shown them. It waits for no lane.
  std::vector<sharding::Measures::Shard> measures() const;
  // A lane has said that its log writes nothing more.
  bool has_broken_journal() const { return has_broken_journal_; }

 private:
  struct Closed {
    sharding::ShardKey key;
    std::string handover;
  };
  using Answer = std::variant<lanes::ShardEvent, Closed>;
  struct Local {
    std::shared_ptr<const lanes::OpenType> type;
    std::uint32_t ordered_version = 0;  // the state version in the order, with which it may open in any case
    std::uint32_t module_version = 0;   // the highest that the generations read at that time
    bool is_open = false;
    bool is_closing = false;
    bool is_given_away = false;                    // the region has ordered it to close
    std::optional<sharding::Decision> standing{};  // of the claim for which its own was refused
  };

  static bool may_open_with(const Local& local, std::uint32_t state_version);
  void put(Answer answer);
  void take(const lanes::ShardEvent& event, sharding::Region& region);
  void take(Closed closed, sharding::Region& region, std::int64_t now_ms);
  void begin_close(sharding::ShardKey key, Local& local, std::chrono::milliseconds limit);

  lanes::LaneGroup& lanes_;
  const std::chrono::milliseconds close_limit_;
  const std::function<void()> wake_;
  std::map<sharding::ShardKey, Local> shards_;
  bool has_broken_journal_ = false;

  std::mutex mutex_;  // of the answers
  std::vector<Answer> answers_;
};

}  // namespace shoal::host_sharding
