#pragma once
// Listings and rehearsals read the state store beside the lanes. A failure of such a read is reported here,
// because an idle shard would not notice it.

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"

namespace shoal::engine {

// Makes the shard rebuild its store from its log. Returns the error for the caller, which is `unavailable`.
// Any thread.
inline Error report_store_failure(LaneGroup& lanes, journal::LogShard of, const Error& why) {
  lanes.on_each_lane([of, message = why.message](Lane& lane) {
    Shard* shard = lane.find_shard(of.type, of.shard);
    if (shard != nullptr && shard->is_open() && shard->states().is_store_open())
      shard->journal()->store().fail(message);
  });
  return error(ErrorCode::unavailable, "{}: try again", why_store_failed);
}

}  // namespace shoal::engine
