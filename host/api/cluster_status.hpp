#pragma once
// This file defines the parts of a host's status (see status.hpp) that describe cluster membership, transport
// and sharding.

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/api/cluster_api.hpp"
#include "host/api/fields.hpp"

namespace shoal::management {

struct ChannelTraffic {
  std::string channel;
  std::uint64_t messages_out = 0;
  std::uint64_t messages_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t bytes_in = 0;
};

void describe(Fields& fields, ChannelTraffic& traffic);

struct ClusterStatus {
  ClusterView view;
  std::vector<ChannelTraffic> channels;
  std::map<std::string, std::uint64_t> dropped;
  std::uint64_t connections = 0;
  std::uint64_t connections_made = 0;
  std::uint64_t connections_lost = 0;
  std::uint64_t connections_failed = 0;
  std::uint64_t strangers_refused = 0;
};

void describe(Fields& fields, ClusterStatus& cluster);

struct TypeStrategy {
  std::string type;
  std::string strategy;
  bool is_paused = false;
};

void describe(Fields& fields, TypeStrategy& type);

// Counts the calls of an allocation strategy that gave the coordinator no usable result, for one `fault`.
struct DroppedAnswers {
  std::string type;
  std::string strategy;
  std::string fault;
  std::uint64_t count = 0;
};

void describe(Fields& fields, DroppedAnswers& dropped);

// The shards of a type for which this host is a standby.
struct TypeStandbys {
  std::string type;
  std::map<std::string, std::uint64_t> shards{};  // by state
  std::uint64_t lag_bytes = 0;
};

void describe(Fields& fields, TypeStandbys& standbys);

// A shard's home is the host to which the coordinator has allocated the shard.
struct ShardingStatus {
  std::string coordinator;
  std::map<std::string, std::uint64_t> shards_here;
  std::uint64_t shards_homeless = 0;
  std::uint64_t shards_moving = 0;
  std::map<std::string, std::uint64_t> moves;
  std::uint64_t sent_total = 0;
  std::uint64_t received_total = 0;
  std::uint64_t held_total = 0;
  std::uint64_t held_bytes = 0;
  std::uint64_t returned_total = 0;
  std::uint64_t refused_total = 0;
  std::uint64_t in_doubt_total = 0;
  std::uint64_t bad_frames_total = 0;
  std::vector<TypeStrategy> strategies{};
  std::vector<DroppedAnswers> strategy_failures{};
  std::vector<TypeStandbys> standbys{};
};

void describe(Fields& fields, ShardingStatus& sharding);

}  // namespace shoal::management
