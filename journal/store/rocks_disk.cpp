#include "journal/store/rocks_disk.hpp"

#include <utility>

namespace shoal::journal {

namespace {

using rocksdb::DataVerificationInfo;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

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
  WatchedFile(RocksDisk& disk, std::unique_ptr<rocksdb::FSWritableFile> file)
      : FSWritableFileOwnerWrapper(std::move(file)), disk_(disk) {}

  IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* context) override {
    return disk_.write([&] { return target()->Append(data, options, context); });
  }
  IOStatus Append(const Slice& data, const IOOptions& options, const DataVerificationInfo& checksum,
                  IODebugContext* context) override {
    return disk_.write([&] { return target()->Append(data, options, checksum, context); });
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
  // A failed preallocation is ignored, because the later write reports a full disk.
  IOStatus Allocate(std::uint64_t offset, std::uint64_t bytes, const IOOptions& options,
                    IODebugContext* context) override {
    if (!disk_.has_stopped()) target()->Allocate(offset, bytes, options, context).PermitUncheckedError();
    return IOStatus::OK();
  }
  // The file is closed even after writes have stopped, to release its descriptor.
  IOStatus Close(const IOOptions& options, IODebugContext* context) override {
    const IOStatus closed = target()->Close(options, context);
    return disk_.write([&] { return closed; });
  }

 private:
  RocksDisk& disk_;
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
  if (why_.empty()) why_ = refused.ToString();
  has_stopped_.store(true, std::memory_order_release);
}

template <class Open>
IOStatus RocksDisk::open(Open&& open, std::unique_ptr<rocksdb::FSWritableFile>* file) {
  std::unique_ptr<rocksdb::FSWritableFile> opened;
  IOStatus status = write([&] { return open(&opened); });
  if (opened == nullptr) opened = std::make_unique<NoFile>();
  if (status.ok()) *file = std::make_unique<WatchedFile>(*this, std::move(opened));
  return status;
}

IOStatus RocksDisk::NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* context) {
  const auto make = [&](auto* made) { return target()->NewWritableFile(name, options, made, context); };
  return open(make, file);
}

IOStatus RocksDisk::ReopenWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                       std::unique_ptr<rocksdb::FSWritableFile>* file,
                                       IODebugContext* context) {
  const auto reopen = [&](auto* made) { return target()->ReopenWritableFile(name, options, made, context); };
  return open(reopen, file);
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
