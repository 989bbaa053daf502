#include "host/sources/source_controller.hpp"

#include <fmt/core.h>
#include <pthread.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>

#include "host/config/type_settings.hpp"
#include "host/sources/source_message.hpp"

namespace shoal::sources {

namespace {

using namespace std::chrono_literals;

constexpr auto issue_interval = 500ms;  // while Kafka is unreachable or a source is paused
constexpr auto watch_interval = 1s;     // while all sources are being read
constexpr auto logs_timeout = 2s;       // for shard logs that determine the partitioner
// How long produced records may remain unacknowledged. This is longer than a typical leader change or broker
// restart.
constexpr auto output_timeout = 10s;

CommitNote note_of(const std::string& node, std::uint64_t run) {
  char machine[256] = "";
  static_cast<void>(gethostname(machine, sizeof(machine) - 1));
  return {run, static_cast<std::uint32_t>(getpid()), machine, node, false};
}

std::optional<std::int64_t> known(const std::atomic<std::int64_t>& offset) {
  const std::int64_t value = offset.load(std::memory_order_relaxed);
  if (value == lanes::unknown_offset) return std::nullopt;
  return value;
}

void append_issue(std::string& reason, const std::string& partition, const std::string& issue) {
  if (!reason.empty()) reason += "; ";
  reason.append(partition).append(": ").append(issue);
}

management::PartitionStatus status_of(const lanes::PartitionPlan& plan) {
  const lanes::PartitionCounters& counters = *plan.counters;
  management::PartitionStatus status;
  status.topic = plan.topic;
  status.partition = plan.partition.value;
  status.committed = known(counters.committed);
  status.position = known(counters.position);
  status.high_watermark = known(counters.high_watermark);
  const auto next_commit = known(counters.next_commit);
  // The high watermark may be slightly older than the commit position, so the lag is clamped at 0.
  if (status.high_watermark && next_commit) {
    status.lag = std::max<std::int64_t>(*status.high_watermark - *next_commit, 0);
  }
  return status;
}

bool is_tried_again(lanes::Issue::Kind kind) {
  using Kind = lanes::Issue::Kind;
  return kind == Kind::fetch_failed || kind == Kind::commit_failed || kind == Kind::committed;
}

std::string text_of_offset_storage(const config::Source& source) {
  switch (source.offsets) {
    case config::OffsetStorage::none:
      return " without committing offsets";
    case config::OffsetStorage::module:
      return fmt::format(", and module {} stores the offsets", source.offsets_module);
    case config::OffsetStorage::group:
      break;
  }
  return fmt::format(" as group {}", source.group);
}

}  // namespace

std::optional<std::string> dead_letter_topic(const config::Source& source, const std::string& topic) {
  if (!source.dead_letter_topic) return topic + ".dead-letters";
  if (source.dead_letter_topic->empty()) return std::nullopt;
  return source.dead_letter_topic;
}

SourceController::SourceController(Options options)
    : options_(std::move(options)),
      output_watches_(
          options_.outputs.topics.size(),
          ProgressWatch(std::min<std::chrono::milliseconds>(
              output_timeout, std::chrono::milliseconds(options_.config->node.progress_warning_ms)))),
      random_(options_.random_seed),
      note_(note_of(options_.config->node.name,
                    is_in_cluster() ? options_.lanes->lane(LaneIndex{0}).options().host_number : random_())),
      module_offsets_(
          {std::chrono::milliseconds(options_.config->node.turn_warning_ms), [this] { check_soon(); }}) {
  options_.lanes->on_source_failed([this](const lanes::SourcePlan& plan, const Error& why) {
    const lanes::PartitionPlan& first = plan.partitions.front();
    report_issue(
        {lanes::Issue::Kind::stopped, plan.source, first.topic, first.partition, first.start, why.message});
  });
  for (std::size_t i = options_.outputs.first_lazy; i < options_.outputs.topics.size(); ++i)
    lazy_topics_.emplace(i, options_.outputs.topics[i]);
  const auto is_member = [this](std::uint64_t run) {
    return is_in_cluster() && options_.sharding()->find(cluster::Uid{run}) != nullptr;
  };
  for (const config::Source& configured : options_.config->sources) {
    auto source = std::make_unique<Source>();
    source->config = &configured;
    source->index = lanes::SourceIndex{static_cast<std::uint32_t>(sources_.size())};
    source->progress = std::make_unique<SourceProgress>(SourceProgress::Options{
        &configured, options_.config->kafka.bootstrap_servers,
        durability_of(*options_.config, configured.type) != "none", note_.run,
        std::chrono::milliseconds(options_.config->node.progress_warning_ms), request_timeout, is_member});
    for (const std::string& topic : configured.topics) {
      if (config::is_topic_pattern(topic)) {
        source->patterns.emplace_back(topic);
      } else {
        source->topics.push_back(topic);
      }
    }
    source->reason = type_not_loaded(configured.type).message;
    sources_.push_back(std::move(source));
  }
}

SourceController::~SourceController() {
  begin_stop();
  if (thread_.joinable()) thread_.join();
}

void SourceController::start() {
  has_stopped_.store(false, std::memory_order_release);
  thread_ = std::thread([this] { loop(); });
  pthread_setname_np(thread_.native_handle(), "sources");
}

void SourceController::begin_stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
}

bool SourceController::is_stopping() const {
  const std::lock_guard lock(mutex_);
  return stopping_;
}

void SourceController::module_loaded(std::shared_ptr<const modules::Generation> module) {
  module_offsets_.add(std::move(module));
}

void SourceController::module_unloaded(const std::string& id) {
  {
    const std::lock_guard lock(mutex_);
    for (const auto& source : sources_) {
      if (source->config->offsets_module == id) release_offsets(*source);
    }
  }
  module_offsets_.remove(id);
}

void SourceController::check_soon() {
  {
    const std::lock_guard lock(mutex_);
    check_now_ = true;
  }
  changed_.notify_all();
}

std::vector<std::string> SourceController::topics_of(std::string_view type) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> topics;
  for (const auto& source : sources_) {
    if (source->config->type == type)
      topics.insert(topics.end(), source->topics.begin(), source->topics.end());
  }
  return topics;
}

bool SourceController::has_a_type() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(sources_, [this](const auto& one) { return is_loaded(one->config->type); });
}

void SourceController::loop() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const bool has_changed = std::exchange(check_now_, false);
    lock.unlock();
    for (const auto& source : sources_) {
      if (has_changed) source->starting.hurry();
      if (!is_stopping()) give_starts(*source);
    }
    check_outputs();
    if (is_in_cluster() ? !has_a_type() : sources_.empty()) check_sinks();
    for (const auto& source : sources_) {
      if (is_stopping()) break;
      if (has_changed) source->opening.hurry();
      step(*source);
      if (source->state != State::waiting) check_progress(*source);
    }
    for (const auto& source : sources_) start_reading(*source);
    has_tried_ = true;
    lock.lock();
    changed_.wait_until(lock, next_check(Clock::now()), [this] { return stopping_ || check_now_; });
  }
  has_stopped_.store(true, std::memory_order_release);
}

// Each waiting source is retried on its own schedule. All other sources are checked together.
SourceController::Clock::time_point SourceController::next_check(Clock::time_point now) const {
  bool has_issue_now = !kafka_reason_.empty();
  auto next = Clock::time_point::max();
  for (const auto& source : sources_) {
    has_issue_now = has_issue_now || source->state == State::held || !source->awaited_type.empty();
    if (source->state == State::waiting) next = std::min(next, source->opening.due());
    if (!source->awaiting_start.empty()) next = std::min(next, source->starting.due());
  }
  return std::min(next, now + (has_issue_now ? issue_interval : watch_interval));
}

// A waiting source is retried with backoff, because the cause may persist and frequent requests would only
// add load to a struggling broker.
void SourceController::step(Source& source) {
  if (source.state != State::waiting) return watch(source);
  if (!source.opening.is_due(Clock::now())) return;
  const bool has_type = require_generation(source.config->type).has_value();
  if (const auto opened = open(source); !opened) {
    source.opening.failed(Clock::now(), random_());
    const ErrorCode code = opened.error().code;
    source.is_refused =
        code == ErrorCode::not_found || code == ErrorCode::refused || code == ErrorCode::bad_config;
    source.is_misconfigured = source.is_refused && has_type;
    set_state(source, State::waiting, opened.error().message);
  } else {
    source.opening.succeeded();
    source.is_refused = false;
  }
}

Result<void> SourceController::open(Source& source) {
  const config::Source& config = *source.config;
  SHOAL_TRY(type, require_generation(config.type));
  SHOAL_TRY(message, source_message(config, *type));
  type.reset();  // do not keep a replaced generation alive during Kafka requests
  SHOAL_TRYV(find_topics(source));
  SHOAL_TRY(counts, partition_counts(source));
  SHOAL_TRY(shard_count, shards_for(source, counts));
  SHOAL_TRYV(require_outputs(source, shard_count));
  std::vector<PartitionRange> all;
  for (const auto& [topic, count] : counts) all.push_back({topic, 0, count});
  // This must precede opening the type, because each shard looks up its partitions as soon as its log is
  // open.
  SHOAL_TRY(partitions, plan_partitions(source, all, config.start));
  SHOAL_TRYV(options_.budget->check(config, partitions.size()));
  SHOAL_TRY(open_type, require_type(source, shard_count));
  {
    const std::lock_guard lock(mutex_);
    source.partitions = std::move(partitions);
    source.awaited_type = config.type;
  }
  options_.lanes->hold_source(source.index);
  source.counts = source.first_counts = std::move(counts);
  source.type = std::move(open_type);
  source.message = message;
  source.refresh_due = Clock::now() + std::chrono::milliseconds(config.topic_refresh_interval_ms);
  source.gone.clear();
  source.logs.assign(source.partitions.size(), LogIdentity());
  source.ends = source.logs;
  give_to_lanes(source, source.partitions);
  make_addressable(source.type, logs_timeout);
  set_state(source, State::running, "");
  return success();
}

// Checks every topic to which this source's records may produce output. A record could not complete if one of
// them were missing.
Result<void> SourceController::require_outputs(const Source& source, std::uint32_t partition_count) const {
  for (const std::string& topic : source.topics) {
    const auto letters = dead_letter_topic(*source.config, topic);
    if (!letters) continue;
    const auto found_count = options_.topics->partition_count(*letters, request_timeout);
    if (found_count) continue;
    if (found_count.error().code != ErrorCode::not_found) return found_count.error();
    if (const auto created = options_.topics->create_topic(*letters, partition_count, request_timeout);
        !created) {
      return error(ErrorCode::refused,
                   "dead-letter topic {} does not exist and could not be created ({}): create it, or set "
                   "dead_letter_topic = \"\" to only count and log dead letters",
                   *letters, created.error().message);
    }
    spdlog::info("source {}: dead-letter topic {} was created with {} partitions", source.config->name,
                 *letters, partition_count);
  }
  return require_sinks();
}

Result<void> SourceController::require_sinks() const {
  for (const config::Sink& sink : options_.config->sinks) {
    const auto found_count = options_.topics->partition_count(sink.topic, request_timeout);
    if (found_count) continue;
    return error(found_count.error().code, "sink {}: {}", sink.name, found_count.error().message);
  }
  return success();
}

// Checks the sinks' topics when no source is making requests to Kafka.
void SourceController::check_sinks() {
  const auto found = require_sinks();
  std::string reason = found ? "" : found.error().message;
  if (!reason.empty() && reason != kafka_reason_) spdlog::warn("{}", reason);
  set_kafka(std::move(reason));
}

void SourceController::give_to_lanes(const Source& source,
                                     const std::vector<lanes::PartitionPlan>& partitions) {
  CommitNote last_note = note_;
  last_note.has_ended = true;
  lanes::SourcePlan plan;
  plan.source = source.index;
  plan.name = source.config->name;
  plan.group = source.config->group;
  plan.type = source.type->number;
  plan.message = source.message;
  plan.connections = source.progress->connections();
  plan.commits = source.config->offsets == config::OffsetStorage::group;
  plan.holds_misplaced = source.config->misplaced_records == "hold";
  plan.refuses_crashing = source.config->crashing_records == "refuse";
  plan.commit_note = text_of(note_);
  plan.last_commit_note = text_of(last_note);
  plan.commit_interval = std::chrono::milliseconds(source.config->commit_interval_ms);
  plan.commit_records = source.config->commit_records;
  plan.in_flight_records_max = source.config->in_flight_records_max;
  // The memory is divided among all partitions, because a failover may bring them all to this host.
  const std::size_t partition_count = std::max<std::size_t>(source.partitions.size(), 1);
  const auto lane_count =
      std::min<std::size_t>({options_.lanes->count(), source.type->shard_count, partition_count});
  plan.prefetch_bytes_max = options_.budget->prefetch_bytes() / lane_count;
  plan.partitions_per_lane = (partition_count + lane_count - 1) / lane_count;
  plan.waiting_bytes_max = options_.budget->waiting_bytes() / partition_count;
  plan.partitions = partitions;
  options_.lanes->open_source(*source.type, plan);
}

void SourceController::set_state(Source& source, State state, std::string reason) {
  const std::lock_guard lock(mutex_);
  if (source.state == state && source.reason == reason) return;
  source.state = state;
  source.reason = std::move(reason);
  if (state == State::running) {
    spdlog::info("source {}: {} {} partitions{}", source.config->name,
                 is_in_cluster() ? "the cluster reads" : "reads", source.partitions.size(),
                 text_of_offset_storage(*source.config));
  } else {
    spdlog::warn("source {}: {}", source.config->name, source.reason);
  }
}

void SourceController::set_kafka(std::string reason) {
  const std::lock_guard lock(mutex_);
  kafka_reason_ = std::move(reason);
}

void SourceController::report_issue(lanes::Issue issue) {
  Source& source = *sources_[issue.source.value];
  if (is_tried_again(issue.kind)) return source.progress->report(issue, Clock::now());
  if (issue.kind == lanes::Issue::Kind::left) return forget(source, issue);
  const std::lock_guard lock(mutex_);
  if (issue.kind == lanes::Issue::Kind::start_wanted) {
    source.awaiting_start[name_of(issue.topic, issue.partition)] = issue;
    check_now_ = true;
    return changed_.notify_all();
  }
  source.issues[name_of(issue.topic, issue.partition)] = issue.reason;
  if (issue.kind != lanes::Issue::Kind::stopped) source.questions.push_back(std::move(issue));
}

// Returns an empty string if a member runs the source's type, or if the host is standalone.
// Requires: the mutex is locked.
std::string SourceController::why_no_member_reads(const Source& source) const {
  if (!is_in_cluster()) return "";
  const std::string& type = source.config->type;
  if (const auto why = why_no_homes(*options_.sharding(), type)) return *why;
  if (is_loaded(type)) return fmt::format("type {} has no homes yet", type);
  return no_member_can_run(*options_.config, type);
}

// Explains why the source is not being read, is read only in part, or makes no progress.
// Requires: the mutex is locked.
std::string SourceController::whole_reason(const Source& source) const {
  if (!is_loaded(source.config->type))
    return is_in_cluster() ? why_no_member_reads(source) : type_not_loaded(source.config->type).message;
  std::string whole = source.state == State::running ? why_no_member_reads(source) : source.reason;
  if (whole.empty() && !source.awaited_type.empty()) {
    whole = fmt::format(
        "waiting for type {} to open, because this source's entities may send messages to it: check that "
        "type's source and shards",
        source.awaited_type);
  }
  if (const std::size_t count = source.awaiting_start.size(); count > 0) {
    const std::string more = count == 1 ? "" : fmt::format(" and {} more", count - 1);
    append_issue(whole, source.awaiting_start.begin()->first + more,
                 fmt::format("the start offset is not known yet{}",
                             source.start_lookup_error.empty() ? "" : ": " + source.start_lookup_error));
  }
  for (const auto& [partition, issue] : source.issues) append_issue(whole, partition, issue);
  for (const auto& [topic, why] : source.refused) whole += (whole.empty() ? "" : "; ") + why;
  if (const std::string why = source.progress->reason(); !why.empty())
    whole += (whole.empty() ? "" : "; ") + why;
  return whole;
}

// A member that lacks the source's type reads none of the source's partitions. Requires: the mutex is locked.
std::string SourceController::state_of(const Source& source) const {
  if (is_loaded(source.config->type) ? source.state == State::waiting : !is_in_cluster()) return "waiting";
  if (!source.awaited_type.empty()) return "waiting";
  const bool is_held =
      source.state == State::held || !source.issues.empty() || !why_no_member_reads(source).empty();
  return is_held ? "held" : "running";
}

std::vector<management::Check> SourceController::checks() const {
  using management::Severity;
  const std::lock_guard lock(mutex_);
  std::vector<management::Check> checks;
  checks.push_back(
      management::Check{"kafka"}.add(has_tried_ ? Severity::unhealthy : Severity::starting, kafka_reason_));
  management::Check outputs{"outputs"};
  const auto fatal = options_.producer->fatal_error();
  outputs.add(fatal ? Severity::fatal : Severity::unhealthy, fatal ? fatal->message : outputs_reason_);
  for (std::uint32_t lane = 0; lane < options_.lanes->count(); ++lane)
    outputs.add(Severity::unhealthy,
                options_.lanes->lane(LaneIndex{lane}).counters().retained_letters.text());
  checks.push_back(std::move(outputs));
  for (const auto& source : sources_) {
    const bool is_starting = source->state == State::waiting && !source->is_misconfigured &&
                             (!is_in_cluster() || is_loaded(source->config->type));
    checks.push_back(management::Check{"source-" + source->config->name}.add(
        is_starting ? Severity::starting : Severity::unhealthy, whole_reason(*source)));
  }
  return checks;
}

std::vector<management::SourceStatus> SourceController::status() const {
  const std::lock_guard lock(mutex_);
  std::vector<management::SourceStatus> all;
  for (const auto& source : sources_) {
    management::SourceStatus status;
    status.name = source->config->name;
    status.type = source->config->type;
    status.topics = source->topics.empty() ? source->config->topics : source->topics;
    status.state = state_of(*source);
    status.reason = whole_reason(*source);
    status.warnings = source->progress->warnings();
    std::int64_t lag = 0;
    bool lag_known = !source->partitions.empty();
    for (const lanes::PartitionPlan& plan : source->partitions) {
      // The completion counters are read before `in`, so that the totals never show more records completed
      // than received.
      status.done_total += plan.counters->done.load(std::memory_order_acquire);
      status.dead_letters_total += plan.counters->dead_letters.load(std::memory_order_acquire);
      status.lost_total += plan.counters->lost.load(std::memory_order_acquire);
      status.in_total += plan.counters->in.load(std::memory_order_acquire);
      if (plan.counters->reading == lanes::Reading::elsewhere) continue;
      status.partitions.push_back(status_of(plan));
      lag_known = lag_known && status.partitions.back().lag.has_value();
      lag += status.partitions.back().lag.value_or(0);
    }
    status.in_flight = status.in_total - status.done_total - status.dead_letters_total;
    if (lag_known) status.lag = lag;
    all.push_back(std::move(status));
  }
  return all;
}

}  // namespace shoal::sources
