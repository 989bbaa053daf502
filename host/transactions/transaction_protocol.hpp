#pragma once
// TransactionProtocol decides what a host's transactional producer does next. README.md explains the steps.
//
// It is a pure state machine: the lanes feed it through TransactionPort, and a driver takes one request at a
// time from `next`, executes it, and passes the outcome to `complete`. Times are nanoseconds on a steady
// clock. The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/messages/transaction_port.hpp"
#include "host/transactions/confirmations.hpp"
#include "host/transactions/requests.hpp"
#include "host/transactions/stream.hpp"

namespace shoal::transactions {

// The beginnings of the names in Kafka, for a given `journal.kafka_topic_prefix`.
inline std::string transactional_id_prefix(const std::string& prefix) { return prefix + "producer-"; }
inline std::string mark_group_prefix(const std::string& prefix) { return prefix + "marks-"; }

class TransactionProtocol final : public engine::TransactionPort {
 public:
  struct Options {
    std::string prefix;  // of the topics, groups and transactional ids
    std::string host;    // must differ for each run of each host
    std::uint32_t lane_count = 1;
    std::int64_t interval_ns = 100'000'000;  // from the start of one transaction to that of the next
    // The approximate limit of a transaction. When this much is queued, the interval does not apply.
    std::size_t transaction_bytes = 16 * 1024 * 1024;
    // A search reads all records since a shard's floors, so they are replaced when they lag by so many.
    std::int64_t floors_lag_max = 10'000;
    Confirmations::Options confirmations{};
    std::function<void(LaneIndex)> wake_lane;  // called when a lane that had no events gets one
    std::function<void(const std::string&)> warn = [](const std::string&) {};
  };

  explicit TransactionProtocol(Options options)
      : options_(std::move(options)), events_(options_.lane_count), confirmations_(options_.confirmations) {}

  void open(engine::EmitStream stream) override;
  void producer_logged(const engine::EmitStreamId& id, const std::string& transactional_id) override;
  void ownership_proven(const engine::EmitStreamId& id) override;
  void submit(const engine::EmitStreamId& id, std::shared_ptr<const engine::EmitBatch> batch) override;
  void resubmit(const engine::EmitStreamId& id,
                std::vector<std::shared_ptr<const engine::EmitBatch>> batches) override;
  void expedite(const engine::EmitStreamId& id) override;
  void close(const engine::EmitStreamId& id) override;
  std::vector<engine::TransactionEvent> take_events(LaneIndex lane) override;
  std::int64_t next_transaction_ns() const override { return transaction_due_ns_; }

  // Returns the next request, or null if none is due. Requires: the previous request is complete.
  std::shared_ptr<const Request> next(std::int64_t now_ns);
  void complete(const Outcome& outcome, std::int64_t now_ns);
  // Completes a request that has not returned. The producer is given up, whatever the request was.
  void abandon(std::string failure, std::int64_t now_ns);

  // After `next` has returned null, it need not be called again before `due_ns`, unless `has_news`.
  std::optional<std::int64_t> due_ns() const { return due_ns_; }
  bool has_news() const { return has_news_; }

 private:
  Stream* find(const engine::EmitStreamId& id);
  bool is_due(std::int64_t at_ns, std::int64_t now_ns);
  std::optional<Request> choose(std::int64_t now_ns);
  std::optional<Request> next_recovery(std::int64_t now_ns);
  std::optional<Request> next_confirmation(std::int64_t now_ns);
  std::optional<Request> next_transaction(std::int64_t now_ns);

  void apply(const InitProducer& request, const Outcome& outcome, std::int64_t now_ns);
  void apply(const Fence& request, const Outcome& outcome, std::int64_t now_ns);
  void apply(const ReadMarks& request, const Outcome& outcome, std::int64_t now_ns);
  void recover(Stream& stream, journal::Sequence mark, const Found& found, std::int64_t now_ns);
  void apply(const ReadEnds& request, const Outcome& outcome, std::int64_t now_ns);
  void apply(const Transaction& request, const Outcome& outcome, std::int64_t now_ns);
  void apply_refusals(const Transaction& request, const Outcome& outcome, std::int64_t now_ns);
  void end_producer();
  void fail_producer(const std::string& reason, std::int64_t now_ns);
  void fail_stream(const Stream& stream, Retry& retry, const std::string& reason, std::int64_t now_ns) const;
  void set_reason(const Stream& stream, Retry& retry, const std::string& reason) const;
  void confirm(Stream& stream, journal::Sequence mark);
  enum class Floors : std::uint8_t { keep, refresh };
  void log_producer(Stream& stream, Floors floors);
  void notify_streams();
  void notify(engine::TransactionEvent event);

  Options options_;
  std::map<journal::LogShard, Stream> streams_;
  std::vector<std::vector<engine::TransactionEvent>>
      events_;  // by lane; the lanes' back-pressure bounds them
  Confirmations confirmations_;
  std::int64_t floors_due_ns_ = 0;
  std::shared_ptr<const Request> running_;
  std::string producer_;  // the transactional id; empty if the host has no usable producer
  std::uint64_t producers_made_ = 0;
  Retry retry_;                     // of the producer
  std::deque<std::string> fenced_;  // the most recently fenced ids
  std::size_t queued_bytes_ = 0;    // submitted since the last transaction began
  std::int64_t transaction_due_ns_ = 0;
  bool was_probe_ = false;  // of the last transaction
  std::optional<std::int64_t> due_ns_;
  bool has_news_ = false;
};

}  // namespace shoal::transactions
