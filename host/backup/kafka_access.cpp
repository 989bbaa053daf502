// JournalAccess for the Kafka log.

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "host/backup/journal_access.hpp"
#include "host/backup/log_filler.hpp"
#include "host/backup/progress_wait.hpp"
#include "host/control/memory/memory_limit.hpp"
#include "host/control/storage/journal_claim.hpp"
#include "host/control/storage/kafka_shard_logs.hpp"
#include "host/process/clock.hpp"
#include "host/process/random_number.hpp"
#include "journal/application_type.hpp"
#include "journal/kafka/kafka_admin.hpp"
#include "journal/kafka/kafka_client.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "journal/kafka/kafka_tail.hpp"
#include "journal/unfinished_import.hpp"

namespace shoal::backup {
namespace {

constexpr std::int64_t claim_wait_ms = 60'000;
constexpr std::size_t tail_queue_bytes = 8 * 1024 * 1024;  // for each partition that is being fetched

class KafkaAccess final : public JournalAccess {
 public:
  KafkaAccess(const config::Config& config, std::unique_ptr<journal::KafkaAdmin> admin,
              std::chrono::seconds timeout)
      : config_(config),
        prefix_(config.journal.kafka_topic_prefix),
        admin_(std::move(admin)),
        timeout_(timeout) {}

  Result<std::unique_ptr<journal::JournalTail>> open_tail() override {
    SHOAL_TRY(found, find_ends());
    if (found.types.empty()) {
      return error(
          ErrorCode::not_found,
          "Kafka has no journal topics that begin with {}: check journal.kafka_topic_prefix, and the "
          "client's ACLs",
          prefix_);
    }
    journal::KafkaClientOptions client = control::journal_client(config_);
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
  Result<void> check_import(const Manifest& manifest, const std::string& id) override {
    SHOAL_TRY(topics, admin_->topics(timeout_));
    for (const journal::JournalType& type : manifest.types) {
      const auto topic = topics.find(type.name);
      if (topic == topics.end() || topic->second == type.shards) continue;
      return error(
          ErrorCode::refused,
          "the journal topic {}{} has {} partitions, but type {} has {} shards in the export: create "
          "the topic again with that many, or delete it",
          prefix_, type.name, topic->second, type.name, type.shards);
    }
    if (topics.contains(journal::import_type)) {
      SHOAL_TRY(mark, admin_->identify(journal::import_type, timeout_));
      if (mark && mark->writer.host == id) return success();
      if (mark) return not_empty(journal::import_type, "holds another, unfinished import");
    }
    for (const auto& [type, partitions] : topics) {
      SHOAL_TRY(ends, admin_->ends({{type, partitions}}, timeout_));
      const auto is_empty = [](const auto& end) { return end.second.value == 0; };
      if (ends.size() == partitions && std::ranges::all_of(ends, is_empty)) continue;
      const bool is_needed = std::ranges::count(manifest.types, type, &journal::JournalType::name) > 0;
      if (is_needed) return not_empty(type, "is not empty");
      SHOAL_TRY(identity, admin_->identify(type, timeout_));
      if (identity && identity->type == journal::type_number(type)) return not_empty(type, "is not empty");
    }
    return success();
  }

  Result<std::unique_ptr<journal::LaneLog>> begin_import(const Manifest& manifest, const std::string& id,
                                                         std::function<void()> wake) override {
    SHOAL_TRYV(check_import(manifest, id));
    SHOAL_TRYV(prepare({journal::import_type, 1, {id, {}}}));
    SHOAL_TRYV(check_import(manifest, id));  // another import may have written the mark first
    for (const journal::JournalType& type : manifest.types) SHOAL_TRYV(prepare(type));
    journal::KafkaLogOptions options;
    options.owner = journal::OwnerId{process::random_number()};
    options.random = process::random_number;
    options.journal_of = [this](const std::string& type) { return std::optional(known_.at(type).journal); };
    options.writer_of = [this](const std::string& type) { return journal::text_of(known_.at(type).writer); };
    options.first_of = first_sequences(manifest);
    options.wake = wake;
    SHOAL_TRY(client, journal::KafkaClient::create(control::journal_client(config_), std::move(wake)));
    return std::unique_ptr<journal::LaneLog>(
        std::make_unique<journal::KafkaLog>(std::move(client), std::move(options)));
  }

  Result<void> finish_import() override { return admin_->remove(journal::import_type, timeout_); }

  Result<std::unique_ptr<control::ApplicationLogs>> application_logs() override {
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
    return control::kafka_application_logs(
        control::journal_client(config_), config_.node.name,
        [id = first->journal](control::LogUse, control::LogWait&) { return id; });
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

  std::string place_of(const std::string& log) const override { return "topic " + prefix_ + log; }

  // The command claims the journal as a standalone host does, under a name that no host has.
  Result<void> delete_log(const std::string& log) override {
    const std::uint64_t owner = process::random_number();
    const std::string name = fmt::format("journal-delete-{:016x}", owner);
    const config::MemoryBudget budget(config_, control::memory_limit(config_.node));
    SHOAL_TRY(shard_logs, control::KafkaShardLogs::create(config_, owner, budget));
    shard_logs->open_coordinator_topic(name);
    control::JournalClaim claim(*shard_logs,
                                sharding::StandaloneClaim({cluster::Uid{owner}, name, ""}, name));
    claim.begin();
    base::Alarm pause;
    for (const std::int64_t end_ms = process::steady_ms() + claim_wait_ms; !claim.is_admitted();
         pause.wait(50)) {
      if (!claim.check()) return error(ErrorCode::refused, "the journal is in use: stop all its hosts first");
      if (process::steady_ms() > end_ms)
        return error(ErrorCode::unavailable, "the journal could not be claimed: {}", shard_logs->issue());
    }
    return admin_->remove(log, timeout_);
  }

 private:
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
  const std::unique_ptr<journal::KafkaAdmin> admin_;
  const std::chrono::seconds timeout_;
  std::map<std::string, journal::KafkaTopicIdentity> known_;
  ProgressWait fetches_;
};

}  // namespace

Result<std::unique_ptr<JournalAccess>> access_kafka_journal(const config::Config& config,
                                                            std::chrono::seconds timeout) {
  SHOAL_TRY(admin, journal::KafkaAdmin::create(control::journal_client(config)));
  return std::unique_ptr<JournalAccess>(std::make_unique<KafkaAccess>(config, std::move(admin), timeout));
}

}  // namespace shoal::backup
