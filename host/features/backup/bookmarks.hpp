#pragma once
// Bookmarks is the part of an export or import that concerns the source topics. It finds out where each type
// resumes in each partition, and finds the same places in another Kafka cluster. The calls block, and the
// class is not thread-safe.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/features/backup/export_writer.hpp"
#include "host/features/backup/manifest.hpp"
#include "host/kafka/topics.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

class Bookmarks {
 public:
  // Contacts the configuration's Kafka cluster. `config` must outlive the result.
  static Result<std::unique_ptr<Bookmarks>> open(const config::Config& config);

  const std::string& cluster_id() const { return cluster_id_; }
  // Returns the source's topics that exist, sorted.
  std::vector<std::string> topics_of(const config::Source& source) const;
  // Returns 0 if the topic does not exist.
  std::uint32_t partition_count(const std::string& topic) const {
    return topics_.contains(topic) ? topics_.at(topic) : 0;
  }

  // Returns the committed offsets of the sources of non-durable types. Call it before the cut: whatever those
  // records have told durable entities is then in the export.
  Result<std::vector<Bookmark>> of_groups();
  // Returns the positions in the shards' logs that refer to topics.
  Result<std::vector<Bookmark>> of_logs(std::span<const ShardPositions> shards);
  // Reads the anchors that the bookmarks lack from their topics.
  Result<void> add_anchors(std::span<Bookmark> bookmarks);

  // Whether a partition ends before its bookmark, or has another record at the offset of its anchor.
  Result<bool> have_other_offsets(std::span<const Bookmark> bookmarks);
  // Searches copies of the topics for the anchors. Returns each bookmark's offset in its copy, or nullopt if
  // the anchor is not there.
  Result<std::vector<std::optional<Offset>>> locate(std::span<const Bookmark> bookmarks);
  // Returns the earliest offset of the bookmark's partition, or 0 if the partition does not exist.
  Result<Offset> earliest(const Bookmark& bookmark);
  // Commits `next` to the consumer group of each bookmark's source, if that exists and uses a group.
  Result<void> commit(std::span<const Bookmark> bookmarks);

 private:
  Bookmarks(const config::Config& config, std::unique_ptr<kafka::TopicClient> client);
  Result<void> list_topics();
  bool exists(const Bookmark& bookmark) const;

  const config::Config& config_;
  const std::unique_ptr<kafka::TopicClient> client_;
  std::string cluster_id_;
  std::map<std::string, std::uint32_t> topics_;  // with their partition counts
};

}  // namespace shoal::backup
