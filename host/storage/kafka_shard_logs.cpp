#include "host/storage/kafka_shard_logs.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <bit>
#include <random>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/kafka/client_config.hpp"
#include "host/process/data_directory.hpp"
#include "host/sharding/coordinator_log.hpp"
#include "host/storage/journal_claim.hpp"
#include "host/storage/kafka_journal.hpp"
#include "host/storage/kafka_requirements.hpp"
#include "journal/application_type.hpp"
#include "journal/kafka/kafka_client.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "journal/kafka/kafka_observer.hpp"

namespace shoal::control {

namespace {

constexpr std::int64_t application_topic_poll_ms = 5;
constexpr std::int64_t application_topic_timeout_ms = 5'000;

void log_of_journal(journal::KafkaLogLevel level, const std::string& text) {
  const auto severity = level == journal::KafkaLogLevel::error     ? spdlog::level::err
                        : level == journal::KafkaLogLevel::warning ? spdlog::level::warn
                        : level == journal::KafkaLogLevel::info    ? spdlog::level::info
                                                                   : spdlog::level::debug;
  spdlog::log(severity, "{}", text);
}

// A takeover mostly waits for round trips, so a lane reads as many logs at a time as its memory allows. Each
// fetch must be able to hold a message of the maximum size.
std::size_t fetches_max(const config::MemoryBudget& budget) {
  return std::clamp<std::size_t>(budget.read_bytes() / journal::record_bytes_max_default, 4, 64);
}

}  // namespace

// A log that only the catalog has counts too, because its lost topic is reported when its type opens.
Result<JournalMemory::Found> find_topics(const journal::KafkaClientOptions& client,
                                         journal::KafkaAdmin& admin, std::chrono::milliseconds timeout) {
  JournalMemory::Found found{
      fmt::format("the topics {}* at {}", client.topic_prefix, client.bootstrap_servers), {}, {}};
  SHOAL_TRY(catalog, admin.catalog(timeout, &found.notes));
  found.has_log = [&admin, listed = std::move(catalog), timeout](
                      const std::string& log, const journal::JournalId& id) -> Result<bool> {
    if (const auto entry = listed.find(log); entry != listed.end() && entry->second.journal == id)
      return true;
    SHOAL_TRY(state, admin.check(log, id, timeout));
    return state == journal::KafkaTopicState::intact;
  };
  return found;
}

journal::KafkaClientOptions journal_client(const config::Config& config) {
  kafka::KeysByKind keys = kafka::keys_by_kind(config.kafka.client);
  journal::KafkaClientOptions client;
  client.bootstrap_servers = config.kafka.bootstrap_servers;
  client.producer = std::move(keys.producer);
  client.consumer = std::move(keys.consumer);
  client.credentials = config.kafka.credentials;
  client.client_id = "shoal-" + config.node.name + "-journal";
  client.topic_prefix = config.journal.kafka_topic_prefix;
  client.message_timeout_ms = config.journal.kafka_timeout_ms;
  client.log = log_of_journal;
  return client;
}

Result<std::unique_ptr<KafkaShardLogs>> KafkaShardLogs::create(const config::Config& config,
                                                               std::uint64_t owner,
                                                               const config::MemoryBudget& budget,
                                                               JournalMemory* memory) {
  journal::KafkaClientOptions client = journal_client(config);
  client.fetch_queue_bytes =
      std::min(client.fetch_queue_bytes, budget.read_bytes() / fetches_max(budget) / 2);
  journal::KafkaTopicMonitor::Options options;
  options.client = client;
  options.replication_factor = config.journal.kafka_replication_factor;
  if (memory != nullptr) {
    options.admit = [memory, client](journal::KafkaAdmin& admin,
                                     std::chrono::milliseconds timeout) -> Result<void> {
      SHOAL_TRY(found, find_topics(client, admin, timeout));
      return memory->admit(found);
    };
  }
  SHOAL_TRY(monitor, journal::KafkaTopicMonitor::start(std::move(options)));
  std::unique_ptr<KafkaShardLogs> logs(
      new KafkaShardLogs(std::move(client), owner, budget, std::move(monitor)));
  if (memory != nullptr) logs->memory_ = &memory->logs();
  for (const RequiredTopic& topic : journal_topics(config))
    logs->topic_names_ += (logs->topic_names_.empty() ? "" : ", ") + topic.name;
  return logs;
}

KafkaShardLogs::KafkaShardLogs(journal::KafkaClientOptions client, std::uint64_t owner,
                               const config::MemoryBudget& budget,
                               std::shared_ptr<journal::KafkaTopicMonitor> monitor)
    : client_(std::move(client)), owner_(owner), budget_(budget), monitor_(std::move(monitor)) {}

KafkaShardLogs::~KafkaShardLogs() { stop(); }

Result<void> KafkaShardLogs::start(const config::Config& config) {
  open_coordinator_topic(config.node.name);
  if (config.cluster.is_on()) return success();
  SHOAL_TRY(id, process::data_directory_id(config));
  claim_ = std::make_unique<JournalClaim>(
      *this, sharding::StandaloneClaim({cluster::Uid{owner_}, host_, ""}, id,
                                       {config.cluster.name, config.cluster.renamed_from}));
  return success();
}

void KafkaShardLogs::begin_claim() {
  if (claim_) claim_->begin();
}

bool KafkaShardLogs::has_claim() const { return !claim_ || claim_->is_admitted(); }

Result<void> KafkaShardLogs::check_claim() const {
  const Result<void> checked = claim_ ? claim_->check() : success();
  if (checked) return success();
  return error(ErrorCode::bad_config, checked.error().message);
}

void KafkaShardLogs::release_claim() { claim_.reset(); }

// The monitor's client closes with the last lane.
void KafkaShardLogs::stop() {
  release_claim();
  if (monitor_) monitor_->stop();
  monitor_.reset();
}

Result<std::unique_ptr<journal::LaneLog>> KafkaShardLogs::make_log(std::function<void()> wake,
                                                                   journal::LogMemory* memory) {
  SHOAL_TRY(client, journal::KafkaClient::create(client_, wake));
  journal::KafkaLogOptions options;
  options.owner = journal::OwnerId{owner_};
  options.append_bytes_max = std::min(options.append_bytes_max, budget_.append_bytes());
  options.memory = memory;
  options.fetches_max = fetches_max(budget_);
  options.chunk_bytes = std::min(options.chunk_bytes, client_.fetch_queue_bytes / 2);
  options.random = [random = std::mt19937_64(std::random_device{}())]() mutable { return random(); };
  options.journal_of = [monitor = monitor_, holds = holds_shards_](const std::string& type) {
    return *holds && type != host_sharding::coordinator_type ? std::nullopt : monitor->journal_of(type);
  };
  options.writer_of = [monitor = monitor_](const std::string& type) { return monitor->writer_of(type); };
  options.watch = [monitor = monitor_](journal::WatchedShard shard) {
    return monitor->watch(std::move(shard));
  };
  options.ends = [monitor = monitor_, revision = std::uint64_t{0}]() mutable {
    return monitor->ends_after(revision);
  };
  options.are_ends_current = [monitor = monitor_] { return monitor->silence() < std::chrono::seconds(1); };
  options.on_foreign = [count = foreign_records_, prefix = client_.topic_prefix](
                           const std::string& type, ShardId shard, Offset offset) {
    const std::uint64_t total = count->fetch_add(1, std::memory_order_relaxed) + 1;
    if (!std::has_single_bit(total)) return;  // a busy producer must not fill the host's log
    spdlog::warn(
        "the journal's topic {}{} partition {} has a foreign record at offset {}, which is skipped ({} so "
        "far): stop the producer that writes to this topic",
        prefix, type, shard.value, offset.value, total);
  };
  options.wake = wake;
  monitor_->add_wake(std::move(wake));
  return std::unique_ptr<journal::LaneLog>(
      std::make_unique<journal::KafkaLog>(std::move(client), std::move(options)));
}

Result<void> KafkaShardLogs::give(engine::Lane& lane) {
  SHOAL_TRY(log, make_log(lane.waker(), memory_));
  monitor_->on_cut([&lane](const journal::LogShard& shard) {
    lane.put([shard](engine::Lane& self) { self.make_checkpoint(shard); });
  });
  lane_wakers_.push_back(lane.waker());
  lane.use_log(std::move(log));
  return success();
}

void KafkaShardLogs::open_coordinator_topic(const std::string& host) {
  host_ = host;
  add_internal_topic(host_sharding::coordinator_type, 1);
}

void KafkaShardLogs::add_internal_topic(const std::string& type, std::uint32_t shards) {
  monitor_->add_topic({type, shards, 0, {host_, {}}, journal::OtherTopics::accept});
}

Result<void> KafkaShardLogs::open_type(const TypeLog& log, std::uint32_t shards) {
  monitor_->add_topic({log.name, shards, 0, log.writer, log.other_topics});
  return success();
}

Result<journal::LogAccess> KafkaShardLogs::coordinator_log(std::function<void()> wake) {
  SHOAL_TRY(client, journal::KafkaClient::create(client_, wake));
  SHOAL_TRY(log, make_log(std::move(wake), nullptr));
  return journal::LogAccess{std::move(log),
                            std::make_unique<journal::KafkaObserver>(
                                std::move(client), coordinator_id().value_or(journal::JournalId{}),
                                host_sharding::coordinator_type, ShardId{0})};
}

// The topic is opened after the coordinator's, so that a problem of the whole journal, such as an unfinished
// import, makes the host wait instead of exit.
std::unique_ptr<ApplicationLogs> KafkaShardLogs::application_logs() {
  auto await_topic = [this, is_open = false](LogUse use,
                                             LogWait& wait) mutable -> Result<journal::JournalId> {
    const std::int64_t end_ms = process::steady_ms() + application_topic_timeout_ms;
    while (process::steady_ms() < end_ms) {
      if (coordinator_id() && !std::exchange(is_open, true))
        add_internal_topic(journal::application_type, journal::application_shards);
      if (is_open) {
        Result<journal::JournalId> id = monitor_->check_topic(journal::application_type);
        if (id && (use == LogUse::read || !*holds_shards_)) return id;
        if (!id && id.error().code == ErrorCode::refused)
          return error(ErrorCode::bad_config, id.error().message);
      }
      SHOAL_TRYV(wait.pause(application_topic_poll_ms));
    }
    return error(ErrorCode::unavailable, "the journal is not ready: {}", issue());
  };
  return kafka_application_logs(client_, host_, std::move(await_topic));
}

void KafkaShardLogs::hold_shards(std::string why) {
  const std::lock_guard lock(mutex_);
  hold_reason_ = std::move(why);
  if (!holds_shards_->exchange(!hold_reason_.empty()) || !hold_reason_.empty()) return;
  for (const auto& wake : lane_wakers_) wake();
}

// The types' topics are checked only after the coordinator's, but an operator should learn of all at once.
std::string KafkaShardLogs::issue() const {
  if (std::string of_topics = monitor_->issue(); !of_topics.empty())
    return coordinator_id() ? of_topics : of_topics + "; the journal needs the topics " + topic_names_;
  const std::lock_guard lock(mutex_);
  return hold_reason_;
}

JournalHealth KafkaShardLogs::health() const {
  return {issue(), monitor_->has_refusal(), claim_ ? claim_->loss() : ""};
}

std::optional<journal::JournalId> KafkaShardLogs::coordinator_id() const {
  return monitor_->journal_of(host_sharding::coordinator_type);
}

}  // namespace shoal::control
