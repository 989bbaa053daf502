#include "journal/store/rocks_disk.hpp"

#define XXH_INLINE_ALL 1
#include <xxhash.h>

#include <cstdint>
#include <utility>

#include "journal/fields.hpp"

namespace shoal::journal {

namespace {

using rocksdb::DataVerificationInfo;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

constexpr std::chrono::milliseconds full_disk_pause{100};

thread_local rocksdb::Status read_error;

// See https://github.com/facebook/rocksdb/pull/11782 and 11786.
#define SHOAL_ROCKSDB_HIDES_READ_ERRORS \
  (ROCKSDB_MAJOR * 10'000 + ROCKSDB_MINOR * 100 + ROCKSDB_PATCH < 80'603)
#if SHOAL_ROCKSDB_HIDES_READ_ERRORS
thread_local bool is_opening_table = false;

// A block ends with its compression type and a checksum, as in RocksDB's table/format.cc for kXXH3.
bool is_intact(const Slice& block) {
  constexpr std::size_t trailer_bytes = 5;
  constexpr std::uint32_t type_factor = 0x6b9083d9;
  if (block.size() < trailer_bytes) return false;
  const std::size_t size = block.size() - trailer_bytes;
  const auto hash = static_cast<std::uint32_t>(XXH3_64bits(block.data(), size));
  return (hash ^ static_cast<std::uint8_t>(block[size]) * type_factor) ==
         load<std::uint32_t>(block.data() + size + 1);
}

// Once a table is open, each read is of one block. Only compactions read more, and they take no errors.
class WatchedTable final : public rocksdb::FSRandomAccessFileOwnerWrapper {
 public:
  using FSRandomAccessFileOwnerWrapper::FSRandomAccessFileOwnerWrapper;

  IOStatus Read(std::uint64_t offset, std::size_t bytes, const IOOptions& options, Slice* result,
                char* scratch, IODebugContext* context) const override {
    IOStatus status = target()->Read(offset, bytes, options, result, scratch, context);
    if (is_opening_table) return status;
    if (!status.ok()) read_error = status;
    if (status.ok() && !is_intact(*result))
      read_error = rocksdb::Status::Corruption("block checksum mismatch");
    return status;
  }
};

class WatchedTableFactory final : public rocksdb::TableFactory {
 public:
  explicit WatchedTableFactory(std::shared_ptr<rocksdb::TableFactory> inner) : inner_(std::move(inner)) {}

  const char* Name() const override { return "WatchedTableFactory"; }
  const rocksdb::Customizable* Inner() const override { return inner_.get(); }
  bool IsDeleteRangeSupported() const override { return inner_->IsDeleteRangeSupported(); }
  rocksdb::TableBuilder* NewTableBuilder(const rocksdb::TableBuilderOptions& options,
                                         rocksdb::WritableFileWriter* file) const override {
    return inner_->NewTableBuilder(options, file);
  }
  using TableFactory::NewTableReader;
  rocksdb::Status NewTableReader(const rocksdb::ReadOptions& reading,
                                 const rocksdb::TableReaderOptions& options,
                                 std::unique_ptr<rocksdb::RandomAccessFileReader>&& file, std::uint64_t bytes,
                                 std::unique_ptr<rocksdb::TableReader>* table,
                                 bool prefetches) const override {
    is_opening_table = true;
    rocksdb::Status status =
        inner_->NewTableReader(reading, options, std::move(file), bytes, table, prefetches);
    is_opening_table = false;
    if (!status.ok()) read_error = status;
    return status;
  }

 private:
  const std::shared_ptr<rocksdb::TableFactory> inner_;
};
#endif

// A placeholder for a file that could not be created.
class NoFile final : public rocksdb::FSWritableFile {
 public:
  using FSWritableFile::Append;
  IOStatus Append(const Slice&, const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Close(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Flush(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Sync(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  std::uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return 0; }
};

class WatchedFile final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  WatchedFile(RocksDisk& disk, std::string name, std::unique_ptr<rocksdb::FSWritableFile> file)
      : FSWritableFileOwnerWrapper(std::move(file)), disk_(disk), name_(std::move(name)) {}

  // A failed attempt may have written a part of the data.
  IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* context) override {
    const std::uint64_t begin = std::exchange(size_, size_ + data.size());
    const auto append = [&, is_first = true]() mutable {
      std::uint64_t end = begin;
      if (!std::exchange(is_first, false)) {
        if (IOStatus found = disk_.GetFileSize(name_, options, &end, context); !found.ok()) return found;
        if (end < begin || end > size_) return IOStatus::Corruption(name_, "its size has changed");
      }
      return target()->Append({data.data() + (end - begin), size_ - end}, options, context);
    };
    return disk_.write([&] { return disk_.retry(name_, append); });
  }
  IOStatus Append(const Slice& data, const IOOptions& options, const DataVerificationInfo&,
                  IODebugContext* context) override {
    return Append(data, options, context);
  }
  IOStatus Truncate(std::uint64_t size, const IOOptions& options, IODebugContext* context) override {
    return disk_.write([&] { return target()->Truncate(size, options, context); });
  }
  IOStatus Flush(const IOOptions& options, IODebugContext* context) override {
    return disk_.write([&] { return target()->Flush(options, context); });
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* context) override {
    return disk_.write([&] { return target()->Sync(options, context); });
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* context) override {
    return disk_.write([&] { return target()->Fsync(options, context); });
  }
  IOStatus RangeSync(std::uint64_t offset, std::uint64_t bytes, const IOOptions& options,
                     IODebugContext* context) override {
    return disk_.write([&] { return target()->RangeSync(offset, bytes, options, context); });
  }
  // A preallocated file is truncated when it closes, to a size that omits the parts of failed appends.
  void PrepareWrite(std::size_t, std::size_t, const IOOptions&, IODebugContext*) override {}
  // The file is closed even after writes have stopped, to release its descriptor.
  IOStatus Close(const IOOptions& options, IODebugContext* context) override {
    const IOStatus closed = target()->Close(options, context);
    return disk_.write([&] { return closed; });
  }

 private:
  RocksDisk& disk_;
  const std::string name_;
  std::uint64_t size_ = 0;  // of the data that was appended
};

class Directory final : public rocksdb::FSDirectoryWrapper {
 public:
  Directory(RocksDisk& disk, std::unique_ptr<rocksdb::FSDirectory> directory)
      : FSDirectoryWrapper(std::move(directory)), disk_(disk) {}

  IOStatus Fsync(const IOOptions& options, IODebugContext* context) override {
    return disk_.write([&] { return FSDirectoryWrapper::Fsync(options, context); });
  }
  IOStatus FsyncWithDirOptions(const IOOptions& options, IODebugContext* context,
                               const rocksdb::DirFsyncOptions& what) override {
    return disk_.write([&] { return FSDirectoryWrapper::FsyncWithDirOptions(options, context, what); });
  }

 private:
  RocksDisk& disk_;
};

}  // namespace

std::string RocksDisk::why() const {
  const std::lock_guard lock(mutex_);
  return why_;
}

void RocksDisk::stop(const rocksdb::Status& refused) {
  const std::lock_guard lock(mutex_);
  if (!has_stopped()) why_ = refused.ToString();
  has_stopped_.store(true, std::memory_order_release);
  stopped_.notify_all();
}

bool RocksDisk::pause(std::chrono::milliseconds duration) {
  std::unique_lock lock(mutex_);
  return !stopped_.wait_for(lock, duration, [this] { return has_stopped(); });
}

// RocksDB has no codes for an exceeded quota or file size. It creates its empty write-ahead logs on a
// caller's thread, which must not wait.
IOStatus RocksDisk::retry(const std::string& name, const std::function<IOStatus()>& write) {
  IOStatus status = write();
  const auto must_wait = [&] {
    if (!status.IsNoSpace() && !(status.IsIOError() && status.subcode() == IOStatus::kNone)) return false;
    const std::lock_guard lock(mutex_);
    if (!has_stopped()) why_ = status.ToString();
    return may_wait_ && !name.ends_with(".log");
  };
  if (!must_wait()) return status;
  ++waiting_count_;
  while (must_wait() && pause(full_disk_pause)) status = write();
  if (!status.ok()) stop(status);
  --waiting_count_;
  return status;
}

rocksdb::Status RocksDisk::take_read_error() { return std::exchange(read_error, {}); }

std::shared_ptr<rocksdb::TableFactory> RocksDisk::watch(std::shared_ptr<rocksdb::TableFactory> tables) {
#if SHOAL_ROCKSDB_HIDES_READ_ERRORS
  tables = std::make_shared<WatchedTableFactory>(std::move(tables));
#endif
  return tables;
}

IOStatus RocksDisk::NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        IODebugContext* context) {
  IOStatus status = target()->NewRandomAccessFile(name, options, file, context);
#if SHOAL_ROCKSDB_HIDES_READ_ERRORS
  if (status.ok()) *file = std::make_unique<WatchedTable>(std::move(*file));
  if (!status.ok()) read_error = status;
#endif
  return status;
}

template <class Open>
IOStatus RocksDisk::open(const std::string& name, Open&& open,
                         std::unique_ptr<rocksdb::FSWritableFile>* file) {
  std::unique_ptr<rocksdb::FSWritableFile> opened;
  IOStatus status = write([&] { return retry(name, [&] { return open(&opened); }); });
  if (opened == nullptr) opened = std::make_unique<NoFile>();
  if (status.ok()) *file = std::make_unique<WatchedFile>(*this, name, std::move(opened));
  return status;
}

IOStatus RocksDisk::NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* context) {
  const auto make = [&](auto* made) { return target()->NewWritableFile(name, options, made, context); };
  return open(name, make, file);
}

IOStatus RocksDisk::ReopenWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                       std::unique_ptr<rocksdb::FSWritableFile>* file,
                                       IODebugContext* context) {
  const auto reopen = [&](auto* made) { return target()->ReopenWritableFile(name, options, made, context); };
  return open(name, reopen, file);
}

IOStatus RocksDisk::NewDirectory(const std::string& name, const IOOptions& options,
                                 std::unique_ptr<rocksdb::FSDirectory>* directory, IODebugContext* context) {
  std::unique_ptr<rocksdb::FSDirectory> opened;
  IOStatus status = target()->NewDirectory(name, options, &opened, context);
  if (status.ok()) *directory = std::make_unique<Directory>(*this, std::move(opened));
  return status;
}

IOStatus RocksDisk::CreateDirIfMissing(const std::string& name, const IOOptions& options,
                                       IODebugContext* context) {
  return write([&] { return target()->CreateDirIfMissing(name, options, context); });
}

IOStatus RocksDisk::RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                               IODebugContext* context) {
  return write([&] { return target()->RenameFile(from, to, options, context); });
}

IOStatus RocksDisk::Truncate(const std::string& name, std::size_t size, const IOOptions& options,
                             IODebugContext* context) {
  return write([&] { return target()->Truncate(name, size, options, context); });
}

// Nothing is deleted after a failed write, because the file may still be needed.
IOStatus RocksDisk::DeleteFile(const std::string& name, const IOOptions& options, IODebugContext* context) {
  return has_stopped() ? IOStatus::OK() : target()->DeleteFile(name, options, context);
}

// If the disk is too full for the lock file, the database cannot be opened, but it is not corrupt.
IOStatus RocksDisk::LockFile(const std::string& name, const IOOptions& options, rocksdb::FileLock** lock,
                             IODebugContext* context) {
  IOStatus status = target()->LockFile(name, options, lock, context);
  if (status.IsNoSpace()) stop(status);
  return status;
}

}  // namespace shoal::journal
