#pragma once
// OutputWatch checks the topics that the host writes to: that they exist, and that Kafka acknowledges the
// records sent to them. It creates dead-letter topics. Functions without a thread tag are [sources].

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/status.hpp"
#include "host/base/alarm.hpp"
#include "host/sources/lazy_topic.hpp"
#include "host/sources/progress_watch.hpp"
#include "host/sources/retention_watch.hpp"
#include "host/sources/source.hpp"

namespace shoal::sources {

class OutputWatch {
 public:
  OutputWatch(const SourceContext& ctx, const base::Alarm& alarm);

  // Checks every topic to which the source's records may produce output, because a record could not complete
  // if one of them were missing. A missing dead-letter topic is created with `partition_count` partitions,
  // unless it is lazy. It also fails until the sinks' retentions have been read.
  Result<void> require_outputs(const Source& source, std::uint32_t partition_count);
  Result<void> require_sinks();

  // Checks for records that remain unacknowledged, and follows the retention of the sinks' topics.
  void poll();
  // The health check "outputs", as of the last `poll`. [any-thread]
  management::Check check() const;

 private:
  Result<void> create_letter_topic(const std::string& topic, std::uint32_t partition_count) const;
  Result<void> require_sink(const std::string& topic);
  OutputTotals totals_of(std::size_t output) const;

  const SourceContext& ctx_;
  const base::Alarm& alarm_;
  const std::chrono::milliseconds timeout_;
  std::vector<ProgressWatch> watches_;  // one for each output topic
  std::map<engine::OutputIndex, LazyTopic> lazy_topics_;
  std::set<std::string> requested_sinks_;
  RetentionWatch retentions_{ctx_, alarm_};
  mutable std::mutex mutex_;  // guards `reason_`
  std::string reason_;
};

}  // namespace shoal::sources
