#pragma once
// These functions look up the settings of an entity type in the configuration.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "host/config/config.hpp"

namespace shoal::config {

inline constexpr std::uint32_t shards_default = 64;
inline constexpr std::uint32_t replicated_shards_default = 8;  // every reading host polls each shard

// Returns the type's settings, or the defaults if the configuration has no table for the type.
const EntityType& settings_of(const Config& config, std::string_view type);

// The value of types.NAME.replica_size_max in bytes, or 0 if the type is not replicated.
std::size_t replica_bytes_max(const EntityType& type);

// Whether a source (a set of Kafka topics) of this host feeds the type.
bool has_source(const Config& config, std::string_view type);
// Whether the type runs the records of several topics in timestamp order. A pattern counts as several.
bool joins_topics(const Config& config, std::string_view type);
// Returns why the source cannot forward records, with the next step, or an empty string if it can.
std::string why_cannot_forward(const Config& config, const Source& source);
// The value of the source's `misplaced_records`, or its default.
MisplacedRecords misplaced_records_of(const Config& config, const Source& source);
// The shard count of a type that no source feeds.
std::uint32_t shards_without_source(const Config& config, std::string_view type);

// Combines the name of the type's partitioner with its `id_separator` (see detail::ShardFunction).
std::string shard_function_of(const Config& config, std::string_view type, std::string_view partitioner);
// The value of types.NAME.durability.
Durability durability_of(const Config& config, std::string_view type);
// The name under which the journal stores the type: types.NAME.renamed_from, or else the type's own name.
std::string log_name_of(const Config& config, std::string_view type);
// The log names of the renamed types, by type.
std::map<std::string, std::string> log_names(const Config& config);
// Returns the durable type whose log has this name, or null.
const EntityType* type_of_log(const Config& config, std::string_view log);
bool has_durable_types(const Config& config);
// True if this host is standalone or has the role that the type requires. A gateway is never the home of a
// durable type.
bool may_be_home(const Config& config, const EntityType& type);
// Returns journal.mode as on, gateway or off. `auto` depends on the application in the host's file, so the
// loader resolves it once, and it is constant while the host runs.
std::string journal_mode(const Config& config);
// Whether this host accesses the journal. Requires, like the next function: the mode is resolved.
bool needs_journal(const HostConfig& config);
bool cluster_has_journal(const HostConfig& config);
// Whether this host may run shards of the type, and sends their outputs in Kafka transactions.
bool uses_transactions(const Config& config, const EntityType& type);
bool uses_transactions(const Config& config);

// Returns the cluster's settings with the defaults that depend on the journal resolved.
Cluster resolved_cluster(const HostConfig& config);

}  // namespace shoal::config
