#pragma once
// LaneStore is the asynchronous interface through which a lane uses the state store, the local cache of
// the shards' logs. No call blocks: StoreThread does the work, and `poll` delivers the results, in the order
// of their execution. A lane that cannot continue without a value reads it from `state_store` instead.
//
//   open ─► StoreOpened ─► write… ─► StatesWritten…
//                          read   ─► StatesRead
//                          walk   ─► StatesWalked, walk ─► … is_end
//                          close  ─► StoreClosed
//
// A lane's opens, writes, walks and discards run in order, so a walk (a scan of a shard) sees all earlier
// writes. Reads may overtake the other commands, so the lane reads only states that it knows to be written.
//
// StoreFailed means that the shard's stored data was corrupt and has been dropped. The shard gets no more
// results until it is reopened. A failed write, for example on a full disk, is retried: `store_stuck` is
// reported once, and `store_goes_on` when the write succeeds. Reads, opens and closes do not wait for the
// failed write.
//
// All calls are made on the lane's thread. [lane]

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "journal/chain.hpp"
#include "journal/state_store.hpp"
#include "journal/store_mark.hpp"

namespace shoal::journal {

// Identifies a shard during one period in which a lane owns the shard's log. Results for an earlier period
// are ignored.
struct StoreShard {
  LogShard shard;
  std::uint64_t ownership = 0;
  friend bool operator==(const StoreShard&, const StoreShard&) = default;
};

using SharedState = std::shared_ptr<const ReadState>;

struct StoreWrite {
  StoreShard of;
  std::uint64_t number = 0;       // increases with each write of the shard
  std::vector<ReadState> states;  // at most one for each entity
  StoreMark mark;
  bool drops_earlier = false;  // all that the store has of the shard is deleted first
  bool drops_rows = false;     // likewise for its rows
  std::vector<RowWrite> rows{};
};

struct StoreOpened {
  StoreShard of;
  // How much of the shard's log the store reflects. It is absent if the store now has no data for the shard.
  std::optional<StoreMark> mark;
  std::string dropped;        // why the shard's data was dropped, if that was because of a fault
  bool was_outdated = false;  // the data was dropped because the log no longer has the mark's epoch
};

// All writes up to and including `number` are done.
struct StatesWritten {
  StoreShard of;
  std::uint64_t number = 0;
};

struct StatesRead {
  StoreShard of;
  std::vector<std::pair<std::string, SharedState>> states;  // the state is null if the entity is not stored
};

struct StatesWalked {
  StoreShard of;
  std::vector<ReadState> states;
  bool is_end = false;
};

// No more writes will happen for the shard.
struct StoreClosed {
  StoreShard of;
};

struct StoreFailed {
  StoreShard of;
  std::string message;
};

class StoreListener {
 public:
  virtual ~StoreListener() = default;
  virtual void store_opened(const StoreOpened& outcome) = 0;
  virtual void states_written(const StatesWritten& outcome) = 0;
  virtual void states_read(const StatesRead& outcome) = 0;
  virtual void states_walked(const StatesWalked& outcome) = 0;
  virtual void store_closed(const StoreClosed& outcome) = 0;
  virtual void store_failed(const StoreFailed& outcome) = 0;
  virtual void store_stuck(const std::string& message) = 0;
  virtual void store_goes_on() = 0;
};

class LaneStore {
 public:
  virtual ~LaneStore() = default;

  // Opens the shard. `epochs` lists the periods in which one process owned the shard's log. The stored data
  // is dropped unless its StoreMark, the log position that the data reflects, lies in one of them.
  virtual void open(StoreShard of, std::vector<OwnedEpoch> epochs) = 0;
  virtual void write(StoreWrite write) = 0;
  virtual void read(StoreShard of, std::vector<std::string> entities) = 0;
  // Continues the scan of the shard's states for about `bytes`. Each call sees all earlier writes. A new scan
  // starts with the first call, and with the first call after a scan's end or an `open`.
  virtual void walk(StoreShard of, std::size_t bytes) = 0;
  // Another lane may open the shard after StoreClosed. Writes that have not succeeded by then are abandoned.
  virtual void close(StoreShard of) = 0;
  // Drops the shard's data because the lane has found the data inconsistent, and reports StoreFailed.
  virtual void discard(StoreShard of, std::string why) = 0;

  // The store itself, for reads that block. Their results count only if `has_failed` is false afterwards,
  // because the data of a failed shard is dropped before StoreFailed is delivered.
  virtual StateStore& state_store() = 0;
  virtual bool has_failed(const StoreShard& of) = 0;

  // Delivers all pending results to the listener, and returns false if there were none.
  virtual bool poll(StoreListener& listener) = 0;
};

}  // namespace shoal::journal
