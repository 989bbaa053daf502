#pragma once
// The request that a command line makes, as plain values.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "host/command/output/watch.hpp"

namespace shoal::command {

// Which host a client command talks to, for how long, and how it shows the answer.
struct Client {
  std::string host = "127.0.0.1";
  std::uint16_t port = 8558;
  std::chrono::milliseconds timeout{5'000};
  Format format = Format::text;
};

// The same for what the coordinator answers. A host gives up on that one after 35 s, and then says whether a
// change may have counted.
struct CoordinatorClient : Client {
  CoordinatorClient() { timeout = std::chrono::seconds(40); }
};

using Assignments = std::map<std::string, std::string>;  // KEY=VALUE

struct ConfigSource {
  std::optional<std::filesystem::path> file;
  std::vector<std::string> sets;
};

struct Run {
  ConfigSource source;
  std::vector<std::string> seeds;  // not empty: wins over cluster.seeds
};

struct CheckConfig {
  ConfigSource source;
};

struct PrintConfig {
  ConfigSource source;
  std::optional<std::string> explained;  // only says what this key means
};

struct DevKafka {
  std::vector<std::pair<std::string, int>> topics;  // name, partition count
  std::filesystem::path bootstrap_file;             // empty: none
};

struct DevModule {
  std::filesystem::path directory = ".";        // of a CMake project
  std::optional<std::filesystem::path> config;  // none: host.toml of that directory, if it has one
  bool reset = false;                           // entities that can't switch start empty
};

struct FeedCsv {
  std::filesystem::path file;
  std::string topic;
  std::string key_column;
  std::string bootstrap_servers;
  std::optional<double> rate_per_second;
  std::optional<std::uint64_t> limit;
  Assignments client;  // librdkafka's own keys
};

struct Ask {
  Client client;
  std::string type;
  std::string id;
  std::string message;
  std::string json;  // empty: no body
  std::string key;   // an idempotency key; empty: none
};

struct Tell {
  Client client;
  std::string type;
  std::string id;
  std::string message;
  std::string json;  // empty: no body
  std::string key;   // an idempotency key; empty: none
  std::string receipt = "none";
};

struct EntityShow {
  Client client;
  Watch watch;
  std::string type;
  std::string id;
};

struct EntityList {
  Client client;
  Watch watch;
  std::string type;
  std::optional<std::uint32_t> limit;
};

struct EntityHistory {
  Client client;
  std::string type;
  std::string id;
  std::filesystem::path directory;  // of a journal that no host uses; empty: a host is asked
  std::uint64_t from = 1;           // a sequence of its shard's log
  std::uint64_t limit = 1'000;
};

struct EntityParked {
  Client client;
  Watch watch;
  std::string type;
  std::optional<std::uint32_t> limit;
};

struct EntityUnpark {
  Client client;
  std::string type;
  std::string id;
};

struct DeadLetters {
  Client client;
  Watch follow;  // what is new, every so often; none: what is there
  std::uint32_t limit = 100;
};

struct TypeSet {
  Client client;
  std::string type;
  std::optional<std::uint32_t> active_entities_max;  // none: any number
};

struct ShardList {
  Client client;
  Watch watch;
  std::string type;  // empty: all
};

struct ShardExplain {
  CoordinatorClient client;
  std::string type;
  std::string which;   // a shard's number, or an entity's id
  bool is_id = false;  // also where it is a number
};

struct OneShard {
  CoordinatorClient client;
  std::string type;
  std::uint64_t shard = 0;
  std::string host;
};

struct ShardMove : OneShard {};
struct ShardPin : OneShard {};  // without a host it removes the pin

struct StrategyList {
  CoordinatorClient client;
  Watch watch;
};

struct StrategyPlan {
  CoordinatorClient client;
  std::string type;
  std::string strategy;  // empty: the type's, or the only one of the module
  Assignments settings;
  std::uint64_t joining = 0;
  std::vector<std::string> leaving;
  std::filesystem::path module_file;  // empty: the coordinator runs the strategy
  std::chrono::milliseconds module_timeout{1'000};
  std::filesystem::path view_file;  // empty: the view is not kept
};

struct StrategyApply {
  CoordinatorClient client;
  std::uint64_t plan = 0;
};

struct StrategyUse {
  CoordinatorClient client;
  std::string type;
  std::string strategy;
  Assignments settings;
};

struct StrategyPause {
  CoordinatorClient client;
  std::string type;                                   // empty: all
  std::optional<std::chrono::milliseconds> duration;  // none: the pause ends
};

struct ClusterMembers {
  Client client;
  Watch watch;
  bool exit_when_healthy = false;
};

struct ClusterJoin {
  Client client;
  std::string address;
};

struct ClusterChange {
  Client client;
  std::string node;
  std::string operation;  // leave or down
};

struct ClusterExplain {
  Client client;
  std::string node;
};

struct ClusterEvents {
  Client client;
  Watch follow;  // what is new, every so often; none: what is there
  std::uint32_t limit = 100;
};

struct KeyGenerate {
  std::filesystem::path file;
};

struct KeyAllow {
  std::filesystem::path list;
  std::string name;
  std::string key;      // hexadecimal, or the file of a key pair
  std::string address;  // HOST:PORT; empty: not fixed
};

struct KeyRevoke {
  std::filesystem::path list;
  std::string key;
};

struct KeyRotate {
  std::filesystem::path file;
  std::filesystem::path list;  // empty: it is not touched
};

// A journal's directory, and of it the shards of a type, or one.
struct JournalDirectory {
  std::filesystem::path directory;
  std::string type;  // empty: all
  std::optional<std::uint32_t> shard;
};

struct JournalList : JournalDirectory {};
struct JournalStat : JournalDirectory {};
struct JournalVerify : JournalDirectory {};
struct JournalDump : JournalDirectory {
  std::uint64_t from = 0;  // a sequence
};

struct JournalCompact {
  std::filesystem::path directory;
  bool dry_run = false;
};

struct ModuleCheck {
  std::filesystem::path file;
  ConfigSource source;  // gives the module and its types the tables they would get
  Format format = Format::text;
};

// A host answers a `load` when all members have loaded the file, or after 30 s with the one that has not.
struct DeploymentClient : Client {
  DeploymentClient() { timeout = std::chrono::seconds(60); }
};

struct ModuleChange {
  DeploymentClient client;
  std::uint32_t share = 100;         // percent of the ids on the new generation
  std::vector<std::string> allowed;  // losses, by name
};

struct ModuleLoad : ModuleChange {
  std::filesystem::path file;
};

struct ModuleShare : ModuleChange {
  std::string id;
};

struct ModuleRollback : ModuleChange {
  std::string id;
};

struct ModuleUnload {
  DeploymentClient client;
  std::string id;
};

struct ModuleForget {
  DeploymentClient client;
  std::string id;
};

struct ModuleShow {
  Client client;
  Watch watch;
  std::string id;
};

struct ModuleList {
  Client client;
  Watch watch;
};

struct Status {
  Client client;
  Watch watch;
};

struct Top {
  Client client;
  std::chrono::milliseconds interval{1'000};
  bool once = false;
};

struct CommandDescription;

struct Completion {
  std::string shell;                               // bash, zsh or fish
  std::shared_ptr<const CommandDescription> root;  // the command line that is completed
};

using Request =
    std::variant<Run, CheckConfig, PrintConfig, DevKafka, DevModule, FeedCsv, Ask, Tell, EntityShow,
                 EntityList, EntityHistory, EntityParked, EntityUnpark, DeadLetters, TypeSet, ShardList,
                 ShardExplain, ShardMove, ShardPin, StrategyList, StrategyPlan, StrategyApply, StrategyUse,
                 StrategyPause, ModuleCheck, ModuleLoad, ModuleShare, ModuleRollback, ModuleUnload,
                 ModuleForget, ModuleShow, ModuleList, Status, Top, Completion, ClusterMembers, ClusterJoin,
                 ClusterChange, ClusterExplain, ClusterEvents, KeyGenerate, KeyAllow, KeyRevoke, KeyRotate,
                 JournalList, JournalStat, JournalVerify, JournalDump, JournalCompact>;

}  // namespace shoal::command
