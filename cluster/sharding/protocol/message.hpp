#pragma once
// Message: what the coordinator and the members say to each other. cluster/sharding/WIRE.md has the bytes.
//
// No message is an order. Each says what is, so that any may be lost, doubled or late.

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

// An update takes no more homes once it has so many bytes.
inline constexpr std::size_t update_bytes = 256 * 1024;
inline constexpr std::size_t pieces_max = 256;

struct TypeRecord {
  TypeNumber number;
  TypeSpec spec;  // without shards: the type is removed
  friend bool operator==(const TypeRecord&, const TypeRecord&) = default;
};

struct HomeRecord {
  ShardKey key;
  Home home;

  // No less than it takes on the wire.
  std::size_t bytes() const { return 96 + home.text.size() + home.handover.size(); }
  friend bool operator==(const HomeRecord&, const HomeRecord&) = default;
};

struct PolicyRecord {
  TypeNumber type;
  Policy policy;  // the default one is not kept
  friend bool operator==(const PolicyRecord&, const PolicyRecord&) = default;
};

struct PinRecord {
  ShardKey key;
  std::string host;  // its name; empty: the pin is removed

  // What it takes on the wire.
  std::size_t bytes() const { return 12 + host.size(); }
  friend bool operator==(const PinRecord&, const PinRecord&) = default;
};

// From the coordinator, and a record of its log: what makes one version of the table into the next.
struct Update {
  Decision base;  // 0: the empty table, so this is the whole table or a piece of it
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

// From the coordinator, unless its log hangs.
struct Heartbeat {
  Decision version;                   // of its table; number 0: it has none yet
  std::uint64_t report_sequence = 0;  // of the last report that it has of this member
  friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};

// From a member that has missed an update.
struct TableWanted {
  friend bool operator==(const TableWanted&, const TableWanted&) = default;
};

// A type whose module a member has.
struct Offer {
  TypeNumber number;
  TypeSpec spec;
  std::string role;                 // that a home must have; empty: any member
  std::uint32_t state_version = 0;  // the newest that the module reads
  friend bool operator==(const Offer&, const Offer&) = default;
};

enum class Phase : std::uint8_t {
  opening,
  open,
  closing,
  closed,   // the table still waits for it
  waiting,  // it was lost, and is opened again after a pause
  refused,  // its log has a claim with a newer decision
};

struct LocalShard {
  ShardKey key;
  Decision decision;  // under which it is or was here
  Phase phase = Phase::opening;
  std::uint32_t state_version = 0;  // the newest that its log holds, as far as known
  Decision standing;                // refused: the decision of the claim that stands
  std::string handover;             // closed: for the next owner
  friend bool operator==(const LocalShard&, const LocalShard&) = default;
};

// Whether the owner, which reports this of the shard, runs it with the decision that the table has.
inline bool is_open_at(const Home& home, const LocalShard* there) {
  return !home.former.exists() && there != nullptr && there->phase == Phase::open &&
         there->decision == home.owner.decision;
}

// From a member: all that it can run, and all that it has.
struct Report {
  std::uint64_t sequence = 0;  // of two the higher one holds
  std::uint64_t epoch = 0;     // the member takes no table of an earlier one any more
  Uid coordinator;             // of that epoch
  Decision version;            // of the table with which the member has compared its shards
  std::uint32_t lanes = 1;
  std::vector<Offer> offers;
  std::vector<LocalShard> shards;  // ascending keys
  bool has_broken_journal = false;
  std::vector<FileChoice> files{};
  std::vector<StrategyOffer> strategies{};
  // Those in its table. Listed only for a coordinator without a log that has not sent a table yet.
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
  Decision decision;              // under which it is here
  std::uint32_t work_us = 0;      // of a lane's time a second
  std::uint32_t measured_ms = 0;  // that is the mean of so long
  std::uint64_t memory_bytes = 0;
  std::uint64_t log_bytes = 0;
  friend bool operator==(const ShardLoad&, const ShardLoad&) = default;
};

// From a member, each time that it has measured.
struct Loads {
  std::uint64_t memory_bytes = 0;
  std::uint64_t memory_bytes_max = 0;  // 0: not known
  std::vector<ShardLoad> shards{};
  friend bool operator==(const Loads&, const Loads&) = default;
};

// A member sends each Deployment that its report lists.
using Message = std::variant<Update, Heartbeat, TableWanted, Report, Loads, Deployment>;

}  // namespace shoal::sharding
