#include "journal/kafka/kafka_topic_keeper.hpp"

#include <algorithm>
#include <utility>

namespace shoal::journal {

Result<std::unique_ptr<KafkaTopicKeeper>> KafkaTopicKeeper::start(Options options) {
  SHOAL_TRY(admin, KafkaAdmin::create(options.client));
  return std::unique_ptr<KafkaTopicKeeper>(new KafkaTopicKeeper(std::move(options), std::move(admin)));
}

KafkaTopicKeeper::KafkaTopicKeeper(Options options, std::unique_ptr<KafkaAdmin> admin)
    : options_(std::move(options)),
      admin_(std::move(admin)),
      look_at_(std::chrono::steady_clock::now() + options_.look_again_after),
      thread_([this] { run(); }) {}

KafkaTopicKeeper::~KafkaTopicKeeper() { stop(); }

void KafkaTopicKeeper::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void KafkaTopicKeeper::add_wake(std::function<void()> wake) {
  const std::lock_guard lock(mutex_);
  wakes_.push_back(std::move(wake));
}

void KafkaTopicKeeper::keep(KafkaAdmin::TopicRequest request) {
  request.replication_factor = options_.replication_factor;
  const std::string type = request.type;
  {
    const std::lock_guard lock(mutex_);
    topics_[type] = {std::move(request), std::nullopt,
                     "the journal's topic of type " + type + " has not been looked at yet"};
    to_try_.push_back(type);
  }
  changed_.notify_one();
}

std::string KafkaTopicKeeper::writer_of(const std::string& type) const {
  const std::lock_guard lock(mutex_);
  const auto at = topics_.find(type);
  return at == topics_.end() ? "" : text_of(at->second.request.writer);
}

std::optional<JournalId> KafkaTopicKeeper::journal_of(const std::string& type) const {
  const std::lock_guard lock(mutex_);
  const auto at = topics_.find(type);
  return at == topics_.end() || !at->second.trouble.empty() ? std::nullopt : at->second.journal;
}

std::string KafkaTopicKeeper::trouble() const {
  const std::lock_guard lock(mutex_);
  std::string text;
  for (const auto& [type, topic] : topics_) {
    if (!topic.trouble.empty()) text += (text.empty() ? "" : "; ") + topic.trouble;
  }
  return text.empty() ? unanswered_ : text;
}

void KafkaTopicKeeper::watch(const std::string& type) {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(topics_.at(type).is_watched, true)) return;
    ask_ends_at_ = std::chrono::steady_clock::now();
  }
  changed_.notify_one();
}

std::shared_ptr<const KafkaEnds> KafkaTopicKeeper::ends_after(std::uint64_t& revision) const {
  if (revision == ends_revision_) return nullptr;
  const std::lock_guard lock(mutex_);
  revision = ends_revision_;
  return ends_;
}

// A broker that does not answer is named by `look`.
void KafkaTopicKeeper::ask_ends() {
  std::map<std::string, std::uint32_t> shards;
  std::unique_lock lock(mutex_);
  for (const auto& [type, topic] : topics_) {
    if (topic.is_watched && topic.trouble.empty()) shards[type] = topic.request.shards;
  }
  lock.unlock();
  auto ends = shards.empty() ? Result<KafkaEnds>(KafkaEnds{}) : admin_->ends(shards, options_.timeout);
  lock.lock();
  ask_ends_at_ = std::chrono::steady_clock::now() + options_.ask_ends_after;
  if (!ends || (ends_ && *ends_ == ends.value())) return;
  ends_ = std::make_shared<const KafkaEnds>(std::move(ends).value());
  ++ends_revision_;
  lock.unlock();
  wake_all();
}

// The next topic to look at: new ones; after a while all that are not right, and now and then all. None: the
// thread ends. Meanwhile it asks for the ends.
std::optional<KafkaTopicKeeper::Topic> KafkaTopicKeeper::next_topic() {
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
    const bool looks = now >= look_at_;
    if (looks) look_at_ = now + options_.look_again_after;
    for (const auto& [type, topic] : topics_) {
      if (looks || !topic.trouble.empty() || !unanswered_.empty()) to_try_.push_back(type);
    }
  }
  if (is_stopping_) return std::nullopt;
  const std::string type = to_try_.back();
  to_try_.pop_back();
  return topics_[type];
}

void KafkaTopicKeeper::run() {
  while (const auto topic = next_topic()) {
    if (topic->journal) {
      look(*topic);
    } else {
      prepare(*topic);
    }
  }
}

void KafkaTopicKeeper::prepare(const Topic& topic) {
  const auto outcome = admin_->prepare(topic.request, options_.timeout);
  if (!outcome) return set_trouble(topic, outcome.error().message);
  for (const std::string& warning : outcome.value().warnings) {
    options_.client.log(KafkaLogLevel::warning, warning);
  }
  {
    const std::lock_guard lock(mutex_);
    topics_[topic.request.type].journal = outcome.value().journal;
  }
  set_trouble(topic, "");
}

// While nobody can tell, what was known last holds.
void KafkaTopicKeeper::look(const Topic& topic) {
  const auto fate = admin_->look(topic.request.type, *topic.journal, options_.timeout);
  {
    const std::lock_guard lock(mutex_);
    unanswered_ = fate ? "" : fate.error().message;
  }
  if (!fate) return;
  if (fate.value() == KafkaTopicFate::kept) return look_at_settings(topic);
  const std::string what = fate.value() == KafkaTopicFate::gone ? " is gone" : " was made anew";
  set_trouble(topic, "the journal's topic " + options_.client.topic_prefix + topic.request.type + what +
                         ", and with it what was in it: stop all hosts of this journal, delete the topic if "
                         "it is there, and start them again to begin with an empty one");
}

// Once they are right, it is looked once more: Kafka may have been at it.
void KafkaTopicKeeper::look_at_settings(const Topic& topic) {
  const std::string& type = topic.request.type;
  const std::string name = "the journal's topic " + options_.client.topic_prefix + type;
  const auto set_back = admin_->set_back(type, options_.timeout);
  if (!set_back && set_back.error().code != ErrorCode::refused) return;
  const bool was_wrong = !set_back || !set_back.value().empty();
  if (set_back && was_wrong) {
    options_.client.log(KafkaLogLevel::warning,
                        name + " had " + set_back.value() + ", which would lose records: it was set back");
  }
  if (set_back && !topic.trouble.empty())
    options_.client.log(KafkaLogLevel::info, name + " is as it must be again");
  set_trouble(topic, set_back ? "" : set_back.error().message);
  if (!was_wrong && !topic.may_be_cut) return;
  const auto cut = admin_->cut_shards(type, topic.request.shards, options_.timeout);
  if (cut && !cut.value().empty()) {
    options_.client.log(KafkaLogLevel::warning,
                        name + " has lost what " + std::to_string(cut.value().size()) +
                            " shards would recover from: their checkpoints write it anew");
    for (const ShardId shard : cut.value()) {
      for (const auto& tell : cuts_) tell({type_number(type), shard});
    }
  }
  const std::lock_guard lock(mutex_);
  topics_[type].may_be_cut = was_wrong || !cut || !cut.value().empty();
}

void KafkaTopicKeeper::set_trouble(const Topic& topic, const std::string& trouble) {
  {
    const std::lock_guard lock(mutex_);
    std::string& known = topics_[topic.request.type].trouble;
    if (known == trouble) return;
    known = trouble;
  }
  if (!trouble.empty()) return options_.client.log(KafkaLogLevel::error, trouble);
  wake_all();
}

void KafkaTopicKeeper::wake_all() {
  std::unique_lock lock(mutex_);
  const std::vector<std::function<void()>> wakes = wakes_;
  lock.unlock();
  for (const auto& wake : wakes) wake();
}

}  // namespace shoal::journal
