#include "host/sources/retention_watch.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "host/process/clock.hpp"

namespace shoal::sources {

namespace {

constexpr std::chrono::milliseconds read_interval = std::chrono::minutes(1);

}  // namespace

Result<void> RetentionWatch::poll(std::chrono::steady_clock::time_point now) {
  std::erase_if(due_, [](const auto& entry) { return entry.first.use_count() == 1; });
  const auto outputs = ctx_.outputs->get();
  Result<void> all = success();
  for (const engine::OutputIndex sink : outputs->names.sinks()) {
    const auto& known = outputs->names.timing(sink).retention;
    if (!known || alarm_.is_stopping()) continue;
    const auto due = due_.find(known);
    if (due != due_.end() && now < due->second && !known->take_hold()) continue;
    const Result<void> done = read(outputs->topics[sink], *known);
    if (done || due != due_.end()) due_[known] = now + read_interval;
    if (done) continue;
    all = error(done.error().code, "sink {}: {}", outputs->names[sink], done.error().message);
    if (done.error().code == ErrorCode::unreachable) break;
  }
  return all;
}

Result<void> RetentionWatch::read(const std::string& topic, engine::TopicRetention& known) const {
  SHOAL_TRY(count, ctx_.topics->partition_count(topic, request_timeout));
  const auto found = ctx_.topics->retention(topic, request_timeout);
  if (!found && found.error().code == ErrorCode::unreachable) return found.error();
  const auto settings = found ? found.value() : kafka::Retention{engine::TopicRetention::assumed};
  const auto retention = settings.replaces_timestamps ? std::nullopt : settings.age_max;
  known.set(retention, count);
  if (!retention) return success();
  // A record counts as recent if it outlives the next reading.
  const auto age_max = *retention - std::min(*retention / 2, 2 * read_interval);
  const std::int64_t since_ms = std::max<std::int64_t>(process::unix_ms() - age_max.count(), 0);
  std::vector<kafka::PartitionTime> times;
  for (std::int32_t index = 0; std::cmp_less(index, count); ++index)
    times.push_back({Partition{index}, since_ms});
  // A partition without a leader must not keep the sources closed. A held emit causes another attempt.
  const auto offsets = ctx_.topics->first_since(topic, times, request_timeout);
  for (std::size_t index = 0; offsets && index < times.size(); ++index) {
    if (offsets.value()[index]) known.note(times[index].partition, since_ms);
  }
  return success();
}

}  // namespace shoal::sources
