#pragma once
// Home: the record of where one shard is, and the values that it is made of.

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>

#include "cluster/member.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::sharding {

using cluster::Uid;

// With these bounds every message fits into 1 MiB.
inline constexpr std::size_t types_max = 256;
inline constexpr std::size_t shards_max = 16'384;   // of all types together
inline constexpr std::size_t name_bytes_max = 128;  // of a type, a partitioner or a role
inline constexpr std::size_t text_bytes_max = 512;
inline constexpr std::size_t handover_bytes_max = 1'024;

// The number of a type's name. The host computes it, as it does for the journal.
using TypeNumber = StrongId<struct TypeTag, std::uint32_t>;

struct ShardKey {
  TypeNumber type;
  ShardId shard;
  friend auto operator<=>(const ShardKey&, const ShardKey&) = default;
};

// A decision is the version of the table in which it first stands. Of two, the higher one is the newer.
struct Decision {
  std::uint64_t epoch = 0;  // of the coordinator; the first is 1
  std::uint64_t number = 0;
  friend auto operator<=>(const Decision&, const Decision&) = default;
};

enum class Durability : std::uint8_t { none, state, events };

// What all homes of a type must have alike.
struct TypeSpec {
  std::string name;
  std::uint32_t shards = 0;
  Durability durability = Durability::none;
  std::string partitioner;

  bool has_log() const { return durability != Durability::none; }
  friend bool operator==(const TypeSpec&, const TypeSpec&) = default;
};

// A member, and the decision that gave it a shard.
struct Owner {
  Uid member;  // 0: nobody
  Decision decision;

  bool exists() const { return member != Uid{}; }
  friend bool operator==(const Owner&, const Owner&) = default;
};

// Why a shard got its home, or lost the one before. A later version may add causes.
enum class Cause : std::uint8_t {
  first,          // it had no home
  balance,        // the strategy wants it elsewhere
  leaving,        // its home leaves the cluster
  unreachable,    // its home does not answer
  gone,           // its home has ended
  ineligible,     // its home may no longer have it
  claim_refused,  // its log has a claim with a newer decision
  reported,       // a coordinator without a log found it there
  manual,         // somebody has moved it
  pinned,         // it is pinned there
  follows,        // the same shard of another type is there
};

// By Cause.
inline constexpr std::array cause_names{"first",  "balance",    "leaving",       "unreachable",
                                        "gone",   "ineligible", "claim_refused", "reported",
                                        "manual", "pinned",     "follows"};

struct Home {
  Owner owner;
  Owner former;  // may still have the shard; the owner does not open it while there is one
  Cause cause = Cause::first;
  bool is_overdue = false;              // the former owner has not closed it within the time limit
  std::uint32_t state_version = 0;      // the newest that its log is known to hold
  std::uint64_t decided_at_ms = 0;      // since 1970, by the coordinator's clock
  std::string text;                     // for people: why it is there, or what it waits for
  std::string handover;                 // from the former owner to this one: where its sources ended
  std::uint64_t cooldown_until_ms = 0;  // it does not move for balance before; by the same clock
  std::uint64_t cooldown_members = 0;   // the digest of the members for which that holds; 0: it holds for any

  friend bool operator==(const Home&, const Home&) = default;
};

}  // namespace shoal::sharding
