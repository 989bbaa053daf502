#pragma once
// LetterTopics reads the dead-letter topics for one request, with the isolation level read_committed.
//
// It also reads and writes the settled topic. That topic lists the replayed and discarded letters that no
// durable shard remembers: those for a non-durable or removed type, and those that name no receiver. A
// record's value is a text of LetterRanges. Its key is a Unix time in milliseconds, and the record does not
// apply to younger letters, because a topic that is recreated reuses its offsets.
//
// The functions block. They fail with `unreachable` if Kafka does not answer, and with `refused` for a
// missing ACL. Only one thread may use an object.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/features/dead_letters/letter_places.hpp"
#include "host/kafka/record_scan.hpp"
#include "host/kafka/topics.hpp"

namespace shoal::control {

// This is less than the time that a stopping host grants its threads.
inline constexpr std::chrono::seconds letter_kafka_timeout{4};

class LetterTopics {
 public:
  enum class Marked : std::uint8_t { no, yes };  // whether the settled topic lists a record
  using RecordVisitor = std::function<bool(LetterPlace, kafka::RecordCopy, Marked)>;

  explicit LetterTopics(const config::Config& config);

  // Returns the partitions that have records, up to their last stable offsets. A topic that does
  // not exist has none.
  Result<LetterRanges> extent(const std::string& topic);
  // Advances each range past what was read, which is at most 250,000 records or 128 MiB in all.
  Result<void> read(LetterRanges& ranges, const LetterVisitor& visit);
  // Like `read`, but also passes on the records that the settled topic lists.
  Result<void> read_all(LetterRanges& ranges, const RecordVisitor& visit);

  // See TopicClient::retention. If it cannot be read, the result is Kafka's default.
  Result<std::optional<std::chrono::milliseconds>> retention(const std::string& topic);
  // These two work on any topic. One that does not exist has no partitions.
  Result<std::uint32_t> partition_count(const std::string& topic);
  Result<void> scan(std::span<const kafka::ScanStart> starts, const kafka::ScanVisitor& visit) const;

  // Creates the settled topic, unless it exists.
  Result<void> prepare_marks();
  // Adds the places to the settled topic, and waits for Kafka's acknowledgement. `newest_ms` is not less than
  // any of their records' timestamps.
  Result<void> mark_settled(std::vector<LetterPlace> places, std::int64_t newest_ms);

 private:
  struct Mark {
    std::int64_t begin = 0;
    std::int64_t end = 0;
    std::int64_t newest_ms = 0;
  };
  using Marks = std::vector<Mark>;

  // Returns the marks that overlap each range, by descending `begin`.
  Result<std::vector<Marks>> read_marks(const LetterRanges& ranges);
  // Requires: the offsets ascend from call to call, because marks that lie behind are removed.
  static bool is_marked(Marks& marks, Offset offset, std::int64_t timestamp_ms);

  config::Kafka kafka_;
  const std::string client_id_;
  const std::string settled_topic_;
  const std::uint32_t replication_factor_;
  std::unique_ptr<kafka::TopicClient> client_;  // created on first use
  std::map<std::string, std::uint32_t> partition_counts_;
};

}  // namespace shoal::control
