#pragma once
// This file defines the messages between the shard coordinator and the members. The coordinator replicates a
// table with the home (host) of each shard, and each member reports its entity types and shards.
// cluster/sharding/WIRE.md has the encoding.
//
// A decision is a change that the coordinator makes to the table, such as assigning a shard to a host. It is
// identified by the table version that introduced it, so the type Decision is used for both decisions and
// table versions. A higher value is newer.
//
// Messages carry state rather than commands, so any message may be lost, duplicated or delayed.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cluster/sharding/protocol/cluster_record.hpp"
#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/deployment.hpp"
#include "cluster/sharding/protocol/home.hpp"
#include "cluster/sharding/protocol/policy.hpp"
#include "cluster/sharding/protocol/reader.hpp"
#include "cluster/sharding/protocol/stall.hpp"

namespace shoal::sharding {

// No more homes are added to an update once the update has this size.
inline constexpr std::size_t update_bytes = 256 * 1024;
inline constexpr std::size_t pieces_max = 256;

// Adds, changes or removes a type. A type keeps its homes unless its shard count changes.
struct TypeRecord {
  TypeNumber number;
  TypeSpec spec;  // a spec with 0 shards removes the type
  Barrier barrier{};
  friend bool operator==(const TypeRecord&, const TypeRecord&) = default;
};

struct HomeRecord {
  ShardKey key;
  Home home;

  // An upper bound of this entry's size on the wire.
  std::size_t bytes() const {
    return 128 + home.text.size() + home.handover.size() + home.warm_up.reason.size() +
           10 * home.standbys.size();
  }
  friend bool operator==(const HomeRecord&, const HomeRecord&) = default;
};

struct PolicyRecord {
  TypeNumber type;
  Policy policy;  // the default policy is not stored
  friend bool operator==(const PolicyRecord&, const PolicyRecord&) = default;
};

struct PinRecord {
  ShardKey key;
  std::string host;  // the host's name; an empty name removes the pin

  // The size of this entry on the wire.
  std::size_t bytes() const { return 12 + host.size(); }
  friend bool operator==(const PinRecord&, const PinRecord&) = default;
};

inline constexpr std::size_t paused_sources_max = 256;

// Pauses or resumes a source (a set of Kafka topics that feeds a type) on all members.
struct SourcePause {
  std::string source;
  bool is_paused = false;
  friend bool operator==(const SourcePause&, const SourcePause&) = default;
};

// The delta between two versions of the table. The coordinator appends the update to its log and sends it to
// the members.
struct Update {
  Decision base;  // the version that the update applies to; 0 for the full table, or a piece of it
  Decision version;
  std::uint16_t piece = 0;
  std::uint16_t pieces = 1;
  std::vector<TypeRecord> types;
  std::vector<HomeRecord> homes;
  std::vector<PolicyRecord> policies{};
  std::vector<PinRecord> pins{};
  std::vector<Deployment> deployments{};
  std::vector<SourcePause> sources{};

  bool is_empty() const {
    return types.empty() && homes.empty() && policies.empty() && pins.empty() && deployments.empty() &&
           sources.empty();
  }
  bool is_whole() const { return base == Decision{}; }
  friend bool operator==(const Update&, const Update&) = default;
};

// The coordinator sends heartbeats, unless its log is stalled.
struct Heartbeat {
  // The version of the coordinator's table; its number is 0 if there is no table yet.
  Decision version;
  std::uint64_t report_sequence = 0;  // the sequence number of the last report from the receiving member
  // The coordinator is about to assign more shards to the receiving member, or cannot tell yet.
  bool plans_shards = false;
  friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};

// A member sends this message when it has missed an update.
struct TableWanted {
  friend bool operator==(const TableWanted&, const TableWanted&) = default;
};

// An entity type that a member's modules provide.
struct Offer {
  void assign(ShardId shard) {
    assigned.resize(std::max<std::size_t>(assigned.size(), shard.value / 8 + 1));
    assigned[shard.value / 8] = static_cast<char>(assigned[shard.value / 8] | 1 << shard.value % 8);
  }
  bool is_assigned(ShardId shard) const {
    return shard.value / 8 < assigned.size() && (assigned[shard.value / 8] & 1 << shard.value % 8) != 0;
  }

  TypeNumber number;
  TypeSpec spec;
  // The role that a host needs for the type's shards; if empty, any member will do.
  std::string role;
  std::uint32_t state_version = 0;  // the newest state format version that the module can read
  bool is_preparing = false;        // shards would wait for a replica, or for the module to get ready
  std::string group{};              // the Kafka consumer group whose assignment the shards follow, if any
  std::string assigned{};     // a bitmap of the shards whose partitions that group has assigned to the member
  std::uint8_t standbys = 0;  // the number of standbys per shard in the member's application
  // The definition that the member has to run. If it is not that of `spec`, the member waits for a reopen.
  std::uint64_t wanted_definition = spec.definition;
  bool is_suspended = false;  // the type keeps crashing this member, and no other
  friend bool operator==(const Offer&, const Offer&) = default;
};

enum class Phase : std::uint8_t {
  opening,
  open,
  closing,
  closed,   // the shard has closed, but the table still lists this host as its former owner
  waiting,  // the shard was lost, and is reopened after a backoff
  refused,  // the shard's log was taken over under a newer decision
};

struct LocalShard {
  ShardKey key;
  Decision decision;  // the coordinator's decision under which the shard was opened here
  Phase phase = Phase::opening;
  std::uint32_t state_version = 0;  // the newest state format version known to be in the shard's log
  Decision standing;                // in the phase `refused`, the decision of the conflicting owner
  std::string handover;             // in the phase `closed`, the Kafka offsets for the next owner
  Stall stall = Stall::none;
  friend bool operator==(const LocalShard&, const LocalShard&) = default;
};

// Returns true if the shard is open on its owner under the assignment that `home` records, and `home` lists
// no former owner. `there` is the shard's entry in the owner's report, or null if there is none.
inline bool is_open_at(const Home& home, const LocalShard* there) {
  return !home.former.exists() && there != nullptr && there->phase == Phase::open &&
         there->decision == home.owner.decision;
}

// A member's report lists all types that the member can run, and all shards that it has.
struct Report {
  std::uint64_t sequence = 0;  // the report with the highest number wins
  std::uint64_t epoch = 0;     // a coordinator's term; the member now rejects tables of earlier terms
  Uid coordinator;             // the coordinator of that term
  Decision version;            // the table version with which the member has reconciled its shards
  std::uint32_t lanes = 1;
  std::vector<Offer> offers;
  std::vector<LocalShard> shards;  // sorted by key
  bool has_broken_journal = false;
  std::vector<TypeChoice> choices{};  // the strategies that `revision` chooses
  std::vector<StrategyOffer> strategies{};
  // The deployments in the member's table. They are listed only for a coordinator that has no log and has not
  // sent a table yet.
  std::vector<DeploymentVersion> deployments{};
  Fitness fitness{};
  std::vector<LocalReader> readers{};  // sorted by key; no shard is both here and in `shards`
  // If the member is leaving, it still has the time to run its shards while their moves warm up.
  bool allows_warm_up = false;
  std::uint64_t revision = 0;  // the revision of the application that the member follows
  // The newest revision for which the member has tried to open all types. Until there is one, the member
  // offers nothing, and the coordinator draws no conclusion from that.
  std::optional<std::uint64_t> settled_revision = 0;

  const Offer* find(TypeNumber type) const {
    const auto found = std::ranges::find(offers, type, &Offer::number);
    return found == offers.end() ? nullptr : &*found;
  }
  const LocalShard* find(ShardKey key) const {
    const auto found = std::ranges::lower_bound(shards, key, {}, &LocalShard::key);
    return found == shards.end() || found->key != key ? nullptr : &*found;
  }
  const LocalReader* find_reader(ShardKey key) const {
    const auto found = std::ranges::lower_bound(readers, key, {}, &LocalReader::key);
    return found == readers.end() || found->key != key ? nullptr : &*found;
  }
  friend bool operator==(const Report&, const Report&) = default;
};

struct ShardLoad {
  ShardKey key;
  Decision decision;              // the decision under which the shard was opened here
  std::uint32_t work_us = 0;      // worker-thread time per second
  std::uint32_t measured_ms = 0;  // the period that `work_us` is averaged over
  std::uint64_t memory_bytes = 0;
  std::uint64_t log_bytes = 0;
  friend bool operator==(const ShardLoad&, const ShardLoad&) = default;
};

// A member sends its loads after each measurement.
struct Loads {
  std::uint64_t memory_bytes = 0;
  std::uint64_t memory_bytes_max = 0;  // 0 if unknown
  std::vector<ShardLoad> shards{};
  std::vector<LocalReader> readers{};  // refreshes the lags in the member's report
  friend bool operator==(const Loads&, const Loads&) = default;
};

// Every member sends this message to every other member once a second, to find broken links.
struct Ping {
  std::vector<Uid> silent{};     // the members whose pings do not reach the sender
  std::vector<Uid> broken{};     // those that have stayed silent while a third member heard them
  std::vector<Uid> sidelined{};  // from the coordinator, the members that must give up their shards
  bool lacks_journal = false;    // the sender's journal is broken or stalled
  friend bool operator==(const Ping&, const Ping&) = default;
};

// Asks a member for the time of its wall clock.
struct ClockQuery {
  std::uint64_t sent_ms = 0;  // by the sender's steady clock
  friend bool operator==(const ClockQuery&, const ClockQuery&) = default;
};

struct ClockReply {
  std::uint64_t sent_ms = 0;  // copied from the query
  std::uint64_t wall_ms = 0;  // Unix time
  friend bool operator==(const ClockReply&, const ClockReply&) = default;
};

// A member asks the coordinator for its lease once a second. See Leases.
struct LeaseRequest {
  Now sent{};  // by the member's clocks
  Now echo{};  // `sent` of the coordinator's last grant, or 0
  friend bool operator==(const LeaseRequest&, const LeaseRequest&) = default;
};

struct LeaseGrant {
  Now requested{};                // `sent` of the request
  Now sent{};                     // by the coordinator's clocks
  std::uint32_t duration_ms = 0;  // counted from `requested`; 0 if the lease is not extended
  friend bool operator==(const LeaseGrant&, const LeaseGrant&) = default;
};

// Deployment is a message too: a member sends each Deployment that its report lists. ClusterRecord and
// Renewal occur only in the coordinator's log.
using Message = std::variant<Update, Heartbeat, TableWanted, Report, Loads, Deployment, Ping, ClockQuery,
                             ClockReply, ClusterRecord, Renewal, LeaseRequest, LeaseGrant>;

}  // namespace shoal::sharding
