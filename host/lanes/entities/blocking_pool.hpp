#pragma once
// BlockingPool: the threads that run the turns of one blocking entity type.
//
// Shared by the lanes, and owned by the type's entry, which holds the last reference. A lane submits a turn,
// and is woken when it comes back. Each lane has at most `turns_max` turns in flight, which bounds the queue.
// A lane never locks or waits here; only the pool's threads lock, among themselves.

#include <concurrentqueue.h>
#include <semaphore.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "host/lanes/entities/blocking_turn.hpp"
#include "host/lanes/telemetry/turn_watch.hpp"

namespace shoal::lanes {

// Counts the work that waits for a thread on one lane, which is the only writer.
struct alignas(64) BlockingCounters {
  std::atomic<std::uint64_t> waiting{0};  // records and messages queued at their entities
  std::atomic<std::uint64_t> waiting_bytes{0};
  std::atomic<std::uint64_t> turns{0};  // completed
};

class BlockingPool {
 public:
  struct Options {
    std::string name;  // of the type, for the names of the threads
    std::uint32_t threads = 1;
    std::uint32_t lanes = 1;
  };

  explicit BlockingPool(const Options& options);
  // Requires: the same as `join`.
  ~BlockingPool();
  BlockingPool(const BlockingPool&) = delete;
  BlockingPool& operator=(const BlockingPool&) = delete;

  // Submits a turn, which comes back to its `home`. [lane]
  void put(std::unique_ptr<BlockingTurn> turn);
  // From now on, records whose turns have not started are returned unprocessed. Requires: the lanes are
  // draining. [control]
  void drain() { draining_.store(true, std::memory_order_release); }
  // Joins the threads. Lanes may be destroyed only afterwards, because a thread wakes the lane after each
  // turn.
  // Requires: no turn is in flight. [control]
  void join();
  bool has_ended() const;  // [control]

  // The limit of in-flight turns per lane. It lets a thread start its next turn while the lane collects the
  // last.
  std::size_t turns_max() const { return 2 * std::size_t{threads()}; }
  std::uint32_t threads() const { return static_cast<std::uint32_t>(workers_.size()); }
  // Shows the turn that a thread is running. [any-thread]
  const TurnWatch& watch(std::uint32_t thread) const { return workers_[thread]->watch; }
  // The number of turns that are running now. [any-thread]
  std::uint32_t running() const;
  // Any thread may read; only that lane writes.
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

  moodycamel::ConcurrentQueue<std::unique_ptr<BlockingTurn>> queue_;
  std::mutex taking_;  // for the pool's threads; no lane locks it
  sem_t queued_{};     // the length of the queue
  std::vector<BlockingCounters> counters_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::atomic<bool> draining_{false};
};

}  // namespace shoal::lanes
