#include "host/sources/fed_types.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/source_keys.hpp"
#include "host/kafka/newest_keys.hpp"
#include "host/sources/shard_counts.hpp"
#include "host/sources/source_message.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::sources {

namespace {

constexpr std::chrono::milliseconds logs_interval{5};

std::string names_of(const std::vector<kafka::Partitioner>& partitioners) {
  std::string names;
  for (const kafka::Partitioner& one : partitioners)
    names.append(names.empty() ? "" : " or ").append(one.name);
  return names;
}

// Converts a partitioner of keys to the one that gives the same results for the type's ids.
const kafka::Partitioner& partitioner_of_ids(const kafka::Partitioner& of_keys, std::string_view suffix) {
  return kafka::partitioner_of(std::string(of_keys.name).append(suffix));
}

}  // namespace

Result<std::vector<kafka::PlacedKey>> sample_keys(const config::Config& config, const std::string& type,
                                                  const std::map<std::string, std::uint32_t>& topics) {
  SHOAL_TRY(keys,
            kafka::newest_keys(config.kafka, "shoal-" + config.node.name + "-keys", topics, request_timeout));
  const bool is_text = fitting_suffix(config.sources, type) == "";
  const detail::ShardFunction function{
      {}, is_text ? std::string_view(settings_of(config, type).id_separator) : ""};
  for (kafka::PlacedKey& placed : keys) placed.key.resize(function.key_of(placed.key).size());
  return keys;
}

std::string partitioner_demand(const std::string& type, const std::string& topic, std::string_view suffix) {
  return fmt::format(
      "topic {0} has too few keys to show how its producers map keys to partitions, and the durable type {1} "
      "cannot correct a guess: set types.{1}.partitioner to \"murmur2{2}\" for the Java client, Kafka "
      "Streams, "
      "Kafka Connect and Shoal, to \"crc32{2}\" for librdkafka (kcat, and Confluent's clients for Python, Go "
      "and .NET), or to \"fnv1a{2}\" for Sarama",
      topic, type, suffix);
}

std::shared_ptr<const engine::OpenType> FedTypes::type_loaded(const std::string& name, LoadedType type) {
  const std::lock_guard lock(mutex_);
  module_of_type_.erase(name);
  if (const auto* newest = type.rollout.newest()) module_of_type_.emplace(name, newest->module_id);
  unopened_.erase(name);
  auto opened = ctx_.lanes->find_type(name);
  if (!opened && type.policy) unopened_.emplace(name, std::move(type));
  return opened;
}

// The result has no generation if the type is not loaded or has been withdrawn.
modules::Rollout FedTypes::rollout_of(const std::string& type) const {
  const std::lock_guard lock(mutex_);
  if (const auto unopened = unopened_.find(type); unopened != unopened_.end())
    return unopened->second.rollout;
  const auto opened = ctx_.lanes->find_type(type);
  return !opened || ctx_.lanes->is_withdrawn(*opened) ? modules::Rollout{} : *opened->rollout->current();
}

Result<std::shared_ptr<const modules::EntityType>> FedTypes::require_generation(
    const std::string& type) const {
  const modules::Rollout rollout = rollout_of(type);
  if (!rollout.old_type) return type_not_loaded(type);
  return rollout.new_type ? rollout.new_type : rollout.old_type;
}

Result<modules::MessageNumber> FedTypes::require_message(const Source& source) const {
  const modules::Rollout rollout = rollout_of(source.config->type);
  if (!rollout.old_type) return type_not_loaded(source.config->type);
  SHOAL_TRY(message, source_message(*source.config, *rollout.newest()));
  if (source_message(*source.config, *rollout.old_type)) return message;
  return error(ErrorCode::unavailable,
               "waiting for all entities of type {} to run a version with message '{}'", source.config->type,
               source.config->message);
}

// Returns the partitioners that match the keys in the topics of all the type's sources, with the preferred
// one first.
Result<std::vector<kafka::Partitioner>> FedTypes::choose_partitioners(const Source& source,
                                                                      std::uint32_t shard_count,
                                                                      const ViewOfSharding& sharding) {
  const std::string& type = source.config->type;
  const std::string agreed = agreed_spec(*source.snapshot, sharding, type).partitioner;
  if (!agreed.empty()) return std::vector{kafka::partitioner_of(agreed)};
  const auto suffix = fitting_suffix(source.snapshot->sources, type);
  if (!suffix) return std::vector{kafka::partitioners.front()};
  std::map<std::string, std::uint32_t> topics;
  for (const auto& other : sources_) {
    if (other->config->type != type || fitting_suffix(*other->config) != suffix) continue;
    for (const std::string& topic : other->topics) {
      const auto found_count = ctx_.topics->partition_count(topic, request_timeout);
      if (found_count) topics[topic] = found_count.value();
      if (!found_count && other.get() == &source) return found_count.error();
    }
  }
  SHOAL_TRY(keys, sample_keys(*source.snapshot, type, topics));
  // Another member may have registered the type in the meantime.
  if (const AgreedSpec now = agreed_spec(*source.snapshot, sharding, type); !now.partitioner.empty())
    return std::vector{kafka::partitioner_of(now.partitioner)};
  auto fitting = kafka::fitting_partitioners(keys);
  if (fitting.empty() && source.misplaced_records() != config::MisplacedRecords::hold)
    fitting = {kafka::closest_partitioner(keys)};
  if (fitting.empty()) {
    return error(ErrorCode::refused,
                 "the keys of topic {} match no known partitioner ({}): make all its producers use the same "
                 "one, or set types.{}.partitioner",
                 source.topics.front(), kafka::describe_fits(keys), type);
  }
  if (fitting.size() > 1 && shard_count > 1 && !topics.empty() && source.is_durable()) {
    SHOAL_TRY(logged, ShardCounts(ctx_).logged_shard_count(source));
    if (!logged) return error(ErrorCode::refused, partitioner_demand(type, topics.begin()->first, *suffix));
  }
  for (kafka::Partitioner& one : fitting) one = partitioner_of_ids(one, *suffix);
  // Scattered records would select a partitioner by coincidence.
  if (!why_scattered(*source.snapshot, *source.config, topics, shard_count).empty()) fitting.resize(1);
  if (ctx_.is_in_cluster() && fitting.size() > 1) {
    fitting.resize(1);
    spdlog::warn(
        "type {}: too few keys to detect the producers' partitioner, so the cluster uses {}; if they use "
        "another one, set types.{}.partitioner",
        type, fitting.front().name, type);
  } else if (!keys.empty()) {
    spdlog::info("type {}: detected the partitioner {} ({})", type, names_of(fitting),
                 kafka::describe_fits(keys));
  }
  return fitting;
}

bool FedTypes::is_placement_known(const engine::OpenType& type) const {
  return type.placement->is_settled() || type.durability == config::Durability::none ||
         (!ctx_.lanes->is_opening() && type.sum(&engine::TypeCounters::shards_closed) == 0);
}

// If several partitioners match the keys, the stored entities of a durable type determine the right one. The
// type therefore must not receive messages until all its shards have opened their logs. If that takes longer
// than `timeout`, the caller retries. In a cluster, the partitioner is fixed from the start.
void FedTypes::make_addressable(const std::shared_ptr<const engine::OpenType>& type,
                                std::chrono::milliseconds timeout) {
  if (ctx_.types->find(type->name) != nullptr) return;
  const auto until = Clock::now() + timeout;
  while (!is_placement_known(*type)) {
    if (Clock::now() >= until || alarm_.stops_within(logs_interval)) return;
  }
  ctx_.types->add(type);
}

// Another module's type is skipped once its source is refused, so that one bad topic does not stop all
// modules.
std::string FedTypes::awaited_type(const Source& source) const {
  // A record must not rule out the partitioner of entities that are still being recovered.
  if (!is_placement_known(*source.type)) return source.config->type;
  const auto is_expected = [this](const std::string& type) {
    return std::ranges::any_of(
        sources_, [&type](const auto& other) { return other->config->type == type && !other->is_refused(); });
  };
  std::unique_lock lock(mutex_);
  std::map<std::string, std::string> module_of_type = module_of_type_;
  lock.unlock();
  const std::string own_module = module_of_type[source.config->type];
  for (const auto& [type, module] : module_of_type) {
    if (type == source.config->type || ctx_.types->known(type)) continue;
    if (module == own_module || is_expected(type)) return type;
  }
  if (!ctx_.is_in_cluster()) return "";
  const auto view = ctx_.sharding();
  for (const auto& [number, type] : view->table->types()) {
    const bool runs = std::ranges::any_of(type.homes, [](const auto& home) { return home.owner.exists(); });
    if (runs && !ctx_.types->known(type.spec.name)) return type.spec.name;
  }
  return "";
}

Result<engine::TypeLayout> FedTypes::choose_layout(const Source& source, std::uint32_t shard_count,
                                                   const ViewOfSharding& sharding) {
  SHOAL_TRY(fitting, choose_partitioners(source, shard_count, sharding));
  std::vector<engine::PartitionOf> ways;
  for (const kafka::Partitioner& one : fitting) ways.push_back(one.partition_of);
  // The producers may have changed their partitioner since the stored entities were placed.
  if (const auto suffix = fitting_suffix(source.snapshot->sources, source.config->type);
      suffix && !ctx_.is_in_cluster() && source.type_settings().partitioner == "auto") {
    SHOAL_TRY(logged, ShardCounts(ctx_).logged_shard_count(source));
    for (const kafka::Partitioner& one : kafka::partitioners) {
      const engine::PartitionOf way = partitioner_of_ids(one, *suffix).partition_of;
      if (logged && std::ranges::count(ways, way) == 0) ways.push_back(way);
    }
  }
  if (shard_count == 1) ways.resize(1);
  const detail::ShardFunction function{fitting.front().name, source.type_settings().id_separator};
  return engine::TypeLayout{
      std::make_shared<engine::Placement>(shard_count, ways, engine::IdFormat(function)), function.text()};
}

Result<std::shared_ptr<const engine::OpenType>> FedTypes::require_type(const Source& source,
                                                                       std::uint32_t shard_count) {
  const std::string& name = source.config->type;
  if (auto opened = ctx_.lanes->find_type(name)) {
    if (opened->definition != source.definition()) return type_reopening(name);
    if (!source.is_new_to_journal) return opened;
    SHOAL_TRY(type, require_generation(name));
    SHOAL_TRYV(ctx_.lanes->admit_type(*type, shard_count));
    return opened;
  }
  SHOAL_TRY(layout, choose_layout(source, shard_count, ctx_.sharding));
  SHOAL_TRY(type, require_generation(name));
  SHOAL_TRYV(ctx_.lanes->admit_type(*type, shard_count));
  // With the mutex held, `type_loaded` either changes the type before this, or finds it open.
  const std::lock_guard lock(mutex_);
  const auto found = unopened_.find(name);
  if (found == unopened_.end()) return type_not_loaded(name);
  if (found->second.policy->definition != source.definition()) return type_reopening(name);
  LoadedType loaded = std::move(unopened_.extract(found).mapped());
  return ctx_.lanes->open_type(std::move(loaded.rollout), std::move(layout), *loaded.policy);
}

}  // namespace shoal::sources
