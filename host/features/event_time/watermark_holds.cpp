#include "host/features/event_time/watermark_holds.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "host/api/issue_text.hpp"
#include "host/config/pipelines.hpp"
#include "host/config/type_settings.hpp"
#include "host/features/event_time/watermark_issues.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

namespace {

using management::WatermarkHold;
using HoldKind = WatermarkHold::Kind;

// A watermark that has stalled for this long is not just on its way through the logs and the network.
constexpr std::int64_t watermark_settling_ms = 2'000;
constexpr std::int64_t receiving_window_ms = 10'000;
constexpr std::int64_t recent_failure_ms = 300'000;

std::optional<std::int64_t> known_time(std::int64_t time_ms) {
  return time_ms < 0 ? std::nullopt : std::optional(time_ms);
}

bool holds_back(const std::optional<WatermarkHold>& hold, const management::WatermarkStatus& type) {
  return hold && hold->time_ms <= type.watermark_ms;
}

void adopt_if_earlier(const std::optional<WatermarkHold>& hold, management::WatermarkStatus& type) {
  if (hold && (!type.held_by || precedes(*hold, *type.held_by))) type.held_by = hold;
}

}  // namespace

// Keeps the earliest of one type's own holds.
struct WatermarkHolds::EarliestHold {
  void add(HoldKind kind, std::int64_t time_ms, std::string about, HoldFinding candidate) {
    WatermarkHold next{kind, known_time(time_ms), std::move(about), candidate.cause, "", candidate.state};
    if (hold && !precedes(next, *hold)) return;
    hold = std::move(next);
    finding = std::move(candidate);
  }
  void add_shard(const std::string& name, std::int64_t time_ms, std::string_view clause) {
    add(HoldKind::shard, time_ms, name, explain_shard_hold(name, clause));
  }

  std::optional<WatermarkHold> hold;
  HoldFinding finding;
};

WatermarkHolds::WatermarkHolds(const Needs& needs, WatermarkRound& round)
    : needs_(needs), round_(round), table_(needs.lanes.watermarks().table()) {
  for (engine::ShardTimeStatus& status : needs.lanes.watermarks().statuses()) {
    const std::pair key(status.type, status.shard);
    open_shards_[key] = std::move(status);
  }
}

management::WatermarkStatus WatermarkHolds::examine(const std::string& type) {
  std::vector<Status>& examined = round_.findings.status.types;
  if (const auto found = std::ranges::find(examined, type, &Status::type); found != examined.end())
    return *found;
  const Published published = published_of(type);
  const auto slowest = std::ranges::min_element(published, {}, &engine::Watermarks::output_ms);
  Status status{type, published.empty() ? std::nullopt : known_time(slowest->output_ms)};
  HoldWatch& watch = round_.watch_of(type);
  status.unchanged_ms = watch.observe(status.watermark_ms, round_.now_ms);
  watch.observe_holds(alarms_and_tells_holding(status));

  EarliestHold own;
  const bool is_slowest_elsewhere = add_shard_holds(status, published, own);
  add_partition_holds(status, own);
  const bool follows_upstream = adopt_upstream_holds(status);
  // A watermark that is stalled always gets a cause, even if the shard's lane reports none.
  if (status.unchanged_ms >= watermark_settling_ms && !holds_back(own.hold, status) &&
      !holds_back(status.held_by, status)) {
    if (is_slowest_elsewhere || follows_upstream) {
      status.is_held_elsewhere = round_.view != nullptr;
    } else {
      own.add_shard(fmt::format("{}/{}", type, slowest - published.begin()), slowest->output_ms,
                    "does not follow its input");
    }
  }
  confirm(status, own, watch);
  return examined.emplace_back(std::move(status));
}

// Returns true if an upstream type is no further than this one. The configuration has no cycles.
bool WatermarkHolds::adopt_upstream_holds(Status& type) {
  bool follows_upstream = false;
  const config::EntityType settings = settings_of(round_.config, type.type);
  for (const std::string& name : settings.upstream) {
    const Status upstream = examine(name);
    adopt_if_earlier(upstream.held_by, type);
    if (upstream.watermark_ms <= type.watermark_ms) follows_upstream = true;
  }
  return follows_upstream;
}

// Rates the type's own hold by how long it has lasted, and reports it unless it is normal.
void WatermarkHolds::confirm(Status& type, EarliestHold& own, HoldWatch& watch) {
  using State = WatermarkHold::State;
  const State state = watch.confirm(holds_back(own.hold, type) ? own.finding.state : State::normal,
                                    own.finding.timeout_ms.value_or(round_.timeout_ms()));
  if (!own.hold) return;
  own.hold->host = round_.config.node.name;
  own.hold->state = own.finding.state = state;
  adopt_if_earlier(own.hold, type);
  if (state == State::normal && !(own.finding.warns_at_once && holds_back(own.hold, type))) return;
  management::HealthIssue issue = held_watermark_issue(type, own.hold->about, own.finding);
  if (state == State::stuck) {
    round_.findings.check.add(management::Severity::unhealthy, std::move(issue));
  } else {
    round_.findings.warnings.push_back(std::move(issue));
  }
}

std::vector<engine::OutputHold> WatermarkHolds::alarms_and_tells_holding(const Status& type) const {
  using enum engine::OutputHold::Kind;
  const engine::TypeNumber number = journal::type_number(type.type);
  std::vector<engine::OutputHold> holds;
  for (const auto& [key, shard] : open_shards_) {
    if (shard.type == number && (shard.hold.kind == alarm || shard.hold.kind == tell) &&
        shard.hold.time_ms <= type.watermark_ms)
      holds.push_back(shard.hold);
  }
  return holds;
}

// Returns one entry for each shard. Values from before a reset promise nothing.
WatermarkHolds::Published WatermarkHolds::published_of(const std::string& type) const {
  const auto known = needs_.types.known(type);
  const auto found = table_.find(journal::type_number(type));
  Published shards = found == table_.end() ? Published{} : found->second;
  shards.resize(known ? known->placement->shard_count() : 0);
  std::uint64_t epoch = 0;
  for (const engine::Watermarks& shard : shards) epoch = std::max(epoch, shard.epoch);
  std::ranges::replace_if(
      shards, [epoch](const engine::Watermarks& shard) { return shard.epoch < epoch; }, engine::Watermarks{});
  return shards;
}

// Returns true if one of the slowest shards runs on another host.
bool WatermarkHolds::add_shard_holds(const Status& type, const Published& published,
                                     EarliestHold& own) const {
  if (published.empty())
    own.add(HoldKind::shard, engine::no_watermark, type.type, explain_missing_type(type.type));
  bool is_elsewhere = false;
  const engine::TypeNumber number = journal::type_number(type.type);
  for (ShardId shard{0}; shard.value < published.size(); ++shard.value) {
    const engine::Watermarks& committed = published[shard.value];
    const std::string name = fmt::format("{}/{}", type.type, shard.value);
    const ShardCondition condition = condition_of(round_.view, number, shard);
    const auto open = open_shards_.find({number, shard});
    if (condition.state != LagEvidence::ShardState::settled) {
      own.add_shard(name, committed.output_ms, condition.detail);
    } else if (condition.is_elsewhere) {
      is_elsewhere = is_elsewhere || known_time(committed.output_ms) <= type.watermark_ms;
    } else if (open == open_shards_.end()) {
      own.add_shard(name, committed.output_ms, "is not open");
    } else if (type.unchanged_ms >= watermark_settling_ms &&
               open->second.watermarks.output_ms > committed.output_ms) {
      own.add_shard(name, committed.output_ms, "has not committed its new watermark");
    } else {
      add_input_hold(type.type, open->second.bound, own);
      add_output_hold(type.type, open->second, own);
    }
  }
  return is_elsewhere;
}

void WatermarkHolds::add_input_hold(const std::string& type, const engine::InputBound& bound,
                                    EarliestHold& own) const {
  if (bound.kind == engine::InputBound::Kind::sources) {
    own.add(HoldKind::source, engine::no_watermark, type, explain_missing_source(type));
  } else if (bound.kind == engine::InputBound::Kind::reset) {
    // A reset in progress has paused sources.
    const std::vector<std::string> sources = config::pipeline_of(round_.config, type).sources;
    const bool may_be_running = std::ranges::all_of(
        sources, [this](const std::string& name) { return needs_.lanes.paused_sources().contains(name); });
    HoldFinding finding = explain_unfinished_reset(sources);
    if (!may_be_running) finding.timeout_ms = watermark_settling_ms;
    own.add(HoldKind::source, engine::no_watermark, type, std::move(finding));
  }
}

void WatermarkHolds::add_output_hold(const std::string& type, const engine::ShardTimeStatus& shard,
                                     EarliestHold& own) const {
  const engine::OutputHold& hold = shard.hold;
  if (own.hold && own.hold->time_ms < known_time(hold.time_ms)) return;
  const HoldOwner owner{type,
                        management::entity_subject(type, shard.shard.value, hold.entity, hold.entity.size())};
  switch (hold.kind) {
    case engine::OutputHold::Kind::input:
      return;
    case engine::OutputHold::Kind::tell:
      return own.add(HoldKind::tell, hold.time_ms, owner.subject,
                     explain_tell_hold(owner, name_of_type(hold.type), hold.shard));
    case engine::OutputHold::Kind::ask:
      return own.add(HoldKind::ask, hold.time_ms, owner.subject, explain_ask_hold(owner));
    case engine::OutputHold::Kind::alarm:
      return own.add(HoldKind::alarm, hold.time_ms, owner.subject,
                     explain_alarm_hold(owner, recent_failure(type)));
  }
}

// If many alarms fail, the log may have dropped the letter of the one that holds the watermark.
std::string WatermarkHolds::recent_failure(const std::string& type) const {
  const auto letter = needs_.dead_letters.find_newest([&type](const engine::DeadLetterEntry& entry) {
    return entry.kind == engine::DeadLetterKind::turn && entry.type == type && !entry.detail.empty();
  });
  const bool is_recent = letter && process::unix_ms() - letter->time_ms < recent_failure_ms;
  return is_recent ? letter->detail : "";
}

// The receiver of a reliable tell is durable, so it is configured unless it has been removed.
std::string WatermarkHolds::name_of_type(engine::TypeNumber number) const {
  for (const config::EntityType& type : round_.config.types) {
    if (journal::type_number(type.name) == number) return type.name;
  }
  return "";
}

// Returns the highest watermark among the partitions of the type's pipeline, as far as this host knows.
std::int64_t WatermarkHolds::leading_ms(const std::string& type) const {
  const config::Pipeline pipeline = config::pipeline_of(round_.config, type);
  std::int64_t time_ms = engine::no_watermark;
  for (const std::string& name : pipeline.types) {
    for (const engine::Watermarks& shard : published_of(name))
      time_ms = std::max(time_ms, shard.partitions_ms);
  }
  for (const LagMonitor::PartitionReport& report : round_.partitions) {
    if (std::ranges::binary_search(pipeline.types, report.type))
      time_ms = std::max(time_ms, report.counters->read_watermark_ms.load());
  }
  return time_ms;
}

// Returns the earliest alarm of the type's pipeline that the type's watermark has not passed.
std::optional<std::int64_t> WatermarkHolds::next_alarm_ms(const Status& type) const {
  std::vector<engine::TypeNumber> types;
  for (const std::string& name : config::pipeline_of(round_.config, type.type).types)
    types.push_back(journal::type_number(log_name_of(round_.config, name)));
  const std::vector<std::int64_t> awaited_ms = needs_.lanes.watermarks().awaited_ms(types);
  const auto next = std::ranges::lower_bound(awaited_ms, type.watermark_ms.value_or(0));
  return next == awaited_ms.end() ? std::nullopt : std::optional(*next);
}

void WatermarkHolds::add_partition_holds(const Status& type, EarliestHold& own) {
  const std::optional<std::int64_t> alarm_ms = next_alarm_ms(type);
  const std::optional<std::int64_t> leading = known_time(leading_ms(type.type));
  for (const LagMonitor::PartitionReport& report : round_.partitions) {
    const engine::PartitionCounters& counters = *report.counters;
    if (report.type != type.type || counters.reading == engine::Reading::elsewhere) continue;
    const std::string name = fmt::format("{}/{}", report.topic, report.partition);
    const WatermarkRound::Change finished =
        round_.follow(report.source + " " + name, counters.before_forwards(counters.next_commit));
    const std::int64_t time_ms = counters.watermark_ms;
    const std::int64_t quiet_ms = round_.now_ms - finished.at_ms;
    own.add(
        HoldKind::partition, time_ms, name,
        explain_partition_hold({.name = name,
                                .source = report.source,
                                .rules = report.time,
                                .watermark_ms = known_time(time_ms),
                                .leading_ms = leading,
                                .unchanged_ms = type.unchanged_ms,
                                .quiet_ms = quiet_ms,
                                .is_receiving = finished.has_risen &&
                                                quiet_ms < std::min(receiving_window_ms, round_.timeout_ms()),
                                .is_idle = counters.is_idle,
                                .blocker = blocker_of(report),
                                .lag_records = report.lag_records,
                                .lag_ms = report.lag_ms,
                                .lag_issue = report.issue,
                                .timestamp_ms = known_time(counters.last_timestamp),
                                .alarm_ms = alarm_ms}));
  }
}

// The lanes also pause a source that waits for its receivers, which no operator can resume.
engine::Blocker WatermarkHolds::blocker_of(const LagMonitor::PartitionReport& report) const {
  if (!report.is_read_here) return engine::Blocker::unassigned;
  const engine::Blocker blocker = report.counters->blocker;
  if (blocker == engine::Blocker::source_paused && !needs_.lanes.paused_sources().contains(report.source))
    return engine::Blocker::preparing;
  return blocker;
}

}  // namespace shoal::control
