#pragma once
// StateStore keeps the states of passivated entities, and the rows and reminders that do not fit into memory,
// on this host's disk. It is only a cache of the shards' logs, so any fault costs time but never loses state.
// The store is never synced, and may be deleted while the host is down. For each shard it also holds a mark
// (StoreMark), which says how much of the shard's log the store reflects.
//
// Rules for callers:
// - Write only committed data. The store cannot check this.
// - A batch and its mark are written atomically. A machine crash may lose the newest writes, which leaves an
//   older mark.
// - Validate a shard's mark with `judge` (journal/store_mark.hpp) before trusting the shard's data. If the
//   mark is invalid or anything is damaged, drop the shard and rebuild it from its log.
//
// Calls block on the disk. The store is thread-safe, but the caller must serialize the writes and drops of
// each shard. String views in arguments need to be valid only during the call.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "journal/ids.hpp"
#include "journal/record.hpp"
#include "journal/store_mark.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// A state that was read from the store, and owns its bytes.
struct ReadState {
  std::string entity;
  std::uint64_t revision = 0;
  std::uint32_t version = 0;
  std::string bytes;
  Sequence as_of{};

  StoredState view() const { return {entity, revision, version, bytes, as_of}; }
};

inline ReadState copy_of(const StoredState& state) {
  return {std::string(state.entity), state.revision, state.version, std::string(state.bytes), state.as_of};
}

// The upper half of the XXH3 hash of an id. A lane's hash tables can be scanned by the same tags.
std::uint32_t tag_of(std::string_view entity);

// Iterates over a snapshot of one shard's states, ordered by tag and then by id. After a failed write to the
// store, the iteration may see states that are newer than the snapshot. The object is not thread-safe, and
// must not outlive its store.
class StoreWalk {
 public:
  virtual ~StoreWalk() = default;
  // Returns nullopt at the end. An error also ends the scan. The error `refused` means that a value is
  // damaged.
  virtual Result<std::optional<ReadState>> next() = 0;
};

// To the store, a shard's rows are an ordered map from bytes to bytes. Each key has at least this many bytes.
// A scan is fastest if its bounds agree in them.
inline constexpr std::size_t row_prefix_bytes = 9;

struct StoredRow {
  std::string key;
  std::string value;
};

struct RowWrite {
  std::string key;
  std::optional<std::string> value{};  // nullopt deletes the row
  bool is_prefix = false;              // instead, all rows whose keys begin with `key` are deleted
};

// Asks for the first or the last rows in the range [from, to).
struct RowScan {
  std::string from;
  std::string to;
  bool is_descending = false;
  // The scan stops at the row that reaches either limit.
  std::size_t count_max = SIZE_MAX;
  std::size_t bytes_max = SIZE_MAX;
  // Unless this is 0, the scan also stops after so many deleted rows in succession. It then returns the key
  // at which it has stopped as its last row, without a value. That row may not exist, or may be repeated.
  std::size_t deleted_max = 0;
};

struct ScannedRows {
  std::vector<StoredRow> rows;
  bool is_end = true;  // the range has no further rows
};

struct StoreBatch {
  std::span<const StoredState> states{};  // a tombstone (a state with revision 0) deletes the entity's state
  std::span<const RowWrite> rows{};       // they take effect in order
  bool drops_rows = false;                // all earlier rows of the shard are deleted first
};

// Estimates for the whole store, which the database updates as it compacts.
struct StoreSize {
  std::uint64_t entities = 0;
  std::uint64_t disk_bytes = 0;
};

class StateStore {
 public:
  virtual ~StateStore() = default;

  // Returns nullopt if the store has no data for the shard. Fails with `refused` if the mark is damaged.
  virtual Result<std::optional<StoreMark>> mark(LogShard shard) = 0;

  // Atomically applies the batch and replaces the mark. Fails with `refused` if the shard's earlier data has
  // been lost. Fails with `failed` if the disk rejects writes; existing data then stays readable, and each
  // further call tries the disk again.
  virtual Result<void> write(LogShard shard, const StoreBatch& batch, const StoreMark& mark) = 0;

  // Returns one result per id, in the same order. A result is nullopt if the entity is not stored. Fails with
  // `refused` if a value is damaged.
  virtual Result<std::vector<std::optional<ReadState>>> read(LogShard shard,
                                                             std::span<const std::string_view> entities) = 0;

  // Returns false only if the entity has no stored state. This function does not wait for the disk.
  virtual bool may_have(LogShard shard, std::string_view entity) = 0;

  // These two functions fail like `read`.
  virtual Result<std::optional<std::string>> read_row(LogShard shard, std::string_view key) = 0;
  virtual Result<ScannedRows> scan_rows(LogShard shard, const RowScan& scan) = 0;

  // Skips the states with lower tags.
  virtual std::unique_ptr<StoreWalk> walk_from(LogShard shard, std::uint32_t tag) = 0;
  std::unique_ptr<StoreWalk> walk(LogShard shard) { return walk_from(shard, 0); }

  // Deletes the shard's states, rows and mark. If the disk rejects writes, the data is only hidden until the
  // store is closed.
  virtual Result<void> drop(LogShard shard) = 0;

  virtual StoreSize size() = 0;
  // Estimates the space that the type's states and rows take. It may read the disk.
  virtual std::uint64_t disk_bytes(TypeNumber) { return 0; }
};

}  // namespace shoal::journal
