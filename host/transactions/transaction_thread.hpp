#pragma once
// TransactionThread runs TransactionProtocol for a host, on a thread that may block in Kafka's calls.
//
// The lanes call the protocol under a mutex, once per batch. The mutex is never held during a request. If a
// request does not return, `check` abandons the thread and starts another, with a new producer. The host owns
// the object, which must outlive all calls by the lanes.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "host/transactions/transaction_protocol.hpp"

namespace shoal::transactions {

class TransactionThread final : public engine::TransactionPort {
 public:
  using Clock = std::chrono::steady_clock;
  // Executes a request. It must own everything that it uses, since it may outlive the host's other parts.
  using Execute = std::function<Outcome(const Request&)>;

  struct Options {
    TransactionProtocol::Options protocol;
    std::function<Execute()> make_client;  // called once for each thread
    std::chrono::milliseconds request_timeout{15'000};
    std::chrono::milliseconds stop_timeout{1'000};
    bool is_idle = false;  // if true, there is no thread and no producer until `activate` is called
  };

  explicit TransactionThread(Options options);
  // Waits at most `stop_timeout` for the thread. Afterwards no lane is woken.
  ~TransactionThread() override;
  TransactionThread(const TransactionThread&) = delete;
  TransactionThread& operator=(const TransactionThread&) = delete;

  void activate();  // [control]
  // Replaces the thread if its request has exceeded `request_timeout`. Call it periodically. [control]
  void check(Clock::time_point now);

  void open(engine::EmitStream stream) override;
  void producer_logged(const engine::EmitStreamId& stream, const std::string& transactional_id) override;
  void ownership_proven(const engine::EmitStreamId& stream) override;
  void submit(const engine::EmitStreamId& stream, std::shared_ptr<const engine::EmitBatch> batch) override;
  void resubmit(const engine::EmitStreamId& stream,
                std::vector<std::shared_ptr<const engine::EmitBatch>> batches) override;
  void expedite(const engine::EmitStreamId& stream) override;
  void close(const engine::EmitStreamId& stream) override;
  // Takes no lock if there are no events.
  std::vector<engine::TransactionEvent> take_events(LaneIndex lane) override;
  // Takes no lock.
  std::int64_t next_transaction_ns() const override;

 private:
  struct Shared;

  void start();
  void call(const std::function<void(TransactionProtocol&)>& with_protocol);

  const Options options_;
  const std::shared_ptr<Shared> shared_;  // with all threads, including the abandoned ones
  bool is_active_ = false;
  std::thread thread_;
};

}  // namespace shoal::transactions
