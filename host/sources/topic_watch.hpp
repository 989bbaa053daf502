#pragma once
// TopicWatch monitors the topics of an open source, for the partitions that this host reads. It holds
// (suspends) the source if a topic is deleted, recreated or truncated. If Kafka has deleted a partition's
// next offset, the source's `lost_records` setting decides whether the partition is paused. No Kafka record
// is ever skipped silently. [sources]

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/sources/shard_counts.hpp"
#include "host/sources/source.hpp"
#include "host/sources/topic_finder.hpp"

namespace shoal::sources {

class TopicWatch {
 public:
  TopicWatch(const SourceContext& ctx, TopicFinder& finder, const ShardCounts& shards)
      : ctx_(ctx), finder_(finder), shards_(shards) {}

  // Checks the topics, and holds or resumes the source. Returns their partition counts if the source was
  // running and still is.
  std::optional<PartitionCounts> watch(Source& source);

 private:
  enum class Same { yes, no, unanswered };
  struct LogFinding {
    LogAnswer answer = LogAnswer::unknown;
    Offset first;  // the offset that the broker returned
  };

  std::string why_hold(const Source& source, const Result<PartitionCounts>& counts_now) const;
  bool check_topics(Source& source);
  Same is_same(Source& source, const std::string& topic);
  std::optional<std::vector<LogFinding>> ask(const Source& source, const std::string& topic,
                                             std::vector<LogIdentity>& logs) const;
  bool check_not_truncated(Source& source, const std::string& topic);
  void hold_recreated_topic(Source& source, const std::string& topic);
  void hold_truncated_topic(Source& source, const std::string& topic, std::map<std::size_t, Offset> lost);
  std::optional<Offset> first_new(const std::string& topic, Partition partition, std::int64_t last_ms,
                                  Offset next) const;
  void advise_on_truncation(Source& source) const;
  std::optional<std::map<std::size_t, Offset>> ends_of_processed(const Source& source) const;
  void answer_questions(Source& source);
  static bool was_read(const Source& source, const std::string& topic);
  bool answer(Source& source, const engine::PartitionEvent& question);
  void hold_validated(Source& source, std::size_t index, Offset first);

  const SourceContext& ctx_;
  TopicFinder& finder_;
  const ShardCounts& shards_;
};

}  // namespace shoal::sources
