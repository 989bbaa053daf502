#include "host/config/type_settings.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/config/topic_pattern.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::config {

const EntityType& settings_of(const Config& config, std::string_view type) {
  static const EntityType defaults;
  const auto found = std::ranges::find(config.types, type, &EntityType::name);
  return found == config.types.end() ? defaults : *found;
}

bool has_source(const Config& config, std::string_view type) {
  return std::ranges::count(config.sources, type, &Source::type) > 0;
}

bool joins_topics(const Config& config, std::string_view type) {
  const EntityType& settings = settings_of(config, type);
  if (settings.source_order != "timestamp" || settings.orders_topics_apart) return false;
  std::string_view first;
  for (const Source& source : config.sources) {
    if (source.type != type) continue;
    for (const std::string& topic : source.topics) {
      if (first.empty()) first = topic;
      if (topic != first || is_topic_pattern(topic)) return true;
    }
  }
  return false;
}

std::string why_cannot_forward(const Config& config, const Source& source) {
  const EntityType& type = settings_of(config, source.type);
  if (type.has_workers())
    return fmt::format("type '{}' takes records by their partition: remove the key", source.type);
  if (type.durability == Durability::none)
    return fmt::format("type '{0}' is not durable: set types.{0}.durability, or remove the key", source.type);
  return source.joins_group() ? "it has assignment = \"group\": remove one of the two keys" : "";
}

MisplacedRecords misplaced_records_of(const Config& config, const Source& source) {
  if (source.misplaced_records) return *source.misplaced_records;
  return why_cannot_forward(config, source).empty() ? MisplacedRecords::forward : MisplacedRecords::hold;
}

std::uint32_t shards_without_source(const Config& config, std::string_view type) {
  const EntityType& settings = settings_of(config, type);
  return settings.shards.value_or(settings.replicated ? replicated_shards_default : shards_default);
}

std::size_t replica_bytes_max(const EntityType& type) {
  return type.replicated ? std::size_t{type.replica_mib} * 1024 * 1024 : 0;
}

std::string shard_function_of(const Config& config, std::string_view type, std::string_view partitioner) {
  return detail::ShardFunction{partitioner, settings_of(config, type).id_separator}.text();
}

Durability durability_of(const Config& config, std::string_view type) {
  return settings_of(config, type).durability;
}

std::string log_name_of(const Config& config, std::string_view type) {
  const std::string& former = settings_of(config, type).renamed_from;
  return former.empty() ? std::string(type) : former;
}

std::map<std::string, std::string> log_names(const Config& config) {
  std::map<std::string, std::string> names;
  for (const EntityType& type : config.types) {
    if (!type.renamed_from.empty()) names.emplace(type.name, type.renamed_from);
  }
  return names;
}

const EntityType* type_of_log(const Config& config, std::string_view log) {
  const auto found = std::ranges::find_if(config.types, [&](const EntityType& type) {
    return type.durability != Durability::none && log_name_of(config, type.name) == log;
  });
  return found == config.types.end() ? nullptr : &*found;
}

bool has_durable_types(const Config& config) {
  return std::ranges::any_of(config.types,
                             [](const auto& type) { return type.durability != Durability::none; });
}

Cluster resolved_cluster(const HostConfig& config) {
  constexpr std::uint32_t by_journal_ms = 10'000;
  constexpr std::uint32_t by_vote_ms = 20'000;
  Cluster cluster = config.cluster;
  if (cluster.downing == "auto") cluster.downing = cluster_has_journal(config) ? "journal" : "keep-majority";
  if (cluster.downing_stable_after_ms == 0)
    cluster.downing_stable_after_ms = cluster.downing == "journal" ? by_journal_ms : by_vote_ms;
  return cluster;
}

bool may_be_home(const Config& config, const EntityType& type) {
  if (type.durability != Durability::none && config.journal.mode == "gateway") return false;
  return !config.cluster.is_on() || type.role.empty() ||
         std::ranges::count(config.cluster.roles, type.role) > 0;
}

std::string journal_mode(const Config& config) {
  const Journal& journal = config.journal;
  if (journal.mode != "auto") return journal.mode;
  if (has_durable_types(config)) {
    const bool is_home = std::ranges::any_of(config.types, [&](const EntityType& type) {
      return type.durability != Durability::none && may_be_home(config, type);
    });
    return is_home ? "on" : "gateway";
  }
  const bool has_application =
      !config.modules.empty() || !config.types.empty() || !config.sources.empty() || !config.sinks.empty();
  // The default directory is inside node.data_dir, which the members of a cluster cannot share.
  const bool has_place = !config.cluster.is_on() || journal.log == "kafka" || !journal.directory.empty();
  return !has_application && has_place ? "on" : "off";
}

bool needs_journal(const HostConfig& config) { return config.journal.mode == "on"; }

bool cluster_has_journal(const HostConfig& config) {
  return needs_journal(config) || config.journal.mode == "gateway";
}

bool uses_transactions(const Config& config, const EntityType& type) {
  return type.outputs == "exactly_once" && may_be_home(config, type) &&
         !config.kafka.bootstrap_servers.empty();
}

bool uses_transactions(const Config& config) {
  return std::ranges::any_of(config.types, [&](const auto& type) { return uses_transactions(config, type); });
}

}  // namespace shoal::config
