#include "host/config/consistency.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <cctype>
#include <cstring>
#include <set>
#include <sstream>
#include <utility>

#include "host/config/cluster_consistency.hpp"
#include "host/config/ingress_consistency.hpp"
#include "host/config/names.hpp"
#include "host/config/pipeline_consistency.hpp"
#include "host/config/replica_consistency.hpp"
#include "host/config/source_consistency.hpp"
#include "host/config/strategy_consistency.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

// Reports each element whose `name_of` duplicates that of an earlier element.
template <class T, class NameOf>
void check_unique(const std::vector<T>& elements, const char* list, const char* what, NameOf name_of,
                  const Places& places, std::vector<Problem>& problems) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < elements.size(); ++i) {
    const std::string name = name_of(elements[i]);
    if (name.empty() || seen.insert(name).second) continue;
    problems.push_back(
        {place_of(places, list, i),
         fmt::format("{} '{}' is defined twice: remove one of the [[{}]] tables", what, name, list)});
  }
}

void check_memory(const Node& node, std::vector<Problem>& problems) {
  if (node.memory_shed_percent == 0 || node.memory_shed_target_percent < node.memory_shed_percent) return;
  problems.push_back({Origin{}, fmt::format("node.memory_shed_target_percent is {}: it must be less than "
                                            "node.memory_shed_percent, which is {}",
                                            node.memory_shed_target_percent, node.memory_shed_percent)});
}

// A record may wait for the latency twice: to be fetched, and for its commit. The default is always allowed,
// so that no configuration is refused for a key that it does not have.
void check_latency(const Config& config, const std::string& key, std::uint32_t latency_ms,
                   std::vector<Problem>& problems) {
  if (latency_ms <= latency_ms_default) return;
  const std::pair<const char*, std::uint32_t> limits[] = {
      {"node.lag_warning", config.node.lag_warning_ms},
      {"node.progress_warning", config.node.progress_warning_ms},
      {"sharding.handover_timeout", config.cluster.is_on() ? config.sharding.handover_timeout_ms : 0}};
  constexpr std::uint32_t margin = 4;
  for (const auto& [limit, limit_ms] : limits) {
    if (limit_ms == 0 || latency_ms * margin <= limit_ms) continue;
    problems.push_back({Origin{}, fmt::format("{0} is {1} ms, which is more than a quarter of {2} ({3} ms): "
                                              "lower {0}, or raise {2}",
                                              key, latency_ms, limit, limit_ms)});
  }
}

void check_durable_only(const Config& config, std::vector<Problem>& problems) {
  for (const EntityType& type : config.types) {
    if (type.replicated && !type.indexes.empty()) {
      problems.push_back(
          {Origin{}, fmt::format("types.{}.indexes needs the state store, which a replicated type "
                                 "does not use: remove the key",
                                 type.name)});
    }
    if (type.durability != Durability::none) continue;
    const auto refuse = [&](std::string_view key) {
      problems.push_back({Origin{}, fmt::format("types.{0}.{1} requires a durable type: set "
                                                "types.{0}.durability to \"state\" or \"events\"",
                                                type.name, key)});
    };
    if (type.remember_entities) refuse("remember_entities");
    if (type.erase_after != "never") refuse("erase_after");
    if (!type.indexes.empty()) refuse("indexes");
  }
}

void check_standbys(const Config& config, std::vector<Problem>& problems) {
  for (const EntityType& type : config.types) {
    if (type.standbys == 0 || type.durability != Durability::none) continue;
    problems.push_back({Origin{}, fmt::format("types.{0}.standbys requires a log to read: set "
                                              "types.{0}.durability to \"state\" or \"events\"",
                                              type.name)});
  }
}

void check_renamed(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  if (type.renamed_from.empty()) return;
  const auto report = [&](const std::string& text) {
    problems.push_back({Origin{}, fmt::format("types.{}.renamed_from {}", type.name, text)});
  };
  if (type.durability == Durability::none)
    report(fmt::format("requires a log: set types.{}.durability to \"state\" or \"events\"", type.name));
  for (const EntityType& other : config.types) {
    if (other.name == type.renamed_from) {
      report(fmt::format("names a type that is still configured: move the keys of [types.{}] to [types.{}]",
                         other.name, type.name));
    } else if (other.renamed_from == type.renamed_from && other.name < type.name) {
      report(fmt::format("names the same log as types.{}.renamed_from: remove one of them", other.name));
    }
  }
}

void check_encodings(const Sink& sink, const Origin& place, std::vector<Problem>& problems) {
  const auto report = [&](const std::string& text) {
    problems.push_back({place, fmt::format("sink '{}' {}", sink.name, text)});
  };
  for (const Sink::Encoding* part : {&sink.key, &sink.value}) {
    const bool is_key = part == &sink.key;
    const char* const prefix = is_key ? "key_" : "";
    if (is_key ? is_built_in_key_format(part->format) : part->format.empty()) {
      if (*part != Sink::Encoding{part->format})
        report(fmt::format("has {0}subject or {0}schema_file, but no format that uses it: set {0}format",
                           prefix));
    } else if (part->format == "json") {
      report(fmt::format("has {}format = \"json\": remove the key, and emit JSON", prefix));
    } else if (const std::string_view problem = type_name_problem(part->format); !problem.empty()) {
      report(
          fmt::format("has {}format = \"{}\", but the name of a format {}", prefix, part->format, problem));
    }
    if (!part->schema.empty() && part->schema_file.empty())
      report(
          fmt::format("has {0}schema, but no file name that tells its language: set {0}schema_file", prefix));
  }
}

void check_published(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  if (type.publish.empty()) return;
  const auto report = [&](const std::string& text) {
    problems.push_back({Origin{}, fmt::format("types.{}.publish {}", type.name, text)});
  };
  if (type.durability == Durability::none)
    report(fmt::format("requires a journal: set types.{}.durability to \"state\" or \"events\"", type.name));
  const auto sink = std::ranges::find(config.sinks, type.publish, &Sink::name);
  if (sink == config.sinks.end())
    return report(
        fmt::format("names no sink: add a [[sinks]] table with name = \"{}\" and a topic", type.publish));
  for (const Source& source : config.sources) {
    if (source.type != type.name || std::ranges::count(source.topics, sink->topic) == 0) continue;
    report(
        fmt::format("would feed the type its own changes, because source '{}' reads topic {}: give sink '{}' "
                    "another topic",
                    source.name, sink->topic, sink->name));
  }
}

// Transactions deduplicate only the step from a shard's log to Kafka.
void check_outputs(const Config& config, std::vector<Problem>& problems) {
  for (const EntityType& type : config.types) {
    if (type.outputs != "exactly_once" || type.durability != Durability::none) continue;
    problems.push_back({Origin{}, fmt::format("types.{0}.outputs = \"exactly_once\" requires a journal: set "
                                              "types.{0}.durability to \"state\" or \"events\"",
                                              type.name)});
  }
}

void check_journal(const Config& config, std::vector<Problem>& problems) {
  if (config.journal.log == "kafka" && config.kafka.bootstrap_servers.empty()) {
    problems.push_back(
        {Origin{}, "journal.log = \"kafka\" needs a Kafka cluster: set kafka.bootstrap_servers"});
  }
  if (config.node.accept_modules && config.node.module_key_file.empty() && needs_journal(config) &&
      config.journal.log == "kafka") {
    problems.push_back({Origin{},
                        "node.accept_modules needs node.module_key_file with journal.log = \"kafka\", or "
                        "whoever can write to the journal's topics could run code on this host: create the "
                        "file with 'openssl rand -hex 32', and give every host a copy"});
  }
}

// See RFC 7628, section 3.1.
bool are_extensions(const std::string& text) {
  std::istringstream pairs(text);
  for (std::string pair; std::getline(pairs >> std::ws, pair, ',');) {
    const auto end = std::ranges::find_if_not(pair, [](unsigned char c) { return std::isalpha(c) != 0; });
    if (end == pair.begin() || end == pair.end() || *end != '=') return false;
  }
  return true;
}

void check_token(const Kafka& kafka, std::vector<Problem>& problems) {
  if (!kafka.has_token_source()) return;
  const auto has = [&](const char* key, const char* value) {
    const auto found = kafka.client.find(key);
    return found != kafka.client.end() && ::strcasecmp(found->second.c_str(), value) == 0;
  };
  const auto report = [&](std::string_view problem) {
    const char* const key = kafka.token_file.empty() ? "token_command" : "token_file";
    problems.push_back({Origin{}, fmt::format("kafka.{} {}", key, problem)});
  };
  if (!kafka.token_file.empty() && !kafka.token_command.empty())
    report("and kafka.token_command are both set: remove one");
  if (!kafka.token_command.empty() && kafka.token_command.front().empty())
    report("must begin with a program");
  const auto extensions = kafka.client.find("sasl.oauthbearer.extensions");
  if (extensions != kafka.client.end() && !are_extensions(extensions->second))
    report(
        "needs sasl.oauthbearer.extensions in the form KEY=VALUE,KEY=VALUE, with only letters in the keys");
  if (has("sasl.oauthbearer.method", "oidc"))
    report("and sasl.oauthbearer.method = \"oidc\" both provide the token: remove one");
  if ((!has("sasl.mechanism", "OAUTHBEARER") && !has("sasl.mechanisms", "OAUTHBEARER")) ||
      (!has("security.protocol", "sasl_ssl") && !has("security.protocol", "sasl_plaintext"))) {
    report(R"(needs security.protocol = "sasl_ssl" and sasl.mechanism = "OAUTHBEARER" in [kafka.client])");
  }
}

void check_needs_kafka(const Config& config, const Places& places, std::vector<Problem>& problems) {
  if (!config.kafka.bootstrap_servers.empty()) return;
  for (std::size_t i = 0; i < config.sources.size(); ++i) {
    problems.push_back({place_of(places, "sources", i),
                        fmt::format("source '{}' needs a Kafka cluster: set kafka.bootstrap_servers",
                                    config.sources[i].name)});
  }
  for (std::size_t i = 0; i < config.sinks.size(); ++i) {
    problems.push_back(
        {place_of(places, "sinks", i),
         fmt::format("sink '{}' needs a Kafka cluster: set kafka.bootstrap_servers", config.sinks[i].name)});
  }
  for (const EntityType& type : config.types) {
    if (type.dead_letter_topic.value_or("").empty()) continue;
    problems.push_back(
        {Origin{},
         fmt::format("types.{}.dead_letter_topic needs a Kafka cluster: set kafka.bootstrap_servers",
                     type.name)});
  }
}

}  // namespace

Origin place_of(const Places& places, const std::string& list, std::size_t index) {
  const auto found = places.find(list + "[" + std::to_string(index) + "]");
  return found == places.end() ? Origin{} : found->second;
}

void check_application(const Config& config, const Places& places, std::vector<Problem>& problems) {
  check_unique(
      config.modules, "modules", "module",
      [](const Module& module) { return module.name.empty() ? module.path.string() : module.name; }, places,
      problems);
  check_unique(
      config.sources, "sources", "source", [](const Source& source) { return source.name; }, places,
      problems);
  check_unique(
      config.sinks, "sinks", "sink", [](const Sink& sink) { return sink.name; }, places, problems);
  for (std::size_t i = 0; i < config.sinks.size(); ++i)
    check_encodings(config.sinks[i], place_of(places, "sinks", i), problems);
  check_sources(config, places, problems);
  check_durable_only(config, problems);
  check_standbys(config, problems);
  check_replicas(config, problems);
  check_pipelines(config, places, problems);
  for (const EntityType& type : config.types) check_published(config, type, problems);
  for (const EntityType& type : config.types) check_renamed(config, type, problems);
  check_outputs(config, problems);
  check_strategies(config, problems);
  check_token(config.kafka, problems);
}

void check_requirements(const Config& config, const Places& places, std::vector<Problem>& problems) {
  check_needs_kafka(config, places, problems);
  for (const EntityType& type : config.types) {
    if (type.durability == Durability::none || config.journal.mode != "off") continue;
    problems.push_back({Origin{}, fmt::format("types.{}.durability requires a journal, but this host runs "
                                              "without one: set journal.mode = \"on\" on the hosts, with "
                                              "journal.log = \"kafka\" or a shared journal.directory in a "
                                              "cluster, then stop them all and start them again",
                                              type.name)});
  }
  for (std::size_t i = 0; i < config.sources.size() && !config.cluster.is_on(); ++i) {
    const Source& source = config.sources[i];
    if (!source.joins_group() || durability_of(config, source.type) == Durability::none) continue;
    problems.push_back(
        {place_of(places, "sources", i),
         fmt::format("source '{}' has assignment = \"group\", but type '{}' is durable, and its states can "
                     "follow their partitions only within a cluster: set cluster.seeds",
                     source.name, source.type)});
  }
}

void check_type_latencies(const Config& config, std::vector<Problem>& problems) {
  for (const EntityType& type : config.types)
    check_latency(config, "types." + type.name + ".latency", type.latency_ms.value_or(0), problems);
}

void check_consistency(const Config& config, const Places& places, std::vector<Problem>& problems) {
  check_memory(config.node, problems);
  check_latency(config, "node.latency", config.node.latency_ms, problems);
  check_type_latencies(config, problems);
  check_ingress(config, problems);
  check_cluster(config, problems);
  check_journal(config, problems);
  check_application(config, places, problems);
  check_requirements(config, places, problems);
}

}  // namespace shoal::config
