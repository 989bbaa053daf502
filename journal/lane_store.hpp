#pragma once
// LaneStore: a lane's asynchronous interface to the state store. No call blocks: StoreThread does the work,
// and `poll` delivers the results.
//
//   open ─► StoreOpened ─► write… ─► StatesWritten…
//                          read   ─► StatesRead
//                          walk   ─► StatesWalked, walk ─► … is_end
//                          close  ─► StoreClosed
//
// A lane's opens, writes, walks and discards run in order, so a walk (a scan of a shard) sees all earlier
// writes. Reads may overtake them, so the lane reads only states that it knows to be written.
//
// StoreFailed means that the shard's stored data was corrupt and has been dropped. The shard gets no more
// results until it is reopened. A failed write, for example on a full disk, is retried: `store_stuck` is
// reported once, and `store_goes_on` when it succeeds. Reads, opens and closes do not wait for it.
//
// All calls: [lane].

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

// A shard during one ownership of its log by a lane. Results for an earlier ownership are ignored.
struct StoreShard {
  LogShard shard;
  std::uint64_t ownership = 0;
  friend bool operator==(const StoreShard&, const StoreShard&) = default;
};

// Shared with the lane, which may need the state before it is written.
using SharedState = std::shared_ptr<const ReadState>;

struct StoreWrite {
  StoreShard of;
  std::uint64_t number = 0;  // increases with each write of the shard
  std::vector<SharedState> states;
  StoreMark mark;
};

struct StoreOpened {
  StoreShard of;
  std::optional<StoreMark> mark;  // the valid mark; absent if the store now has no data for the shard
  std::string dropped;            // why the shard's data was dropped; empty if it was not
  bool was_outdated = false;      // it was dropped because the log no longer has the mark's epoch
};

// All writes up to and including `number` are done.
struct StatesWritten {
  StoreShard of;
  std::uint64_t number = 0;
};

struct StatesRead {
  StoreShard of;
  std::vector<std::pair<std::string, SharedState>> states;  // null: the entity is not stored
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

  // Opens the shard, and drops its data unless its mark is valid in these epochs.
  virtual void open(StoreShard of, std::vector<OwnedEpoch> epochs) = 0;
  virtual void write(StoreWrite write) = 0;
  virtual void read(StoreShard of, std::vector<std::string> entities) = 0;
  // Continues the scan of the shard for about `bytes`. The first call, and the first after the scan's end or
  // an `open`, starts a new scan.
  virtual void walk(StoreShard of, std::size_t bytes) = 0;
  // Another lane may open the shard after StoreClosed. Writes that have not succeeded by then are abandoned.
  virtual void close(StoreShard of) = 0;
  // Drops the shard's data because the lane has found it inconsistent, and reports StoreFailed.
  virtual void discard(StoreShard of, std::string why) = 0;

  // Delivers all pending results to the listener, and returns false if there were none.
  virtual bool poll(StoreListener& listener) = 0;
};

}  // namespace shoal::journal
