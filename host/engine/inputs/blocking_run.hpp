#pragma once
// BlockingRun submits the turns of blocking entity types to their thread pools, and collects the results (see
// entities/blocking/README.md). A turn is one run of an entity's code, such as the handling of one message.
//
// One lane owns and uses the object. The pools must be joined before the object is destroyed.

#include <memory>
#include <vector>

#include "host/engine/entities/blocking/returned_turns.hpp"
#include "host/engine/inputs/settler.hpp"

namespace shoal::engine {

class BlockingRun {
 public:
  BlockingRun(LaneContext& ctx, Outflow& outflow, Settler& settler)
      : ctx_(ctx), outflow_(outflow), settler_(settler) {}

  // Creates the lane's connection to the type's pool, if the type is blocking. It replaces an earlier one.
  // Requires: the type has no shard on this lane yet.
  void open_port(LaneType& type);
  // Makes the lane's current Catalogue (the entity types that can be addressed) visible to later turns.
  void share_catalogue();
  // Does the same for the lane's current sinks.
  void share_sinks();

  // Calls `exchange` unless back-pressure forbids it, and sends the turns' outputs. Returns false if there
  // was nothing to do.
  bool run();
  // Collects completed turns, and submits the next turns of ready entities.
  bool exchange();
  // Whether no turn is in flight, and no entity is ready.
  bool is_idle() const;

 private:
  bool take_turns_back();
  void complete(std::unique_ptr<BlockingTurn> done);
  bool send_turns(BlockingPort& port);
  void send_next(const EntityRef& ready);
  void send(Shard& shard, const EntityRef& ready, const OwnedInput& input);

  LaneContext& ctx_;
  Outflow& outflow_;
  Settler& settler_;
  ReturnedTurns returned_turns_{ctx_.inbox};
  std::vector<BlockingPort*> ports_;
};

}  // namespace shoal::engine
