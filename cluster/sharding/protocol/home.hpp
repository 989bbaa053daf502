#pragma once
// This file defines Home, which is a shard's entry in the coordinator's table, and the value types that it
// uses. The word "home" also means the host that the entry names, which runs the shard.

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cluster/member.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::sharding {

using cluster::Uid;

// With these limits, every sharding message fits into 1 MiB.
inline constexpr std::size_t types_max = 256;
inline constexpr std::size_t shards_max = 16'384;  // the limit for all types together
// the limit for the name of a type, a partitioner or a role
inline constexpr std::size_t name_bytes_max = 128;
inline constexpr std::size_t text_bytes_max = 512;
inline constexpr std::size_t handover_bytes_max = 1'024;
inline constexpr std::size_t standbys_max = 16;  // per shard

// The hash of a type's name. The host computes it in the same way as for the journal.
using TypeNumber = StrongId<struct TypeTag, std::uint32_t>;

struct ShardKey {
  TypeNumber type;
  ShardId shard;
  friend auto operator<=>(const ShardKey&, const ShardKey&) = default;
};

// Identifies a decision of the coordinator, such as the assignment of a shard, by the table version that
// introduced it. A higher decision is newer.
struct Decision {
  std::uint64_t epoch = 0;  // the coordinator's term; the first is 1
  std::uint64_t number = 0;
  friend auto operator<=>(const Decision&, const Decision&) = default;
};

enum class Durability : std::uint8_t { none, state, events };

// The properties of an entity type that must be equal on all hosts that run its shards.
struct TypeSpec {
  std::string name;
  std::uint32_t shards = 0;
  Durability durability = Durability::none;
  std::string partitioner;  // the text of a detail::ShardFunction
  // Stands for the type's other settings: the revision of the application that last had to reopen the type.
  std::uint64_t definition = 0;

  bool has_log() const { return durability != Durability::none; }
  // Whether a host with one spec can send messages to the shards of a host with the other.
  bool routes_like(const TypeSpec& other) const {
    return name == other.name && shards == other.shards && durability == other.durability &&
           partitioner == other.partitioner;
  }
  friend bool operator==(const TypeSpec&, const TypeSpec&) = default;
};

// While a type has a barrier, all its shards close and none opens, so that its spec can change.
struct Barrier {
  Decision since;           // the decision that closed the type; 0 if the type is open
  std::string waits_for{};  // tells people what delays the reopen; empty at first
  bool is_overdue = false;  // no member has opened the new definition in time

  bool exists() const { return since != Decision{}; }
  friend bool operator==(const Barrier&, const Barrier&) = default;
};

// A member, and the decision that gave it a shard.
struct Owner {
  Uid member;  // 0 means nobody
  Decision decision;

  bool exists() const { return member != Uid{}; }
  friend bool operator==(const Owner&, const Owner&) = default;
};

// Says why a shard got its home or lost the previous home. Later versions may add causes.
enum class Cause : std::uint8_t {
  first,          // the shard had no home
  balance,        // the strategy moved the shard
  leaving,        // the previous home is leaving the cluster
  unreachable,    // the previous home does not respond
  gone,           // the previous home has terminated
  ineligible,     // the previous home is no longer eligible
  claim_refused,  // the shard's log was taken over under a newer decision
  reported,       // a new coordinator without a log found the shard there
  manual,         // an operator moved the shard
  pinned,         // the shard is pinned there
  follows,        // the shard is co-located with the same shard of another type
  stalled,        // the shard made no progress on the previous home
  broken_link,    // the previous home cannot talk to another member
  clock_skew,     // the previous home's wall clock is wrong
  group,          // a consumer group has assigned the shard's partition there
  reopen,         // the type has got another definition
};

// The names are indexed by Cause.
inline constexpr std::array cause_names{
    "first",  "balance", "leaving", "unreachable", "gone",        "ineligible", "claim_refused", "reported",
    "manual", "pinned",  "follows", "stalled",     "broken_link", "clock_skew", "group",         "reopen"};

// A planned move that waits while its destination reads ahead in the shard's log.
struct WarmUp {
  Uid member;         // the destination; 0 if there is no such move
  Decision decision;  // the decision that began the warm-up
  Cause cause = Cause::balance;
  std::string reason;

  bool exists() const { return member != Uid{}; }
  friend bool operator==(const WarmUp&, const WarmUp&) = default;
};

struct Home {
  bool has_standby(Uid member) const { return std::ranges::count(standbys, member) > 0; }
  bool has_reader(Uid member) const { return warm_up.member == member || has_standby(member); }
  // Whether the shard is moving, but may as well stay with its former owner.
  bool may_be_called_off() const {
    return former.exists() && former.member != owner.member &&
           (cause == Cause::balance || cause == Cause::manual);
  }
  // Returns the owner that the shard will have when its warm-up, if any, has ended.
  Uid destination() const { return warm_up.exists() ? warm_up.member : owner.member; }

  Owner owner;
  // The previous owner, which may still run the shard. The new owner does not open the shard until this field
  // is cleared.
  Owner former;
  Cause cause = Cause::first;
  bool is_overdue = false;              // the former owner has not closed the shard within the time limit
  std::uint32_t state_version = 0;      // the newest state format version known to be in the shard's log
  std::uint64_t decided_at_ms = 0;      // Unix time, by the coordinator's clock
  std::string text;                     // tells people why the shard is there, or what it waits for
  std::string handover;                 // the encoded Kafka offsets at which the former owner stopped
  std::uint64_t cooldown_until_ms = 0;  // the shard is not rebalanced before this Unix time
  // The Candidates::cooldown_key for which the cooldown applies. With 0, it always applies.
  std::uint64_t cooldown_members = 0;
  WarmUp warm_up{};
  // The members that permanently read ahead in the shard's log. While a standby is being replaced, there is
  // one more than the type asks for.
  std::vector<Uid> standbys{};

  friend bool operator==(const Home&, const Home&) = default;
};

}  // namespace shoal::sharding
