#include "host/features/backup/reshard/layout_choice.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "cluster/sharding/protocol/home.hpp"
#include "host/config/source_keys.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"
#include "host/features/backup/export_files.hpp"
#include "host/features/backup/reshard/record_split.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/kafka/record_scan.hpp"
#include "host/storage/journal.hpp"

namespace shoal::backup {
namespace {

// With so many ids, two partitioners do not agree by chance.
constexpr std::size_t distinct_ids_min = 32;
// A growth of the topic shows in the oldest unread records.
constexpr std::size_t backlog_sample_max = 10'000;
constexpr std::chrono::seconds backlog_timeout{20};

// Compares the ids in a type's logs with the partitioners that may have placed them.
class LayoutChoice {
 public:
  LayoutChoice(const config::Config& config, const config::EntityType& settings,
               const journal::JournalType& type)
      : config_(config), settings_(settings), type_(type) {
    // In a cluster, a source of another member may determine the shard count.
    const bool has_default = !config.cluster.is_on() && !has_source(config, settings.name);
    shard_count_ =
        settings.shards.value_or(has_default ? shards_without_source(config, settings.name) : type.shards);
    changes_ids_ =
        !type.writer.host.empty() &&
        control::type_log(config, settings.name, {}).writer.shard_function != type.writer.shard_function;
    if (settings.has_workers()) return;
    if (settings.partitioner != "auto") {
      fitting_.push_back(layout_with(settings.partitioner, type.shards));
      configured_ = fitting_.front();
    } else if (shard_count_ != type.shards && !changes_ids_) {
      const std::string_view suffix = config::fitting_suffix(config.sources, settings.name).value_or("");
      for (const kafka::Partitioner& one : kafka::partitioners)
        fitting_.push_back(layout_with(std::string(one.name).append(suffix), type.shards));
    }
  }

  bool needs_ids() const { return configured_ || !fitting_.empty(); }

  void add(ShardId shard, std::string_view id) {
    if (configured_ && status_) status_ = check_id(*configured_, id);
    if (ids_.size() < distinct_ids_min) ids_.emplace(id);
    std::erase_if(fitting_, [&](const Layout& layout) { return layout.home(id) != shard; });
  }

  // Returns nullopt if the type keeps its layout.
  Result<std::optional<Layout>> result() const {
    SHOAL_TRYV(status_);
    if (shard_count_ == type_.shards && !changes_ids_ && (!configured_ || !fitting_.empty()))
      return std::optional<Layout>();
    if (settings_.has_workers() || type_.writer.shard_function == "workers") {
      return error(
          ErrorCode::refused,
          "type {0} has workers, which cannot be resharded: use the export's settings, with {1} shards or "
          "workers, or delete its log with 'shoal journal delete {0}' before the export",
          settings_.name, type_.shards);
    }
    const bool is_known =
        fitting_.size() == 1 || (fitting_.size() > 1 && !has_source(config_, settings_.name));
    if (!configured_ && !is_known) {
      return error(
          ErrorCode::refused,
          "type {0} is resharded, but its ids do not show which partitioner to use: add --set "
          "types.{0}.partitioner=NAME, with that of its producers (murmur2 for Java, crc32 for librdkafka)",
          settings_.name);
    }
    Layout layout = layout_with((configured_ ? *configured_ : fitting_.front()).partitioner, shard_count_);
    layout.is_repartitioned = fitting_.empty();
    layout.keeps_function = !fitting_.empty() && !changes_ids_ && ids_.size() == distinct_ids_min;
    for (const config::Source& source : config_.sources) {
      if (source.type == settings_.name) layout.sources.insert(source.name);
    }
    return std::optional(std::move(layout));
  }

 private:
  Layout layout_with(const std::string& partitioner, std::uint32_t shard_count) const {
    const std::string function = config::shard_function_of(config_, settings_.name, partitioner);
    return {settings_.name, partitioner, engine::Placement::of(shard_count, function).value(), type_.shards};
  }

  const config::Config& config_;
  const config::EntityType& settings_;
  const journal::JournalType& type_;
  std::uint32_t shard_count_;
  bool changes_ids_;                  // `id_separator`, `workers` or the partitioner `number` differs
  std::optional<Layout> configured_;  // with the former count; absent for the partitioner `auto`
  std::vector<Layout> fitting_;       // those that would have placed all ids so far where they are
  std::set<std::string> ids_;
  Result<void> status_ = success();
};

// Whether one partitioner, with the topic's present count, has placed all of the oldest unread records.
Result<bool> is_placed_alike(const config::Config& config, const Layout& layout,
                             std::span<const kafka::ScanStart> starts) {
  std::vector<kafka::Partitioner> fitting;
  for (const kafka::Partitioner& one : kafka::partitioners) {
    if (!layout.is_repartitioned || layout.partitioner.starts_with(one.name)) fitting.push_back(one);
  }
  if (fitting.empty()) fitting.push_back(kafka::partitioner_of(layout.partitioner));
  const bool hashes_text = config::suffix_of(layout.partitioner).empty();
  std::vector<std::size_t> seen(starts.size());
  const auto visit = [&](std::size_t partition, const kafka::ScannedRecord& record) {
    const shoal_bytes key =
        hashes_text ? layout.placement->key_of(to_bytes(record.key)) : to_bytes(record.key);
    std::erase_if(fitting, [&](const kafka::Partitioner& one) {
      return !record.key.empty() &&
             one.partition_of(key, static_cast<std::uint32_t>(starts.size())) != partition;
    });
    return ++seen[partition] < backlog_sample_max && !fitting.empty() ? kafka::ScanStep::next
                                                                      : kafka::ScanStep::stop;
  };
  SHOAL_TRYV(kafka::scan_records(config.kafka, "shoal-backup", starts, visit, backlog_timeout));
  return !fitting.empty();
}

}  // namespace

Result<Layouts> choose_layouts(const config::Config& config, const std::filesystem::path& directory,
                               const Manifest& manifest) {
  Layouts layouts;
  std::size_t shards = 0;
  for (const journal::JournalType& type : manifest.types) {
    std::optional<LayoutChoice> choice;
    if (const config::EntityType* settings = type_of_log(config, type.name))
      choice.emplace(config, *settings, type);
    for (const ExportedLog& log : manifest.logs) {
      if (log.type != type.name) continue;
      const std::function add = [&](std::string_view id) { choice->add(log.shard, id); };
      SHOAL_TRYV(read_whole_records(directory, log, [&](const journal::Record& record) -> Result<void> {
        if (choice && choice->needs_ids()) for_each_entity(record.body, add);
        return success();
      }));
    }
    SHOAL_TRY(layout, choice ? choice->result() : std::optional<Layout>());
    if (choice) shards += layout ? layout->shard_count() : type.shards;
    if (layout) layouts.emplace(journal::type_number(type.name), std::move(*layout));
  }
  if (layouts.empty() || shards <= sharding::shards_max) return layouts;
  return error(ErrorCode::refused,
               "the types would have {} shards, but a cluster has at most {}: give type {} fewer", shards,
               sharding::shards_max, layouts.begin()->second.type);
}

Result<void> check_partition_counts(const config::Config& config, const Layout& layout,
                                    const Bookmarks& topics, std::vector<std::string>& warnings) {
  const std::string mark_topic = config.journal.kafka_topic_prefix + log_name_of(config, layout.type);
  const std::uint32_t marks = topics.partition_count(mark_topic);
  if (settings_of(config, layout.type).outputs == "exactly_once" && marks > 0 &&
      marks < layout.shard_count()) {
    return error(
        ErrorCode::refused,
        "topic {} has {} partitions, but the exactly-once output of type {} needs {}: choose another "
        "journal.kafka_topic_prefix",
        mark_topic, marks, layout.type, layout.shard_count());
  }
  for (const config::Source& source : config.sources) {
    if (source.type != layout.type) continue;
    for (const std::string& topic : topics.topics_of(source)) {
      const std::uint32_t count = topics.partition_count(topic);
      if (source.joins_group() ? count == layout.shard_count() : count % layout.shard_count() == 0) continue;
      if (misplaced_records_of(config, source) == config::MisplacedRecords::forward) {
        warnings.push_back(fmt::format(
            "topic {} has {} partitions, so type {} will forward its records, which costs more: to grow the "
            "topic, do that before you reshard",
            topic, count, layout.type));
        continue;
      }
      return error(ErrorCode::refused,
                   "source '{}' does not forward records, and its topic {} has {} partitions: set "
                   "types.{}.shards = {}",
                   source.name, topic, count, layout.type, count);
    }
  }
  return success();
}

// One shard runs all records in the order of their timestamps, and so do shards that merge forwarded ones.
Result<void> check_backlog(const config::Config& config, const Layout& layout, const Bookmarks& topics,
                           std::span<const Bookmark> bookmarks) {
  if (layout.shard_count() == 1 || settings_of(config, layout.type).source_order != "timestamp")
    return success();
  for (const config::Source& source : config.sources) {
    if (source.type != layout.type || !config::why_keys_scatter(config, source).empty()) continue;
    if (engine::are_forwards_merged() &&
        misplaced_records_of(config, source) == config::MisplacedRecords::forward)
      continue;
    for (const std::string& topic : topics.topics_of(source)) {
      std::vector<kafka::ScanStart> starts;
      for (Partition partition{0}; std::cmp_less(partition.value, topics.partition_count(topic));
           ++partition.value) {
        const auto bookmark = std::ranges::find_if(bookmarks, [&](const Bookmark& one) {
          return one.type == log_name_of(config, layout.type) && one.topic == topic &&
                 one.partition == partition && one.offsets_name == source.offsets_name;
        });
        starts.push_back({{topic, partition}, bookmark == bookmarks.end() ? Offset{0} : bookmark->next});
      }
      SHOAL_TRY(is_safe, is_placed_alike(config, layout, starts));
      if (is_safe) continue;
      return error(ErrorCode::refused,
                   "topic {} has unread records that were placed with another partition count or "
                   "partitioner, so newer records of their keys could overtake them in the resharded type "
                   "{}: run the hosts until they have "
                   "read those records, and export again, or add --allow reorder",
                   topic, layout.type);
    }
  }
  return success();
}

}  // namespace shoal::backup
