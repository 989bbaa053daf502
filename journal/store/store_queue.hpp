#pragma once
// StoreQueue implements LaneStore on a StateStore, without a thread of its own. The calls of the lane only
// queue commands, and whoever calls `work` executes the commands. That caller is StoreThread in a host, and
// the scheduler in a simulator. The tags [lane] and [store] say which of the two sides uses a member.
//
// The lane keeps the queue bounded: it limits the bytes of pending writes, runs one scan at a time, and reads
// only the states for which messages are waiting.

#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "journal/lane_store.hpp"
#include "journal/store/store_sweeper.hpp"

namespace shoal::journal {

class StoreQueue : public LaneStore {
 public:
  // `store` and the optional `sweeper` must outlive this object. The sweeper is told which shards are opened
  // and closed. `wake` is called when the first result becomes pending. [store]
  StoreQueue(StateStore& store, std::function<void()> wake, StoreSweeper* sweeper = nullptr)
      : store_(store), wake_(std::move(wake)), sweeper_(sweeper) {}
  // Requires: no thread is in `work`. Pending writes are dropped; their states are later recovered from the
  // log.
  ~StoreQueue() override = default;
  StoreQueue(const StoreQueue&) = delete;
  StoreQueue& operator=(const StoreQueue&) = delete;

  void open(StoreShard of, std::vector<OwnedEpoch> epochs) override;
  void write(StoreWrite write) override;
  void read(StoreShard of, std::vector<std::string> entities) override;
  void walk(StoreShard of, std::size_t bytes) override;
  void close(StoreShard of) override;
  void discard(StoreShard of, std::string why) override;
  StateStore& state_store() override { return store_; }
  bool has_failed(const StoreShard& of) override;
  bool poll(StoreListener& listener) override;

  // Executes all reads and one other command. Returns false if there was nothing to do, or if a write failed
  // and should be retried later. [store]
  bool work();
  // Executes the commands that need not wait for a failed write: reads, opens, closes and discards. Returns
  // whether there were any such commands. [store]
  bool work_beside_write();

 protected:
  // Called when the lane has queued a command. [lane]
  virtual void on_command() {}
  // Whether `work` has something to do other than retrying a failed write. Requires: `mutex_` is held.
  // [store]
  bool has_commands() const {
    return !reads_.empty() || !commands_.empty() || (!to_do_.empty() && !is_stuck_);
  }
  // Whether the last write failed. [store]
  bool is_stuck() const { return is_stuck_; }

  std::mutex mutex_;  // guards the state shared by the lane and the store

 private:
  struct Open {
    StoreShard of;
    std::vector<OwnedEpoch> epochs;
  };
  struct Read {
    StoreShard of;
    std::vector<std::string> entities;
  };
  struct Walk {
    StoreShard of;
    std::size_t bytes = 0;
  };
  struct Close {
    StoreShard of;
  };
  struct Discard {
    StoreShard of;
    std::string why;
  };
  struct Stuck {
    std::string message;
  };
  struct GoesOn {};
  using Command = std::variant<Open, StoreWrite, Walk, Close, Discard>;
  using Outcome = std::variant<StoreOpened, StatesWritten, StatesRead, StatesWalked, StoreClosed, StoreFailed,
                               Stuck, GoesOn>;

  template <class Queue, class What>
  void put(Queue& queue, What what);

  // [store]
  void report(Outcome outcome);
  bool done(Command& command);
  void take_commands();
  void do_open(const Open& command);
  bool do_write(const StoreWrite& command);
  void do_walk(const Walk& command);
  void do_read(const Read& command);
  void fail(const StoreShard& of, const Error& why);

  StateStore& store_;
  const std::function<void()> wake_;
  StoreSweeper* const sweeper_;
  std::vector<Outcome> delivering_;  // [lane]

  // The lane and the store share the following members.
  std::deque<Command> commands_;
  std::deque<Read> reads_;
  std::vector<Outcome> outcomes_;
  // For each shard that has failed, the StoreShard::ownership in which it failed.
  std::unordered_map<LogShard, std::uint64_t> failed_;

  // [store]
  std::deque<Command> to_do_;
  std::deque<Read> to_read_;
  bool is_stuck_ = false;                              // the last write failed
  std::unordered_map<LogShard, std::uint32_t> walks_;  // the tag at which each scan continues
};

}  // namespace shoal::journal
