#pragma once
// A LanePart is a feature's state and work on one lane. The lane owns its parts, and calls them in the order
// in which they were added. No call is made for each record or message. [lane]

#include <cstdint>
#include <memory>
#include <optional>

#include "host/engine/messages/entity_ref.hpp"

namespace shoal::modules {
struct Rollout;
}

namespace shoal::engine {

class Shard;

// When `run` is called in a round (one iteration of the lane's loop).
enum class RoundStage : std::uint8_t {
  never,
  before_records,  // after the messages; skipped while the producer is full
  after_records,   // likewise skipped
  after_turns,     // the end of the round's work, even while the producer is full
  after_round,     // when no turn can be running, and not while the lane spins
};

// When `tick` is called in a tick (the lane's periodic work).
enum class TickStage : std::uint8_t {
  never,
  before_writes,  // after the reminders, and before states and checkpoints are written
  after_writes,
  gauges,  // all other work of the tick is done
  after_gauges,
};

struct PartSchedule {
  RoundStage round = RoundStage::never;
  TickStage tick = TickStage::never;
};

// Whether the round has done any work so far.
enum class LaneLoad : std::uint8_t { idle, busy };

class LanePart {
 public:
  virtual ~LanePart() = default;

  // Does a bounded amount of work. Returns false if there was nothing to do.
  virtual bool run(LaneLoad) { return false; }
  virtual void tick() {}
  // When `run` has to be called next, on the steady clock. The lane does not sleep beyond that.
  virtual std::optional<std::int64_t> next_due_ns() const { return std::nullopt; }
  // Called before the lane runs commands, and before the messages of each batch from its inbox.
  virtual void refresh() {}
  // See LaneGroup::roll_out. Progress is published under `number`. Requires: the type is open.
  virtual void roll_out(TypeNumber, const std::shared_ptr<const modules::Rollout>&,
                        std::uint64_t /*number*/) {}
  // Called when a shard is about to close.
  virtual void release(const Shard&) {}
  // Called when a type whose shards have closed is about to be reopened, perhaps with other settings.
  virtual void forget(TypeNumber) {}
  // Called when the lane has drained, before its entities' last turns.
  virtual void stop() {}
};

}  // namespace shoal::engine
