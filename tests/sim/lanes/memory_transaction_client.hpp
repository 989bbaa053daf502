#pragma once
// MemoryTransactionClient takes the place of a host's transaction thread and of librdkafka. It runs the
// production TransactionProtocol, and executes each request on MemoryTransactions, one Kafka call at a time.
// Between any two calls, the host may die, pause or be cut off. A call may be lost, arrive late, or succeed
// without an answer.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/transactions/transaction_protocol.hpp"
#include "tests/sim/lanes/lane_bugs.hpp"
#include "tests/sim/lanes/memory_transactions.hpp"

namespace shoal::sim {

class MemoryTransactionClient {
 public:
  struct Options {
    MemoryTransactions* kafka;
    Chance* chance;
    std::string host;
    LaneBug bug;
    std::function<void(const std::string&)> trace;
    bool may_read_outputs = true;
  };
  enum class Faults : std::uint8_t { on, off };

  explicit MemoryTransactionClient(Options options);

  engine::TransactionPort& port() { return protocol_; }
  // Makes a few calls.
  void go_on(std::int64_t now_ns, Faults faults);
  // The host is killed. Its next call may be under way.
  void die();

 private:
  // What a call does to Kafka, which may happen after the host is gone. It returns the call's own outcome.
  using Call = std::function<transactions::Outcome()>;

  void step(std::int64_t now_ns, Faults faults);
  void fail(std::int64_t now_ns);
  void plan(const transactions::InitProducer& request);
  void plan(const transactions::Fence& request);
  void plan(const transactions::ReadMarks& request);
  void plan(const transactions::ReadEnds& request);
  void plan(const transactions::Transaction& request);
  void plan_commit(std::shared_ptr<transactions::OutputOffsets> written);
  void warn(const std::string& text) const;
  MemoryTransactions::MarkKey key_of(const transactions::MarkPlace& place,
                                     const engine::EmitStreamId& stream) const;

  Options options_;
  transactions::TransactionProtocol protocol_;
  std::shared_ptr<MemoryTransactions::Producer> producer_;
  std::deque<Call> calls_;  // the rest of the current request
  std::optional<MemoryTransactions::Marks> marks_before_fence_;
  std::int64_t paused_until_ns_ = 0;
  std::int64_t cut_off_until_ns_ = 0;
  bool is_dead_ = false;
};

}  // namespace shoal::sim
