#pragma once
// Allocation is the argument of a strategy's `plan`: the cluster's members and the shards of one entity type.
// A shard's home is the member that it is assigned to. `move` reassigns a shard and updates the members'
// totals in constant time. All objects and views are valid only during the call to `plan`. [strategy]
//
// Work is lane time in microseconds per second, averaged over five minutes: 1,000,000 is one
// fully busy lane.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "shoal/abi/allocation.h"
#include "shoal/detail/abi_bytes.hpp"

namespace shoal {

class Allocation {
 public:
  // A handle that is cheap to copy. Copies reflect later moves.
  class Shard {
   public:
    std::uint32_t number() const { return number_; }
    // True if the shard is pinned, is being moved, or may not move yet. It is included in its home's totals,
    // and `move` ignores it.
    bool is_fixed() const { return (abi_->flags & SHOAL_SHARD_FIXED) != 0; }
    // The time spent on its turns and on reading its partitions, or the type's average if that is unknown.
    std::uint32_t work_us() const { return abi_->work_us; }
    std::uint64_t memory_bytes() const { return abi_->memory_bytes; }
    // The number of bytes that a new home must read to recover the shard.
    std::uint64_t log_bytes() const { return abi_->log_bytes; }

   private:
    friend class Allocation;
    Shard(shoal_shard* abi, std::uint32_t number) : abi_(abi), number_(number) {}
    shoal_shard* abi_;
    std::uint32_t number_;
  };

  // A member that is eligible for shards of this type. Hold it by reference: a copy does not reflect later
  // moves.
  class Member {
   public:
    std::uint32_t index() const { return index_; }
    // The member's `node.name`, which is stable across restarts.
    std::string_view name() const { return detail::to_view(abi_->name); }
    std::uint32_t lanes() const { return abi_->lanes; }
    // The member's `node.zone`, or empty if it has none.
    std::string_view zone() const { return detail::to_view(abi_->zone); }
    std::vector<std::string_view> roles() const {
      std::vector<std::string_view> roles;
      for (std::uint32_t i = 0; i < abi_->role_count; ++i) roles.push_back(detail::to_view(abi_->roles[i]));
      return roles;
    }
    bool has_role(std::string_view role) const {
      for (std::uint32_t i = 0; i < abi_->role_count; ++i) {
        if (detail::to_view(abi_->roles[i]) == role) return true;
      }
      return false;
    }

    // Totals over its shards of this type, including fixed ones.
    std::uint32_t shards() const { return shards_; }
    std::uint64_t work_us() const { return work_us_; }
    std::uint64_t memory_bytes() const { return memory_bytes_; }
    // Totals over its shards of all types.
    std::uint64_t all_shards() const { return std::uint64_t{shards_} + abi_->other_shards; }
    std::uint64_t all_work_us() const { return work_us_ + abi_->other_work_us; }
    std::uint64_t all_memory_bytes() const { return memory_bytes_ + abi_->other_memory_bytes; }
    // The member's memory limit, or 0 if it is unknown.
    std::uint64_t memory_bytes_max() const { return abi_->memory_bytes_max; }

    // Its shards that are not fixed. `move` modifies and reorders this list, so iterate over a copy.
    const std::vector<Shard>& movable() const { return movable_; }

   private:
    friend class Allocation;
    Member(const shoal_member* abi, std::uint32_t index) : abi_(abi), index_(index) {}
    const shoal_member* abi_;
    std::uint32_t index_;
    std::uint32_t shards_ = 0;
    std::uint64_t work_us_ = 0;
    std::uint64_t memory_bytes_ = 0;
    std::vector<Shard> movable_;
  };

  // Requires: `abi` is valid according to abi/allocation.h and outlives this object.
  explicit Allocation(shoal_allocation& abi) : abi_(abi), places_(abi.shard_count) {
    members_.reserve(abi.member_count);
    shards_.reserve(abi.shard_count);
    for (std::uint32_t i = 0; i < abi.member_count; ++i) members_.push_back({row(abi.members, i), i});
    for (std::uint32_t i = 0; i < abi.shard_count; ++i) {
      shards_.push_back({row(abi.shards, i), i});
      if (home(shards_.back()) != nullptr) arrive(shards_.back());
    }
  }
  Allocation(const Allocation&) = delete;
  Allocation& operator=(const Allocation&) = delete;

  std::string_view type() const { return detail::to_view(abi_.type); }
  // Never empty. Sorted by age, oldest first.
  const std::vector<Member>& members() const { return members_; }
  // Never empty. Indexed by shard number.
  const std::vector<Shard>& shards() const { return shards_; }

  // The shard that contains the entity with this id, according to the type's partitioner. Throws
  // std::runtime_error if the type cannot have this id, or if the host does not know that partitioner.
  Shard shard_of(std::string_view entity_id) const {
    std::uint32_t number = 0;
    if (abi_.shard_of(abi_.state, detail::to_abi(entity_id), &number) != SHOAL_STATUS_OK) {
      throw std::runtime_error(
          "shard_of: the type cannot have this id, or this host does not know its partitioner");
    }
    return shards_[number];
  }
  // The unassigned shards, in order of their numbers. `plan` must assign all of them.
  std::vector<Shard> homeless() const {
    std::vector<Shard> found;
    for (const Shard& shard : shards_) {
      if (!shard.is_fixed() && home(shard) == nullptr) found.push_back(shard);
    }
    return found;
  }

  // Null if the shard is unassigned, or is fixed on a host that is not among `members()`.
  const Member* home(Shard shard) const {
    return shard.abi_->home < members_.size() ? &members_[shard.abi_->home] : nullptr;
  }

  // Whether the member has the shard's state although it does not run the shard, for example as a standby
  // that has caught up. A move to such a member reads almost nothing.
  bool is_warm(Shard shard, const Member& member) const {
    const shoal_shard& its = *shard.abi_;
    return std::count(its.warm, its.warm + its.warm_count, member.index_) > 0;
  }

  // Assigns the shard to `to`. Operators see the first 200 bytes of `reason` in plans and explanations. Does
  // nothing if the shard is fixed or is already on that member.
  void move(Shard shard, const Member& to, std::string_view reason) {
    if (shard.is_fixed() || shard.abi_->home == to.index_) return;
    if (home(shard) != nullptr) leave(shard);
    shard.abi_->home = to.index_;
    arrive(shard);
    abi_.explain(abi_.state, shard.number_, detail::to_abi(reason));
  }

  // The underlying ABI struct. Homes that are written to it directly are not reflected in the members'
  // totals.
  shoal_allocation& abi() { return abi_; }

 private:
  // Uses the row's `size` as the stride, because a newer host may pass larger rows.
  template <class Row>
  static Row* row(Row* first, std::uint32_t index) {
    return reinterpret_cast<Row*>(reinterpret_cast<std::uintptr_t>(first) + std::size_t{index} * first->size);
  }

  void arrive(Shard shard) {
    Member& member = members_[shard.abi_->home];
    ++member.shards_;
    member.work_us_ += shard.work_us();
    member.memory_bytes_ += shard.memory_bytes();
    if (shard.is_fixed()) return;
    places_[shard.number_] = member.movable_.size();
    member.movable_.push_back(shard);
  }

  void leave(Shard shard) {
    Member& member = members_[shard.abi_->home];
    --member.shards_;
    member.work_us_ -= shard.work_us();
    member.memory_bytes_ -= shard.memory_bytes();
    const Shard last = member.movable_.back();
    member.movable_[places_[shard.number_]] = last;
    places_[last.number_] = places_[shard.number_];
    member.movable_.pop_back();
  }

  shoal_allocation& abi_;
  std::vector<Member> members_;
  std::vector<Shard> shards_;
  std::vector<std::size_t> places_;  // for each shard, its position in its home's `movable_`
};

}  // namespace shoal
