#include "host/features/backup/bookmarks.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "host/config/topic_pattern.hpp"
#include "host/config/type_settings.hpp"
#include "host/kafka/record_scan.hpp"
#include "host/sources/commit_note.hpp"
#include "journal/crc32c.hpp"

namespace shoal::backup {
namespace {

constexpr const char* bookmarks_client_id = "shoal-backup";
constexpr std::chrono::seconds bookmark_timeout{20};
// The offsets before a bookmark may be those of transaction markers or aborted records.
constexpr std::int64_t anchor_search_offsets = 64;

// The fingerprint that a shard's log has of a record (engine::record_crc).
engine::RecordMark fingerprint(const kafka::ScannedRecord& record) {
  return {record.offset, record.timestamp_ms, journal::crc32c(record.value, journal::crc32c(record.key))};
}

}  // namespace

Bookmarks::Bookmarks(const config::Config& config, std::unique_ptr<kafka::TopicClient> client)
    : config_(config), client_(std::move(client)) {}

Result<std::unique_ptr<Bookmarks>> Bookmarks::open(const config::Config& config) {
  SHOAL_TRY(client, kafka::TopicClient::create(config.kafka, bookmarks_client_id));
  std::unique_ptr<Bookmarks> bookmarks(new Bookmarks(config, std::move(client)));
  SHOAL_TRYV(bookmarks->list_topics());
  bookmarks->cluster_id_ = bookmarks->client_->cluster_id(bookmark_timeout);
  return bookmarks;
}

Result<void> Bookmarks::list_topics() {
  SHOAL_TRY(topics, client_->topics(bookmark_timeout));
  topics_ = std::move(topics);
  return success();
}

bool Bookmarks::exists(const Bookmark& bookmark) const {
  const auto topic = topics_.find(bookmark.topic);
  return topic != topics_.end() && std::cmp_less(bookmark.partition.value, topic->second);
}

std::vector<std::string> Bookmarks::topics_of(const config::Source& source) const {
  std::vector<std::string> names;
  for (const auto& topic : topics_) {
    if (config::selects_topic(source.topics, topic.first)) names.push_back(topic.first);
  }
  return names;
}

Result<std::vector<Bookmark>> Bookmarks::of_groups() {
  SHOAL_TRYV(list_topics());
  std::vector<Bookmark> bookmarks;
  for (const config::Source& source : config_.sources) {
    if (source.offsets != config::OffsetStorage::group ||
        durability_of(config_, source.type) != config::Durability::none)
      continue;
    kafka::StartQuestion question{source.group, {}, source.start, source.start_time_ms};
    for (const std::string& topic : topics_of(source)) {
      for (std::uint32_t partition = 0; partition < topics_.at(topic); ++partition) {
        if (source.partitions.empty() || std::ranges::count(source.partitions, partition) > 0)
          question.partitions.push_back({topic, Partition{static_cast<std::int32_t>(partition)}});
      }
    }
    if (question.partitions.empty()) continue;
    SHOAL_TRY(starts, client_->start_offsets(question, bookmark_timeout));
    for (std::size_t i = 0; i < starts.size(); ++i) {
      const auto& [topic, partition] = question.partitions[i];
      bookmarks.push_back(
          {source.type, topic, partition, std::nullopt, starts[i].committed.value_or(starts[i].start)});
      bookmarks.back().offsets_name = source.offsets_name;
    }
  }
  return bookmarks;
}

// A log identifies a topic by the CRC of its name. Its other positions count reliable tells.
Result<std::vector<Bookmark>> Bookmarks::of_logs(std::span<const ShardPositions> shards) {
  SHOAL_TRYV(list_topics());
  std::map<std::uint32_t, std::pair<std::string, std::string>> names;  // the topic and the offsets_name
  for (const auto& [name, count] : topics_) {
    names.try_emplace(journal::source_number(name, ""), name, "");
    for (const config::Source& source : config_.sources)
      names.try_emplace(journal::source_number(name, source.offsets_name), name, source.offsets_name);
  }
  std::vector<Bookmark> bookmarks;
  for (const ShardPositions& shard : shards) {
    for (const engine::SourcePositions::Position& position : shard.positions) {
      const auto topic = names.find(position.source);
      if (topic == names.end() || position.partition.value < 0 ||
          position.partition == engine::placeholder_partition)
        continue;
      const engine::RecordMark anchor =
          position.last.offset < position.low ? position.last : engine::RecordMark{};
      bookmarks.push_back({shard.type, topic->second.first, position.partition, shard.shard, position.low,
                           anchor, position.above.size(), topic->second.second});
    }
  }
  return bookmarks;
}

Result<void> Bookmarks::add_anchors(std::span<Bookmark> bookmarks) {
  std::vector<Bookmark*> lacking;
  std::vector<kafka::ScanStart> starts;
  for (Bookmark& bookmark : bookmarks) {
    if (bookmark.anchor.offset.value >= 0 || bookmark.next.value == 0 || !exists(bookmark)) continue;
    lacking.push_back(&bookmark);
    starts.push_back({{bookmark.topic, bookmark.partition},
                      Offset{std::max<std::int64_t>(bookmark.next.value - anchor_search_offsets, 0)}});
  }
  const auto visit = [&lacking](std::size_t index, const kafka::ScannedRecord& record) {
    Bookmark& bookmark = *lacking[index];
    if (record.offset < bookmark.next || bookmark.anchor.offset.value < 0)
      bookmark.anchor = fingerprint(record);
    return record.offset.value + 1 < bookmark.next.value ? kafka::ScanStep::next : kafka::ScanStep::stop;
  };
  return kafka::scan_records(config_.kafka, bookmarks_client_id, starts, visit, bookmark_timeout);
}

Result<bool> Bookmarks::have_other_offsets(std::span<const Bookmark> bookmarks) {
  std::vector<const Bookmark*> anchored;
  std::vector<kafka::TopicPartition> partitions;
  std::vector<kafka::ScanStart> starts;
  for (const Bookmark& bookmark : bookmarks) {
    if (bookmark.anchor.offset.value < 0 || !exists(bookmark)) continue;
    anchored.push_back(&bookmark);
    partitions.push_back({bookmark.topic, bookmark.partition});
    starts.push_back({partitions.back(), bookmark.anchor.offset});
  }
  if (anchored.empty()) return false;
  SHOAL_TRY(ends, client_->ends(partitions, bookmark_timeout));
  for (std::size_t i = 0; i < ends.size(); ++i) {
    if (ends[i] < anchored[i]->next) return true;
  }
  bool differs = false;
  const auto visit = [&](std::size_t index, const kafka::ScannedRecord& record) {
    const engine::RecordMark& anchor = anchored[index]->anchor;
    differs = differs || (record.offset == anchor.offset && fingerprint(record) != anchor);
    return kafka::ScanStep::stop;
  };
  SHOAL_TRYV(kafka::scan_records(config_.kafka, bookmarks_client_id, starts, visit, bookmark_timeout));
  return differs;
}

// Kafka returns the first record whose timestamp is at least the anchor's. That record is not after the
// anchor, even if timestamps are out of order, and neither is the first record that equals the anchor.
Result<std::vector<std::optional<Offset>>> Bookmarks::locate(std::span<const Bookmark> bookmarks) {
  std::vector<std::optional<Offset>> found(bookmarks.size());
  std::vector<std::size_t> searched;
  std::vector<kafka::ScanStart> starts;
  for (std::size_t i = 0; i < bookmarks.size(); ++i) {
    const Bookmark& bookmark = bookmarks[i];
    if (bookmark.next.value == 0) {
      SHOAL_TRY(first, earliest(bookmark));
      if (exists(bookmark)) found[i] = first;
    } else if (exists(bookmark) && bookmark.anchor.timestamp_ms >= 0) {
      const kafka::PartitionTime time{bookmark.partition, bookmark.anchor.timestamp_ms};
      SHOAL_TRY(since, client_->first_since(bookmark.topic, {&time, 1}, bookmark_timeout));
      if (!since.front()) continue;
      searched.push_back(i);
      starts.push_back({{bookmark.topic, bookmark.partition}, *since.front()});
    }
  }
  const auto visit = [&](std::size_t index, const kafka::ScannedRecord& record) {
    const Bookmark& bookmark = bookmarks[searched[index]];
    if (record.timestamp_ms != bookmark.anchor.timestamp_ms || fingerprint(record).crc != bookmark.anchor.crc)
      return kafka::ScanStep::next;
    found[searched[index]] = Offset{record.offset.value + (bookmark.anchor.offset < bookmark.next ? 1 : 0)};
    return kafka::ScanStep::stop;
  };
  SHOAL_TRYV(kafka::scan_records(config_.kafka, bookmarks_client_id, starts, visit, bookmark_timeout));
  return found;
}

Result<Offset> Bookmarks::earliest(const Bookmark& bookmark) {
  if (!exists(bookmark)) return Offset{0};
  SHOAL_TRY(marks, client_->watermarks(bookmark.topic, bookmark.partition, bookmark_timeout));
  return marks.low;
}

// The note tells the hosts that the offsets are Shoal's own, and that their writer no longer runs.
Result<void> Bookmarks::commit(std::span<const Bookmark> bookmarks) {
  const std::string note = sources::text_of({1, 0, "import", "import", true});
  for (const config::Source& source : config_.sources) {
    if (source.offsets != config::OffsetStorage::group) continue;
    const std::vector<std::string> topics = topics_of(source);
    std::vector<kafka::TopicPartition> partitions;
    std::vector<Offset> offsets;
    for (const Bookmark& bookmark : bookmarks) {
      if (bookmark.type != log_name_of(config_, source.type) || !exists(bookmark) ||
          bookmark.offsets_name != source.offsets_name || !std::ranges::binary_search(topics, bookmark.topic))
        continue;
      partitions.push_back({bookmark.topic, bookmark.partition});
      offsets.push_back(bookmark.next);
    }
    if (!partitions.empty())
      SHOAL_TRYV(client_->commit(source.group, partitions, offsets, note, bookmark_timeout));
  }
  return success();
}

}  // namespace shoal::backup
