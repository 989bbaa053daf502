#pragma once
// BlockingRun: submits a lane's blocking turns to their types' pools, and collects the results
// (entities/blocking.md).
//
// Owned and used by one lane. The pools must be joined before it is destroyed.

#include <memory>
#include <vector>

#include "host/lanes/entities/returned_turns.hpp"
#include "host/lanes/run/message_run.hpp"
#include "host/lanes/run/record_run.hpp"

namespace shoal::lanes {

class BlockingRun {
 public:
  BlockingRun(LaneContext& ctx, Outflow& outflow, RecordRun& records, MessageRun& messages)
      : ctx_(ctx), outflow_(outflow), records_(records), messages_(messages) {}

  // Creates the type's port, if it blocks. Requires: it has no shard yet.
  void open_port(LaneType& type);
  // Makes the lane's current catalogue visible to later turns.
  void share_catalogue();

  // Calls `exchange` if there is capacity, and releases the outputs. Returns false if there was nothing to
  // do.
  bool run();
  // Collects completed turns, and submits those of ready entities.
  bool exchange();
  // Whether no turn is in flight, and no entity is ready.
  bool is_idle() const;

 private:
  bool take_turns_back();
  void complete(std::unique_ptr<BlockingTurn> done);
  bool send_turns(BlockingPort& port);
  void send_next(const EntityRef& ready);
  void send_retained(Shard& shard, const EntityRef& ready, Retained& retained);

  LaneContext& ctx_;
  Outflow& outflow_;
  RecordRun& records_;
  MessageRun& messages_;
  ReturnedTurns returned_turns_{ctx_.inbox};
  std::vector<BlockingPort*> ports_;
};

}  // namespace shoal::lanes
