#pragma once
// BlockingRun submits the turns of blocking entity types to their thread pools, and collects the results (see
// entities/blocking/README.md). A turn is one run of an entity's code, such as the handling of one message.
//
// One lane owns and uses the object. The pools must be joined before the object is destroyed.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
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
  // When a batch that has not filled can be submitted, on the steady clock.
  std::optional<std::int64_t> next_due_ns() const;

 private:
  bool take_turns_back();
  void complete(std::unique_ptr<BlockingTurn> done);
  bool send_turns(BlockingPort& port);
  void note_outcome(const Shard& shard, const BlockingTurn& batch) const;
  void complete_item();
  void send_next(BlockingPort& port, const EntityRef& ready);
  bool await_batch(BlockingPort& port, Shard& shard, const EntityRef& ready) const;
  bool send_batch(BlockingPort& port);
  std::size_t fill_batch(BlockingTurn& batch, const BatchKind& kind, const EntityRef& ready,
                         std::size_t bytes);
  bool admit(Shard& shard, const OwnedInput& input);
  void refuse_unless_started(Shard& shard, const OwnedInput& input, const TurnResult& result);

  LaneContext& ctx_;
  Outflow& outflow_;
  Settler& settler_;
  ReturnedTurns returned_turns_{ctx_.inbox};
  std::vector<BlockingPort*> ports_;
  // The batch whose items are being completed, which back-pressure may interrupt.
  std::unique_ptr<BlockingTurn> returned_batch_;
  std::size_t next_item_ = 0;
};

}  // namespace shoal::engine
