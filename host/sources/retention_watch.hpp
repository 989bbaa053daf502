#pragma once
// RetentionWatch keeps each sink's engine::TopicRetention up to date. It reads the topic's retention, and
// which partitions have recent records: once a minute, and at every poll while an emit is held. [sources]

#include <chrono>
#include <map>
#include <memory>
#include <string>

#include "host/base/alarm.hpp"
#include "host/engine/turns/topic_retention.hpp"
#include "host/sources/source_context.hpp"

namespace shoal::sources {

class RetentionWatch {
 public:
  RetentionWatch(const SourceContext& ctx, const base::Alarm& alarm) : ctx_(ctx), alarm_(alarm) {}

  // Fails if a topic that is due cannot be read. It then stays due, unless it has been read before.
  Result<void> poll(std::chrono::steady_clock::time_point now);

 private:
  Result<void> read(const std::string& topic, engine::TopicRetention& known) const;

  const SourceContext& ctx_;
  const base::Alarm& alarm_;
  // Has only the topics that have been read.
  std::map<std::shared_ptr<engine::TopicRetention>, std::chrono::steady_clock::time_point> due_;
};

}  // namespace shoal::sources
