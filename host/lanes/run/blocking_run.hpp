#pragma once
// BlockingRun: the turns of a lane that run on the pools of their types: out to a thread, and back
// (entities/blocking.md).
//
// Owned and used by one lane. Requires: the pools are joined before it goes.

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

  // Gives the type its port, if it blocks. Requires: it has no shard yet.
  void open_port(LaneType& type);
  // Turns that go out from now on see the lane's catalogue as it is.
  void share_catalogue();

  // Exchanges turns where there is room, and releases what they have sent. False where there was none.
  bool run();
  // Takes back turns that have run, and sends out those of entities that are ready.
  bool exchange();
  // No turn is out, and no entity could have one.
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
