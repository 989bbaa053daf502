#pragma once
// ReadAheadTable records which shards a host reads ahead, and on which lanes. LaneGroup owns it, and guards
// it with its mutex.

#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "host/engine/counters/read_ahead_status.hpp"
#include "host/engine/remote/routes.hpp"

namespace shoal::engine {

class ReadAheadTable {
 public:
  struct Reader {
    LaneIndex lane;
    std::shared_ptr<ReadAheadStatus> status;
  };

  // Returns null if the shard is not read ahead.
  const Reader* find(const ShardKey& shard) const {
    const auto found = readers_.find(shard);
    return found == readers_.end() ? nullptr : &found->second;
  }
  void add(const ShardKey& shard, Reader reader) { readers_[shard] = std::move(reader); }
  // Requires: the shard is read ahead.
  void remove(const ShardKey& shard) {
    StoppedReaders& stopped = stopped_[shard];
    std::erase_if(stopped, [](const auto& reader) { return reader.expired(); });
    stopped.push_back(readers_.extract(shard).mapped().status);
  }
  StoppedReaders stopped(const ShardKey& shard) const {
    const auto found = stopped_.find(shard);
    return found == stopped_.end() ? StoppedReaders() : found->second;
  }

 private:
  std::map<ShardKey, Reader> readers_;
  std::map<ShardKey, StoppedReaders> stopped_;
};

}  // namespace shoal::engine
