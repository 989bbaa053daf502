#pragma once
// The state store in RocksDB, with one database for all durable shards of a host. ../FORMAT.md specifies its
// keys and values.
//
// Bounds: the block cache and the memtables share `cache_bytes`, and at most 256 files are open. RocksDB runs
// two background threads, and writes no info log.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "journal/state_store.hpp"

namespace shoal::journal {

struct StoreOptions {
  std::string directory;  // created if it is missing
  std::size_t cache_bytes = 64 * 1024 * 1024;
};

// The condition in which the database was found.
enum class StoreBeginning : std::uint8_t {
  as_left,  // as the last host left it
  made,     // there was none, so it was created
  damaged,  // it was unreadable or corrupt, so it was recreated
};

struct OpenedStore {
  std::unique_ptr<StateStore> store;
  StoreBeginning beginning = StoreBeginning::as_left;
  std::string message;           // for the host's log; empty if `as_left`
  std::vector<LogShard> shards;  // the shards that it contains
};

// already_exists: another process has the database open, and it is left untouched. failed: not even a new
// database can be created. On a full disk the store opens read-only, and accepts writes once there is space.
Result<OpenedStore> open_rocks_state_store(const StoreOptions& options);

}  // namespace shoal::journal
