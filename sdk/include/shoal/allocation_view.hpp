#pragma once
// AllocationView, AllocationAnswer: what an allocation strategy is asked, and what it says, as plain values.
// The coordinator and the testkit check answers with the same two functions. abi/allocation.h has the units.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "shoal/abi/allocation.h"

namespace shoal {

inline constexpr std::uint32_t no_member = SHOAL_NO_MEMBER;
inline constexpr std::size_t allocation_reason_bytes_max = 200;
// A strategy that still changes its answer when it is asked so often goes in circles.
inline constexpr int allocation_rounds_max = 32;

struct AllocationView {
  struct Member {
    std::string name;
    std::uint32_t lanes = 1;
    std::vector<std::string> roles{};
    std::uint32_t other_shards = 0;
    std::uint64_t other_work_us = 0;
    std::uint64_t other_memory_bytes = 0;
    std::uint64_t memory_bytes_max = 0;
    friend bool operator==(const Member&, const Member&) = default;
  };
  struct Shard {
    std::uint32_t home = no_member;  // the index of a member
    bool is_fixed = false;
    std::uint32_t work_us = 0;
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;
    friend bool operator==(const Shard&, const Shard&) = default;
  };

  std::string type;
  std::vector<Member> members;  // at least one; the oldest first
  std::vector<Shard> shards;    // by number
  friend bool operator==(const AllocationView&, const AllocationView&) = default;
};

// Why an answer is dropped.
enum class AllocationFault : std::uint8_t {
  none,
  failed,          // the strategy has thrown, or has returned a failure
  settings,        // it has refused its settings
  died,            // its process has ended
  memory,          // it has taken too much
  timeout,         // it has not answered in time
  unknown_member,  // it has named a member that is not in the view
  homeless,        // it has left a shard without a home
  circles,         // it changes its own answer again and again
  missing,         // the host has no strategy of that name
};

// By AllocationFault.
inline constexpr const char* allocation_fault_names[] = {"none",    "failed",  "settings",       "died",
                                                         "memory",  "timeout", "unknown_member", "homeless",
                                                         "circles", "missing"};

struct AllocationAnswer {
  static AllocationAnswer dropped(AllocationFault fault, std::string why) {
    return {.fault = fault, .failure = std::move(why)};
  }
  bool ok() const { return fault == AllocationFault::none; }

  std::vector<std::uint32_t> homes{};              // by shard
  std::map<std::uint32_t, std::string> reasons{};  // by shard, of some
  AllocationFault fault = AllocationFault::none;
  std::string failure{};  // for people; it calls the strategy "it"
  friend bool operator==(const AllocationAnswer&, const AllocationAnswer&) = default;
};

// The answer with the fixed shards where they were, and with reasons only for shards that get another home.
// It is dropped unless every other shard has a member of the view.
inline AllocationAnswer checked(const AllocationView& view, AllocationAnswer answer) {
  if (!answer.ok()) return AllocationAnswer::dropped(answer.fault, std::move(answer.failure));
  answer.homes.resize(view.shards.size(), no_member);
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    std::uint32_t& home = answer.homes[shard];
    if (view.shards[shard].is_fixed) {
      home = view.shards[shard].home;
    } else if (home == no_member) {
      return AllocationAnswer::dropped(AllocationFault::homeless,
                                       "it has left shard " + std::to_string(shard) + " without a home");
    } else if (home >= view.members.size()) {
      return AllocationAnswer::dropped(AllocationFault::unknown_member,
                                       "it has given shard " + std::to_string(shard) + " to member " +
                                           std::to_string(home) + ", but the last one is " +
                                           std::to_string(view.members.size() - 1));
    }
  }
  std::erase_if(answer.reasons, [&](const auto& reason) {
    return reason.first >= view.shards.size() || answer.homes[reason.first] == view.shards[reason.first].home;
  });
  return answer;
}

// Asks `AllocationAnswer ask(const AllocationView&)` again with its own answer, until that stays the same.
template <class Ask>
AllocationAnswer settled(const AllocationView& first, Ask&& ask) {
  AllocationView view = first;
  std::map<std::uint32_t, std::string> reasons;
  for (int round = 0; round < allocation_rounds_max; ++round) {
    AllocationAnswer answer = checked(view, ask(std::as_const(view)));
    if (!answer.ok()) return answer;
    bool has_changed = false;
    for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
      has_changed |= std::exchange(view.shards[shard].home, answer.homes[shard]) != answer.homes[shard];
    }
    answer.reasons.merge(reasons);
    if (!has_changed) return checked(first, std::move(answer));
    reasons = std::move(answer.reasons);
  }
  return AllocationAnswer::dropped(AllocationFault::circles,
                                   "it goes in circles: it has changed its own answer " +
                                       std::to_string(allocation_rounds_max) + " times");
}

}  // namespace shoal
