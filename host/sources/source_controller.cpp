#include "host/sources/source_controller.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/source_message.hpp"
#include "host/sources/source_outline.hpp"
#include "journal/kafka/kafka_throttles.hpp"

namespace shoal::sources {

namespace {

using namespace std::chrono_literals;

constexpr auto issue_interval = 500ms;  // while Kafka is unreachable or a source is paused
constexpr auto leave_interval = 50ms;   // while a source that has stopped leaves its group
constexpr auto watch_interval = 1s;     // while all sources are being read
constexpr auto noticeable_throttle = 100ms;

CommitNote note_of(const std::string& node, std::uint64_t run) {
  char machine[256] = "";
  static_cast<void>(gethostname(machine, sizeof(machine) - 1));
  return {run, static_cast<std::uint32_t>(getpid()), machine, node, false};
}

bool is_tried_again(engine::PartitionEvent::Kind kind) {
  using Kind = engine::PartitionEvent::Kind;
  return kind == Kind::fetch_failed || kind == Kind::commit_failed || kind == Kind::committed;
}

}  // namespace

SourceController::SourceController(SourceContext ctx)
    : ctx_(std::move(ctx)),
      random_(ctx_.random_seed),
      note_(note_of(ctx_.config->node.name,
                    ctx_.is_in_cluster() ? ctx_.lanes->lane(LaneIndex{0}).options().host_number : random_())),
      module_offsets_(
          {std::chrono::milliseconds(ctx_.config->node.turn_warning_ms), [this] { alarm_.ring(); }}) {
  ctx_.lanes->on_source_failed([this](const engine::SourcePlan& plan, const Error& why) {
    const engine::PartitionPlan& first = plan.partitions.front();
    report_issue({engine::PartitionEvent::Kind::stopped, plan.source, first.topic, first.partition,
                  first.start, why.message});
  });
  follow();
}

SourceController::~SourceController() {
  begin_stop();
  if (thread_.joinable()) thread_.join();
}

void SourceController::start() {
  list_.keep_unchanged();
  has_stopped_.store(false, std::memory_order_release);
  thread_ = std::thread([this] { loop(); });
  pthread_setname_np(thread_.native_handle(), "sources");
}

// A round that sees the new count also sees the change.
void SourceController::note_change() {
  ++changes_;
  alarm_.ring();
}

void SourceController::follow() {
  if (list_.follow()) note_change();
}

std::string SourceController::waits_for() const {
  if (!list_.has_followed()) return "the sources are changing";
  if (const Sources ending = list_.ending(); !ending.empty())
    return fmt::format("source {} is stopping", ending.front()->config->name);
  for (const auto& source : list_.current()) {
    if (ctx_.is_in_cluster() && !types_.is_loaded(source->config->type)) continue;  // other members read it
    const std::lock_guard lock(source->mutex);
    if (source->state == Source::State::waiting || !source->awaited_type.empty())
      return fmt::format("source {} is starting", source->config->name);
  }
  return "";
}

void SourceController::module_loaded(std::shared_ptr<const modules::Generation> module) {
  module_offsets_.add(std::move(module));
}

void SourceController::module_unloaded(const std::string& id) {
  for (const auto& source : list_.all()) {
    if (source->config->offsets_module == id) starts_.release(*source);
  }
  module_offsets_.remove(id);
}

std::shared_ptr<const engine::OpenType> SourceController::type_loaded(const std::string& name,
                                                                      LoadedType type) {
  auto opened = types_.type_loaded(name, std::move(type));
  note_change();
  return opened;
}

void SourceController::type_changed(const std::string& name) {
  layouts_.forget(name);
  list_.follow();
  note_change();
}

std::vector<engine::SourceIndex> SourceController::indexes() const {
  std::vector<engine::SourceIndex> indexes;
  for (const auto& source : list_.current()) indexes.push_back(source->index);
  return indexes;
}

std::shared_ptr<const config::Source> SourceController::settings_of(engine::SourceIndex source) const {
  for (const auto& current : list_.current()) {
    if (current->index == source) return {current->snapshot, current->config};
  }
  return nullptr;
}

std::vector<std::string> SourceController::topics_of(std::string_view type) const {
  std::vector<std::string> topics;
  for (const auto& source : list_.current()) {
    if (source->config->type != type) continue;
    const std::lock_guard lock(source->mutex);
    topics.insert(topics.end(), source->topics.begin(), source->topics.end());
  }
  return topics;
}

std::vector<kafka::TopicPartition> SourceController::partitions_of(engine::SourceIndex source) const {
  std::vector<kafka::TopicPartition> partitions;
  for (const engine::PartitionPlan& plan : plans_of(source, 0))
    partitions.push_back({plan.topic, plan.partition});
  return partitions;
}

std::vector<engine::PartitionPlan> SourceController::plans_of(engine::SourceIndex source,
                                                              std::size_t first) const {
  const auto found = list_.find(source);
  if (!found) return {};
  const std::lock_guard lock(found->mutex);
  if (first >= found->partitions.size()) return {};
  return {found->partitions.begin() + static_cast<std::ptrdiff_t>(first), found->partitions.end()};
}

void SourceController::forget_issues(engine::SourceIndex source, const kafka::TopicPartition& partition) {
  const auto found = list_.find(source);
  if (!found) return;
  found->forget({engine::PartitionEvent::Kind::left, source, partition.topic, partition.partition, {}, ""});
  const std::lock_guard lock(found->mutex);
  found->sought.insert(name_of(partition.topic, partition.partition));
}

void SourceController::release_offsets() {
  for (const auto& source : list_.all()) {
    if (!source->has_stopped) starts_.release(*source);
  }
  groups_.begin_leave();
}

bool SourceController::has_a_type() const {
  return std::ranges::any_of(sources_,
                             [this](const auto& one) { return types_.is_loaded(one->config->type); });
}

void SourceController::loop() {
  bool has_changed = false;
  while (!alarm_.is_stopping()) {
    const std::uint64_t changes = changes_;
    has_changed = has_changed || changes != tried_changes_;
    sources_ = list_.current();
    layouts_.poll();
    for (const auto& source : list_.ending()) {
      if (!has_ended(*source)) continue;
      list_.remove_ended(*source);
      has_changed = true;
    }
    for (const auto& source : list_.all()) {
      if (has_changed) source->start_search.retry.hurry();
      if (!alarm_.is_stopping() && !source->has_stopped) starts_.give_starts(*source, random_());
    }
    outputs_.poll();
    if (!has_a_type()) check_sinks();
    const Sources ending = list_.ending();
    for (const auto& source : sources_) {
      if (alarm_.is_stopping()) break;
      if (has_changed) source->opening.hurry();
      step(*source, ending);
    }
    opener_.start_reading(sources_);
    for (const auto& source : sources_) groups_.follow(*source);
    tried_changes_ = changes;
    ctx_.lanes->close_dropped_readers();
    const Clock::time_point due = next_check(Clock::now());
    do {
      for (const auto& source : sources_) confirm_counts(*source);
      has_changed = alarm_.wait_until(due);
    } while (!has_changed && !alarm_.is_stopping() && Clock::now() < due);
  }
  has_stopped_.store(true, std::memory_order_release);
}

// The shards have committed the source's offsets when they closed.
bool SourceController::has_ended(Source& source) {
  if (source.state == Source::State::waiting) return true;
  if (!source.has_stopped) {
    if (ctx_.lanes->find_type(source.config->type) == source.type && !ctx_.lanes->has_closed(*source.type)) {
      if (!alarm_.is_stopping()) watch(source);
      groups_.follow(source);
      return false;
    }
    source.has_stopped = true;
    source.progress->stop_probing();
    starts_.release(source);
    spdlog::info("source {}: stopped", source.config->name);
  }
  return groups_.leave(source);
}

// A source also waits for the one whose offsets it may take over, which may have fed another type.
bool SourceController::awaits_reopen(const Source& source, const Sources& ending) const {
  const config::Source& own = *source.config;
  const auto open = ctx_.lanes->find_type(own.type);
  return (open && open->definition != source.definition()) ||
         std::ranges::any_of(ending, [&own](const auto& other) {
           return other->config->name == own.name || other->config->group == own.group;
         });
}

// Each waiting source is retried on its own schedule. All other sources are checked together.
Clock::time_point SourceController::next_check(Clock::time_point now) const {
  bool has_issue_now = !finder_.kafka_reason().empty();
  auto next = Clock::time_point::max();
  for (const auto& source : sources_) {
    const std::lock_guard lock(source->mutex);
    has_issue_now = has_issue_now || source->state == Source::State::held || !source->awaited_type.empty();
    if (source->state == Source::State::waiting) next = std::min(next, source->opening.due());
    if (!source->awaiting_start.empty()) next = std::min(next, source->start_search.retry.due());
  }
  for (const auto& source : list_.ending()) {
    has_issue_now = true;
    if (source->has_stopped) next = std::min(next, now + leave_interval);
  }
  return std::min(next, now + (has_issue_now ? issue_interval : watch_interval));
}

void SourceController::step(Source& source, const Sources& ending) {
  if (source.state != Source::State::waiting) return watch(source);
  if (awaits_reopen(source, ending)) {
    source.opening.failed(Clock::now(), random_());
    const std::lock_guard lock(source.mutex);
    source.reason = type_reopening(source.config->type).message;
    return;
  }
  opener_.try_to_open(source, random_());
  if (source.state != Source::State::waiting) check_progress(source);
}

void SourceController::watch(Source& source) {
  types_.make_addressable(source.type, 0ms);
  if (const auto counts = topic_watch_.watch(source)) opener_.read_new_partitions(source, *counts);
  check_progress(source);
  if (!alarm_.is_stopping()) publish_outline(source);
}

// If a topic has grown, the lanes wait until `watch` has given them its new partitions.
void SourceController::confirm_counts(Source& source) {
  if (alarm_.is_stopping() || source.state == Source::State::waiting || !source.wants_count.exchange(false))
    return;
  const std::chrono::nanoseconds began = Clock::now().time_since_epoch();
  const auto counts = finder_.partition_counts(source);
  if (!counts || counts.value() != source.counts) {
    source.wants_count = true;
    return;
  }
  source.counted_ns = began.count();
  publish_outline(source);
}

// Checks the sinks' topics when no source is making requests to Kafka.
void SourceController::check_sinks() {
  const auto found = outputs_.require_sinks();
  std::string reason = found ? "" : found.error().message;
  if (!reason.empty() && reason != finder_.kafka_reason()) spdlog::warn("{}", reason);
  finder_.set_kafka_reason(std::move(reason));
}

void SourceController::check_progress(const Source& source) const {
  if (ctx_.lanes->is_withdrawn(*source.type)) return source.progress->stop_probing();
  if (!alarm_.is_stopping()) source.progress->probe(*ctx_.topics, source.partitions);
  if (!source.progress->check(*ctx_.topics, source.partitions, Clock::now())) return;
  for (std::uint32_t index = 0; index < ctx_.lanes->count(); ++index) {
    ctx_.lanes->lane(LaneIndex{index}).put([number = source.index](engine::Lane& lane) {
      lane.with_source(number, [](engine::SourceReader& reader) { reader.commit_again(); });
    });
  }
}

void SourceController::report_issue(engine::PartitionEvent issue) {
  const auto found = list_.find(issue.source);
  if (!found) return;
  Source& source = *found;
  if (issue.kind == engine::PartitionEvent::Kind::count_wanted) {
    source.wants_count = true;
    return alarm_.interrupt();
  }
  if (is_tried_again(issue.kind)) return source.progress->report(issue, Clock::now());
  if (issue.kind == engine::PartitionEvent::Kind::left || issue.kind == engine::PartitionEvent::Kind::lost) {
    starts_.release(source, issue);
    return source.forget(issue);
  }
  const std::lock_guard lock(source.mutex);
  if (issue.kind == engine::PartitionEvent::Kind::start_wanted) {
    source.awaiting_start[name_of(issue.topic, issue.partition)] = issue;
    return alarm_.ring();
  }
  source.issues.report(std::move(issue));
}

std::int64_t SourceController::silence_ms() const {
  std::chrono::milliseconds longest{0};
  for (const auto& source : list_.all()) longest = std::max(longest, source->progress->silence());
  return longest.count();
}

std::vector<management::Check> SourceController::checks() const {
  using management::Severity;
  std::vector<management::Check> checks;
  checks.push_back(
      management::Check{"kafka"}.add(tried_changes_ > 0 ? Severity::unhealthy : Severity::starting,
                                     {.code = "kafka_unreachable", .cause = finder_.kafka_reason()}));
  checks.push_back(outputs_.check());
  for (const auto& source : list_.current()) checks.push_back(report_.check(*source));
  return checks;
}

void SourceController::add_warnings(std::vector<management::HealthIssue>& issues) const {
  for (const auto& source : list_.current()) SourceReport::add_warnings(*source, issues);
  std::string cause;
  for (const auto& throttle : journal::kafka_throttles().recent(Clock::now())) {
    if (throttle.delay < noticeable_throttle) break;
    cause += fmt::format("{}broker {} has delayed the client {} by {} ms", cause.empty() ? "" : "; ",
                         throttle.broker, throttle.client, throttle.delay.count());
  }
  if (!cause.empty()) issues.push_back({.code = "kafka_throttled", .cause = std::move(cause)});
}

std::vector<management::SourceStatus> SourceController::status() const {
  std::vector<management::SourceStatus> all;
  for (const auto& source : list_.current()) all.push_back(report_.status(*source));
  return all;
}

}  // namespace shoal::sources
