#pragma once
// AllocationView and AllocationAnswer are the input and the output of an allocation strategy, as plain
// values. The coordinator and the testkit both validate answers with the two functions below. See
// abi/allocation.h for the units.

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
// A strategy whose answer still changes after this many rounds does not converge.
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
    std::string zone{};
    friend bool operator==(const Member&, const Member&) = default;
  };
  struct Shard {
    std::uint32_t home = no_member;  // an index into `members`
    bool is_fixed = false;
    std::uint32_t work_us = 0;
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;
    std::vector<std::uint32_t> warm{};  // the other members that have the shard's state, as indexes
    friend bool operator==(const Shard&, const Shard&) = default;
  };

  std::string type;
  std::vector<Member> members;  // never empty; oldest first
  std::vector<Shard> shards;    // indexed by shard number
  // Maps entity ids to shards: murmur2, crc32, fnv1a, number or worker. A colon and the type's `id_separator`
  // may follow.
  std::string partitioner = "murmur2";
  friend bool operator==(const AllocationView&, const AllocationView&) = default;
};

// The reason why an answer is discarded.
enum class AllocationFault : std::uint8_t {
  none,
  failed,          // the strategy threw an exception or returned an error
  settings,        // it rejected its settings
  died,            // its process exited
  memory,          // it exceeded its memory limit
  timeout,         // it did not answer in time
  unknown_member,  // it assigned a shard to a member that is not in the view
  homeless,        // it left a shard unassigned
  circles,         // its answer does not converge
  missing,         // the host has no strategy with that name
};

// Indexed by AllocationFault.
inline constexpr const char* allocation_fault_names[] = {"none",    "failed",  "settings",       "died",
                                                         "memory",  "timeout", "unknown_member", "homeless",
                                                         "circles", "missing"};

struct AllocationAnswer {
  static AllocationAnswer dropped(AllocationFault fault, std::string why) {
    return {.fault = fault, .failure = std::move(why)};
  }
  bool ok() const { return fault == AllocationFault::none; }

  std::vector<std::uint32_t> homes{};              // a member index for each shard
  std::map<std::uint32_t, std::string> reasons{};  // keyed by shard; not every shard has one
  AllocationFault fault = AllocationFault::none;
  std::string failure{};  // a description for operators, which refers to the strategy as "it"
  friend bool operator==(const AllocationAnswer&, const AllocationAnswer&) = default;
};

// Validates and normalizes an answer: fixed shards keep their homes, and only shards that change their home
// keep a reason. Returns a fault unless every other shard is assigned to a member of the view.
inline AllocationAnswer checked(const AllocationView& view, AllocationAnswer answer) {
  if (!answer.ok()) return AllocationAnswer::dropped(answer.fault, std::move(answer.failure));
  answer.homes.resize(view.shards.size(), no_member);
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    std::uint32_t& home = answer.homes[shard];
    if (view.shards[shard].is_fixed) {
      home = view.shards[shard].home;
    } else if (home == no_member) {
      return AllocationAnswer::dropped(AllocationFault::homeless,
                                       "it left shard " + std::to_string(shard) + " without a home");
    } else if (home >= view.members.size()) {
      return AllocationAnswer::dropped(AllocationFault::unknown_member,
                                       "it assigned shard " + std::to_string(shard) + " to member " +
                                           std::to_string(home) + ", but the last one is " +
                                           std::to_string(view.members.size() - 1));
    }
  }
  std::erase_if(answer.reasons, [&](const auto& reason) {
    return reason.first >= view.shards.size() || answer.homes[reason.first] == view.shards[reason.first].home;
  });
  return answer;
}

// Calls `AllocationAnswer ask(const AllocationView&)` repeatedly, applying each answer to the view, until it
// reaches a fixed point. Returns a fault after `allocation_rounds_max` rounds.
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
  return AllocationAnswer::dropped(
      AllocationFault::circles,
      "it does not converge: its answer changed " + std::to_string(allocation_rounds_max) + " times");
}

}  // namespace shoal
