#pragma once
// These structs hold a configuration as plain values: the settings of one host (HostConfig), and the
// application that all hosts of a cluster share. A running host publishes both through CurrentConfig.
// configs/reference.toml documents the keys, units, defaults and ranges.

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::journal {
class KafkaCredentials;
}

namespace shoal::config {

// The `config` table of a module or an entity type, as the JSON object that the module receives.
struct ModuleTable {
  std::string json = "{}";
};

inline constexpr std::uint32_t latency_ms_default = 50;

struct Node {
  bool is_name_configured = false;       // otherwise the name is the machine's, which several hosts may share
  std::string name;                      // defaults to the machine's host name
  std::string zone{};                    // empty if the host has none
  std::filesystem::path data_dir;        // only one host at a time can use it
  std::uint32_t lanes = 0;               // the number of worker threads; at least 1 after loading
  std::uint16_t management_port = 8558;  // 0 selects any free port
  std::string management_auth = "none";  // none or token
  std::string management_group = {};     // a name or an id; its members need no token
  std::uint32_t shutdown_grace_ms = 20'000;
  // How long records and outputs may wait in each step, so that they share requests to Kafka.
  std::uint32_t latency_ms = latency_ms_default;
  // How long an idle lane busy-polls before it sleeps.
  std::uint32_t lane_spin_us = 0;
  // How long back-pressure blocks a whole sending lane. After that, it blocks only the shards that send
  // tells.
  std::uint32_t tell_hold_ms = 1'000;
  std::uint32_t turn_warning_ms = 5'000;   // warn about a handler that runs longer; 0 disables this
  std::uint32_t turn_timeout_ms = 30'000;  // a longer turn on a lane is a crash; 0 disables this
  // The host becomes unhealthy if a partition or a reliable tell makes no progress for this long.
  std::uint32_t progress_warning_ms = 60'000;
  std::uint32_t lag_warning_ms = 5'000;   // a partition with this much lag is late; 0 disables this
  std::uint64_t memory_limit_bytes = 0;   // 0 selects the cgroup's limit, or the machine's memory
  std::uint32_t row_memory_percent = 25;  // the share of that limit for rows and reminders
  // Passivate entities at this percentage of the limit; 0 disables this.
  std::uint32_t memory_shed_percent = 80;
  std::uint32_t memory_shed_target_percent = 75;
  std::uint32_t memory_poll_ms = 50;
  // Where the modules that an application names by path may be, besides those in the host's own file.
  std::vector<std::filesystem::path> module_directories;
  bool accept_modules = false;            // the host runs uploaded modules
  std::filesystem::path module_key_file;  // the secret that authenticates stored revisions; empty for none
  // How long after a module is replaced a crash in the new version still causes a rollback.
  std::uint32_t module_load_timeout_ms = 30'000;
  std::uint32_t module_trial_ms = 600'000;
};

struct Ingress {
  std::string bind = {};  // IP:PORT; empty if the host has no ingress
  bool tls = true;
  std::filesystem::path certificate_file = {};
  std::filesystem::path key_file = {};
  std::filesystem::path token_file = {};  // also used by node.management_auth = "token"
  std::vector<std::string> allowed_origins = {};
  std::uint32_t threads = 1;
  std::uint32_t connections_max = 10'000;
  std::uint32_t drain_ms = 5'000;  // how long the ingress keeps serving after a stop signal

  bool is_on() const { return !bind.empty(); }
};

struct Tracing {
  std::string endpoint = {};  // the collector's URL; empty if tracing is off
  std::string service_name = "shoal";
  std::filesystem::path headers_file = {};
  std::filesystem::path ca_file = {};
  std::uint32_t timeout_ms = 10'000;
  std::uint32_t queue_spans_max = 8'192;  // per lane
  std::uint32_t flush_ms = 500;
};

struct Log {
  std::string level = "info";   // debug, info, warning or error
  std::string format = "text";  // text or json
};

struct Kafka {
  std::string bootstrap_servers;                // empty if the host does not use Kafka
  std::map<std::string, std::string> client;    // librdkafka's properties
  std::uint32_t transaction_interval_ms = 100;  // for types with exactly-once output
  // At most one of these is set. It provides the OAUTHBEARER token.
  std::filesystem::path token_file{};
  std::vector<std::string> token_command{};
  // The files from which properties of `client` were read, by property.
  std::map<std::string, std::filesystem::path> secret_files{};
  // A running host sets this, so that its clients follow renewed files (see kafka::CredentialWatch).
  std::shared_ptr<journal::KafkaCredentials> credentials{};

  bool has_token_source() const { return !token_file.empty() || !token_command.empty(); }
};

struct Journal {
  // auto, on, gateway (the cluster has a journal that this host does not access) or off. A running host has
  // resolved `auto`.
  std::string mode = "auto";
  std::string log = "file";          // file or kafka
  std::filesystem::path directory;   // if empty, `journal` in node.data_dir is used
  std::uint32_t lease_ms = 500;      // how long a durable shard may reply without writing
  std::uint32_t checkpoint_mib = 4;  // how much a shard's log grows between two checkpoints
  std::uint32_t turn_mib_max = 16;
  std::string state_store = "rocksdb";          // rocksdb or memory
  std::filesystem::path state_store_directory;  // if empty, `state-store` in node.data_dir is used
  std::uint32_t state_store_cache_mib = 0;      // 0 selects a share of the memory limit
  std::string kafka_topic_prefix = "shoal-journal-";
  std::uint32_t kafka_replication_factor = 0;  // for new topics; 0 selects the brokers' default
  std::uint32_t kafka_timeout_ms = 30'000;     // the timeout of a write to the journal
};

// How many members of a role must have joined before any member becomes up.
struct RoleMembers {
  std::string role;
  std::uint32_t members = 1;
};

inline constexpr const char* default_cluster_bind = "127.0.0.1:25520";

struct Cluster {
  std::string name = "shoal";     // hosts with a different name are rejected
  std::string renamed_from = {};  // the name under which the cluster has used its journal until now
  std::string bind = {};          // HOST:PORT; if empty, the default or a free port is used
  std::string advertise = {};     // HOST:PORT; if empty, the bound address is used
  std::vector<std::string> seeds = {};
  std::vector<std::string> roles = {};
  std::filesystem::path key_file = {};    // empty if the cluster uses the loopback key
  std::filesystem::path allow_list = {};  // empty if the cluster uses the loopback key
  // How long the transport busy-polls for the next message before it sleeps.
  std::uint32_t spin_us = 200;
  std::uint32_t members_min = 1;
  std::vector<RoleMembers> role_members_min = {};
  std::uint32_t seed_timeout_ms = 5'000;
  std::uint32_t join_timeout_ms = 0;  // 0 means no timeout
  std::uint32_t weakly_up_after_ms = 7'000;
  std::string downing = "auto";   // auto, journal, keep-majority, static-quorum, keep-oldest or down-all
  std::string downing_role = {};  // if empty, all members are considered
  std::uint32_t downing_stable_after_ms = 0;  // 0 selects the strategy's default
  std::uint32_t downing_quorum = 0;           // the quorum size for static-quorum
  std::string downing_lone_oldest = "down";   // down or keep
  std::string downing_unstable = "down-all";  // down-all or wait
  // All members are downed if at least this percentage of them is only indirectly connected.
  std::uint32_t downing_indirect_percent = 50;

  // Without `bind` and `seeds`, a host is standalone and does not listen for other hosts.
  bool is_on() const { return !bind.empty() || !seeds.empty(); }
};

struct Sharding {
  std::uint32_t moves_max = 8;                 // the limit of concurrent moves in a rebalance
  std::uint32_t quiet_ms = 2'000;              // the wait from the last membership change to a rebalance
  std::uint32_t handover_timeout_ms = 10'000;  // the time that a shard's previous host has to close it
  std::uint32_t plan_interval_ms = 60'000;     // the time between two runs of a strategy, if nothing changes
  std::uint32_t plan_timeout_ms = 1'000;       // the time that a strategy has to return its plan
  std::uint32_t cooldown_ms = 600'000;         // the wait before a shard that has moved is rebalanced again
  std::uint32_t warm_up_ms = 60'000;  // the longest that a planned move waits for the new host to read ahead
};

inline constexpr const char* default_strategy = "least-shards";

// The configured shard allocation strategy of an entity type.
struct Strategy {
  std::string name = default_strategy;               // a strategy's name, or with:TYPE for co-location
  std::map<std::string, std::string> settings = {};  // the values are compact JSON
};

struct Module {
  std::filesystem::path path;
  ModuleTable config;
  std::string role{};  // the role that a member needs to load the module; empty for any member
  // The module's name in the application's document (see document.hpp); empty in a host's file.
  std::string name{};
};

// Says which part of an entity survives the loss of its host.
enum class Durability : std::uint8_t {
  none,
  state,   // the entity's last state
  events,  // the events that the entity has persisted
};

struct EntityType {
  std::string name;
  // The id of the module that must provide the type; empty for any module.
  std::string module;
  // The role that a member needs to run the type's shards; empty for any member.
  std::string role;
  // The shard count. A type with a source has its first topic's partition count by default.
  std::optional<std::uint32_t> shards;
  // The number of entities that always run. The loader derives `shards` and `partitioner` from it.
  std::optional<std::uint32_t> workers{};
  // `workers` is "partitions": there is one worker per partition of the type's topics.
  bool is_flow = false;
  bool has_workers() const { return workers || is_flow; }
  bool local = false;                // every host runs all shards of the type for itself
  std::string id_separator{};        // only the part of an id before it determines the shard; empty for none
  std::string partitioner = "auto";  // maps an id to a shard: auto, or the name of a kafka::Partitioner
  Durability durability = Durability::none;
  std::uint32_t standbys = 0;  // how many other hosts read ahead in each shard's log
  // Whether to refuse or accept an existing journal that was written for different source topics.
  std::string renamed_topics = "refuse";
  std::string renamed_from{};             // the former name, which the type's log still has; empty for none
  std::string outputs = "at_least_once";  // or exactly_once
  std::optional<std::uint32_t> latency_ms{};  // nullopt selects node.latency
  std::string source_order = "timestamp";     // or arrival
  bool orders_topics_apart = false;           // "timestamp" applies within each topic
  bool remember_entities = false;             // restart entities automatically, as in Akka
  std::uint32_t remembered_start_rate = 10'000;
  std::string passivate_after = "never";  // "never", or the idle time before passivation
  std::string erase_after = "never";      // "never", or the time without a change before erasure
  std::string erase_by = "input";         // or clock
  std::string erase_within = "1d";        // "never", or the time for which the log may keep an erased entity
  std::optional<std::uint32_t> active_entities_max;
  std::string eviction = "tinylfu";  // lru or tinylfu
  std::string on_memory_pressure;    // keep or passivate; if empty, it depends on the type
  std::string stop_message;          // the last message to a passivating entity; empty for none
  std::uint32_t stop_timeout_ms = 10'000;
  std::string on_failure = "stop";  // stop, restart or park (refuse messages until unparked)
  std::uint32_t backoff_min_ms = 200;
  std::uint32_t backoff_max_ms = 30'000;
  std::uint32_t failures_max = 0;  // park an entity after this many failures; 0 means never
  std::uint32_t failure_window_ms = 60'000;
  std::uint32_t rejections_max = 100;  // opens a shard's circuit breaker; 0 means never
  std::vector<std::string> parked{};   // the ids of entities whose code never runs
  bool replicated = false;             // every host that reads the type has a copy of its entities
  std::uint32_t replica_mib = 64;
  std::vector<std::string> reads{};  // the replicated types that this type's turns may read
  std::string change_message{};      // notifies workers of changes in those types; empty for none
  std::string publish{};             // the sink for the events or states of a durable type; empty for none
  // How long, and with how much memory per host, requests are deduplicated by idempotency key or request id.
  std::uint32_t request_window_ms = 60'000;
  std::uint32_t request_window_mib = 256;
  std::optional<std::string> dead_letter_topic;  // nullopt selects the default topic, and "" no topic
  std::string dead_letter_overflow = "hold";     // or drop
  std::uint32_t blocking_threads = 16;           // the pool size, if the type is a blocking type
  std::uint32_t blocking_warning_ms = 60'000;    // 0 disables the warning
  ModuleTable config;
  std::vector<std::string> upstream{};  // the timed types whose tells this type takes on event time
  std::vector<std::string> indexes{};   // the indexed fields of the state, as paths with dots
};

enum class Start { committed, earliest, latest, time };

// Says where a source (a set of Kafka topics that feeds an entity type) stores the offsets at which it
// resumes after a restart.
enum class OffsetStorage {
  group,   // in the Kafka consumer group
  none,    // nowhere, so `start` applies at every start
  module,  // in a module that implements the interface shoal.offsets/1
};

struct StartOffset {
  std::string topic;
  std::uint32_t partition = 0;
  std::int64_t offset = 0;
};

// What a source does if Kafka deleted records before they were read. `hold` pauses the partition.
enum class LostRecords { hold, skip };

// What a source does with a record whose entity is not in the shard that reads the record's partition.
enum class MisplacedRecords : std::uint8_t {
  forward,  // send it to the entity's shard, as a reliable tell
  hold,     // pause the partition before it
  refuse,   // make it a dead letter
};

// Where a record has its event time: nowhere, in its Kafka timestamp, or in its message's `event_time()`.
enum class RecordTime : std::uint8_t { none, timestamp, message };

// What a source does with a record whose time is below its partition's watermark.
enum class LateRecords : std::uint8_t {
  refuse,  // make it a dead letter
  run,     // run it as an untimed turn
};

// What the watermark of an idle partition follows.
enum class IdlePartitions : std::uint8_t {
  clock,
  exclude,  // the other input of its type, which therefore does not wait for it
};

// How a source derives the watermarks of its partitions.
struct SourceTime {
  bool operator==(const SourceTime&) const = default;
  bool is_on() const { return kind != RecordTime::none; }

  RecordTime kind = RecordTime::none;
  std::int64_t lateness_ms = 0;  // a partition's watermark is its greatest time so far, less this
  // After this much silence, a fully read partition is idle; nullopt means never.
  std::optional<std::int64_t> idle_after_ms{};
  LateRecords late_records = LateRecords::refuse;
  IdlePartitions idle_partitions = IdlePartitions::exclude;
};

struct Source {
  bool joins_group() const { return assignment == "group"; }
  bool has_id_in_message() const { return id == "message"; }
  bool is_cooperative() const { return assignor == "cooperative-sticky"; }
  // The module that is asked for start offsets and told of released partitions, or an empty string.
  const std::string& notified_module() const { return listener.empty() ? offsets_module : listener; }

  std::string name;
  std::vector<std::string> topics;                    // an entry that begins with ^ is a pattern
  std::uint32_t topic_refresh_interval_ms = 300'000;  // how often patterns are matched again
  std::vector<std::uint32_t> partitions;              // the partitions to read of each topic; empty for all
  // The entity type that receives the records, and the message that a record's value is decoded as.
  std::string type;
  std::string message;
  std::string format{};  // converts the values; empty if they are in the message's codec
  std::map<std::string, std::string> messages{};  // replaces `message`, by the name of a record's type
  std::string group;                              // the consumer group; defaults to the type's name
  OffsetStorage offsets = OffsetStorage::group;
  std::string offsets_module;  // the id of the module that stores the offsets
  Start start = Start::committed;
  std::int64_t start_time_ms = 0;  // the Unix time for Start::time
  std::vector<StartOffset> start_offsets;
  LostRecords lost_records = LostRecords::hold;
  // What to do if the consumer group has offsets but the journal has none, which suggests that the journal
  // was lost: hold (pause the partitions) or continue.
  std::string lost_journal = "hold";
  // nullopt selects the default (see misplaced_records_of).
  std::optional<MisplacedRecords> misplaced_records{};
  std::string crashing_records = "refuse";  // refuse or retry, if a record has crashed a host
  // nullopt selects <topic>.dead-letters. With "", dead letters are only counted and logged.
  std::optional<std::string> dead_letter_topic;
  std::uint32_t commit_interval_ms = 1'000;
  std::uint32_t commit_records = 100'000;  // commit early after this many processed records
  // The limit of consumed but unfinished records per partition.
  std::uint32_t in_flight_records_max = 100'000;
  std::string id = "key";             // where a record has its entity's id: key or message
  std::string key_format = "string";  // string, int, long, uuid, json, or the format of a module
  // Separates the source's offsets in a shard's log from those of another source of the same topic.
  std::string offsets_name = {};
  std::string message_header = {};  // the record header whose value is the name for `messages`, if any
  SourceTime time{};
  // Whether the keys that `time` requires are set.
  bool has_lateness = false;
  bool has_idle_after = false;
  // Who decides which host reads a partition: shards (the cluster's coordinator) or group (Kafka).
  std::string assignment = "shards";
  // The remaining members apply only if the source joins its group.
  std::string assignor = "range";
  std::string instance_id = {};  // empty unless the host is a static member
  std::string listener = {};     // the id of the module that is told of rebalances, if any
};

// A named Kafka output topic.
struct Sink {
  // How the keys or the values are written. A setting that is absent is empty.
  struct Encoding {
    bool operator==(const Encoding&) const = default;

    std::string format{};
    std::string subject{};
    std::string schema_file{};  // only a name, because other hosts may not have the file
    std::string schema{};
  };

  bool operator==(const Sink&) const = default;

  std::string name;
  std::string topic;
  Encoding key{"string"};
  Encoding value{};
  std::string timestamp = "auto";  // or event, or now
};

// The [application] table, which says how the application in a host's file becomes the cluster's.
struct ApplicationFile {
  std::uint64_t version = 0;         // 0 if it is not set
  std::vector<std::string> allow{};  // consents, as for `shoal apply --allow`
};

// The settings of one host.
struct HostConfig {
  Node node;
  Ingress ingress;
  Log log;
  Tracing tracing;
  Kafka kafka;
  Journal journal;
  Cluster cluster;
  Sharding sharding;
  ApplicationFile application_file;
  // What the references in an application resolve to, by name. Each is a TOML value, and may be a secret.
  std::map<std::string, std::string> values;
  // The directory of the host's file, at which an application's relative paths start.
  std::filesystem::path base_directory;
};

// What the hosts of a cluster run. It is immutable once it has been published.
struct Application {
  // The number of the revision with which the type last had to be reopened, or 0. All open shards of a type
  // run the same definition.
  std::uint64_t definition_of(const std::string& type) const {
    const auto found = definitions.find(type);
    return found == definitions.end() ? 0 : found->second;
  }

  std::vector<Module> modules;
  std::vector<EntityType> types;
  std::map<std::string, Strategy> strategies;  // keyed by type name
  std::vector<Source> sources;
  std::vector<Sink> sinks;
  // The newest revision whose changes are all in this application; 0 until the host has one.
  std::uint64_t revision = 0;
  std::map<std::string, std::uint64_t> definitions;  // keyed by type name
  // The types that have become durable with their current definition.
  std::vector<std::string> newly_durable{};
};

struct Config : HostConfig, Application {};

}  // namespace shoal::config
