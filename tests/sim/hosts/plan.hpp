#pragma once
// Plan: what a run of hosts is made of. It has a type of each durability, each with a topic of its name.

#include <array>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string_view>
#include <vector>

#include "tests/sim/hosts/hosts_bugs.hpp"

namespace shoal::sim::hosts {

inline constexpr std::array<const char*, 3> type_names = {"script", "diary", "board"};  // none, events, state
inline constexpr std::uint32_t shard_count = 6;
inline constexpr std::int32_t grown_partition_count = 8;

// An entity's shard is the last digit of its id.
inline std::uint32_t shard_of(std::string_view id) { return static_cast<std::uint32_t>(id.back() - '0'); }

inline constexpr std::int64_t handover_timeout_ms = 3'000;
inline constexpr std::int64_t tell_hold_ms = 1'000;

enum class LogKind : std::uint8_t { file, kafka, none };

enum class Workload : std::uint8_t {
  messages,   // of the modules "script" and "diary"
  pipelines,  // of the module "stages"
  floods,     // pipelines, some of which send more than blocks a shard
  retries,    // pipelines in which most asks of durable entities have `retry_for`
  growth,     // pipelines in which the durable types' producers move on to `grown_partition_count` partitions
};

struct Plan {
  // Without a journal there is only the first type.
  std::size_t type_count() const { return log == LogKind::none ? 1 : type_names.size(); }
  bool has_pipelines() const { return workload != Workload::messages; }
  bool has_rows() const { return is_large && !has_pipelines() && !has_replicas; }

  std::uint64_t seed = 1;
  std::size_t nodes = 3;
  std::vector<std::size_t> lanes;  // by node; empty: each incarnation has one to three
  LogKind log = LogKind::file;
  bool is_paced = true;  // the Kafka log commits with the default `latency`, instead of at once
  Workload workload = Workload::messages;
  bool replaces_module = false;
  bool has_workers = false;    // the hosts also run the `worker_types`; requires a journal
  bool has_replicas = false;   // "board" is replicated, and the other types read it; requires workers
  bool has_fragments = false;  // most turns span several log records
  bool is_large = false;       // the nodes have state stores, and the state is larger than memory
  std::size_t link_bytes_max = 8 * 1024 * 1024;
  std::int64_t handover_ms = handover_timeout_ms;
  bool warms_up = true;
  std::uint8_t standbys = 0;  // of each durable type
  HostsBug bug = HostsBug::none;
  std::ostream* trace = nullptr;
};

}  // namespace shoal::sim::hosts
