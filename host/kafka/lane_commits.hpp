#pragma once
// LaneCommits tracks the single offset commit that the Kafka consumer of a lane may have in flight. Only this
// folder uses the class. [lane]

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/kafka/handles.hpp"
#include "host/kafka/partition_reader.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Adds an offset to the list for librdkafka's commit, with `note` as its metadata.
void add_offset(rd_kafka_topic_partition_list_t& list, const std::string& topic, Partition partition,
                Offset next, std::string_view note);
// Returns the result of a commit for one partition. `offsets` may be null, or have more specific errors than
// `code`.
rd_kafka_resp_err_t commit_error(rd_kafka_resp_err_t code, const rd_kafka_topic_partition_list_t* offsets,
                                 const std::string& topic, Partition partition);
Error commit_failure(rd_kafka_resp_err_t code, const std::string& topic, Partition partition, Offset next);

// The offset to commit for one partition. `slot` is the partition's index in the consumer.
struct SlotCommit {
  PartitionSlot slot;
  std::uint64_t use = 0;  // detects that the slot was given to another assignment before the commit ended
  std::string topic;
  Partition partition;
  Offset next;
};

class LaneCommits {
 public:
  explicit LaneCommits(std::string group) : group_(std::move(group)) {}

  bool in_flight() const { return !commits_.empty(); }

  // Builds the list for librdkafka's commit, with `note` as each offset's metadata. Requires: no commit is in
  // flight.
  PartitionListHandle begin(std::vector<SlotCommit> commits, std::string_view note);

  // Ends the commit, and returns an event for each partition that is still assigned. `offsets` may have more
  // specific errors than `code`.
  std::vector<ConsumerEvent> end(rd_kafka_resp_err_t code, const rd_kafka_topic_partition_list_t* offsets,
                                 const std::function<bool(const SlotCommit&)>& is_in_use);

  // The error of the last completed commit.
  const std::optional<Error>& error() const { return error_; }
  // True if the last commit failed because its metadata exceeds the broker's offset.metadata.max.bytes.
  bool is_note_refused() const { return is_note_refused_; }

 private:
  Error failure(const SlotCommit& commit, rd_kafka_resp_err_t code) const;

  std::string group_;
  std::vector<SlotCommit> commits_;
  std::optional<Error> error_;
  bool is_note_refused_ = false;
};

}  // namespace shoal::kafka
