#pragma once
// ReplicaRun does a lane's work for replicas, apart from answering pulls. It gives the lane's turns the
// newest snapshot, opens the shards that have waited for a replica, pulls the lane's share of the replicated
// types, and notifies workers of changes. Only that lane, which owns the object, uses it.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/inputs/message_run.hpp"
#include "host/engine/replicas/replica_follower.hpp"

namespace shoal::engine {

class ReplicaRun : public LanePart {
 public:
  ReplicaRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources, MessageRun& messages);

  // Starts and stops pulling types as the board lists them. Requires: no turn is running on the lane.
  void follow_board();
  // Adopts the board's snapshot if it has changed. Calling it after a message batch has been taken ensures
  // that no receiver sees an older replica than its sender did. Requires: no turn is running on the lane.
  void refresh() override {
    if (board_ != nullptr && board_->version() != version_) [[unlikely]]
      adopt();
  }
  // Sends the pulls that are due, and runs change messages. Returns false if there was nothing to do.
  bool run(LaneLoad) override { return board_ != nullptr && run_due(); }
  // When the next pull is due.
  std::optional<std::int64_t> next_due_ns() const override;
  // Maintains the feeds of the lane's replicated shards, and reports the progress of its replicas. Also opens
  // the shards whose module has become ready.
  void tick() override;

 private:
  struct Followed {
    std::size_t index;  // in Replicas
    TypeNumber type;
    std::optional<ReplicaFollower> follower{};  // empty until the type is known
  };

  void adopt();
  void open_prepared();
  bool run_due();
  bool pull(const std::shared_ptr<Followed>& shared);
  void on_pulled(Followed& followed, ShardId shard, Result<Reply> reply);
  bool notify(Shard& shard, std::string_view id, MessageNumber message);
  bool has_caught_up(const Shard& shard, std::uint32_t source_count) const;
  bool may_pull() const;

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  MessageRun& messages_;
  ReplicaBoard* board_ = nullptr;  // null while no type reads a replica
  std::uint64_t version_ = 0;
  std::vector<std::shared_ptr<Followed>> followed_;  // outstanding pulls hold weak references
};

}  // namespace shoal::engine
