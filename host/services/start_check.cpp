#include "host/services/start_check.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "host/application/disk_revisions.hpp"
#include "host/application/elements.hpp"
#include "host/config/memory_budget.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/topic_pattern.hpp"
#include "host/config/type_settings.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/lane_consumer.hpp"
#include "host/kafka/producer.hpp"
#include "host/loading/default_durability.hpp"
#include "host/loading/module_fit.hpp"
#include "host/loading/revision_check.hpp"
#include "host/loading/type_policies.hpp"
#include "host/modules/module_directories.hpp"
#include "host/modules/noexec.hpp"
#include "host/modules/registry.hpp"
#include "host/modules/temporary_directory.hpp"
#include "host/node/cluster_options.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/memory_limit.hpp"
#include "host/process/problems.hpp"
#include "host/process/version.hpp"
#include "host/services/http_ports.hpp"
#include "host/sources/module_offsets.hpp"
#include "host/sources/output_topics.hpp"
#include "host/sources/source_message.hpp"
#include "host/storage/abandoned_logs.hpp"
#include "host/storage/journal.hpp"

namespace shoal::control {

namespace {

// Creates a client, because only then does librdkafka read certificates and check that its properties are
// consistent.
void check_kafka(config::Config config, process::Problems& problems) {
  const auto keys = kafka::check_client_keys(config.kafka.client);
  problems.add(keys);
  if (!keys || config.kafka.bootstrap_servers.empty()) return;
  config.kafka.bootstrap_servers.clear();
  kafka::Producer::Options options;
  options.on_reports = [](LaneIndex, std::span<const kafka::DeliveryReport>) {};
  problems.add(kafka::Producer::create(config.kafka, std::move(options)));
  problems.add(kafka::LaneConsumer::create(config.kafka, "shoal-check", {}));
  problems.add(open_journal(config, JournalUser::command));
}

void check_cluster(const config::Config& config, process::Problems& problems) {
  if (!config.cluster.is_on()) return;
  const auto options = node::options_of(config);
  problems.add(options);
  if (options) problems.add(node::ClusterNode::check(options.value()));
}

// Returns the type's configured topics. The result is empty if a source uses a pattern, because only the
// broker can resolve patterns.
std::vector<std::string> topics_of(const config::Config& config, const std::string& type) {
  std::vector<std::string> topics;
  for (const config::Source& source : config.sources) {
    if (source.type != type) continue;
    if (std::ranges::any_of(source.topics, config::is_topic_pattern)) return {};
    topics.insert(topics.end(), source.topics.begin(), source.topics.end());
  }
  return topics;
}

// The shard count of a type with a source depends on the source's topics, so it is not checked here.
Result<void> check_type_log(const config::Config& config, const Journal& journal, const std::string& type) {
  if (durability_of(config, type) == config::Durability::none || !needs_journal(config)) return success();
  const auto shards =
      has_source(config, type) ? std::nullopt : std::optional(shards_without_source(config, type));
  return journal.check_log(type_log(config, type, topics_of(config, type)), shards);
}

void check_type(const config::Config& config, const Journal& journal, const modules::EntityType& type,
                process::Problems& problems) {
  const auto policy = type_policy(config, type);
  problems.add(policy);
  if (policy) problems.add(check_type_log(config, journal, type.name));
}

void check_stored_logs(const config::Config& config, const Journal& journal,
                       const std::set<std::string>& types, process::Problems& problems) {
  const auto logs = journal.known_logs();
  if (!logs) return problems.add(logs);
  for (const std::string& type : types)
    problems.add(check_abandoned_logs(config, {type, topics_of(config, type)}, logs.value(), types));
}

// The checks are skipped if a host with this configuration is running, because that host holds the port and
// the journal.
void check_port_and_journal(const config::Config& config, const Journal& journal,
                            process::Problems& problems) {
  if (process::DataDirectory::is_locked(config.node.data_dir)) return;
  problems.add(HttpPorts(config).check_addresses());
  if (needs_journal(config)) problems.add(journal.check_users());
}

bool allows_additions(const config::Config& config) {
  return config.node.accept_modules || !config.node.module_directories.empty();
}

// If hot loading is enabled, a missing type is not an error, because a module that is loaded later may
// provide it.
void check_source(const config::Config& config, const config::Source& source,
                  const modules::Registry& registry, process::Problems& problems) {
  if (const auto type = registry.find_type(source.type))
    return problems.add(sources::source_message(source, *type));
  if (allows_additions(config)) return;
  problems.add(fmt::format(
      "source '{}' feeds type {}, which no configured module provides: add its module as [[modules]]",
      source.name, source.type));
}

bool has_stored_application(const config::Config& config) {
  const auto saved = application::DiskRevisions::open(process::revisions_directory(config));
  return saved && !saved.value().history().empty();
}

// The types get their default durabilities. Only a first start is refused because of them, since a stored
// application keeps its own.
void choose_durabilities(const config::Document& file, const modules::Registry::Types& types,
                         config::Config& config, process::Problems& problems) {
  for (const auto& type : types) {
    const std::string& name = type->name;
    const config::Document::Element* table = file.find(config::Document::Kind::type, name);
    if (table != nullptr && application::has_durability(*table)) continue;
    const application::DefaultDurability implied = default_durability(config, name, signature_of(*type));
    if (!implied.refusal.empty() && !has_stored_application(config)) problems.add(implied.refusal);
    if (implied.durability.empty()) continue;
    config::add_settings(config, name).durability =
        implied.durability == "events" ? config::Durability::events : config::Durability::state;
  }
}

void check_modules(config::Config config, const config::Document& file, const Journal& journal,
                   process::Problems& problems) {
  const auto copies = modules::TemporaryDirectory::make();
  if (!copies) return problems.add(copies);
  modules::Registry registry({copies.value().path(), {}, process::version, "TMPDIR", log_names(config)});
  sources::ModuleOffsets offsets({});
  bool are_loaded = true;
  for (const config::Module& module : config.modules) {
    if (!has_role_of(config, module)) continue;
    const auto loaded = registry.load(
        module.path, module.config, [&](std::string_view type) { return settings_of(config, type).config; });
    problems.add(loaded);
    are_loaded = are_loaded && loaded;
    if (!loaded) continue;
    offsets.add(loaded.value());
    const modules::Registry::Types types = registry.types_of(*loaded.value());
    choose_durabilities(file, types, config, problems);
    for (const auto& type : types) check_type(config, journal, *type, problems);
  }
  if (!are_loaded) return;  // the failed module may provide a missing type or offset store
  check_stored_logs(config, journal, registry.type_names(), problems);
  for (const config::Source& source : config.sources) {
    check_source(config, source, registry, problems);
    if (!source.notified_module().empty() && !allows_additions(config))
      problems.add(offsets.find(source.notified_module()));
  }
}

}  // namespace

Result<void> check_with_journal(const config::Config& config, const std::string& type,
                                const std::set<std::string>& types, const Journal& journal) {
  SHOAL_TRYV(journal.check_abandoned(config, {type, topics_of(config, type)}, types));
  return check_type_log(config, journal, type);
}

Result<void> check_start(const config::Config& config, const config::Document& file) {
  process::Problems problems;
  check_kafka(config, problems);
  problems.add(config::MemoryBudget(config, memory_limit(config.node)).check());
  problems.add(sources::output_topics(config));
  const Result<void> directories = process::check_directories(config);
  problems.add(directories);
  if (directories) problems.add(application::DiskRevisions::open(process::revisions_directory(config)));
  problems.add(modules::check_module_directories(config.node.module_directories));
  if (!config.modules.empty())
    problems.add(modules::check_executable(process::module_copies_directory(config), "node.data_dir"));
  problems.add(HttpPorts(config).read_credentials());
  SHOAL_TRY(journal, open_journal(config, JournalUser::check));
  check_port_and_journal(config, *journal, problems);
  check_cluster(config, problems);
  check_modules(config, file, *journal, problems);
  return problems.result();
}

}  // namespace shoal::control
