#pragma once
// These functions open the state store's database: for writing if possible, read-only on a full disk, and
// empty if it is damaged. They block on the disk.

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "journal/store/rocks_disk.hpp"
#include "journal/store/rocks_state_store.hpp"

namespace shoal::journal {

enum class FlushWait : std::uint8_t { none, until_synced };

// An open instance of the database. Its members are destroyed in reverse order.
struct Opening {
  explicit Opening(const StoreOptions& options) : disk(std::make_shared<RocksDisk>(options.files)) {}

  std::shared_ptr<RocksDisk> disk;
  std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(disk);
  std::unique_ptr<rocksdb::DB> database;  // null if the database is missing or unreadable
  rocksdb::Status status;
  bool is_writable = false;

  bool takes_writes() const { return is_writable && !disk->has_stopped(); }
  std::vector<LogShard> shards() const;
  // Fails with Incomplete, and writes nothing, while the disk is full.
  rocksdb::Status write(rocksdb::WriteBatch& batch) const;
  rocksdb::Status flush(FlushWait wait) const;
};

struct Found {
  StoreBeginning beginning = StoreBeginning::as_left;
  std::string why;
};

struct Begun {
  Opening opening;
  Found found;
  std::string refused;  // why it is read-only; empty if it is writable
};

// Opens the existing database, or recreates it. Fails like open_rocks_state_store.
Result<Begun> open_database(const StoreOptions& options, bool is_damaged = false);
// Opens the database read-only, in the state that it had when a write failed.
Opening open_to_read(const StoreOptions& options);
// Whether the disk has room to open the database, which copies a write-ahead log into a table.
bool has_capacity(const StoreOptions& options);
// The options for an iterator whose keys need not have a common `row_prefix_of`.
rocksdb::ReadOptions in_total_order();

}  // namespace shoal::journal
