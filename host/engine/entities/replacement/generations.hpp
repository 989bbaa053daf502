#pragma once
// Generations holds the one or two generations that run an entity type on one lane, and maps each entity id
// to a generation. A generation is one loaded version of a module. There are two during a rollout (a gradual
// module replacement), and a Side, 0 or 1, selects one of them. Each entity stores its own side.
//
// On the lane, only this object keeps the module's code loaded. It is owned by the lane's TypeMemory, and
// used only on that lane.

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/counters/rollout_progress.hpp"
#include "host/engine/entities/entity_table.hpp"
#include "host/modules/rollout.hpp"

namespace shoal::engine {

// Returns the type as senders see it during a rollout, with the messages of both generations. The result does
// not keep a module loaded. `former` is the previous result, or null.
// Requires: the rollout has at least one generation.
std::shared_ptr<const modules::KnownType> known_type_of(const modules::Rollout& rollout,
                                                        const modules::KnownType* former);

class Generations {
 public:
  struct Usage {
    std::uint64_t entities = 0;  // the number of entities that have an object
    std::uint64_t lent = 0;      // the number of turns (handler calls) in flight in a blocking type's pool
    std::uint64_t turns = 0;
    std::uint64_t failed_turns = 0;
    base::TurnTimes times{};
    // For each percent of the ids: a moving average of the logarithms in `times`, or 0 without a sample.
    std::array<std::uint16_t, modules::full_share> recent_logs{};
    base::TurnTimes former_times{};  // for each of `times`, what the other generation took for such an id
    base::Growth growth{};
    bool changes_state_outside_events = false;  // see StateAudit
    // TurnReruns keeps the remaining fields while the generation is on trial.
    std::uint64_t regressions = 0;
    std::uint64_t unverified = 0;
    std::string example{};
    std::int64_t next_copy_ns = 0;  // no state is copied in advance before this steady time
  };

  // Adopts the rollout's generations. A generation that is already here keeps its side.
  // Requires: no entity uses a generation that is not in the rollout.
  void follow(const modules::Rollout& rollout);

  // All functions after `empty` require that there is at least one generation.
  bool empty() const { return sides_[old_side_].type == nullptr; }
  bool are_two() const { return are_two_; }
  // If there is only one generation, it counts as the old generation.
  Side old_side() const { return old_side_; }
  Side new_side() const { return other_side(old_side_); }
  const modules::EntityType& operator[](Side side) const { return *sides_[side].type; }
  const std::shared_ptr<const modules::EntityType>& shared(Side side) const { return sides_[side].type; }
  const modules::EntityType& old_type() const { return (*this)[old_side_]; }
  // Returns the generation with the higher state format version, or the old generation if they are equal.
  const modules::EntityType& with_newest_state() const;
  // The type as senders see it. While there are two generations, the result does not give a message's index
  // in the module's table of messages, because each generation has its own table.
  const modules::KnownType& known() const { return *known_; }
  const std::shared_ptr<const modules::KnownType>& shared_known() const { return known_; }

  // Returns the side for an id's hash according to the share: the percentage of ids that the rollout assigns
  // to the new generation.
  Side side_by_share(std::uint64_t hash) const {
    return hash % modules::full_share < share_ ? new_side() : old_side_;
  }
  // Returns the side on which the entity with this hash belongs now.
  Side side_of(std::uint64_t hash) const {
    if (are_two_ && is_stand_in(hash)) [[unlikely]]
      return new_side();
    return is_switching_ && !has_stand_ins_ ? side_by_share(hash) : old_side_;
  }
  bool is_switching() const { return is_switching_; }
  // Whether all ids belong to the same one of the two generations, so that the other generation is about to
  // end.
  bool is_final() const { return is_switching_ && (share_ == 0 || share_ == modules::full_share); }
  // Whether an entity that cannot move to its generation is forced to. The entity then either loses its
  // state, or keeps the state and is parked (refuses messages).
  bool resets() const { return resets_; }
  // Whether both generations declare the same shapes and state version for this type. Requires: `are_two()`.
  bool store_alike() const;
  // Whether each generation to which ids belong is ready.
  bool are_ready() const;
  // Whether all of them can decide if input behind the watermark is late.
  bool judge_lateness() const {
    return std::ranges::all_of(sides_, [](const Place& place) {
      return place.type == nullptr || place.type->behaviour.judges_lateness();
    });
  }
  // Whether the type's workers stay on the old generation, while their stand-ins (see Worker) run the new
  // one.
  bool has_stand_ins() const { return has_stand_ins_; }
  bool is_stand_in(std::uint64_t hash) const { return std::ranges::count(stand_ins_, hash) > 0; }
  // Sets the hashes of the stand-ins' ids. Only a type with local workers has any.
  void set_stand_ins(std::vector<std::uint64_t> hashes) {
    stand_ins_ = std::move(hashes);
    has_stand_ins_ = needs_stand_ins();
  }
  // A counter that increases with each rollout.
  std::uint32_t attempt() const { return attempt_; }
  // Likewise, for the rollouts in which entities may change their generation.
  std::uint32_t replacements() const { return replacements_; }

  Usage& usage(Side side) { return sides_[side].usage; }
  void sample_turn(const Entity& entity, std::int64_t duration_ns);

  // --- The trial (see reruns.md)
  bool is_on_trial(Side side) const { return trial_side_ == side; }
  bool has_fallback() const { return has_fallback_; }
  // Whether the second generation is only the fallback of a completed replacement. It then counts as a new
  // generation with a share of 0.
  bool is_standby() const { return is_standby_; }
  // Requires: `has_fallback()`.
  const modules::EntityType& fallback() const { return (*this)[other_side(*trial_side_)]; }
  // Requires: a generation is on trial.
  Usage& usage_on_trial() { return usage(*trial_side_); }
  // Called for a turn that has begun on `side`, and is about to be counted on the other side.
  void attribute_turn_to(Side side) {
    ++usage(side).turns;
    --usage(other_side(side)).turns;
  }
  Evidence evidence() const;

 private:
  struct Place {
    std::shared_ptr<const modules::EntityType> type;
    Usage usage;
  };

  bool needs_stand_ins() const;

  Side old_side_ = 0;
  bool are_two_ = false;
  bool is_switching_ = false;
  bool has_stand_ins_ = false;
  bool resets_ = false;
  bool has_fallback_ = false;
  bool is_standby_ = false;
  std::optional<Side> trial_side_;
  std::uint32_t share_ = 0;
  std::uint32_t attempt_ = 0;
  std::uint32_t replacements_ = 0;
  std::shared_ptr<const modules::KnownType> known_;
  std::array<Place, 2> sides_;
  std::vector<std::uint64_t> stand_ins_;
  Usage before_;  // of the old generation, when the last new one arrived
  Usage ended_;   // of the last generation that has left
};

}  // namespace shoal::engine
