#include "host/storage/kafka_journal.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <utility>

#include "host/base/alarm.hpp"
#include "host/base/worker.hpp"
#include "host/config/type_settings.hpp"
#include "host/process/clock.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/random_number.hpp"
#include "host/storage/file_journal.hpp"
#include "host/storage/journal_claim.hpp"
#include "host/storage/kafka_shard_logs.hpp"
#include "journal/application_type.hpp"
#include "journal/kafka/kafka_admin.hpp"
#include "journal/kafka/kafka_client.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "journal/kafka/kafka_observer.hpp"
#include "journal/kafka/kafka_tail.hpp"
#include "journal/unfinished_import.hpp"

namespace shoal::control {
namespace {

constexpr std::int64_t claim_wait_ms = 60'000;
constexpr std::size_t tail_queue_bytes = 8 * 1024 * 1024;  // for each partition that is being fetched
constexpr std::chrono::seconds catalog_timeout{3};
constexpr std::chrono::milliseconds catalog_retry{500};

Result<journal::LogWriters> writers_of(const Result<journal::KafkaCatalog>& catalog) {
  if (!catalog)
    return error(ErrorCode::unavailable, "the journal's catalog cannot be read: {}", catalog.error().message);
  journal::LogWriters writers;
  for (const auto& [log, entry] : catalog.value()) {
    if (!journal::is_internal_type(log)) writers.emplace(log, entry.writer);
  }
  return writers;
}

// Returns a log with a new owner and a client of its own.
Result<std::unique_ptr<journal::LaneLog>> open_kafka_log(journal::KafkaClientOptions settings,
                                                         journal::KafkaLogOptions options,
                                                         std::function<void()> wake) {
  options.owner = journal::OwnerId{process::random_number()};
  options.random = process::random_number;
  options.wake = wake;
  SHOAL_TRY(client, journal::KafkaClient::create(std::move(settings), std::move(wake)));
  return std::unique_ptr<journal::LaneLog>(
      std::make_unique<journal::KafkaLog>(std::move(client), std::move(options)));
}

class KafkaApplicationLogs final : public ApplicationLogs {
 public:
  KafkaApplicationLogs(journal::KafkaClientOptions client, std::string host, AwaitTopic await_topic)
      : client_(std::move(client)), host_(std::move(host)), await_topic_(std::move(await_topic)) {}

  // Each valid record that a consumer can see is final.
  Result<Tail> read(ShardId shard, application::BlobReader& reader, LogWait& wait) override {
    SHOAL_TRY(id, await_topic_(LogUse::read, wait));
    SHOAL_TRY(client, journal::KafkaClient::create(client_, wait.waker()));
    journal::KafkaObserver observer(std::move(client), id, journal::application_type, shard, &reader);
    observer.read();
    std::optional<Result<journal::ObservedLog>> observed;
    const auto poll = [&] {
      observed = observer.poll();
      return observed || reader.has_enough();
    };
    SHOAL_TRYV(wait.until(poll, [&reader] { return reader.records(); }));
    if (!observed || *observed) return Tail::settled;
    return error(observed->error().code, "topic {}{} partition {}: {}", client_.topic_prefix,
                 journal::application_type, shard.value, observed->error().message);
  }

  Result<std::unique_ptr<journal::LaneLog>> open(LogWait& wait) override {
    SHOAL_TRY(id, await_topic_(LogUse::write, wait));
    journal::KafkaLogOptions options;
    options.journal_of = [id](const std::string&) { return std::optional(id); };
    options.writer_of = [this](const std::string&) { return host_; };
    return open_kafka_log(client_, std::move(options), wait.waker());
  }

 private:
  const journal::KafkaClientOptions client_;
  const std::string host_;
  const AwaitTopic await_topic_;
};

class KafkaJournal final : public Journal {
 public:
  KafkaJournal(const config::Config& config, std::chrono::seconds timeout)
      : config_(config), prefix_(config.journal.kafka_topic_prefix), timeout_(timeout) {}

  // A host needs its client only until it has read the catalog.
  Result<void> connect(JournalUser user) {
    if (user == JournalUser::check) return success();
    SHOAL_TRY(admin, journal::KafkaAdmin::create(journal_client(config_)));
    if (user == JournalUser::command) {
      admin_ = std::move(admin);
    } else {
      catalog_ = error(ErrorCode::unavailable, "the journal's catalog is being read");
      catalog_reader_.run([this, own = std::shared_ptr(std::move(admin))] { read_catalog(*own); });
    }
    return success();
  }

  Result<std::unique_ptr<ShardLogs>> open_shard_logs(std::uint64_t owner, const config::MemoryBudget& budget,
                                                     JournalMemory& memory) const override {
    SHOAL_TRY(shard_logs, KafkaShardLogs::create(config_, owner, budget, &memory));
    return std::unique_ptr<ShardLogs>(std::move(shard_logs));
  }

  Result<journal::LogWriters> known_logs() const override {
    const std::lock_guard lock(mutex_);
    return catalog_;
  }

  bool has_tried_catalog() const override { return has_tried_catalog_; }

  void add_known_log(const TypeLog& log) override {
    const std::lock_guard lock(mutex_);
    if (catalog_) catalog_.value().try_emplace(log.name, log.writer);
  }

  Result<void> check_abandoned(const config::Config& config, const StartingType& type,
                               const std::set<std::string>& loaded) const override {
    const std::filesystem::path directory = process::journal_directory(config);
    SHOAL_TRY(in_files, logs_in(directory));
    SHOAL_TRY(in_kafka, known_logs());
    const std::string log = log_name_of(config, type.name);
    if (!in_files.contains(log) || in_kafka.contains(log))
      return check_abandoned_logs(config, type, in_kafka, loaded);
    return error(
        ErrorCode::refused,
        "type {} would start empty, because journal.log is \"kafka\", but its log is in {}: to keep its "
        "states, set journal.log = \"file\" again, or move them with 'shoal journal export' and 'import'; "
        "to discard them, move that directory away; then restart the hosts",
        type.name, directory.string());
  }

  Result<JournalMemory::Found> find() override {
    return find_topics(journal_client(config_), *admin_, timeout_);
  }

  Result<std::unique_ptr<journal::JournalTail>> open_tail() override {
    SHOAL_TRY(catalog, admin_->catalog(timeout_));
    SHOAL_TRY(found, find_ends());
    for (const auto& [log, entry] : catalog) {
      const auto topic = found.journals.find(log);
      if (!journal::holds_user_data(log) || (topic != found.journals.end() && topic->second == entry.journal))
        continue;
      return error(ErrorCode::refused,
                   "{} was deleted or recreated, so its log is lost: restore a backup, or accept the loss "
                   "with 'shoal journal delete {} --config FILE --yes'",
                   place_of(log), log);
    }
    if (found.types.empty()) {
      return error(
          ErrorCode::not_found,
          "Kafka has no journal topics that begin with {}: check journal.kafka_topic_prefix, and the "
          "client's ACLs",
          prefix_);
    }
    journal::KafkaClientOptions client = journal_client(config_);
    client.fetch_queue_bytes = tail_queue_bytes;
    SHOAL_TRY(topics, journal::KafkaClient::create(std::move(client), fetches_.waker()));
    journal::KafkaTailOptions options;
    options.find_ends = [this] { return find_ends(); };
    options.wait = [this](std::size_t fetched) -> Result<void> {
      if (fetches_.wait(fetched)) return success();
      return error(ErrorCode::unreachable, "no broker at {} delivers the journal's records",
                   config_.kafka.bootstrap_servers);
    };
    return std::unique_ptr<journal::JournalTail>(
        std::make_unique<journal::KafkaTail>(std::move(topics), std::move(options)));
  }

  // Topics may have been created in advance, but a host writes to a topic as soon as it opens it.
  Result<void> check_import(const JournalImport& plan) override {
    SHOAL_TRY(topics, admin_->topics(timeout_));
    if (topics.contains(journal::import_type)) {
      SHOAL_TRY(mark, admin_->identify(journal::import_type, timeout_));
      if (mark && mark->writer.host == plan.id) return success();
      if (mark) return not_empty(journal::import_type, "holds another, unfinished import");
    }
    for (const auto& [type, partitions] : topics) {
      SHOAL_TRY(ends, admin_->ends({{type, partitions}}, timeout_));
      const auto is_empty = [](const auto& end) { return end.second.value == 0; };
      if (ends.size() == partitions && std::ranges::all_of(ends, is_empty)) continue;
      const bool is_needed = std::ranges::count(plan.types, type, &journal::JournalType::name) > 0;
      if (is_needed) return not_empty(type, "is not empty");
      SHOAL_TRY(identity, admin_->identify(type, timeout_));
      if (identity && identity->type == journal::type_number(type)) return not_empty(type, "is not empty");
    }
    for (const journal::JournalType& type : plan.types) {
      const auto topic = topics.find(type.name);
      if (topic == topics.end() || topic->second == type.shards) continue;
      return error(ErrorCode::refused,
                   "the journal topic {}{} has {} partitions, but type {} will have {} shards: create "
                   "the topic again with that many, or delete it",
                   prefix_, type.name, topic->second, type.name, type.shards);
    }
    return success();
  }

  Result<std::unique_ptr<journal::LaneLog>> begin_import(const JournalImport& plan,
                                                         std::function<void()> wake) override {
    SHOAL_TRYV(check_import(plan));
    SHOAL_TRYV(prepare({journal::import_type, 1, {plan.id, {}}}));
    SHOAL_TRYV(check_import(plan));  // another import may have written the mark first
    for (const journal::JournalType& type : plan.types) SHOAL_TRYV(prepare(type));
    journal::KafkaLogOptions options;
    options.journal_of = [this](const std::string& type) { return std::optional(known_.at(type).journal); };
    options.writer_of = [this](const std::string& type) { return journal::text_of(known_.at(type).writer); };
    options.first_of = plan.first_of;
    return open_kafka_log(journal_client(config_), std::move(options), std::move(wake));
  }

  Result<void> finish_import() override { return admin_->remove(journal::import_type, timeout_); }

  Result<std::unique_ptr<ApplicationLogs>> application_logs() override {
    const std::string type = journal::application_type;
    SHOAL_TRY(catalog, admin_->catalog(timeout_));
    if (const auto listed = catalog.find(type); listed != catalog.end()) {
      SHOAL_TRY(state, admin_->check(type, listed->second.journal, timeout_));
      if (state != journal::KafkaTopicState::intact) return journal::lost_topic(prefix_, type, state);
    }
    SHOAL_TRY(topics, admin_->topics(timeout_));
    if (!topics.contains(type)) return nullptr;
    SHOAL_TRY(first, admin_->identify(type, timeout_));
    if (!first) return nullptr;
    return kafka_application_logs(journal_client(config_), config_.node.name,
                                  [id = first->journal](LogUse, LogWait&) { return id; });
  }

  // A journal may lack its catalog, so the topics are searched too.
  Result<journal::LogWriters> logs() override {
    SHOAL_TRY(catalog, admin_->catalog(timeout_));
    SHOAL_TRY(topics, admin_->topics(timeout_));
    journal::LogWriters writers;
    for (const auto& [log, entry] : catalog) writers.emplace(log, entry.writer);
    for (const auto& [log, partitions] : topics) {
      if (!journal::holds_user_data(log) || writers.contains(log)) continue;
      const auto first = admin_->identify(log, timeout_);
      if (first && first.value() && first.value()->type == journal::type_number(log))
        writers.emplace(log, first.value()->writer);
    }
    return writers;
  }

  Result<void> write_note(const std::string& name, std::int64_t value) override {
    return admin_->write_note(name, value, config_.journal.kafka_replication_factor, timeout_);
  }

  std::string place_of(const std::string& log) const override { return "topic " + prefix_ + log; }

  // The command claims the journal as a standalone host does, under a name that no host has.
  Result<void> delete_log(const std::string& log, const config::MemoryBudget& budget) override {
    const std::uint64_t owner = process::random_number();
    const std::string name = fmt::format("journal-delete-{:016x}", owner);
    SHOAL_TRY(shard_logs, KafkaShardLogs::create(config_, owner, budget));
    shard_logs->open_coordinator_topic(name);
    JournalClaim claim(*shard_logs,
                       sharding::StandaloneClaim({cluster::Uid{owner}, name, ""}, name,
                                                 {config_.cluster.name, config_.cluster.renamed_from}));
    claim.begin();
    base::Alarm pause;
    for (const std::int64_t end_ms = process::steady_ms() + claim_wait_ms; !claim.is_admitted();
         pause.wait(50)) {
      if (const Result<void> checked = claim.check(); !checked) {
        return error(ErrorCode::refused, checked.error().code == ErrorCode::refused
                                             ? checked.error().message
                                             : "the journal is in use: stop all its hosts first");
      }
      if (process::steady_ms() > end_ms)
        return error(ErrorCode::unavailable, "the journal could not be claimed: {}", shard_logs->issue());
    }
    return admin_->remove(log, timeout_);
  }

 private:
  // One reading suffices, because logs are deleted only while no host uses the journal, and the logs that
  // this host opens later are added.
  void read_catalog(journal::KafkaAdmin& admin) {
    do {
      Result<journal::LogWriters> writers = writers_of(admin.catalog(catalog_timeout));
      const std::lock_guard lock(mutex_);
      catalog_ = std::move(writers);
      has_tried_catalog_ = true;
      if (catalog_) return;
    } while (!catalog_reader_.stops_within(catalog_retry));
  }

  Error not_empty(const std::string& type, const char* state) const {
    return error(ErrorCode::refused,
                 "the journal {} (topic {}{}): stop its hosts and delete all its topics, or set "
                 "journal.kafka_topic_prefix to a new prefix",
                 state, prefix_, type);
  }

  Result<void> prepare(const journal::JournalType& type) {
    journal::KafkaAdmin::TopicRequest request{type.name, type.shards,
                                              config_.journal.kafka_replication_factor, type.writer,
                                              journal::OtherTopics::accept};
    request.is_for_import = true;
    SHOAL_TRY(topic, admin_->prepare(request, timeout_));
    known_[type.name] = {journal::type_number(type.name), topic.journal, type.writer};
    return success();
  }

  // The prefix of another service's topics may begin with this one. Their messages have other type numbers.
  Result<journal::KafkaJournalEnds> find_ends() {
    SHOAL_TRY(topics, admin_->topics(timeout_));
    if (topics.contains(journal::import_type))
      return journal::unfinished_import(ErrorCode::refused, "the topic " + prefix_ + journal::import_type);
    journal::KafkaJournalEnds found;
    std::map<std::string, std::uint32_t> own;
    for (const auto& [type, partitions] : topics) {
      if (!journal::holds_user_data(type)) continue;
      if (!known_.contains(type)) {
        SHOAL_TRY(first, admin_->identify(type, timeout_));
        if (!first) continue;  // no shard can have been claimed yet
        known_.emplace(type, std::move(*first));
      }
      const journal::KafkaTopicIdentity& identity = known_.at(type);
      if (identity.type != journal::type_number(type)) continue;
      found.types.push_back({type, partitions, identity.writer});
      found.journals.emplace(type, identity.journal);
      own.emplace(type, partitions);
    }
    SHOAL_TRY(ends, admin_->ends(own, timeout_));
    found.ends = std::move(ends);
    return found;
  }

  const config::Config& config_;
  const std::string prefix_;
  std::unique_ptr<journal::KafkaAdmin> admin_;  // only for a command
  const std::chrono::seconds timeout_;
  std::map<std::string, journal::KafkaTopicIdentity> known_;
  LogWait fetches_{backup_log_timeout_ms};
  std::atomic<bool> has_tried_catalog_{false};
  mutable std::mutex mutex_;  // guards `catalog_`
  Result<journal::LogWriters> catalog_ = journal::LogWriters{};
  base::Worker catalog_reader_{{"journal catalog"}};
};

}  // namespace

Result<std::unique_ptr<Journal>> open_kafka_journal(const config::Config& config, JournalUser user,
                                                    std::chrono::seconds timeout) {
  auto opened = std::make_unique<KafkaJournal>(config, timeout);
  SHOAL_TRYV(opened->connect(user));
  return std::unique_ptr<Journal>(std::move(opened));
}

std::unique_ptr<ApplicationLogs> kafka_application_logs(journal::KafkaClientOptions client, std::string host,
                                                        AwaitTopic await_topic) {
  return std::make_unique<KafkaApplicationLogs>(std::move(client), std::move(host), std::move(await_topic));
}

}  // namespace shoal::control
