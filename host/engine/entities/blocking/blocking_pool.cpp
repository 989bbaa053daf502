#include "host/engine/entities/blocking/blocking_pool.hpp"

#include <pthread.h>

#include <algorithm>
#include <utility>

#include "host/engine/entities/blocking/returned_turns.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/crash_report.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t thread_name_bytes_max = 15;  // Linux's bound

void leave_record(BlockingTurn& turn) {
  if (turn.input && (*turn.input)->is_for<PartitionOffset>()) turn.end = BlockingEnd::not_begun;
}

}  // namespace

BlockingPool::BlockingPool(const Options& options) : counters_(options.lanes) {
  const int made = sem_init(&wake_ups_, 0, 0);
  SHOAL_ASSERT(made == 0);
  const std::string name = ("b-" + options.name).substr(0, thread_name_bytes_max);
  for (std::uint32_t index = 0; index < options.threads; ++index) {
    Worker& worker = *workers_.emplace_back(std::make_unique<Worker>());
    worker.thread = std::thread([this, &worker] { loop(worker); });
    pthread_setname_np(worker.thread.native_handle(), name.c_str());
  }
}

BlockingPool::~BlockingPool() {
  join();
  sem_destroy(&wake_ups_);
}

void BlockingPool::join() {
  if (has_ended()) return;
  is_ending_ = true;
  for (std::size_t i = 0; i < workers_.size(); ++i) sem_post(&wake_ups_);  // each ends one thread
  for (const auto& worker : workers_) worker->thread.join();
}

bool BlockingPool::has_ended() const {
  return std::none_of(workers_.begin(), workers_.end(),
                      [](const auto& worker) { return worker->thread.joinable(); });
}

void BlockingPool::put(std::unique_ptr<BlockingTurn> turn) {
  queue_.enqueue(std::move(turn));
  ++queued_;
}

void BlockingPool::wake() {
  if (queued_ > 0 && !is_waking_.exchange(true)) sem_post(&wake_ups_);
}

std::uint32_t BlockingPool::running() const {
  std::uint32_t count = 0;
  for (const auto& worker : workers_) count += worker->watch.is_inside() ? 1 : 0;
  return count;
}

// Returns null if the queue is empty. The count guarantees that a turn is there, but one attempt may miss it.
std::unique_ptr<BlockingTurn> BlockingPool::take() {
  std::unique_ptr<BlockingTurn> turn;
  const std::lock_guard lock(taking_);
  if (queued_ == 0) return nullptr;
  --queued_;
  while (!queue_.try_dequeue(turn)) std::this_thread::yield();
  return turn;
}

void BlockingPool::loop(Worker& worker) {
  const CrashWitness witness(worker.watch);
  while (!is_ending_) {
    if (sem_wait(&wake_ups_) != 0) continue;  // interrupted by a signal
    // These accesses are sequentially consistent: either `wake` posts again, or this thread sees its turns.
    is_waking_ = false;
    while (std::unique_ptr<BlockingTurn> turn = take()) {
      wake();
      run(worker, std::move(turn));
    }
  }
}

void BlockingPool::run(Worker& worker, std::unique_ptr<BlockingTurn> turn) const {
  if (draining_.load(std::memory_order_acquire)) {
    leave_record(*turn);
    for (const auto& item : turn->items) leave_record(*item);
  }
  if (turn->end != BlockingEnd::not_begun) {
    const Turn& first = turn->items.empty() ? turn->turn : turn->items.front()->turn;
    // A crash is blamed on an input only if that runs alone.
    worker.watch.set_turn(turn->items.size() > 1 ? turn->turn : first);
    const WatchedTurn watch(worker.watch, turn->entity.type, to_view(first.abi()->entity_id),
                            turn->entity.shard);
    turn->run(wall_clock_ns(), steady_ns(), worker.watch);
  }
  ReturnedTurns& home = *turn->home;
  home.put(std::move(turn));
}

}  // namespace shoal::engine
