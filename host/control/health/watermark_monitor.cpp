#include "host/control/health/watermark_monitor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "host/config/pipelines.hpp"
#include "host/config/type_settings.hpp"
#include "host/lanes/telemetry/watermark_board.hpp"
#include "host/management/api/issue_text.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

namespace {

using management::WatermarkHold;
using management::WatermarkStatus;
using management::why_command;

// A watermark that has stalled for this long is not just on its way through the logs and the network.
constexpr std::int64_t watermark_settling_ms = 2'000;
constexpr std::int64_t receiving_window_ms = 10'000;
constexpr std::int64_t bad_time_warning_ms = 60'000;
constexpr std::int64_t recent_failure_ms = 300'000;

std::optional<std::int64_t> known_time(std::int64_t time_ms) {
  return time_ms < 0 ? std::nullopt : std::optional(time_ms);
}

// Keeps the earliest of one type's own holds.
struct EarliestHold {
  void add(WatermarkHold::Kind kind, std::int64_t time_ms, std::string about, HoldFinding candidate) {
    WatermarkHold next{kind, known_time(time_ms), std::move(about), candidate.cause, "", candidate.state};
    if (hold && !precedes(next, *hold)) return;
    hold = std::move(next);
    finding = std::move(candidate);
  }
  void add_shard(const std::string& name, std::int64_t time_ms, std::string_view clause) {
    add(WatermarkHold::Kind::shard, time_ms, name,
        {.cause = fmt::format("shard {}, which {}", name, clause),
         .next_step = "resolve the issue of the shard, its host or its journal",
         .command = why_command(name)});
  }

  std::optional<WatermarkHold> hold;
  HoldFinding finding;
};

bool holds_back(const std::optional<WatermarkHold>& hold, const WatermarkStatus& type) {
  return hold && hold->time_ms <= type.watermark_ms;
}

}  // namespace

// One examination of all timed types and their sources.
class WatermarkMonitor::Round {
 public:
  Round(WatermarkMonitor& monitor, const host_sharding::ShardingView* view, std::int64_t now_ms)
      : options_(monitor.options_),
        view_(view),
        now_ms_(now_ms),
        earlier_(std::exchange(monitor.history_, {})),
        history_(monitor.history_) {
    for (lanes::ShardTimeStatus& status : options_.lanes->watermarks().statuses()) {
      const std::pair key(status.type, status.shard);
      open_shards_[key] = std::move(status);
    }
  }

  Findings run() && {
    for (const config::EntityType& type : config_->types) {
      if (config::is_timed(*config_, type.name)) examine(type.name);
    }
    for (const config::Source& source : config_->sources) {
      if (source.time.is_on()) examine_source(source);
    }
    return std::move(findings_);
  }

 private:
  using Kind = WatermarkHold::Kind;
  using State = WatermarkHold::State;
  using Published = std::vector<lanes::Watermarks>;

  // Examines each type once, after its upstream types. The configuration has no cycles.
  WatermarkStatus examine(const std::string& type) {
    std::vector<WatermarkStatus>& examined = findings_.status.types;
    if (const auto found = std::ranges::find(examined, type, &WatermarkStatus::type); found != examined.end())
      return *found;
    const Published published = published_of(type);
    const auto slowest = std::ranges::min_element(published, {}, &lanes::Watermarks::output_ms);
    WatermarkStatus status{type, published.empty() ? std::nullopt : known_time(slowest->output_ms)};
    HoldWatch& watch = history_.types[type] = earlier_.types[type];
    status.unchanged_ms = watch.observe(status.watermark_ms, now_ms_);
    watch.observe_holds(alarms_and_tells_holding(status));

    EarliestHold own;
    bool may_be_elsewhere = add_shard_holds(status, published, own);
    add_partition_holds(status, own);
    const auto adopt = [&status](const std::optional<WatermarkHold>& hold) {
      if (hold && (!status.held_by || precedes(*hold, *status.held_by))) status.held_by = hold;
    };
    const config::EntityType settings = settings_of(*config_, type);
    for (const std::string& name : settings.upstream) {
      const WatermarkStatus upstream = examine(name);
      adopt(upstream.held_by);
      if (upstream.watermark_ms <= status.watermark_ms) may_be_elsewhere = true;
    }
    // A watermark that is stalled always gets a cause, even if the shard's lane reports none.
    if (status.unchanged_ms >= watermark_settling_ms && !holds_back(own.hold, status) &&
        !holds_back(status.held_by, status)) {
      status.is_held_elsewhere = may_be_elsewhere && view_ != nullptr;
      if (!may_be_elsewhere)
        own.add_shard(fmt::format("{}/{}", type, slowest - published.begin()), slowest->output_ms,
                      "does not follow its input");
    }
    const State state = watch.confirm(holds_back(own.hold, status) ? own.finding.state : State::normal,
                                      own.finding.timeout_ms.value_or(timeout_ms_));
    if (own.hold) {
      own.hold->host = config_->node.name;
      own.hold->state = own.finding.state = state;
      report(status, own.hold->about, own.finding);
    }
    adopt(own.hold);
    return examined.emplace_back(std::move(status));
  }

  std::vector<lanes::OutputHold> alarms_and_tells_holding(const WatermarkStatus& type) const {
    using enum lanes::OutputHold::Kind;
    const lanes::TypeNumber number = journal::type_number(type.type);
    std::vector<lanes::OutputHold> holds;
    for (const auto& [key, shard] : open_shards_) {
      if (shard.type == number && (shard.hold.kind == alarm || shard.hold.kind == tell) &&
          shard.hold.time_ms <= type.watermark_ms)
        holds.push_back(shard.hold);
    }
    return holds;
  }

  void report(const WatermarkStatus& type, const std::string& about, const HoldFinding& finding) {
    if (finding.state == State::normal) return;
    const bool is_stuck = finding.state == State::stuck;
    management::HealthIssue issue{
        .code = "watermark_waiting",
        .message = type.watermark_ms
                       ? fmt::format("the watermark of type {} is {} at {}", type.type,
                                     is_stuck ? "stuck" : "waiting", management::utc_text(*type.watermark_ms))
                       : fmt::format("type {} has no watermark", type.type),
        .cause = "it is held by " + finding.cause,
        .next_step = finding.next_step,
        .command = finding.command,
        .about = about,
        .type = type.type};
    if (is_stuck) {
      issue.code = "watermark_stuck";
      findings_.check.add(management::Severity::unhealthy, std::move(issue));
    } else {
      findings_.warnings.push_back(std::move(issue));
    }
  }

  // Returns one entry for each shard. Values from before a reset promise nothing.
  Published published_of(const std::string& type) const {
    const auto known = options_.types->known(type);
    const auto found = table_.find(journal::type_number(type));
    Published shards = found == table_.end() ? Published{} : found->second;
    shards.resize(known ? known->placement->shard_count() : 0);
    std::uint64_t epoch = 0;
    for (const lanes::Watermarks& shard : shards) epoch = std::max(epoch, shard.epoch);
    std::ranges::replace_if(
        shards, [epoch](const lanes::Watermarks& shard) { return shard.epoch < epoch; }, lanes::Watermarks{});
    return shards;
  }

  // Returns true if one of the slowest shards runs on another host.
  bool add_shard_holds(const WatermarkStatus& type, const Published& published, EarliestHold& own) const {
    if (published.empty()) {
      own.add(Kind::shard, lanes::no_watermark, type.type,
              {.cause = fmt::format("type {}, which is not running", type.type),
               .next_step = "load the type's module, and check that its topics exist",
               .command = "shoal why"});
    }
    bool is_elsewhere = false;
    const lanes::TypeNumber number = journal::type_number(type.type);
    for (ShardId shard{0}; shard.value < published.size(); ++shard.value) {
      const lanes::Watermarks& committed = published[shard.value];
      const std::string name = fmt::format("{}/{}", type.type, shard.value);
      const ShardCondition condition = condition_of(view_, number, shard);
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

  void add_input_hold(const std::string& type, const lanes::InputBound& bound, EarliestHold& own) const {
    if (bound.kind == lanes::InputBound::Kind::sources) {
      own.add(Kind::source, lanes::no_watermark, type,
              {.cause = fmt::format("a source of type {} that has not started, or has no topic", type),
               .next_step = "create the source's topics, or resolve what else it is waiting for",
               .command = "shoal status"});
    } else if (bound.kind == lanes::InputBound::Kind::reset) {
      // A reset in progress has paused sources.
      const std::vector<std::string> sources = config::pipeline_of(*config_, type).sources;
      const bool may_be_running = std::ranges::all_of(sources, [this](const std::string& name) {
        return options_.lanes->paused_sources().contains(name);
      });
      own.add(
          Kind::source, lanes::no_watermark, type,
          {.cause = "an unfinished reset of the pipeline",
           .next_step = fmt::format("run 'shoal source pause {0}' and 'shoal source seek {0} --to earliest "
                                    "--reset-state'",
                                    fmt::join(sources, " ")),
           .timeout_ms = may_be_running ? timeout_ms_ : watermark_settling_ms});
    }
  }

  void add_output_hold(const std::string& type, const lanes::ShardTimeStatus& shard,
                       EarliestHold& own) const {
    const lanes::OutputHold& hold = shard.hold;
    if (own.hold && own.hold->time_ms < known_time(hold.time_ms)) return;
    const std::string subject =
        management::entity_subject(type, shard.shard.value, hold.entity, hold.entity.size());
    if (hold.kind == lanes::OutputHold::Kind::tell) {
      const std::string receiver = name_of_type(hold.type);
      const std::string target = fmt::format("{}/{}", receiver, hold.shard.value);
      own.add(Kind::tell, hold.time_ms, subject,
              {.cause = fmt::format("a tell of shard {} that {} has not acknowledged", subject,
                                    receiver.empty() ? "its receiver" : "shard " + target),
               .next_step = "resolve the receiver's issue; if it has stashed the tell, skip its stash",
               .command = "shoal skip " + (receiver.empty() ? type : receiver)});
    } else if (hold.kind == lanes::OutputHold::Kind::ask) {
      own.add(Kind::ask, hold.time_ms, subject,
              {.cause = fmt::format("an ask of {} that has no reply", subject),
               .next_step = "repair its receiver, or wait for its timeout; if it is being retried, skip it",
               .command = "shoal skip " + type});
    } else if (hold.kind == lanes::OutputHold::Kind::alarm) {
      own.add(
          Kind::alarm, hold.time_ms, subject,
          {.cause = fmt::format("the alarm of {}, which is due{}", subject, recent_failure(type)),
           .next_step = "if it fails, load a fixed module, and unpark the entity if it is parked; erasing "
                        "the entity also removes its alarm, but loses its open windows",
           .command = why_command(subject)});
    }
  }

  // If many alarms fail, the log may have dropped the letter of the one that holds the watermark.
  std::string recent_failure(const std::string& type) const {
    const auto letter = options_.dead_letters->find_newest([&type](const lanes::DeadLetterEntry& entry) {
      return entry.kind == lanes::DeadLetterKind::turn && entry.type == type && !entry.detail.empty();
    });
    const bool is_recent = letter && process::unix_ms() - letter->time_ms < recent_failure_ms;
    return is_recent ? "; a scheduled turn of its type has failed: " + letter->detail : "";
  }

  // The receiver of a reliable tell is durable, so it is configured unless it has been removed.
  std::string name_of_type(lanes::TypeNumber number) const {
    for (const config::EntityType& type : config_->types) {
      if (journal::type_number(type.name) == number) return type.name;
    }
    return "";
  }

  // Returns the highest watermark among the partitions of the type's pipeline, as far as this host knows.
  std::int64_t leading_ms(const std::string& type) const {
    const config::Pipeline pipeline = config::pipeline_of(*config_, type);
    std::int64_t time_ms = lanes::no_watermark;
    for (const std::string& name : pipeline.types) {
      for (const lanes::Watermarks& shard : published_of(name))
        time_ms = std::max(time_ms, shard.partitions_ms);
    }
    for (const LagMonitor::PartitionReport& report : *partitions_) {
      if (std::ranges::binary_search(pipeline.types, report.type))
        time_ms = std::max(time_ms, report.counters->read_watermark_ms.load());
    }
    return time_ms;
  }

  void add_partition_holds(const WatermarkStatus& type, EarliestHold& own) {
    const std::optional<std::int64_t> leading = known_time(leading_ms(type.type));
    for (const LagMonitor::PartitionReport& report : *partitions_) {
      const lanes::PartitionCounters& counters = *report.counters;
      if (report.type != type.type || counters.reading == lanes::Reading::elsewhere) continue;
      const std::string name = fmt::format("{}/{}", report.topic, report.partition);
      const Change finished =
          follow(report.source + " " + name, counters.before_forwards(counters.next_commit));
      const std::int64_t time_ms = counters.watermark_ms;
      const std::int64_t quiet_ms = now_ms_ - finished.at_ms;
      lanes::Blocker blocker = report.is_read_here ? counters.blocker.load() : lanes::Blocker::unassigned;
      // The lanes also pause a source that waits for its receivers, which no operator can resume.
      if (blocker == lanes::Blocker::source_paused &&
          !options_.lanes->paused_sources().contains(report.source))
        blocker = lanes::Blocker::preparing;
      own.add(Kind::partition, time_ms, name,
              explain_partition_hold({.name = name,
                                      .source = report.source,
                                      .rules = report.time,
                                      .watermark_ms = known_time(time_ms),
                                      .leading_ms = leading,
                                      .unchanged_ms = type.unchanged_ms,
                                      .quiet_ms = quiet_ms,
                                      .is_receiving = finished.has_risen &&
                                                      quiet_ms < std::min(receiving_window_ms, timeout_ms_),
                                      .is_idle = counters.is_idle,
                                      .blocker = blocker,
                                      .lag_records = report.lag_records,
                                      .lag_ms = report.lag_ms,
                                      .lag_issue = report.issue,
                                      .timestamp_ms = known_time(counters.last_timestamp)}));
    }
  }

  Change follow(const std::string& counter, std::int64_t value) {
    Change change = earlier_.counters.try_emplace(counter, Change{value, now_ms_}).first->second;
    if (value != change.value) change = {value, now_ms_, change.value >= 0 && value > change.value};
    return history_.counters[counter] = change;
  }

  void examine_source(const config::Source& source) {
    management::SourceTimeStatus status{source.name, source.type, source.time.lateness_ms,
                                        source.time.idle_after_ms};
    for (const LagMonitor::PartitionReport& report : *partitions_) {
      if (report.source != source.name) continue;
      const lanes::PartitionCounters& counters = *report.counters;
      status.disorder_max_ms = std::max(status.disorder_max_ms, counters.disorder_max_ms.load());
      status.late_total += counters.late;
      status.no_time_total += counters.no_time;
      status.future_total += counters.future;
      if (counters.is_idle) ++status.idle_partitions;
      if (report.is_read_here && counters.blocker == lanes::Blocker::aligned) ++status.aligned_partitions;
    }
    const auto warn = [&](std::uint64_t total, std::string_view what, management::HealthIssue issue) {
      const Change change = follow(source.name + " " + issue.code, static_cast<std::int64_t>(total));
      if (total == 0 || now_ms_ - change.at_ms >= bad_time_warning_ms) return;
      issue.message = fmt::format("source {} has had {} record{} {} on this host", source.name, total,
                                  total == 1 ? "" : "s", what);
      issue.type = source.type;
      findings_.warnings.push_back(std::move(issue));
    };
    if (source.time.late_records != config::LateRecords::run) {
      warn(status.late_total, "below the watermark",
           {.code = "late_records",
            .cause = fmt::format("the largest disorder is {} ms, and the lateness is {} ms",
                                 status.disorder_max_ms, status.lateness_ms)});
    }
    warn(status.no_time_total, "without a time", {.code = "no_time_records"});
    warn(status.future_total, "from the future", {.code = "future_records"});
    check_timestamp_unit(source);
    const Change aligned = follow(source.name + " aligned", status.aligned_partitions > 0 ? 1 : 0);
    if (aligned.value > 0) check_alignment(source, now_ms_ - aligned.at_ms);
    findings_.status.sources.push_back(std::move(status));
  }

  // If all timestamps are in seconds, no record is late and the watermark advances, but it stays in 1970.
  void check_timestamp_unit(const config::Source& source) {
    const std::chrono::milliseconds unix_now(process::unix_ms());
    for (const LagMonitor::PartitionReport& report : *partitions_) {
      const std::int64_t timestamp = report.counters->last_timestamp;
      if (report.source != source.name || !report.is_read_here || !is_in_seconds(timestamp, unix_now))
        continue;
      return findings_.warnings.push_back(
          {.code = "timestamps_in_seconds",
           .message = fmt::format("the Kafka timestamps of source {} seem to be in seconds", source.name),
           .cause = fmt::format("the last record of partition {}/{} has the timestamp {}, so it advances the "
                                "watermark at most to {}",
                                report.topic, report.partition, timestamp, management::utc_text(timestamp)),
           .type = source.type});
    }
  }

  // The host of a silent partition cannot know that it has stopped partitions on other hosts.
  void check_alignment(const config::Source& source, std::int64_t paused_ms) {
    const config::Pipeline pipeline = config::pipeline_of(*config_, source.type);
    std::int64_t idle_after_ms = 0;
    for (const config::Source& other : config_->sources) {
      if (std::ranges::binary_search(pipeline.sources, other.name))
        idle_after_ms = std::max(idle_after_ms, other.time.idle_after_ms.value_or(0));
    }
    WatermarkStatus slowest = examine(source.type);
    for (const std::string& name : pipeline.types) {
      if (WatermarkStatus type = examine(name); type.watermark_ms < slowest.watermark_ms)
        slowest = std::move(type);
    }
    const bool is_reported = slowest.held_by && slowest.held_by->state == State::stuck;
    if (is_reported || std::min(paused_ms, slowest.unchanged_ms) <= idle_after_ms + 2 * timeout_ms_) return;
    findings_.check.add(management::Severity::unhealthy,
                        {.code = "alignment_stuck",
                         .message = fmt::format("alignment has stopped partitions of source {}", source.name),
                         .cause = fmt::format("the watermark of type {} has not advanced for {}",
                                              slowest.type, management::duration_text(slowest.unchanged_ms)),
                         .command = why_command(slowest.type),
                         .type = source.type});
  }

  const Options& options_;
  const host_sharding::ShardingView* view_;
  const std::int64_t now_ms_;
  History earlier_;
  History& history_;  // gets only what still exists
  const std::shared_ptr<const config::Config> config_ = options_.config->get();
  const std::int64_t timeout_ms_ = config_->node.progress_warning_ms;
  const std::shared_ptr<const LagMonitor::Reports> partitions_ = options_.lag->partitions();
  const lanes::WatermarkBoard::Table table_ = options_.lanes->watermarks().table();
  std::map<std::pair<lanes::TypeNumber, ShardId>, lanes::ShardTimeStatus> open_shards_;
  Findings findings_;
};

void WatermarkMonitor::poll(const host_sharding::ShardingView* view, std::int64_t now_ms) {
  if (now_ms < due_ms_) return;
  due_ms_ = now_ms + lag_sample_interval_ms;
  Findings findings = Round(*this, view, now_ms).run();
  const std::lock_guard lock(mutex_);
  findings_ = std::move(findings);
}

management::EventTimeStatus WatermarkMonitor::status() const {
  const std::lock_guard lock(mutex_);
  return findings_.status;
}

management::Check WatermarkMonitor::check() const {
  const std::lock_guard lock(mutex_);
  return findings_.check;
}

void WatermarkMonitor::add_warnings(std::vector<management::HealthIssue>& issues) const {
  const std::lock_guard lock(mutex_);
  issues.insert(issues.end(), findings_.warnings.begin(), findings_.warnings.end());
}

}  // namespace shoal::control
