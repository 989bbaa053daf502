#pragma once
// Message: the messages between the coordinator and the members. cluster/sharding/WIRE.md has the encoding.
//
// Messages carry state rather than commands, so any of them may be lost, duplicated or delayed.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "cluster/sharding/protocol/deployment.hpp"
#include "cluster/sharding/protocol/home.hpp"
#include "cluster/sharding/protocol/policy.hpp"

namespace shoal::sharding {

// No more homes are added to an update once it has this size.
inline constexpr std::size_t update_bytes = 256 * 1024;
inline constexpr std::size_t pieces_max = 256;

struct TypeRecord {
  TypeNumber number;
  TypeSpec spec;  // 0 shards: the type is removed
  friend bool operator==(const TypeRecord&, const TypeRecord&) = default;
};

struct HomeRecord {
  ShardKey key;
  Home home;

  // An upper bound of its size on the wire.
  std::size_t bytes() const { return 96 + home.text.size() + home.handover.size(); }
  friend bool operator==(const HomeRecord&, const HomeRecord&) = default;
};

struct PolicyRecord {
  TypeNumber type;
  Policy policy;  // the default policy is not stored
  friend bool operator==(const PolicyRecord&, const PolicyRecord&) = default;
};

struct PinRecord {
  ShardKey key;
  std::string host;  // its name; empty: the pin is removed

  // Its size on the wire.
  std::size_t bytes() const { return 12 + host.size(); }
  friend bool operator==(const PinRecord&, const PinRecord&) = default;
};

// The delta between two versions of the table. The coordinator appends it to its log and sends it to the
// members.
struct Update {
  Decision base;  // 0: this is the full table, or a piece of it
  Decision version;
  std::uint16_t piece = 0;
  std::uint16_t pieces = 1;
  std::vector<TypeRecord> types;
  std::vector<HomeRecord> homes;
  std::vector<PolicyRecord> policies{};
  std::vector<PinRecord> pins{};
  std::vector<Deployment> deployments{};

  bool is_empty() const {
    return types.empty() && homes.empty() && policies.empty() && pins.empty() && deployments.empty();
  }
  bool is_whole() const { return base == Decision{}; }
  friend bool operator==(const Update&, const Update&) = default;
};

// Sent by the coordinator, unless its log is stalled.
struct Heartbeat {
  Decision version;                   // of its table; number 0: it has none yet
  std::uint64_t report_sequence = 0;  // of the last report received from this member
  friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};

// Sent by a member that has missed an update.
struct TableWanted {
  friend bool operator==(const TableWanted&, const TableWanted&) = default;
};

// A type that a member's modules provide.
struct Offer {
  TypeNumber number;
  TypeSpec spec;
  std::string role;                 // required of a home; empty: any member
  std::uint32_t state_version = 0;  // the newest that the module can read
  friend bool operator==(const Offer&, const Offer&) = default;
};

enum class Phase : std::uint8_t {
  opening,
  open,
  closing,
  closed,   // the table still lists this host as its former owner
  waiting,  // it was lost, and is reopened after a backoff
  refused,  // its log has a claim with a newer decision
};

struct LocalShard {
  ShardKey key;
  Decision decision;  // under which it was opened here
  Phase phase = Phase::opening;
  std::uint32_t state_version = 0;  // the newest that its log is known to contain
  Decision standing;                // if refused: the decision of the conflicting claim
  std::string handover;             // if closed: for the next owner
  friend bool operator==(const LocalShard&, const LocalShard&) = default;
};

// Whether the owner's report `there` shows the shard open under the table's current decision.
inline bool is_open_at(const Home& home, const LocalShard* there) {
  return !home.former.exists() && there != nullptr && there->phase == Phase::open &&
         there->decision == home.owner.decision;
}

// Sent by a member: all types that it can run, and all shards that it has.
struct Report {
  std::uint64_t sequence = 0;  // the highest wins
  std::uint64_t epoch = 0;     // the member now rejects tables of earlier epochs
  Uid coordinator;             // of that epoch
  Decision version;            // of the table that the member has reconciled its shards with
  std::uint32_t lanes = 1;
  std::vector<Offer> offers;
  std::vector<LocalShard> shards;  // ascending keys
  bool has_broken_journal = false;
  std::vector<FileChoice> files{};
  std::vector<StrategyOffer> strategies{};
  // The deployments in its table. Listed only for a coordinator without a log that has not sent a table yet.
  std::vector<DeploymentVersion> deployments{};

  const Offer* find(TypeNumber type) const {
    const auto found = std::ranges::find(offers, type, &Offer::number);
    return found == offers.end() ? nullptr : &*found;
  }
  const LocalShard* find(ShardKey key) const {
    const auto found = std::ranges::lower_bound(shards, key, {}, &LocalShard::key);
    return found == shards.end() || found->key != key ? nullptr : &*found;
  }
  friend bool operator==(const Report&, const Report&) = default;
};

struct ShardLoad {
  ShardKey key;
  Decision decision;              // under which it was opened here
  std::uint32_t work_us = 0;      // lane time per second
  std::uint32_t measured_ms = 0;  // the period that `work_us` is averaged over
  std::uint64_t memory_bytes = 0;
  std::uint64_t log_bytes = 0;
  friend bool operator==(const ShardLoad&, const ShardLoad&) = default;
};

// Sent by a member after each measurement.
struct Loads {
  std::uint64_t memory_bytes = 0;
  std::uint64_t memory_bytes_max = 0;  // 0: unknown
  std::vector<ShardLoad> shards{};
  friend bool operator==(const Loads&, const Loads&) = default;
};

// A member sends each Deployment that its report lists.
using Message = std::variant<Update, Heartbeat, TableWanted, Report, Loads, Deployment>;

}  // namespace shoal::sharding
