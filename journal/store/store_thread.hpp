#pragma once
// StoreThread: runs a StoreQueue on a dedicated thread, one per lane. All lanes share the store.

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <thread>

#include "journal/store/store_queue.hpp"

namespace shoal::journal {

struct StoreThreadOptions {
  std::int64_t retry_ms = 500;      // after a write that failed
  std::function<void()> wake;       // [store]
  StoreSweeper* sweeper = nullptr;  // must outlive it; null: no shard is ever swept
};

class StoreThread final : public StoreQueue {
 public:
  // `store` must outlive it. [control]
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
