#pragma once
// Allocation: the members and shards that a strategy's `plan` gets. `move` changes a home and keeps each
// member's numbers up to date, in constant time. Everything here is valid during that call. [strategy]
//
// Work is time on a lane, in microseconds a second, as a mean of five minutes: 1,000,000 is one busy lane.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "shoal/abi/allocation.h"
#include "shoal/detail/abi_bytes.hpp"

namespace shoal {

class Allocation {
 public:
  // Cheap to copy. A copy sees later moves.
  class Shard {
   public:
    std::uint32_t number() const { return number_; }
    // It is pinned, is moving, or may not move yet. It counts for its home, and `move` passes over it.
    bool is_fixed() const { return (abi_->flags & SHOAL_SHARD_FIXED) != 0; }
    // Of its turns, and of reading its partitions; the type's mean where it is not known.
    std::uint32_t work_us() const { return abi_->work_us; }
    std::uint64_t memory_bytes() const { return abi_->memory_bytes; }
    // What a new home has to read.
    std::uint64_t log_bytes() const { return abi_->log_bytes; }

   private:
    friend class Allocation;
    Shard(shoal_shard* abi, std::uint32_t number) : abi_(abi), number_(number) {}
    shoal_shard* abi_;
    std::uint32_t number_;
  };

  // A member that may have shards of this type. Hold it by reference: a copy sees no later move.
  class Member {
   public:
    std::uint32_t index() const { return index_; }
    // node.name: the same after a restart.
    std::string_view name() const { return detail::to_view(abi_->name); }
    std::uint32_t lanes() const { return abi_->lanes; }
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

    // Of this type, with the fixed shards.
    std::uint32_t shards() const { return shards_; }
    std::uint64_t work_us() const { return work_us_; }
    std::uint64_t memory_bytes() const { return memory_bytes_; }
    // Of all types.
    std::uint64_t all_shards() const { return std::uint64_t{shards_} + abi_->other_shards; }
    std::uint64_t all_work_us() const { return work_us_ + abi_->other_work_us; }
    std::uint64_t all_memory_bytes() const { return memory_bytes_ + abi_->other_memory_bytes; }
    // Its limit; 0: not known.
    std::uint64_t memory_bytes_max() const { return abi_->memory_bytes_max; }

    // Its shards that are not fixed. A move changes the list and its order: loop over a copy to move them.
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

  // Requires: `abi` keeps the promises of abi/allocation.h, and outlives the object.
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
  // At least one; the oldest first.
  const std::vector<Member>& members() const { return members_; }
  // At least one; by number.
  const std::vector<Shard>& shards() const { return shards_; }

  // The shards that need a home, by number. `plan` gives each of them one.
  std::vector<Shard> homeless() const {
    std::vector<Shard> found;
    for (const Shard& shard : shards_) {
      if (!shard.is_fixed() && home(shard) == nullptr) found.push_back(shard);
    }
    return found;
  }

  // Null where the shard needs a home, or is fixed at a host that is not in the view.
  const Member* home(Shard shard) const {
    return shard.abi_->home < members_.size() ? &members_[shard.abi_->home] : nullptr;
  }

  // Says that the shard should be on that member. People see the reason in plans and explanations; 200 bytes
  // are kept. Nothing happens to a shard that is fixed or is there already.
  void move(Shard shard, const Member& to, std::string_view reason) {
    if (shard.is_fixed() || shard.abi_->home == to.index_) return;
    if (home(shard) != nullptr) leave(shard);
    shard.abi_->home = to.index_;
    arrive(shard);
    abi_.explain(abi_.state, shard.number_, detail::to_abi(reason));
  }

  // The host's own table. The numbers of the members miss a home that is written there.
  shoal_allocation& abi() { return abi_; }

 private:
  // The rows of a newer host are longer than this header knows.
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
  std::vector<std::size_t> places_;  // by shard: where it stands in its home's `movable`
};

}  // namespace shoal
