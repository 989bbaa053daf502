#pragma once
// BlockingPool is the thread pool that runs the turns of one blocking entity type, like a dedicated blocking
// dispatcher in Akka. A turn is one run of an entity's code, such as the handling of one message.
//
// The lanes (the host's regular worker threads) share the pool. The host's entry for the type holds the last
// reference. A lane submits a turn, and is woken when the turn is complete. Each lane has at most `turns_max`
// turns in flight, which bounds the queue. A lane never locks or waits here; only the pool's threads lock,
// among themselves.
//
// Waking a thread costs more than a short turn, so only one wake-up is pending at a time. A thread that takes
// a turn first wakes the next thread if more turns are queued. No turn therefore waits behind a slow one
// while a thread is idle, and a few threads work off many short turns.

#include <concurrentqueue.h>
#include <semaphore.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "host/engine/counters/shown_text.hpp"
#include "host/engine/counters/turn_watch.hpp"
#include "host/engine/entities/blocking/blocking_turn.hpp"

namespace shoal::engine {

// Counts the batches that have failed, and whose inputs have run alone. A series of failures ends after a
// minute without one. One lane writes the object, and any thread may read it.
class FailedBatches {
 public:
  void add(std::string error, std::int64_t now_ns) {
    error_.show(std::move(error));
    count_ = count(now_ns) + 1;
    ends_ns_ = now_ns + series_gap_ns;
  }
  // The length of the current series.
  std::uint64_t count(std::int64_t now_ns) const { return now_ns < ends_ns_ ? count_.load() : 0; }
  std::string last_error() const { return error_.text(); }

 private:
  static constexpr std::int64_t series_gap_ns = 60'000'000'000;

  std::atomic<std::uint64_t> count_{0};
  std::atomic<std::int64_t> ends_ns_{0};
  ShownText error_;
};

// Counts one lane's work that waits for a pool thread. Only that lane writes the counters.
struct alignas(64) BlockingCounters {
  std::atomic<std::uint64_t> waiting{0};  // Kafka records and messages queued at their entities
  std::atomic<std::uint64_t> waiting_bytes{0};
  std::atomic<std::uint64_t> turns{0};  // the number of completed turns
  FailedBatches failed_batches;
};

class BlockingPool {
 public:
  struct Options {
    std::string name;  // the entity type's name, used to name the threads
    std::uint32_t threads = 1;
    std::uint32_t lanes = 1;
  };

  explicit BlockingPool(const Options& options);
  // Requires: no turn is in flight.
  ~BlockingPool();
  BlockingPool(const BlockingPool&) = delete;
  BlockingPool& operator=(const BlockingPool&) = delete;

  // Submits a turn, which may not start before the next `wake`. When the turn is complete, it is put into the
  // queue `turn->home`. [lane]
  void put(std::unique_ptr<BlockingTurn> turn);
  // Makes sure that idle threads take the queued turns. [any-thread]
  void wake();
  // From now on, turns for Kafka records that have not started are returned unprocessed.
  // Requires: the lanes are draining. [control]
  void drain() { draining_.store(true, std::memory_order_release); }
  // Joins the threads. Lanes may be destroyed only afterwards, because a pool thread wakes the submitting
  // lane after each turn.
  // Requires: no turn is in flight. [control]
  void join();
  bool has_ended() const;  // [control]

  // The limit of in-flight turns per lane. With two turns per thread, a thread can start its next turn while
  // the lane collects the previous one.
  std::size_t turns_max() const { return 2 * std::size_t{threads()}; }
  std::uint32_t threads() const { return static_cast<std::uint32_t>(workers_.size()); }
  // Shows the turn that a thread is running. [any-thread]
  const TurnWatch& watch(std::uint32_t thread) const { return workers_[thread]->watch; }
  // The number of turns that are running now. [any-thread]
  std::uint32_t running() const;
  // Any thread may read a lane's counters, but only that lane writes them.
  BlockingCounters& counters(LaneIndex lane) { return counters_[lane.value]; }
  const BlockingCounters& counters(LaneIndex lane) const { return counters_[lane.value]; }
  std::uint32_t lanes() const { return static_cast<std::uint32_t>(counters_.size()); }

 private:
  struct alignas(64) Worker {
    TurnWatch watch;
    std::thread thread;
  };

  std::unique_ptr<BlockingTurn> take();
  void loop(Worker& worker);
  void run(Worker& worker, std::unique_ptr<BlockingTurn> turn) const;

  moodycamel::ConcurrentQueue<std::unique_ptr<BlockingTurn>> queue_;
  std::mutex taking_;  // locked only by the pool's threads, never by a lane
  std::atomic<std::size_t> queued_{0};
  sem_t wake_ups_{};
  std::atomic<bool> is_waking_{false};  // a wake-up is pending, and its thread has yet to look at the queue
  std::atomic<bool> is_ending_{false};
  std::vector<BlockingCounters> counters_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::atomic<bool> draining_{false};
};

}  // namespace shoal::engine
