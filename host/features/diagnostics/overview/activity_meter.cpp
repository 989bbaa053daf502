#include "host/features/diagnostics/overview/activity_meter.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace shoal::management {
namespace {

// Computes rates between two samples.
class Rates {
 public:
  Rates(const ActivitySample& before, const ActivitySample& now)
      : before_(before), now_(now), seconds_(static_cast<double>(now.steady_ms - before.steady_ms) / 1e3) {}

  HostReport report() const {
    HostReport report{now_.busy_percent};
    Totals& totals = report.totals;
    for (const SourceStatus& source : now_.status.sources) {
      const SourceStatus earlier = find_named(before_.status.sources, source.name);
      SourceActivity shown{source.name, source.type, source.state, rate(earlier.in_total, source.in_total)};
      shown.topics = source.topics;
      for (const PartitionStatus& partition : source.partitions) add_lag(shown, partition);
      totals.add({.records_in = shown.records_in,
                  .records_done = rate(earlier.done_total, source.done_total),
                  .lag = shown.lag,
                  .lag_ms = shown.lag_ms});
      report.sources.push_back(std::move(shown));
    }
    totals.messages = rate(count_messages(before_.status), count_messages(now_.status));
    totals.dead_letters = rate(count_dead_letters(before_.status), count_dead_letters(now_.status));
    totals.p99_us = static_cast<std::uint64_t>(std::ceil(now_.status.record_latency.p99_us));
    for (const SinkStatus& sink : now_.status.sinks) {
      const std::uint64_t earlier = find_named(before_.status.sinks, sink.name).emitted_total;
      report.sinks.push_back({sink.name, sink.topic, rate(earlier, sink.emitted_total)});
    }
    for (const TypeStatus& type : now_.status.types) report.types.push_back(type_activity(type));
    for (const auto& [type, counters] : now_.shards) add_shards(type, counters, report.shards);
    for (const auto& [edge, total] : now_.edges) {
      const auto earlier = before_.edges.find(edge);
      report.edges.push_back({edge, rate(earlier == before_.edges.end() ? 0 : earlier->second, total)});
    }
    return report;
  }

 private:
  template <class Item>
  static Item find_named(const std::vector<Item>& items, const std::string& name) {
    const auto found = std::ranges::find(items, name, &Item::name);
    return found == items.end() ? Item{} : *found;
  }

  template <class Activity>
  static void add_lag(Activity& activity, const PartitionStatus& partition) {
    activity.lag += static_cast<std::uint64_t>(std::max<std::int64_t>(partition.lag.value_or(0), 0));
    const double lag_seconds = std::max(partition.lag_seconds.value_or(0), 0.0);
    activity.lag_ms = std::max(activity.lag_ms, static_cast<std::uint64_t>(lag_seconds * 1e3));
  }

  static std::uint64_t count_messages(const Status& status) {
    std::uint64_t count = 0;
    for (const LaneStatus& lane : status.lanes) count += lane.messages_total;
    return count;
  }

  static std::uint64_t count_dead_letters(const Status& status) {
    std::uint64_t count = 0;
    for (const auto& [reason, letters] : status.message_dead_letters) count += letters;
    for (const auto& [reason, letters] : status.record_dead_letters) count += letters;
    return count;
  }

  double rate(std::uint64_t from, std::uint64_t to) const {
    return to > from ? static_cast<double>(to - from) / seconds_ : 0;
  }

  TypeActivity type_activity(const TypeStatus& type) const {
    TypeActivity shown{.name = type.name, .module = type.module, .entities = type.entities};
    shown.parked = type.parked;
    shown.memory_bytes = type.memory_bytes;
    shown.disk_bytes = type.disk_bytes;
    if (const auto shards = now_.shards.find(type.name); shards != now_.shards.end()) {
      for (const ShardCounters& shard : shards->second) {
        if (!shard.is_open) continue;
        shown.stored_entities += shard.stored_entities;
        shown.journal_bytes += shard.log_bytes;
      }
    }
    const auto loaded = std::ranges::find(now_.modules, type.generation, &ModuleInfo::generation);
    if (loaded != now_.modules.end()) shown.version = loaded->version;
    for (const DeploymentStatus& deployment : now_.status.deployments) {
      if (deployment.module != type.module || deployment.version.empty()) continue;
      shown.version = deployment.version;
      shown.next_version = deployment.next_version;
      shown.share = deployment.next_version.empty() ? 0 : deployment.share;
    }
    return shown;
  }

  void add_shards(const std::string& type, const std::vector<ShardCounters>& counters,
                  std::vector<ShardActivity>& shards) const {
    const auto earlier = before_.shards.find(type);
    const bool has_earlier = earlier != before_.shards.end() && earlier->second.size() == counters.size();
    std::map<std::size_t, ShardActivity> open;
    for (std::uint32_t shard = 0; shard < counters.size(); ++shard) {
      if (!counters[shard].is_open) continue;
      const double work_ns = rate(has_earlier ? earlier->second[shard].work_ns : 0, counters[shard].work_ns);
      open[shard] = {type, shard, 0, 0, static_cast<std::uint64_t>(work_ns / 1e3), counters[shard].entities};
    }
    for (const SourceStatus& source : now_.status.sources) {
      if (source.type != type || open.empty()) continue;
      for (const PartitionStatus& partition : source.partitions) {
        const auto shard = open.find(static_cast<std::size_t>(partition.partition) % counters.size());
        if (shard != open.end()) add_lag(shard->second, partition);
      }
    }
    for (auto& [number, shard] : open) shards.push_back(std::move(shard));
  }

  const ActivitySample& before_;
  const ActivitySample& now_;
  double seconds_;
};

}  // namespace

bool ActivityMeter::accepts(std::int64_t steady_ms) const {
  return !last_ || steady_ms - last_->steady_ms >= interval_min_ms;
}

bool ActivityMeter::is_due(std::int64_t unix_ms) const {
  return !last_ || unix_ms / history_period_ms != last_->unix_ms / history_period_ms;
}

void ActivityMeter::add(ActivitySample sample) {
  report_ = Rates(last_ ? *last_ : sample, sample).report();
  if (report_.totals.dead_letters > 0) rejecting_until_ms_ = sample.steady_ms + rejecting_ms;
  report_.is_rejecting = sample.steady_ms < rejecting_until_ms_;
  report_.event_time = std::move(sample.status.event_time);
  report_.issues = std::move(sample.status.issues);
  sort_worst_first(report_.issues);
  report_.issues_omitted = report_.issues.size() - std::min(report_.issues.size(), issues_max);
  report_.issues.resize(report_.issues.size() - report_.issues_omitted);
  if (last_) add_to_history(sample.unix_ms, sample.steady_ms - last_->steady_ms);
  last_ = std::move(sample);
}

// A report counts for the period in which the middle of its interval lies.
void ActivityMeter::add_to_history(std::int64_t unix_ms, std::int64_t elapsed_ms) {
  const auto period = static_cast<std::uint64_t>((unix_ms - elapsed_ms / 2) / history_period_ms);
  // The wall clock may have been set back.
  std::erase_if(history_, [period](const PeriodTotals& old) {
    return old.period > period || old.period + history_periods < period;
  });
  if (history_.empty() || history_.back().period != period) {
    history_.push_back({period});
    covered_ms_ = 0;
  }
  covered_ms_ += elapsed_ms;
  const double weight = static_cast<double>(elapsed_ms) / static_cast<double>(covered_ms_);
  Totals& totals = history_.back().totals;
  for (const auto mean :
       {&Totals::records_in, &Totals::records_done, &Totals::messages, &Totals::dead_letters})
    totals.*mean += (report_.totals.*mean - totals.*mean) * weight;
  for (const auto maximum : {&Totals::lag, &Totals::lag_ms, &Totals::p99_us})
    totals.*maximum = std::max(totals.*maximum, report_.totals.*maximum);
}

}  // namespace shoal::management
