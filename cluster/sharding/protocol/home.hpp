#pragma once
// Home: the record of a shard's placement, and its value types.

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

// The hash of a type's name. The host computes it in the same way as for the journal.
using TypeNumber = StrongId<struct TypeTag, std::uint32_t>;

struct ShardKey {
  TypeNumber type;
  ShardId shard;
  friend auto operator<=>(const ShardKey&, const ShardKey&) = default;
};

// A decision is identified by the table version that introduced it. A higher decision is newer.
struct Decision {
  std::uint64_t epoch = 0;  // of the coordinator; the first is 1
  std::uint64_t number = 0;
  friend auto operator<=>(const Decision&, const Decision&) = default;
};

enum class Durability : std::uint8_t { none, state, events };

// The properties of a type that must be equal on all its homes.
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

// Why a shard got its home or lost the previous one. Later versions may add causes.
enum class Cause : std::uint8_t {
  first,          // it had no home
  balance,        // the strategy moved it
  leaving,        // its home is leaving the cluster
  unreachable,    // its home does not respond
  gone,           // its home has terminated
  ineligible,     // its home is no longer eligible
  claim_refused,  // its log has a claim with a newer decision
  reported,       // a coordinator without a log found it there
  manual,         // an operator moved it
  pinned,         // it is pinned there
  follows,        // it is co-located with the same shard of another type
};

// Indexed by Cause.
inline constexpr std::array cause_names{"first",  "balance",    "leaving",       "unreachable",
                                        "gone",   "ineligible", "claim_refused", "reported",
                                        "manual", "pinned",     "follows"};

struct Home {
  Owner owner;
  Owner former;  // may still run the shard; the owner does not open it until this is cleared
  Cause cause = Cause::first;
  bool is_overdue = false;              // the former owner has not closed it within the time limit
  std::uint32_t state_version = 0;      // the newest that its log is known to contain
  std::uint64_t decided_at_ms = 0;      // Unix time, by the coordinator's clock
  std::string text;                     // human-readable: why it is there, or what it waits for
  std::string handover;                 // from the former owner: where its sources stopped
  std::uint64_t cooldown_until_ms = 0;  // it is not rebalanced before this time, by the same clock
  std::uint64_t cooldown_members = 0;   // the digest of the candidates that the cooldown applies to; 0: any

  friend bool operator==(const Home&, const Home&) = default;
};

}  // namespace shoal::sharding
