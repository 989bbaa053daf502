#pragma once
// The configuration of a host as plain values. It is immutable after startup, so any thread may read it. The
// exception is the keys that SIGHUP reloads, which only the control thread may read. configs/reference.toml
// documents keys, units, defaults and ranges.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::config {

// The `config` table of a module or a type, as the JSON object that the module receives.
struct ModuleTable {
  std::string json = "{}";
};

struct Node {
  std::string name;                      // default: the machine's host name
  std::filesystem::path data_dir;        // locked by one host
  std::uint32_t lanes = 0;               // resolved: at least 1
  std::uint16_t management_port = 8558;  // 0: any free port
  std::uint32_t shutdown_grace_ms = 20'000;
  std::uint32_t lane_spin_us = 0;
  std::uint32_t tell_hold_ms = 1'000;
  std::uint32_t turn_warning_ms = 5'000;  // 0: disabled
  std::uint32_t progress_warning_ms = 60'000;
  std::uint64_t memory_limit_bytes = 0;    // 0: the cgroup's limit, or the machine's memory
  std::uint32_t memory_shed_percent = 80;  // of the limit; 0: disabled
  std::uint32_t memory_shed_target_percent = 75;
  std::uint32_t memory_poll_ms = 5'000;
  std::vector<std::filesystem::path> module_directories;  // what POST /v1/modules may load from
  std::uint32_t module_trial_ms = 600'000;
};

struct Log {
  std::string level = "info";   // debug, info, warning, error
  std::string format = "text";  // text, json
};

struct Kafka {
  std::string bootstrap_servers;              // empty: no Kafka
  std::map<std::string, std::string> client;  // librdkafka's properties
};

struct Journal {
  std::string log = "file";                     // file, kafka
  std::filesystem::path directory;              // empty: `journal` in node.data_dir
  std::uint32_t lease_ms = 500;                 // how long a durable shard may reply without writing
  std::uint32_t checkpoint_mib = 4;             // log size between two checkpoints
  std::string state_store = "rocksdb";          // rocksdb, memory
  std::filesystem::path state_store_directory;  // empty: `state-store` in node.data_dir
  std::uint32_t state_store_cache_mib = 64;
  std::string kafka_topic_prefix = "shoal-journal-";
  std::uint32_t kafka_replication_factor = 0;  // of new topics; 0: the brokers' default
  std::uint32_t kafka_timeout_ms = 30'000;     // of a write
};

// How many members of a role must have joined before any member becomes up.
struct RoleMembers {
  std::string role;
  std::uint32_t members = 1;
};

inline constexpr const char* default_cluster_bind = "127.0.0.1:25520";

struct Cluster {
  std::string name = "shoal";  // hosts with a different name are rejected
  std::string bind = {};       // HOST:PORT; empty: the default, or a free port
  std::string advertise = {};  // HOST:PORT; empty: the bound address
  std::vector<std::string> seeds = {};
  std::vector<std::string> roles = {};
  std::filesystem::path key_file = {};    // empty: no keys
  std::filesystem::path allow_list = {};  // empty: no keys
  std::uint32_t spin_us = 200;
  std::uint32_t members_min = 1;
  std::vector<RoleMembers> role_members_min = {};
  std::uint32_t seed_timeout_ms = 5'000;
  std::uint32_t join_timeout_ms = 0;  // 0: never
  std::uint32_t weakly_up_after_ms = 7'000;
  std::string downing = "keep-majority";  // keep-majority, static-quorum, keep-oldest, down-all
  std::string downing_role = {};          // empty: all members are considered
  std::uint32_t downing_stable_after_ms = 20'000;
  std::uint32_t downing_quorum = 0;           // of static-quorum
  std::string downing_lone_oldest = "down";   // down, keep
  std::string downing_unstable = "down-all";  // down-all, wait
  std::uint32_t downing_indirect_percent = 50;

  // Without `bind` and `seeds`, a host is standalone and does not listen for other hosts.
  bool is_on() const { return !bind.empty() || !seeds.empty(); }
};

struct Sharding {
  std::uint32_t moves_max = 8;                 // concurrent moves of a rebalance
  std::uint32_t quiet_ms = 2'000;              // from the last membership change to a rebalance
  std::uint32_t handover_timeout_ms = 10'000;  // for the previous home to close a shard
  std::uint32_t plan_interval_ms = 60'000;     // between two runs of a strategy, if nothing else changes
  std::uint32_t plan_timeout_ms = 1'000;       // for a strategy to return its plan
  std::uint32_t cooldown_ms = 600'000;         // before a shard that has moved is rebalanced again
};

inline constexpr const char* default_strategy = "least-shards";

// The configured allocation strategy of a type.
struct Strategy {
  std::string name = default_strategy;               // or with:TYPE
  std::map<std::string, std::string> settings = {};  // the values are compact JSON
};

struct Module {
  std::filesystem::path path;
  ModuleTable config;
};

struct EntityType {
  std::string name;
  std::string module;                     // id of the module that must provide it; empty: any
  std::string role;                       // that its homes must have in a cluster; empty: any member
  std::optional<std::uint32_t> shards;    // without a source; otherwise the partition count applies
  std::string partitioner = "auto";       // auto, murmur2, crc32, fnv1a: maps an entity id to a shard
  std::string durability = "none";        // none, state, events
  std::string renamed_topics = "refuse";  // refuse, accept: a journal written for other topics
  bool remember_entities = false;         // restart entities automatically
  std::uint32_t remembered_start_rate = 10'000;
  std::string passivate_after = "never";  // or the idle time before passivation
  std::optional<std::uint32_t> active_entities_max;
  std::string eviction = "tinylfu";         // lru, tinylfu
  std::string on_memory_pressure = "keep";  // keep, passivate
  std::string stop_message;                 // empty: none
  std::uint32_t stop_timeout_ms = 10'000;
  std::string on_failure = "stop";  // stop, restart, park
  std::uint32_t backoff_min_ms = 200;
  std::uint32_t backoff_max_ms = 30'000;
  std::uint32_t failures_max = 0;  // 0: never parked
  std::uint32_t failure_window_ms = 60'000;
  std::uint32_t request_window_ms = 60'000;
  std::uint32_t request_window_mib = 256;
  std::optional<std::string> dead_letter_topic;  // none: the default; "": no topic
  std::uint32_t blocking_threads = 16;           // of a blocking type
  std::uint32_t blocking_warning_ms = 60'000;    // 0: disabled
  ModuleTable config;
};

enum class Start { committed, earliest, latest, time };

// Where a source stores the offsets at which it resumes after a restart.
enum class OffsetStorage {
  group,   // the consumer group, in Kafka
  none,    // nowhere: `start` applies at every start
  module,  // a module's factory shoal.offsets/1
};

struct StartOffset {
  std::string topic;
  std::uint32_t partition = 0;
  std::int64_t offset = 0;
};

// What a source does if records were deleted before they were read.
enum class LostRecords { hold, skip };

struct Source {
  std::string name;
  std::vector<std::string> topics;                    // beginning with ^: patterns
  std::uint32_t topic_refresh_interval_ms = 300'000;  // how often patterns are matched again
  std::vector<std::uint32_t> partitions;              // of each topic; empty: all
  std::string type;
  std::string message;
  std::string group;  // resolved: the type's name by default
  OffsetStorage offsets = OffsetStorage::group;
  std::string offsets_module;  // id of the module that stores them
  Start start = Start::committed;
  std::int64_t start_time_ms = 0;  // of Start::time, since 1970
  std::vector<StartOffset> start_offsets;
  LostRecords lost_records = LostRecords::hold;
  std::string lost_journal = "hold";             // hold, continue: the journal has no offset
  std::string misplaced_records = "hold";        // hold, refuse: the key belongs to another shard
  std::string crashing_records = "retry";        // retry, refuse: the record caused three crashes
  std::optional<std::string> dead_letter_topic;  // none: <topic>.dead-letters; "": count and log only
  std::uint32_t commit_interval_ms = 1'000;
  std::uint32_t commit_records = 100'000;         // commit early after this many processed records
  std::uint32_t in_flight_records_max = 100'000;  // per partition: consumed but not fully processed
};

struct Sink {
  std::string name;
  std::string topic;
};

struct Config {
  Node node;
  Log log;
  Kafka kafka;
  Journal journal;
  Cluster cluster;
  Sharding sharding;
  std::vector<Module> modules;
  std::vector<EntityType> types;
  // By type name. This is separate from `types` because SIGHUP may add a strategy for a type that had no
  // table.
  std::map<std::string, Strategy> strategies;
  std::vector<Source> sources;
  std::vector<Sink> sinks;
};

}  // namespace shoal::config
