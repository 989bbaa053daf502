#pragma once
// RocksDisk: what a RocksDB database writes through. After the first write that the disk refuses nothing
// reaches it any more, and the database is told that all went well: on the disk is what a crash of the
// machine at that moment would have left.
//
// RocksDB must not see a write fail. In some builds, Debian's among them, it ends the process when it writes
// to such a file again, which it does by itself, and while a database is opened.
//
// Any thread.

#include <rocksdb/file_system.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <string>

namespace shoal::journal {

class RocksDisk final : public rocksdb::FileSystemWrapper {
 public:
  RocksDisk() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}

  const char* Name() const override { return "RocksDisk"; }

  // A write was refused: the database has to be closed, and opened anew with another RocksDisk.
  bool has_stopped() const { return has_stopped_.load(std::memory_order_acquire); }
  // Why; empty while it has not stopped.
  std::string why() const;

  // Does the write, unless it has stopped. OK where the disk refuses it.
  template <class Write>
  rocksdb::IOStatus write(Write&& write) {
    if (has_stopped()) return rocksdb::IOStatus::OK();
    rocksdb::IOStatus status = write();
    if (status.ok() || status.IsNotSupported()) return status;
    stop(status);
    return rocksdb::IOStatus::OK();
  }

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
  void stop(const rocksdb::IOStatus& refused);
  template <class Open>
  rocksdb::IOStatus open(Open&& open, std::unique_ptr<rocksdb::FSWritableFile>* file);

  std::atomic<bool> has_stopped_{false};
  mutable std::mutex mutex_;
  std::string why_;
};

}  // namespace shoal::journal
