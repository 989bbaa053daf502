#pragma once
// CrashBoard shares a host's CrashList between its threads. Readers poll `version`, which takes no lock, and
// fetch an immutable copy when it has changed. The host owns the board, which outlives the lanes.
// [any-thread]

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "host/engine/turns/crash_list.hpp"
#include "host/engine/turns/solo_lock.hpp"

namespace shoal::engine {

class CrashBoard {
 public:
  // Persists a changed list before any reader sees it, because a change may release a turn that crashes the
  // process at once. Calls are serialized, and run on the thread that makes the change.
  using Save = std::function<void(const CrashList&)>;

  explicit CrashBoard(std::string name, Save save = {}) : member_(std::move(name)), save_(std::move(save)) {}

  // This host's name.
  const std::string& member() const { return member_; }
  SoloLock& solo_lock() { return solo_lock_; }

  // 0 while the list is empty.
  std::uint64_t version() const { return version_.load(std::memory_order_acquire); }
  std::shared_ptr<const CrashList> list() const {
    const std::lock_guard lock(mutex_);
    return list_;
  }
  void change(const std::function<void(CrashList&)>& edit) {
    const std::lock_guard lock(mutex_);
    auto next = std::make_shared<CrashList>(*list_);
    edit(*next);
    if (next->all() == list_->all()) return;
    if (save_) save_(*next);
    list_ = std::move(next);
    version_.fetch_add(1, std::memory_order_release);
  }
  void merge(const Crash& crash) {
    change([&crash](CrashList& crashes) { crashes.merge(crash); });
  }
  // See CrashList::merge_encoded.
  bool merge_encoded(std::string_view bytes) {
    bool is_valid = false;
    change([&](CrashList& crashes) { is_valid = crashes.merge_encoded(bytes); });
    return is_valid;
  }

 private:
  const std::string member_;
  const Save save_;
  SoloLock solo_lock_;
  std::atomic<std::uint64_t> version_{0};
  mutable std::mutex mutex_;  // guards `list_`
  std::shared_ptr<const CrashList> list_ = std::make_shared<CrashList>();
};

}  // namespace shoal::engine
