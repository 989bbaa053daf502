#pragma once
// TurnReruns runs a turn that has failed on a generation on trial once more, on the fallback, which is the
// generation that it replaces. It also counts the evidence by which the trial is judged. reruns.md has the
// rules.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/entities/durability/entity_snapshots.hpp"
#include "host/engine/entities/handler_call.hpp"
#include "host/engine/entities/replacement/entity_switch.hpp"

namespace shoal::engine {

// The outcome of a call into an entity's code, during which the entity may have moved in memory.
struct Handled {
  Entity* entity;
  shoal_status status;
};

class TurnReruns {
 public:
  struct Input {
    BlockingCall call;
    bool fallback_has_handler = false;
    bool is_new = false;  // the entity's object was constructed for this turn
  };

  TurnReruns(const ShardContext& context, ShardEntities& entities, EntitySnapshots& snapshots,
             EntitySwitch& switches)
      : context_(context), entities_(entities), snapshots_(snapshots), switches_(switches) {}

  // Calls the handler, and records a successful turn for the log. If the turn fails on both generations, the
  // status and the error are those of the generation on trial.
  Handled run(Turn& turn, Entity& entity, const Input& input);
  // Whether the last RETRY came from `run` itself, which needs the entity's state from the log.
  bool awaits_state() const { return awaits_state_; }
  void state_requested() { awaits_state_ = false; }
  // Called before a durable entity's new object loads its state.
  void note_activation(const Entity& entity) { activated_with_ = snapshots_.state_at_hand(entity); }

  // Called when the entity's constructor has failed. Tries the fallback's, if the entity is on trial.
  Handled construct_again(Turn& turn, Entity& entity, shoal_status status);
  // Called when the `admit` of the generation on `side` has failed. Returns whether the fallback accepts the
  // turn's record in its place.
  bool admit_again(Turn& turn, Side side) const;
  // Called for each turn that has failed permanently.
  void count_failure(const Turn& turn, Side side);

 private:
  // Where the state from before the turn is.
  enum class Before : std::uint8_t { unknown, empty, copied };

  bool may_rerun(const Turn& turn, Side side) const;
  shoal_status attempt_on_fallback(Turn& turn, Entity& entity, const TypedSlot& object,
                                   const Input& input) const;
  shoal_status attempt(Turn& turn, Entity& entity, const TypedSlot& object, const Input& input) const;
  Before copy_in_advance(const Turn& turn, Entity& entity);
  Before copy_state(Entity& entity);
  Before find_state(const Turn& turn, Entity& entity, const Input& input, shoal_status status);
  Handled rerun(Turn& turn, Entity& entity, const Input& input, Before before, shoal_status status);
  bool make_fallback(Turn& turn, Turn& aside, const TypedSlot& object, const Input& input,
                     Before before) const;
  Entity& hand_back(Turn& turn, Turn& aside, Entity& entity, const TypedSlot& object, shoal_status status);
  void count_regression(const Turn& turn, std::string_view error) const;
  void count_unverified(const Turn& turn) const;
  std::string example_of(const Turn& turn, std::string_view error) const;

  const ShardContext& context_;
  ShardEntities& entities_;
  EntitySnapshots& snapshots_;
  EntitySwitch& switches_;
  journal::SharedState activated_with_;
  journal::ReadState before_;
  std::vector<std::uint8_t> buffer_;  // reused for each copy
  bool awaits_state_ = false;
  bool fails_on_both_ = false;  // set until `count_failure`
};

}  // namespace shoal::engine
