#include "host/transactions/transaction_thread.hpp"

#include <fmt/core.h>
#include <pthread.h>

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <utility>

namespace shoal::transactions {

namespace {

// Each abandoned thread keeps a Kafka client. At this limit, a new thread starts only when an old one ends.
constexpr std::uint32_t threads_max = 16;

std::int64_t ns_of(TransactionThread::Clock::time_point time) {
  return std::chrono::nanoseconds(time.time_since_epoch()).count();
}

}  // namespace

struct TransactionThread::Shared {
  std::vector<std::atomic<bool>> has_events;  // by lane
  std::atomic<std::int64_t> next_transaction_ns = 0;
  std::mutex mutex;  // guards the following members
  std::condition_variable changed;
  TransactionProtocol protocol;
  std::uint64_t generation = 0;  // a thread that started with another value must end
  std::uint32_t threads = 0;
  std::optional<Clock::time_point> request_began;

  explicit Shared(const TransactionProtocol::Options& options)
      : has_events(options.lane_count), protocol(flagging_events(options)) {}

  TransactionProtocol::Options flagging_events(TransactionProtocol::Options options) {
    options.wake_lane = [this, wake = std::move(options.wake_lane)](LaneIndex lane) {
      has_events[lane.value] = true;
      wake(lane);
    };
    return options;
  }

  void run(const Execute& execute, std::uint64_t own_generation) {
    std::unique_lock lock(mutex);
    while (generation == own_generation) {
      const Clock::time_point now = Clock::now();
      const std::shared_ptr<const Request> request = protocol.next(ns_of(now));
      next_transaction_ns = protocol.next_transaction_ns();
      if (request == nullptr) {
        const auto due_ns = protocol.due_ns();
        if (due_ns) changed.wait_until(lock, Clock::time_point(std::chrono::nanoseconds(*due_ns)));
        if (!due_ns) changed.wait(lock);
        continue;
      }
      // A search takes as long as there are records to read, and each of its fetches has a timeout.
      const auto* read = std::get_if<ReadMarks>(request.get());
      if (read == nullptr || read->searches.empty()) request_began = now;
      lock.unlock();
      const Outcome outcome = execute(*request);
      lock.lock();
      if (generation != own_generation) return;
      request_began.reset();
      protocol.complete(outcome, ns_of(Clock::now()));
    }
  }
};

TransactionThread::TransactionThread(Options options)
    : options_(std::move(options)), shared_(std::make_shared<Shared>(options_.protocol)) {
  if (!options_.is_idle) activate();
}

TransactionThread::~TransactionThread() {
  std::unique_lock lock(shared_->mutex);
  ++shared_->generation;
  shared_->changed.notify_all();
  const bool have_ended =
      shared_->changed.wait_for(lock, options_.stop_timeout, [this] { return shared_->threads == 0; });
  lock.unlock();
  if (thread_.joinable()) have_ended ? thread_.join() : thread_.detach();
}

void TransactionThread::activate() {
  const std::lock_guard lock(shared_->mutex);
  if (!std::exchange(is_active_, true)) start();
}

// Requires: the mutex is held.
void TransactionThread::start() {
  ++shared_->threads;
  thread_ = std::thread(
      [shared = shared_, execute = options_.make_client(), generation = shared_->generation]() mutable {
        shared->run(execute, generation);
        execute = nullptr;  // destroying a client may block, too
        const std::lock_guard lock(shared->mutex);
        --shared->threads;
        shared->changed.notify_all();
      });
  pthread_setname_np(thread_.native_handle(), "transactions");
}

void TransactionThread::check(Clock::time_point now) {
  if (!is_active_) return;
  const std::lock_guard lock(shared_->mutex);
  if (shared_->request_began && now - *shared_->request_began >= options_.request_timeout) {
    ++shared_->generation;
    shared_->request_began.reset();
    thread_.detach();
    shared_->protocol.abandon(
        fmt::format("a call of librdkafka has not returned for {} s; check that the brokers are running, and "
                    "that the topic __consumer_offsets has leaders",
                    options_.request_timeout.count() / 1'000),
        ns_of(now));
  }
  if (!thread_.joinable() && shared_->threads < threads_max) start();
}

void TransactionThread::call(const std::function<void(TransactionProtocol&)>& with_protocol) {
  std::unique_lock lock(shared_->mutex);
  with_protocol(shared_->protocol);
  const bool has_news = shared_->protocol.has_news();
  lock.unlock();
  if (has_news) shared_->changed.notify_all();
}

void TransactionThread::open(engine::EmitStream stream) {
  call([&](TransactionProtocol& protocol) { protocol.open(std::move(stream)); });
}

void TransactionThread::producer_logged(const engine::EmitStreamId& stream,
                                        const std::string& transactional_id) {
  call([&](TransactionProtocol& protocol) { protocol.producer_logged(stream, transactional_id); });
}

void TransactionThread::ownership_proven(const engine::EmitStreamId& stream) {
  call([&](TransactionProtocol& protocol) { protocol.ownership_proven(stream); });
}

void TransactionThread::submit(const engine::EmitStreamId& stream,
                               std::shared_ptr<const engine::EmitBatch> batch) {
  call([&](TransactionProtocol& protocol) { protocol.submit(stream, std::move(batch)); });
}

void TransactionThread::resubmit(const engine::EmitStreamId& stream,
                                 std::vector<std::shared_ptr<const engine::EmitBatch>> batches) {
  call([&](TransactionProtocol& protocol) { protocol.resubmit(stream, std::move(batches)); });
}

void TransactionThread::expedite(const engine::EmitStreamId& stream) {
  call([&](TransactionProtocol& protocol) { protocol.expedite(stream); });
}

void TransactionThread::close(const engine::EmitStreamId& stream) {
  call([&](TransactionProtocol& protocol) { protocol.close(stream); });
}

std::vector<engine::TransactionEvent> TransactionThread::take_events(LaneIndex lane) {
  std::atomic<bool>& has_events = shared_->has_events[lane.value];
  if (!has_events.load(std::memory_order_acquire)) return {};
  const std::lock_guard lock(shared_->mutex);
  has_events = false;
  return shared_->protocol.take_events(lane);
}

std::int64_t TransactionThread::next_transaction_ns() const { return shared_->next_transaction_ns; }

}  // namespace shoal::transactions
