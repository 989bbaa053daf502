#pragma once
// RocksDisk is the file system through which RocksDB writes. On a full disk it makes flushes and compactions
// wait for space, so that the memtables are kept. After any other failed write it *stops*: it discards all
// further writes and reports success, so the disk is left as if the machine had crashed at that moment.
//
// RocksDB must never see a write fail. Some builds, including Debian's, abort the process on the next write
// to the same file. The caller cannot prevent that write, because RocksDB issues it internally, even while
// opening a database.
//
// The class is thread-safe.

#include <rocksdb/file_system.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace shoal::journal {

class RocksDisk final : public rocksdb::FileSystemWrapper {
 public:
  explicit RocksDisk(const std::shared_ptr<rocksdb::FileSystem>& files = nullptr)
      : FileSystemWrapper(files ? files : rocksdb::FileSystem::Default()) {}

  const char* Name() const override { return "RocksDisk"; }

  // Whether a write has failed. The database must then be closed, and reopened with a new RocksDisk.
  bool has_stopped() const { return has_stopped_.load(std::memory_order_acquire); }
  // Whether a write is waiting for space.
  bool is_full() const { return waiting_count_ > 0; }
  // Returns the error that has stopped the disk, or else that of the last write that had to wait.
  std::string why() const;
  // Behaves as if a write had failed with this error.
  void stop(const rocksdb::Status& refused);
  // Writes wait only between these two calls, so that a full disk cannot block opening or closing.
  void begin_waiting() { may_wait_ = true; }
  void end_waiting() { may_wait_ = false; }
  // Sleeps, but returns false as soon as the disk has stopped.
  bool pause(std::chrono::milliseconds duration);
  // Repeats a write to the file for as long as it may lack space, and returns its last status.
  rocksdb::IOStatus retry(const std::string& name, const std::function<rocksdb::IOStatus()>& write);

  // Returns and clears the last error that this thread had in a table file. Before RocksDB 8.6.3, an iterator
  // omits rows and reports success if the error is in a file's first block, or precedes a range deletion.
  // Requires: the database's table factory is a result of `watch`.
  static rocksdb::Status take_read_error();
  static std::shared_ptr<rocksdb::TableFactory> watch(std::shared_ptr<rocksdb::TableFactory> tables);

  // Performs the write unless an earlier write has failed. Returns OK even if the write fails.
  template <class Write>
  rocksdb::IOStatus write(Write&& write) {
    if (has_stopped()) return rocksdb::IOStatus::OK();
    rocksdb::IOStatus status = write();
    if (status.ok() || status.IsNotSupported()) return status;
    stop(status);
    return rocksdb::IOStatus::OK();
  }

  rocksdb::IOStatus NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus ReopenWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                       std::unique_ptr<rocksdb::FSWritableFile>* file,
                                       rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus NewDirectory(const std::string& name, const rocksdb::IOOptions& options,
                                 std::unique_ptr<rocksdb::FSDirectory>* directory,
                                 rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus CreateDirIfMissing(const std::string& name, const rocksdb::IOOptions& options,
                                       rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus Truncate(const std::string& name, std::size_t size, const rocksdb::IOOptions& options,
                             rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus DeleteFile(const std::string& name, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* context) override;
  rocksdb::IOStatus LockFile(const std::string& name, const rocksdb::IOOptions& options,
                             rocksdb::FileLock** lock, rocksdb::IODebugContext* context) override;

 private:
  template <class Open>
  rocksdb::IOStatus open(const std::string& name, Open&& open,
                         std::unique_ptr<rocksdb::FSWritableFile>* file);

  std::atomic<bool> has_stopped_{false};
  std::atomic<bool> may_wait_{false};
  std::atomic<int> waiting_count_{0};
  mutable std::mutex mutex_;
  std::condition_variable stopped_;
  std::string why_;
};

}  // namespace shoal::journal
