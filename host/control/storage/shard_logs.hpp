#pragma once
// ShardLogs: the logs of a host's durable shards, one of each lane in one directory. [control]

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "host/config/config.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "journal/file/identity.hpp"
#include "journal/file/posix_storage.hpp"
#include "journal/writer.hpp"

namespace shoal::control {

class ShardLogs {
 public:
  // `owner` is drawn anew at each start of the host.
  ShardLogs(std::filesystem::path directory, std::uint64_t owner)
      : directory_(std::move(directory)), owner_(owner) {}

  // Gives a lane its logs. Requires: the lane has not been started; this outlives it.
  Result<void> give(lanes::Lane& lane);
  // A log for `host_sharding::CoordinatorLog`; its data file is made now. This outlives it. `wake` is called
  // by the log's thread until the log has gone.
  Result<std::unique_ptr<journal::LaneLog>> coordinator_log(std::function<void()> wake);
  // Requires: a lane has its logs.
  Result<std::optional<journal::JournalId>> identity() const { return journal::read_identity(*storage_); }
  // How many shards the journal has of it; none: it does not know the type. Requires: a lane has its logs.
  // [any-thread]
  Result<std::optional<std::uint32_t>> shard_count(const std::string& type) const {
    return journal::read_shard_count(*storage_, type);
  }
  // refused: the journal has another number of shards of it, or is another service's. Requires: a lane has
  // its logs. [control]
  Result<void> open_type(const std::string& type, std::uint32_t shards, journal::Writer writer,
                         journal::OtherTopics answer) const;

 private:
  Result<std::unique_ptr<journal::LaneLog>> start_log(std::uint64_t segment_bytes,
                                                      std::function<void()> wake);

  std::filesystem::path directory_;
  std::uint64_t owner_;
  std::unique_ptr<journal::PosixStorage> storage_;
};

// The answer of types.NAME.renamed_topics.
journal::OtherTopics other_topics(const config::Config& config, std::string_view type);

// Finds the errors of `open_type`; nothing is written, and the journal may be another host's, or not be
// there. Without `shards` the type's topics have the number.
Result<void> check_journal(const std::filesystem::path& directory, const std::string& type,
                           std::optional<std::uint32_t> shards, const journal::Writer& writer,
                           journal::OtherTopics answer);

// Empty where every durable shard has its log and may write to it, and Kafka takes what it emits. `topics` is
// what is wrong with the topics of logs in Kafka, none where they are files. So many shards as are `coming`
// from other members need not have their logs yet. Any thread.
std::string journal_issue(const lanes::LaneGroup& lanes, const std::optional<std::string>& topics,
                          std::uint64_t coming);

}  // namespace shoal::control
