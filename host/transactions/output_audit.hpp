#pragma once
// OutputAudit checks that consumers with isolation.level=read_committed can see what this host has committed.
// A broker may confirm a commit and yet never write its marker to a partition (KAFKA-20734). That partition's
// last stable offset then stays below the committed records, or they are aborted with the producer's next
// transaction. Only a producer's last commit needs a check for that, since any commit completes the earlier
// ones. [any-thread]

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "host/api/health_issue.hpp"
#include "host/kafka/transactional_producer.hpp"

namespace shoal::transactions {

class OutputAudit {
 public:
  // The blocking requests that an audit makes.
  class Broker {
   public:
    virtual ~Broker() = default;
    virtual Result<std::vector<Offset>> stable_offsets(std::span<const kafka::TopicPartition>) = 0;
    // Requires: the offset is below the last stable offset.
    virtual Result<bool> is_aborted(const kafka::TopicPartition& partition, Offset offset) = 0;
  };

  // All times are those of one steady clock.
  // `records` has the last record of the transaction in each of its partitions.
  void committed(std::span<const kafka::TransactionalProducer::Commit> records);
  // Called when the producer is replaced, which aborts its open transaction.
  void producer_ended(std::int64_t now_ms);
  bool has_work() const;
  // Only one thread may call this at a time. Records that are invisible for `timeout_ms` are reported.
  void check(Broker& broker, std::int64_t now_ms, std::int64_t timeout_ms);
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  using Key = std::pair<std::string, Partition>;
  struct Output {
    Offset newest{-1};
    bool is_of_current_producer = false;  // applies to `newest`
    Offset stable{0};
    std::int64_t stable_since_ms = 0;
    Offset awaited{-1};
    std::int64_t awaited_since_ms = 0;
    bool is_hidden = false;
    std::set<Offset> unverified{};  // the last commits of former producers
    std::optional<Offset> lost{};

    bool has_work() const { return newest >= stable || !unverified.empty(); }
  };

  // Returns the offsets that can be verified now.
  std::vector<Offset> advance(const Key& key, Offset stable, std::int64_t now_ms, std::int64_t timeout_ms);

  mutable std::mutex mutex_;  // guards `outputs_`
  std::map<Key, Output> outputs_;
};

// Returns a broker that connects on first use.
std::unique_ptr<OutputAudit::Broker> make_audit_broker(config::Kafka kafka, std::string client_id);

}  // namespace shoal::transactions
