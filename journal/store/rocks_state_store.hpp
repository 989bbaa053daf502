#pragma once
// This file implements StateStore, the local cache of the shards' logs, in RocksDB. One database
// holds all durable shards of a host. ../FORMAT.md specifies the keys and values.
//
// Bounds: the block cache and the memtables share `cache_bytes`, and at most 256 files are open. RocksDB runs
// up to four background threads, and writes neither an info log nor a write-ahead log.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "journal/state_store.hpp"

namespace rocksdb {
class FileSystem;
}

namespace shoal::journal {

struct StoreOptions {
  std::string directory;  // created if it is missing
  std::size_t cache_bytes = 64 * 1024 * 1024;
  // A mark that names a new checkpoint is flushed within this time, together with those of all other shards.
  std::chrono::milliseconds flush_interval{2'000};
  std::shared_ptr<rocksdb::FileSystem> files{};  // null for the operating system's
};

// The condition in which the database was found.
enum class StoreBeginning : std::uint8_t {
  as_left,  // the database is as the last host left it
  made,     // there was no database, so one was created
  damaged,  // the database was unreadable or corrupt, so it was recreated
};

struct OpenedStore {
  std::unique_ptr<StateStore> store;
  StoreBeginning beginning = StoreBeginning::as_left;
  std::string message;           // a message for the host's log output; empty if `as_left`
  std::vector<LogShard> shards;  // the shards that the store contains
};

// Fails with already_exists, and leaves the database untouched, if another process has it open. Fails with
// `failed` if not even a new database can be created. On a full disk the store opens read-only, and accepts
// writes once there is space.
Result<OpenedStore> open_rocks_state_store(const StoreOptions& options);

}  // namespace shoal::journal
