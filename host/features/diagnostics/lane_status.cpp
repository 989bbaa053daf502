// Fills the host's status from the counters of its lanes.

#include <array>
#include <atomic>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/lane.hpp"
#include "host/features/diagnostics/blocking_status.hpp"
#include "host/features/diagnostics/diagnostics.hpp"

namespace shoal::control {

namespace {

constexpr double nanoseconds_per_second = 1e9;

std::optional<management::RetryingAsksStatus> retrying_asks_status(const engine::OpenType& type) {
  management::RetryingAsksStatus asks{type.sum(&engine::TypeCounters::retrying_asks),
                                      type.sum(&engine::TypeCounters::ask_retries)};
  if (asks.open == 0 && asks.retries_total == 0) return std::nullopt;
  for (const auto& counters : type.counters) {
    const double seconds =
        static_cast<double>(counters->retrying_ask_age_ms.load(std::memory_order_relaxed)) / 1e3;
    if (seconds <= asks.oldest_seconds) continue;
    asks.oldest_seconds = seconds;
    asks.last_error = counters->retrying_ask_error.text();
  }
  return asks;
}

void fill_histogram(management::DurationHistogram& histogram,
                    const engine::LatencyHistogram::Totals& totals) {
  for (std::size_t i = 0; i < engine::LatencyHistogram::bounds_ns.size(); ++i) {
    histogram.count += totals.counts[i];
    histogram.buckets.push_back(
        {static_cast<double>(engine::LatencyHistogram::bounds_ns[i]) / nanoseconds_per_second,
         histogram.count});
  }
  histogram.count += totals.counts.back();
  histogram.sum_seconds = static_cast<double>(totals.sum_ns) / nanoseconds_per_second;
}

void add_message_statuses(std::vector<management::MessageStatus>& all, const engine::OpenType& type) {
  std::map<std::string, engine::MessageMeter::Totals> by_name;
  for (const auto& counters : type.counters) counters->messages.read(by_name);
  for (const auto& [name, totals] : by_name) {
    all.push_back({type.name, name, totals.turns, totals.failures, {}});
    fill_histogram(all.back().durations, totals.durations);
  }
}

// Completions are read before starts, so that the difference is never negative.
void add_counts(management::SinkStatus& sink, const engine::OutputCounters& output) {
  sink.in_flight_bytes -= output.reported_bytes.load(std::memory_order_acquire);
  sink.acknowledged_total += output.acknowledged.load(std::memory_order_acquire);
  sink.failed_total += output.failed.load(std::memory_order_acquire);
  sink.emitted_total += output.emitted.load(std::memory_order_acquire);
  sink.in_flight_bytes += output.sent_bytes.load(std::memory_order_acquire);
}

void add_type_statuses(const HostParts& host, management::Status& status) {
  for (const auto& type : host.types.all()) {
    const auto rollout = type->rollout->current();
    if (rollout->newest() == nullptr) continue;
    const modules::Generation& generation = *rollout->newest()->generation;
    management::TypeStatus one;
    one.name = type->name;
    one.module = generation.id();
    one.generation = generation.number().value;
    one.shards = type->shard_count;
    one.shards_here = host.shards.open_here(*type);
    one.entities = type->sum(&engine::TypeCounters::entities);
    one.parked = type->sum(&engine::TypeCounters::parked);
    for (const auto& counters : type->counters) one.open_breakers += counters->open_breakers.shards().size();
    one.breaker_trips_total = type->sum(&engine::TypeCounters::breaker_trips);
    one.retained_bytes = type->sum(&engine::TypeCounters::retained_bytes);
    one.stop_timeouts_total = type->sum(&engine::TypeCounters::stop_timeouts);
    one.remembered = type->sum(&engine::TypeCounters::remembered);
    one.remembered_to_start = type->sum(&engine::TypeCounters::to_start);
    one.reminders = type->sum(&engine::TypeCounters::reminders);
    one.reminders_run_total = type->sum(&engine::TypeCounters::reminders_run);
    one.gate_waits_total = type->sum(&engine::TypeCounters::gate_waits);
    one.reordered_total = type->sum(&engine::TypeCounters::reordered);
    one.shed_total = type->sum(&engine::TypeCounters::shed);
    one.expired_total = type->sum(&engine::TypeCounters::expired);
    one.rows = type->sum(&engine::TypeCounters::rows);
    one.row_memory_bytes = type->sum(&engine::TypeCounters::row_bytes);
    one.memory_bytes = type->sum(&engine::TypeCounters::memory_bytes);
    one.active_entities_max = type->active_max->load(std::memory_order_relaxed);
    one.blocking = blocking_status(*type);
    one.retrying_asks = retrying_asks_status(*type);
    status.entities += one.entities;
    status.types.push_back(std::move(one));
    add_message_statuses(status.messages, *type);
  }
}

// A sink's counts include those of its former topics.
std::vector<management::SinkStatus> sink_status(const HostParts& host) {
  std::vector<management::SinkStatus> sinks;
  const auto outputs = host.outputs.get();
  for (const engine::OutputIndex current : outputs->names.sinks()) {
    management::SinkStatus& sink = sinks.emplace_back();
    sink.name = outputs->names[current];
    sink.topic = outputs->topics[current];
    for (engine::OutputIndex output = 0; output < outputs->names.size(); ++output) {
      if (outputs->names[output] != sink.name) continue;
      for (std::uint32_t lane = 0; lane < host.lanes.count(); ++lane)
        add_counts(sink, host.lanes.lane(LaneIndex{lane}).counters().outputs[output]);
    }
    sink.in_flight = sink.emitted_total - sink.acknowledged_total - sink.failed_total;
  }
  return sinks;
}

management::LatencyStatus latency_status(const HostParts& host) {
  engine::LatencyWindow::Counts counts{};
  for (std::uint32_t lane = 0; lane < host.lanes.count(); ++lane) {
    host.lanes.lane(LaneIndex{lane}).counters().record_latency.read(counts);
  }
  management::LatencyStatus latency;
  latency.p50_us = engine::LatencyWindow::quantile_us(counts, 0.5);
  latency.p99_us = engine::LatencyWindow::quantile_us(counts, 0.99);
  engine::LatencyHistogram::Totals totals;
  for (std::uint32_t lane = 0; lane < host.lanes.count(); ++lane) {
    host.lanes.lane(LaneIndex{lane}).counters().record_latency_total.read(totals);
  }
  fill_histogram(latency, totals);
  return latency;
}

std::vector<management::LaneStatus> lane_status(const HostParts& host, const engine::TurnWatchdog& watchdog) {
  std::vector<management::LaneStatus> all;
  for (std::uint32_t index = 0; index < host.lanes.count(); ++index) {
    const engine::LaneCounters& counters = host.lanes.lane(LaneIndex{index}).counters();
    management::LaneStatus lane;
    lane.lane = index;
    engine::LatencyHistogram::Totals totals;
    counters.record_latency_total.read(totals);
    lane.records_total = std::accumulate(totals.counts.begin(), totals.counts.end(), std::uint64_t{0});
    lane.messages_total = counters.messages.load(std::memory_order_relaxed);
    lane.message_dead_letters_total = counters.message_dead_letters.load(std::memory_order_relaxed);
    lane.inbox_bytes = host.lanes.lane(LaneIndex{index}).inbox_bytes();
    lane.outbox_bytes = counters.waiting.outbox_bytes.load(std::memory_order_relaxed);
    lane.outgoing_bytes = counters.waiting.outgoing_bytes.load(std::memory_order_relaxed);
    lane.asks = counters.waiting.asks.load(std::memory_order_relaxed);
    lane.timers = counters.waiting.timers.load(std::memory_order_relaxed);
    lane.tells = counters.waiting.tells.load(std::memory_order_relaxed);
    lane.tells_resent_total = counters.tells_resent.load(std::memory_order_relaxed);
    lane.tells_repeated_total = counters.tells_repeated.load(std::memory_order_relaxed);
    lane.journal_bytes = counters.log_bytes.load(std::memory_order_relaxed);
    lane.journal_freed_bytes_total = counters.log_freed_bytes.load(std::memory_order_relaxed);
    lane.journal_growing_shards = counters.shards_growing.load(std::memory_order_relaxed);
    engine::TurnWatchdog::State turn = watchdog.state(LaneIndex{index}, engine::TurnWatchdog::Clock::now());
    lane.turn_seconds = turn.seconds;
    lane.stuck = std::move(turn.stuck);
    const engine::TurnWatch& watch = host.lanes.lane(LaneIndex{index}).turn_watch();
    lane.store_reads_total = watch.store_reads();
    lane.store_read_seconds_total = static_cast<double>(watch.store_ns()) / nanoseconds_per_second;
    all.push_back(std::move(lane));
  }
  return all;
}

using CountsOfReasons = std::array<std::atomic<std::uint64_t>, engine::dead_letter_reasons>;

std::map<std::string, std::uint64_t> count_reasons(const HostParts& host,
                                                   CountsOfReasons engine::LaneCounters::*of_lane) {
  std::map<std::string, std::uint64_t> counts;
  // Reason 0 is `none`.
  for (std::size_t reason = 1; reason < engine::dead_letter_reasons; ++reason) {
    std::uint64_t& count = counts[std::string(engine::name_of(engine::DeadLetterReason(reason)))];
    for (std::uint32_t lane = 0; lane < host.lanes.count(); ++lane) {
      const engine::LaneCounters& counters = host.lanes.lane(LaneIndex{lane}).counters();
      count += (counters.*of_lane)[reason].load(std::memory_order_relaxed);
    }
  }
  return counts;
}

}  // namespace

void add_lane_status(HostParts& host, const engine::TurnWatchdog& watchdog) {
  host.health.add_status([&](management::Status& status) {
    add_type_statuses(host, status);
    status.sinks = sink_status(host);
    status.record_latency = latency_status(host);
    status.lanes = lane_status(host, watchdog);
    status.message_dead_letters = count_reasons(host, &engine::LaneCounters::message_dead_letters_by_reason);
    status.record_dead_letters = count_reasons(host, &engine::LaneCounters::record_dead_letters_by_reason);
  });
}

}  // namespace shoal::control
