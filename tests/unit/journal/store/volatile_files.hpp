#pragma once
// VolatileFiles is a file system for RocksDB that records what has been synced, so that it can say what a
// power cut would leave. The operating system has the files as well, but never syncs them.

#include <rocksdb/file_system.h>

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace shoal::journal::rocks_test {

class VolatileFiles final : public rocksdb::FileSystemWrapper {
  using Status = rocksdb::IOStatus;
  using Options = rocksdb::IOOptions;
  using Context = rocksdb::IODebugContext;

 public:
  using Image = std::map<std::string, std::string>;  // the contents of a directory, by file name

  // Takes an image after about one in `rarity` changes, or never if that is 0.
  explicit VolatileFiles(std::uint32_t seed = 1, std::uint32_t rarity = 0)
      : FileSystemWrapper(rocksdb::FileSystem::Default()), random_(seed), rarity_(rarity) {}

  const char* Name() const override { return "VolatileFiles"; }

  std::atomic<bool> fails_syncs{false};
  std::atomic<int> table_count{0};  // of those that were created

  std::vector<Image> take_images() {
    const std::lock_guard lock(mutex_);
    return std::exchange(images_, {});
  }
  Image cut_now() {
    const std::lock_guard lock(mutex_);
    return cut();
  }

  Status NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                         std::unique_ptr<rocksdb::FSWritableFile>* file, Context* context) override {
    Status status = target()->NewWritableFile(path, options, file, context);
    if (!status.ok()) return status;
    const auto content = std::make_shared<Content>();
    *file = std::make_unique<File>(*this, std::move(*file), content);
    if (path.ends_with(".sst")) ++table_count;
    return change([&] { entries_[name_of(path)] = content; });
  }
  Status NewDirectory(const std::string& path, const Options& options,
                      std::unique_ptr<rocksdb::FSDirectory>* directory, Context* context) override {
    Status status = target()->NewDirectory(path, options, directory, context);
    if (status.ok()) *directory = std::make_unique<Directory>(*this, std::move(*directory));
    return status;
  }
  Status RenameFile(const std::string& from, const std::string& to, const Options& options,
                    Context* context) override {
    change([&] {
      if (auto entry = entries_.extract(name_of(from))) entries_[name_of(to)] = entry.mapped();
    }).PermitUncheckedError();
    return target()->RenameFile(from, to, options, context);
  }
  Status DeleteFile(const std::string& path, const Options& options, Context* context) override {
    change([&] { entries_.erase(name_of(path)); }).PermitUncheckedError();
    return target()->DeleteFile(path, options, context);
  }

 private:
  struct Content {
    std::string bytes;
    std::size_t synced_bytes = 0;
  };
  using Entries = std::map<std::string, std::shared_ptr<Content>>;

  class File final : public rocksdb::FSWritableFileOwnerWrapper {
   public:
    File(VolatileFiles& files, std::unique_ptr<FSWritableFile> file, std::shared_ptr<Content> content)
        : FSWritableFileOwnerWrapper(std::move(file)), files_(files), content_(std::move(content)) {}

    using FSWritableFileOwnerWrapper::Append;
    Status Append(const rocksdb::Slice& data, const Options& options, Context* context) override {
      Status status = target()->Append(data, options, context);
      return status.ok() ? files_.change([&] { content_->bytes.append(data.ToStringView()); }) : status;
    }
    Status Sync(const Options&, Context*) override {
      if (files_.fails_syncs) return Status::IOError("the sync has failed");
      return files_.change([this] { content_->synced_bytes = content_->bytes.size(); });
    }
    Status Fsync(const Options& options, Context* context) override { return Sync(options, context); }

   private:
    VolatileFiles& files_;
    const std::shared_ptr<Content> content_;
  };

  class Directory final : public rocksdb::FSDirectoryWrapper {
   public:
    Directory(VolatileFiles& files, std::unique_ptr<FSDirectory> directory)
        : FSDirectoryWrapper(std::move(directory)), files_(files) {}

    Status Fsync(const Options&, Context*) override {
      return files_.change([this] { files_.synced_entries_ = files_.entries_; });
    }
    Status FsyncWithDirOptions(const Options& options, Context* context,
                               const rocksdb::DirFsyncOptions&) override {
      return Fsync(options, context);
    }

   private:
    VolatileFiles& files_;
  };

  static std::string name_of(const std::string& path) { return std::filesystem::path(path).filename(); }

  Status change(const std::function<void()>& apply) {
    const std::lock_guard lock(mutex_);
    apply();
    if (rarity_ > 0 && random_() % rarity_ == 0) images_.push_back(cut());
    return Status::OK();
  }

  // Each name is as it is now or as it was last synced. Each file keeps none, some or all of its unsynced
  // end.
  Image cut() {
    Entries names = entries_;
    names.insert(synced_entries_.begin(), synced_entries_.end());
    Image image;
    for (const auto& each : names) {
      const Entries& entries = random_() % 2 == 0 ? entries_ : synced_entries_;
      if (!entries.contains(each.first)) continue;
      const Content& content = *entries.at(each.first);
      const std::size_t unsynced_bytes = content.bytes.size() - content.synced_bytes;
      const std::size_t retained_bytes[] = {0, random_() % (unsynced_bytes + 1), unsynced_bytes};
      image[each.first] = content.bytes.substr(0, content.synced_bytes + retained_bytes[random_() % 3]);
    }
    return image;
  }

  std::mutex mutex_;
  std::mt19937 random_;
  const std::uint32_t rarity_;
  Entries entries_;
  Entries synced_entries_;
  std::vector<Image> images_;
};

}  // namespace shoal::journal::rocks_test
