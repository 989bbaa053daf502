// The part of SourceController that opens the type that a source feeds. The type gets one shard per
// partition, and each entity id maps to the shard of the partition that the producers choose for that key.
#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include "host/config/type_settings.hpp"
#include "host/kafka/newest_keys.hpp"
#include "host/sources/source_controller.hpp"
#include "host/sources/source_message.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::sources {

namespace {

using namespace std::chrono_literals;

constexpr auto logs_interval = 5ms;

std::string names_of(const std::vector<kafka::Partitioner>& partitioners) {
  std::string names;
  for (const kafka::Partitioner& one : partitioners)
    names.append(names.empty() ? "" : " or ").append(one.name);
  return names;
}

}  // namespace

std::shared_ptr<const lanes::OpenType> SourceController::type_loaded(const std::string& name,
                                                                     modules::Rollout rollout) {
  std::unique_lock lock(mutex_);
  module_of_type_.erase(name);
  if (rollout.newest() != nullptr) module_of_type_.emplace(name, rollout.newest()->module_id);
  if (!has_source(*options_.config, name)) return nullptr;
  if (const auto opened = opened_.find(name); opened != opened_.end()) return opened->second;
  unopened_.erase(name);
  if (rollout.newest() != nullptr) unopened_.emplace(name, std::move(rollout));
  lock.unlock();
  check_soon();
  return nullptr;
}

// Returns the type's newest generation, or null if the type is not loaded or has been withdrawn.
// Requires: the mutex is locked.
std::shared_ptr<const modules::EntityType> SourceController::generation_of(const std::string& type) const {
  const auto newest = [](const modules::Rollout& rollout) {
    return rollout.new_type ? rollout.new_type : rollout.old_type;
  };
  if (const auto unopened = unopened_.find(type); unopened != unopened_.end())
    return newest(unopened->second);
  const auto opened = opened_.find(type);
  if (opened == opened_.end() || options_.lanes->is_withdrawn(*opened->second)) return nullptr;
  return newest(*opened->second->rollout->current());
}

Result<std::shared_ptr<const modules::EntityType>> SourceController::require_generation(
    const std::string& type) const {
  const std::lock_guard lock(mutex_);
  if (auto generation = generation_of(type)) return generation;
  return type_not_loaded(type);
}

// Returns the partitioners that match the keys in the topics of all the type's sources, with the preferred
// one first.
Result<std::vector<kafka::Partitioner>> SourceController::choose_partitioners(const Source& source) {
  const std::string& type = source.config->type;
  const std::string agreed = agreed_spec(*options_.config, options_.sharding, type).partitioner;
  if (!agreed.empty()) return std::vector{kafka::partitioner_of(agreed)};
  std::map<std::string, std::uint32_t> topics;
  for (const auto& other : sources_) {
    if (other->config->type != type) continue;
    for (const std::string& topic : other->topics) {
      const auto found_count = options_.topics->partition_count(topic, request_timeout);
      if (found_count) topics[topic] = found_count.value();
      if (!found_count && other.get() == &source) return found_count.error();
    }
  }
  const std::string client_id = "shoal-" + options_.config->node.name + "-keys";
  SHOAL_TRY(keys, kafka::newest_keys(options_.config->kafka, client_id, topics, request_timeout));
  // Another member may have registered the type in the meantime.
  if (const AgreedSpec now = agreed_spec(*options_.config, options_.sharding, type); !now.partitioner.empty())
    return std::vector{kafka::partitioner_of(now.partitioner)};
  const detail::ShardFunction function{{}, settings_of(*options_.config, type).id_separator};
  for (kafka::PlacedKey& placed : keys) placed.key.resize(function.key_of(placed.key).size());
  auto fitting = kafka::fitting_partitioners(keys);
  if (fitting.empty() && source.config->misplaced_records == "refuse")
    fitting = {kafka::closest_partitioner(keys)};
  if (fitting.empty()) {
    return error(ErrorCode::refused,
                 "the keys of topic {} match no known partitioner ({}): make all its producers use the same "
                 "one, or set types.{}.partitioner",
                 source.topics.front(), kafka::describe_fits(keys), type);
  }
  if (is_in_cluster() && fitting.size() > 1) {
    fitting.resize(1);
    spdlog::info(
        "type {}: too few keys to detect the producers' partitioner, so the cluster uses {}; if they use "
        "another one, set types.{}.partitioner",
        type, fitting.front().name, type);
  } else if (!keys.empty()) {
    spdlog::info("type {}: detected the partitioner {} ({})", type, names_of(fitting),
                 kafka::describe_fits(keys));
  }
  return fitting;
}

bool SourceController::is_placement_known(const lanes::OpenType& type) const {
  return type.placement->is_settled() || durability_of(*options_.config, type.name) == "none" ||
         (!options_.lanes->is_opening() && type.sum(&lanes::TypeCounters::shards_closed) == 0);
}

// If several partitioners match the keys, the stored entities of a durable type determine the right one. The
// type therefore must not receive messages until all its shards have opened their logs. If that takes longer
// than `timeout`, `watch` retries. In a cluster, the partitioner is fixed from the start.
void SourceController::make_addressable(const std::shared_ptr<const lanes::OpenType>& type,
                                        std::chrono::milliseconds timeout) {
  if (options_.types->find(type->name) != nullptr) return;
  const auto until = Clock::now() + timeout;
  {
    std::unique_lock lock(mutex_);
    while (!is_placement_known(*type) && Clock::now() < until && !stopping_)
      changed_.wait_for(lock, logs_interval, [this] { return stopping_; });
  }
  if (is_placement_known(*type)) options_.types->add(type);
}

// Returns a type that the source's entities may address but that is not open yet, or an empty string. Another
// module's type is skipped once its source is refused, so that one bad topic does not stop all modules.
std::string SourceController::awaited_type(const Source& source) const {
  const auto is_expected = [this](const std::string& type) {
    return std::ranges::any_of(
        sources_, [&type](const auto& other) { return other->config->type == type && !other->is_refused; });
  };
  std::unique_lock lock(mutex_);
  std::map<std::string, std::string> module_of_type = module_of_type_;
  lock.unlock();
  const std::string own_module = module_of_type[source.config->type];
  for (const auto& [type, module] : module_of_type) {
    if (type == source.config->type || options_.types->known(type)) continue;
    if (module == own_module || is_expected(type)) return type;
  }
  if (!is_in_cluster()) return "";
  const auto view = options_.sharding();
  for (const auto& [number, type] : view->table->types()) {
    const bool runs = std::ranges::any_of(type.homes, [](const auto& home) { return home.owner.exists(); });
    if (runs && !options_.types->known(type.spec.name)) return type.spec.name;
  }
  return "";
}

// A source is paused until the types that it may address are open, because a turn that sends to an unopened
// type fails.
void SourceController::start_reading(Source& source) {
  if (source.awaited_type.empty()) return;
  std::string awaited = awaited_type(source);
  if (awaited.empty() && source.state == State::running) options_.lanes->resume_source(source.index);
  const std::lock_guard lock(mutex_);
  source.awaited_type = std::move(awaited);
}

Result<std::shared_ptr<const lanes::OpenType>> SourceController::require_type(const Source& source,
                                                                              std::uint32_t shard_count) {
  const std::string& name = source.config->type;
  if (const auto opened = opened_.find(name); opened != opened_.end()) return opened->second;
  SHOAL_TRY(fitting, choose_partitioners(source));
  std::vector<lanes::PartitionOf> ways;
  for (const kafka::Partitioner& one : fitting) ways.push_back(one.partition_of);
  if (shard_count == 1) ways.resize(1);
  SHOAL_TRY(type, require_generation(name));
  SHOAL_TRYV(options_.lanes->admit_type(*type, shard_count));
  const detail::ShardFunction function{fitting.front().name,
                                       settings_of(*options_.config, name).id_separator};
  // With the mutex held, `type_loaded` either changes the rollout before this, or finds the type open.
  const std::lock_guard lock(mutex_);
  auto rollout = unopened_.extract(name);
  if (rollout.empty()) return type_not_loaded(name);
  return opened_[name] = options_.lanes->open_type(
             std::move(rollout.mapped()),
             std::make_shared<lanes::Placement>(shard_count, ways, lanes::IdFormat(function)),
             function.text());
}

// Returns the shard count if it is already fixed by this host, the cluster or the journal. Returns nullopt if
// the topics determine it.
Result<std::optional<std::uint32_t>> SourceController::fixed_shard_count(const std::string& type) {
  if (const auto workers = settings_of(*options_.config, type).workers) return workers;
  if (const auto opened = opened_.find(type); opened != opened_.end())
    return std::optional(opened->second->shard_count);
  if (is_in_cluster()) {
    if (const auto agreed = agreed_spec(*options_.config, options_.sharding, type).shard_count) return agreed;
  }
  if (durability_of(*options_.config, type) == "none") return std::optional<std::uint32_t>();
  if (options_.journal_shards) return options_.journal_shards(type);
  const auto found_count =
      options_.topics->partition_count(options_.config->journal.kafka_topic_prefix + type, request_timeout);
  if (found_count) return std::optional(found_count.value());
  if (found_count.error().code == ErrorCode::not_found) return std::optional<std::uint32_t>();
  return found_count.error();
}

// Returns an empty string unless the source feeds workers, and the topic does not have one partition for
// each.
std::string SourceController::why_not_for_workers(const Source& source, const std::string& topic,
                                                  std::uint32_t partition_count) const {
  const auto workers = settings_of(*options_.config, source.config->type).workers;
  if (!workers || partition_count == *workers) return "";
  return fmt::format(
      "topic {0} has {1} partitions, but types.{2}.workers is {3}: use a topic with {3} partitions, or "
      "change that key",
      topic, partition_count, source.config->type, *workers);
}

// A topic may have more partitions than a durable type has shards, if partitions were added after the type
// was created.
Result<std::uint32_t> SourceController::shards_for(const Source& source, const PartitionCounts& counts) {
  const std::string& type = source.config->type;
  const std::string& first = source.topics.front();
  SHOAL_TRY(fixed, fixed_shard_count(type));
  const std::uint32_t shard_count = fixed.value_or(counts.at(first));
  for (const auto& [topic, count] : counts) {
    if (std::string why = why_not_for_workers(source, topic, count); !why.empty())
      return error(ErrorCode::refused, std::move(why));
    if (fixed ? takes(*source.config, count, shard_count) : count == shard_count) continue;
    const std::string has = fmt::format("topic {} has {} partitions, but ", topic, count);
    const std::string others = fmt::format(" has {}", shard_count);
    if (!fixed) {
      return error(ErrorCode::refused,
                   "{}topic {}{}: all topics of a source must have the same number of partitions", has, first,
                   others);
    }
    std::string text = fmt::format(
        "{}type {}{} shards: recreate the topic with that many partitions, or feed it into another type", has,
        type, others);
    if (is_in_cluster() && durability_of(*options_.config, type) == "none") {
      text += fmt::format(
          ", or configure source {} on all members: the type adopts the topic's partition count once no "
          "member runs it with a different one",
          source.config->name);
    }
    return error(ErrorCode::refused, text);
  }
  const std::optional<std::uint32_t> configured = settings_of(*options_.config, type).shards;
  if (configured && *configured != shard_count) {
    return error(ErrorCode::bad_config,
                 "types.{}.shards is {}, but the type's topics or its journal have {}: remove the key", type,
                 *configured, shard_count);
  }
  return shard_count;
}

}  // namespace shoal::sources
