#pragma once
// StoreThread runs a StoreQueue on a dedicated thread. Each lane has its own StoreThread, and all of these
// share one StateStore.

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <thread>

#include "journal/store/store_queue.hpp"

namespace shoal::journal {

struct StoreThreadOptions {
  std::int64_t retry_ms = 500;      // the delay before a failed write is retried
  std::function<void()> wake;       // wakes the lane when there are results. [store]
  StoreSweeper* sweeper = nullptr;  // must outlive the thread; if null, moved shards are never deleted
};

class StoreThread final : public StoreQueue {
 public:
  // `store` must outlive this object. [control]
  StoreThread(StateStore& store, StoreThreadOptions options);
  // [lane or control]
  ~StoreThread() override;

 private:
  void on_command() override { command_queued_.notify_one(); }
  void run();

  const std::int64_t retry_ms_;
  std::condition_variable command_queued_;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace shoal::journal
