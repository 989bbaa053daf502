#pragma once
// Generations: the one or two generations that run an entity type on one lane, and which ids belong to which.
// It is the lane's only owner of the module's code; each entity knows the side of its generation.
//
// Owned by the lane's TypeMemory, and used only on that lane.

#include <array>
#include <cstdint>
#include <memory>

#include "host/lanes/entities/entity_table.hpp"
#include "host/modules/rollout.hpp"

namespace shoal::lanes {

// Returns the type as senders see it during a rollout, with the messages of both generations. The result does
// not keep a module loaded. `former` is the previous result, or null. Requires: the rollout has a generation.
std::shared_ptr<const modules::KnownType> known_type_of(const modules::Rollout& rollout,
                                                        const modules::KnownType* former);

class Generations {
 public:
  struct Usage {
    std::uint64_t entities = 0;  // with an object
    std::uint64_t lent = 0;      // turns in flight in the type's pool
    std::uint64_t turns = 0;
    std::uint64_t failed_turns = 0;
  };

  // Adopts the rollout's generations; those already here keep their sides. Requires: no entity uses another
  // one.
  void follow(const modules::Rollout& rollout);

  // All following functions require a generation.
  bool empty() const { return sides_[old_side_].type == nullptr; }
  bool are_two() const { return are_two_; }
  // If there is only one generation, it is the old one.
  Side old_side() const { return old_side_; }
  Side new_side() const { return other_side(old_side_); }
  const modules::EntityType& operator[](Side side) const { return *sides_[side].type; }
  const std::shared_ptr<const modules::EntityType>& shared(Side side) const { return sides_[side].type; }
  const modules::EntityType& old_type() const { return (*this)[old_side_]; }
  const modules::EntityType& with_newest_state() const;
  // While there are two generations, its messages have no index.
  const modules::KnownType& known() const { return *known_; }
  const std::shared_ptr<const modules::KnownType>& shared_known() const { return known_; }

  // The side that the share gives to an id.
  Side side_by_share(std::uint64_t hash) const {
    return hash % modules::full_share < share_ ? new_side() : old_side_;
  }
  // The side on which the id's entity belongs now.
  Side side_of(std::uint64_t hash) const { return is_switching_ ? side_by_share(hash) : old_side_; }
  bool is_switching() const { return is_switching_; }
  // Whether all ids belong to one of two generations, so that the other one is about to end.
  bool is_final() const { return is_switching_ && (share_ == 0 || share_ == modules::full_share); }
  // If true, an entity that can't switch loses its state, or is parked with it.
  bool resets() const { return resets_; }
  // Increases with each rollout.
  std::uint32_t attempt() const { return attempt_; }

  Usage& usage(Side side) { return sides_[side].usage; }

 private:
  struct Place {
    std::shared_ptr<const modules::EntityType> type;
    Usage usage;
  };

  Side old_side_ = 0;
  bool are_two_ = false;
  bool is_switching_ = false;
  bool resets_ = false;
  std::uint32_t share_ = 0;
  std::uint32_t attempt_ = 0;
  std::shared_ptr<const modules::KnownType> known_;
  std::array<Place, 2> sides_;
};

}  // namespace shoal::lanes
