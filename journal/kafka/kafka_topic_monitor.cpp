#include "journal/kafka/kafka_topic_monitor.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace shoal::journal {

Result<std::unique_ptr<KafkaTopicMonitor>> KafkaTopicMonitor::start(Options options) {
  SHOAL_TRY(admin, KafkaAdmin::create(options.client));
  return std::unique_ptr<KafkaTopicMonitor>(new KafkaTopicMonitor(std::move(options), std::move(admin)));
}

KafkaTopicMonitor::KafkaTopicMonitor(Options options, std::unique_ptr<KafkaAdmin> admin)
    : options_(std::move(options)),
      admin_(std::move(admin)),
      check_at_(std::chrono::steady_clock::now() + options_.check_interval),
      thread_([this] { run(); }) {}

KafkaTopicMonitor::~KafkaTopicMonitor() { stop(); }

void KafkaTopicMonitor::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void KafkaTopicMonitor::add_wake(std::function<void()> wake) {
  const std::lock_guard lock(mutex_);
  wakes_.push_back(std::move(wake));
}

void KafkaTopicMonitor::add_topic(KafkaAdmin::TopicRequest request) {
  request.replication_factor = options_.replication_factor;
  const std::string type = request.type;
  {
    const std::lock_guard lock(mutex_);
    Topic& known = topics_[type];
    known = {.request = std::move(request),
             .journal = std::nullopt,
             .issue = fmt::format("the journal topic of type {} has not been checked yet", type),
             .generation = known.generation + 1};
    to_try_.push_back(type);
  }
  changed_.notify_one();
}

std::string KafkaTopicMonitor::writer_of(const std::string& type) const {
  const std::lock_guard lock(mutex_);
  const auto at = topics_.find(type);
  return at == topics_.end() ? "" : text_of(at->second.request.writer);
}

std::optional<JournalId> KafkaTopicMonitor::journal_of(const std::string& type) const {
  const std::lock_guard lock(mutex_);
  const auto at = topics_.find(type);
  return at == topics_.end() || !at->second.issue.empty() ? std::nullopt : at->second.journal;
}

Result<JournalId> KafkaTopicMonitor::check_topic(const std::string& type) const {
  const std::lock_guard lock(mutex_);
  const Topic& topic = topics_.at(type);
  if (topic.issue.empty()) return *topic.journal;
  return error(topic.is_refused ? ErrorCode::refused : ErrorCode::unavailable, topic.issue);
}

std::string KafkaTopicMonitor::issue() const {
  const std::lock_guard lock(mutex_);
  std::string text;
  for (const auto& [type, topic] : topics_) {
    if (text.find(topic.issue) == std::string::npos) text += (text.empty() ? "" : "; ") + topic.issue;
  }
  return text.empty() ? unanswered_ : text;
}

bool KafkaTopicMonitor::has_refusal() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(topics_, [](const auto& one) { return one.second.is_refused; });
}

KafkaWatch KafkaTopicMonitor::watch(WatchedShard shard) {
  KafkaWatch made = std::make_shared<const WatchedShard>(std::move(shard));
  const std::lock_guard lock(mutex_);
  watches_.push_back(made);
  if (first_watch_ == nullptr) {
    first_watch_ = made;
    ask_ends_at_ = std::chrono::steady_clock::now();
    changed_.notify_one();
  }
  return made;
}

std::shared_ptr<const KafkaEnds> KafkaTopicMonitor::ends_after(std::uint64_t& revision) const {
  if (revision == ends_revision_) return nullptr;
  const std::lock_guard lock(mutex_);
  revision = ends_revision_;
  return ends_;
}

std::chrono::milliseconds KafkaTopicMonitor::silence() const {
  const std::lock_guard lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now - silent_since_.value_or(now));
}

// Errors are ignored here, because `check` reports a broker that does not respond.
void KafkaTopicMonitor::ask_ends() {
  KafkaAdmin::ShardsByType shards;
  std::unique_lock lock(mutex_);
  std::erase_if(watches_, [&](const auto& weak) {
    const KafkaWatch watched = weak.lock();
    if (watched && topics_.at(watched->type).issue.empty()) shards[watched->type].insert(watched->shard);
    return watched == nullptr;
  });
  if (!silent_since_) silent_since_ = std::chrono::steady_clock::now();
  lock.unlock();
  auto ends =
      shards.empty() ? Result<KafkaEnds>(KafkaEnds{}) : admin_->ends_of_shards(shards, options_.timeout);
  lock.lock();
  constexpr std::int64_t partitions_per_pause = 200;
  const std::int64_t pauses = ends ? std::ssize(ends.value()) / partitions_per_pause : 1;
  ask_ends_at_ =
      std::chrono::steady_clock::now() + options_.ask_ends_after * std::clamp<std::int64_t>(pauses, 1, 10);
  if (ends) silent_since_.reset();
  if (!ends || (ends_ && *ends_ == ends.value())) return;
  ends_ = std::make_shared<const KafkaEnds>(std::move(ends).value());
  ++ends_revision_;
  lock.unlock();
  wake_all();
}

// Returns the next topic to check: a new topic immediately, a topic with an issue after a delay, and every
// topic periodically. While waiting, it polls the end offsets. Returns nullopt if the thread must exit.
std::optional<KafkaTopicMonitor::Topic> KafkaTopicMonitor::next_topic() {
  std::unique_lock lock(mutex_);
  auto try_at = std::chrono::steady_clock::now() + options_.try_again_after;
  while (!is_stopping_) {
    const auto now = std::chrono::steady_clock::now();
    if (now >= ask_ends_at_) {
      lock.unlock();
      ask_ends();
      lock.lock();
      continue;
    }
    if (!to_try_.empty()) break;
    if (now < try_at) {
      changed_.wait_until(lock, std::min(try_at, ask_ends_at_));
      continue;
    }
    try_at = now + options_.try_again_after;
    const bool is_check_due = now >= check_at_;
    if (is_check_due) check_at_ = now + options_.check_interval;
    for (const auto& [type, topic] : topics_) {
      if (is_check_due || !topic.issue.empty() || !unanswered_.empty()) to_try_.push_back(type);
    }
  }
  if (is_stopping_) return std::nullopt;
  const std::string type = to_try_.back();
  to_try_.pop_back();
  return topics_[type];
}

void KafkaTopicMonitor::run() {
  while (const auto topic = next_topic()) {
    std::erase_if(preparations_, [](const auto& each) {
      return each.second.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    if (preparations_.contains(topic->request.type)) continue;
    if (topic->journal) {
      check(*topic);
    } else {
      begin_preparation(*topic);
    }
  }
  preparations_.clear();  // waits for them
}

// A preparation takes some thirty round trips, so each has a thread of its own.
void KafkaTopicMonitor::begin_preparation(const Topic& topic) {
  constexpr std::size_t preparations_max = 8;
  if (preparations_.size() == preparations_max) preparations_.erase(preparations_.begin());
  preparations_[topic.request.type] = std::async(std::launch::async, [this, topic] { prepare(topic); });
}

Result<void> KafkaTopicMonitor::admit() {
  const std::lock_guard lock(admit_mutex_);
  if (!is_admitted_) SHOAL_TRYV(options_.admit(*admin_, options_.timeout));
  is_admitted_ = true;
  return success();
}

void KafkaTopicMonitor::prepare(const Topic& topic) {
  if (const Result<void> admitted = admit(); !admitted) return set_issue(topic, admitted);
  const auto outcome = admin_->prepare(topic.request, options_.timeout);
  if (!outcome) return set_issue(topic, outcome.error());
  {
    const std::lock_guard lock(mutex_);
    Topic& known = topics_[topic.request.type];
    if (known.generation != topic.generation || known.journal) return;
    known.journal = outcome.value().journal;
  }
  for (const std::string& warning : outcome.value().warnings) {
    options_.client.log(KafkaLogLevel::warning, warning);
  }
  set_issue(topic, success());
}

// If the brokers do not respond, the last known state stays in effect.
void KafkaTopicMonitor::check(const Topic& topic) {
  const auto topic_state = admin_->check(topic.request.type, *topic.journal, options_.timeout);
  {
    const std::lock_guard lock(mutex_);
    unanswered_ = topic_state ? "" : topic_state.error().message;
  }
  if (!topic_state) return;
  if (topic_state.value() == KafkaTopicState::intact) return check_settings(topic);
  set_issue(topic, lost_topic(options_.client.topic_prefix, topic.request.type, topic_state.value()));
}

// After the settings have been corrected, the topic is checked once more, because Kafka may have deleted data
// under the wrong settings.
void KafkaTopicMonitor::check_settings(const Topic& topic) {
  const std::string& type = topic.request.type;
  const std::string name = options_.client.topic_prefix + type;
  const auto set_back = admin_->set_back(type, options_.timeout);
  if (!set_back && set_back.error().code != ErrorCode::refused) return;
  const bool was_wrong = !set_back || !set_back.value().empty();
  if (set_back && was_wrong) {
    options_.client.log(
        KafkaLogLevel::warning,
        fmt::format("the journal topic {} had {}, which would lose records: the setting was restored", name,
                    set_back.value()));
  }
  if (set_back && !topic.issue.empty())
    options_.client.log(KafkaLogLevel::info, fmt::format("the journal topic {} is healthy again", name));
  set_issue(topic, set_back ? Result<void>(success()) : set_back.error());
  if (!was_wrong && !topic.may_be_cut) return;
  const auto cut = admin_->cut_shards(type, topic.request.shards, options_.timeout);
  if (cut && !cut.value().empty()) {
    options_.client.log(KafkaLogLevel::warning,
                        fmt::format("the journal topic {} has lost records that {} shards need for recovery: "
                                    "new checkpoints rewrite their state",
                                    name, cut.value().size()));
    for (const ShardId shard : cut.value()) {
      for (const auto& tell : cuts_) tell({type_number(type), shard});
    }
  }
  const std::lock_guard lock(mutex_);
  topics_[type].may_be_cut = was_wrong || !cut || !cut.value().empty();
}

void KafkaTopicMonitor::set_issue(const Topic& topic, const Result<void>& outcome) {
  const std::string issue = outcome ? "" : outcome.error().message;
  {
    const std::lock_guard lock(mutex_);
    Topic& known = topics_[topic.request.type];
    if (known.generation != topic.generation) return;
    known.is_refused = !outcome && outcome.error().code == ErrorCode::refused;
    if (std::exchange(known.issue, issue) == issue) return;
  }
  if (!issue.empty()) return options_.client.log(KafkaLogLevel::error, issue);
  wake_all();
}

void KafkaTopicMonitor::wake_all() {
  std::unique_lock lock(mutex_);
  const std::vector<std::function<void()>> wakes = wakes_;
  lock.unlock();
  for (const auto& wake : wakes) wake();
}

}  // namespace shoal::journal
