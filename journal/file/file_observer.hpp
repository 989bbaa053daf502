#pragma once
// FileObserver implements LogObserver for the file log. Each read runs on a thread of its own, so that a slow
// disk does not block the caller.

#include <functional>
#include <future>
#include <thread>
#include <utility>

#include "journal/file/claim_files.hpp"
#include "journal/file/storage.hpp"
#include "journal/log_observer.hpp"

namespace shoal::journal {

class FileObserver final : public LogObserver {
 public:
  // `storage` must outlive the observer. `wake` is called on the read's thread.
  FileObserver(Storage& storage, ShardName shard, std::function<void()> wake)
      : storage_(storage), shard_(std::move(shard)), wake_(std::move(wake)) {}

  void read() override;
  std::optional<Result<ObservedLog>> poll() override;

 private:
  Result<ObservedLog> read_now() const;

  Storage& storage_;
  const ShardName shard_;
  const std::function<void()> wake_;
  std::future<Result<ObservedLog>> result_;
  std::jthread thread_;  // declared last, because the thread uses the other fields
};

}  // namespace shoal::journal
