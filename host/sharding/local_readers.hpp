#pragma once
// LocalReaders passes the commands of sharding::Readers to the lanes, which read ahead in the logs of shards
// that other hosts run, and fetches their progress. No call waits for a lane.
//
// The class is not thread-safe.

#include <memory>

#include "cluster/sharding/protocol/readers.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/sharding/offered_types.hpp"

namespace shoal::host_sharding {

class LocalReaders {
 public:
  // All arguments must outlive this object.
  LocalReaders(engine::LaneGroup& lanes, const OfferedTypes& types, const sharding::HomeTable& table)
      : lanes_(lanes), types_(types), table_(table) {}

  void carry_out(const sharding::ReaderCommand& command);
  // Also restarts a reader that the lanes have ended, because its type was withdrawn for a while.
  sharding::ReaderProgress progress_of(sharding::ShardKey key);

 private:
  // Returns null unless the lanes have the type with the table's spec.
  std::shared_ptr<const engine::OpenType> type_of(sharding::ShardKey key) const;

  engine::LaneGroup& lanes_;
  const OfferedTypes& types_;
  const sharding::HomeTable& table_;
};

}  // namespace shoal::host_sharding
