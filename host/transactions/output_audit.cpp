#include "host/transactions/output_audit.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/kafka/record_scan.hpp"

namespace shoal::transactions {
namespace {

constexpr std::size_t unverified_max = 64;
// The brokers may abort a transaction by its timeout, this long before the host replaces its producer.
constexpr std::int64_t abort_delay_ms_max = 60'000;
constexpr std::chrono::seconds audit_timeout{2};

class AuditBroker final : public OutputAudit::Broker {
 public:
  AuditBroker(config::Kafka kafka, std::string client_id)
      : kafka_(std::move(kafka)), client_id_(std::move(client_id)) {
    kafka_.client["isolation.level"] = "read_committed";
  }

  Result<std::vector<Offset>> stable_offsets(std::span<const kafka::TopicPartition> partitions) override {
    if (!client_) {
      SHOAL_TRY(client, kafka::TopicClient::create(kafka_, client_id_));
      client_ = std::move(client);
    }
    return client_->ends(partitions, audit_timeout);
  }

  Result<bool> is_aborted(const kafka::TopicPartition& partition, Offset offset) override {
    bool is_visible = false;
    const kafka::ScanStart start{partition, offset};
    const auto take = [&](std::size_t, const kafka::ScannedRecord& record) {
      is_visible = record.offset == offset;
      return kafka::ScanStep::stop;
    };
    SHOAL_TRYV(kafka::scan_records(kafka_, client_id_, {&start, 1}, take, audit_timeout));
    if (is_visible) return false;
    SHOAL_TRY(marks, client_->watermarks(partition.topic, partition.partition, audit_timeout));
    return marks.low <= offset;  // otherwise the topic's retention has deleted it
  }

 private:
  config::Kafka kafka_;
  const std::string client_id_;
  std::unique_ptr<kafka::TopicClient> client_;
};

}  // namespace

std::unique_ptr<OutputAudit::Broker> make_audit_broker(config::Kafka kafka, std::string client_id) {
  return std::make_unique<AuditBroker>(std::move(kafka), std::move(client_id));
}

void OutputAudit::committed(std::span<const kafka::TransactionalProducer::Commit> records) {
  const std::lock_guard lock(mutex_);
  for (const auto& [partition, offset] : records) {
    Output& output = outputs_[{partition.topic, partition.partition}];
    if (offset < output.newest) output = {};  // the topic was recreated
    output.newest = offset;
    output.is_of_current_producer = true;
  }
}

void OutputAudit::producer_ended(std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  for (auto& [key, output] : outputs_) {
    const bool is_own = std::exchange(output.is_of_current_producer, false);
    const bool is_recent =
        output.newest >= output.stable || now_ms - output.stable_since_ms < abort_delay_ms_max;
    if (is_own && is_recent && output.unverified.size() < unverified_max)
      output.unverified.insert(output.newest);
  }
}

bool OutputAudit::has_work() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(outputs_, [](const auto& one) { return one.second.has_work(); });
}

std::vector<Offset> OutputAudit::advance(const Key& key, Offset stable, std::int64_t now_ms,
                                         std::int64_t timeout_ms) {
  const std::lock_guard lock(mutex_);
  Output& output = outputs_[key];
  output.stable = stable;
  output.stable_since_ms = now_ms;
  if (output.awaited < stable) {
    // An operator may have ended the wait by aborting a transaction of this producer.
    if (output.is_hidden) output.unverified.insert(output.awaited);
    output.awaited = output.newest;
    output.awaited_since_ms = now_ms;
  }
  output.is_hidden = output.awaited >= stable && now_ms - output.awaited_since_ms >= timeout_ms;
  return {output.unverified.begin(), output.unverified.lower_bound(stable)};
}

// One topic's failure must not hide the others, so each topic has its own request.
void OutputAudit::check(Broker& broker, std::int64_t now_ms, std::int64_t timeout_ms) {
  std::map<std::string, std::vector<kafka::TopicPartition>> topics;
  std::unique_lock lock(mutex_);
  for (const auto& [key, output] : outputs_) {
    if (output.has_work()) topics[key.first].push_back({key.first, key.second});
  }
  lock.unlock();
  for (const auto& [topic, partitions] : topics) {
    const auto stable = broker.stable_offsets(partitions);
    if (!stable && stable.error().code == ErrorCode::unreachable) return;
    for (std::size_t i = 0; stable && i < partitions.size(); ++i) {
      const Key key(topic, partitions[i].partition);
      for (const Offset offset : advance(key, stable.value()[i], now_ms, timeout_ms)) {
        const Result<bool> is_aborted = broker.is_aborted(partitions[i], offset);
        // Without the right to read the topic, there is nothing to wait for.
        if (!is_aborted && is_aborted.error().code != ErrorCode::refused) return;
        const std::lock_guard guard(mutex_);
        outputs_[key].unverified.erase(offset);
        if (!is_aborted || !is_aborted.value()) continue;
        outputs_[key].lost = offset;
        spdlog::error("Kafka has aborted committed outputs in {}/{}, up to offset {}", topic,
                      key.second.value, offset.value);
      }
    }
  }
}

void OutputAudit::add_warnings(std::vector<management::HealthIssue>& issues) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [key, output] : outputs_) {
    const auto& [topic, partition] = key;
    if (output.lost) {
      issues.push_back(
          {.code = "outputs_lost",
           .message = fmt::format("Kafka has aborted committed outputs in {}/{}", topic, partition.value),
           .cause = fmt::format("the transaction that ends with offset {} was confirmed as committed",
                                output.lost->value)});
    }
    if (!output.is_hidden) continue;
    issues.push_back(
        {.code = "outputs_hidden",
         .message = fmt::format("consumers cannot see committed outputs in {}/{}", topic, partition.value),
         .cause = fmt::format("a transaction that begins at offset {} is still open in that partition",
                              output.stable.value),
         .next_step = fmt::format(
             "unless its producer is about to finish it, save the records from that offset on with "
             "--isolation-level read_uncommitted, and run 'kafka-transactions.sh --bootstrap-server BROKER "
             "abort "
             "--topic {} --partition {} --start-offset {}'; then produce the aborted ones again",
             topic, partition.value, output.stable.value)});
  }
}

}  // namespace shoal::transactions
