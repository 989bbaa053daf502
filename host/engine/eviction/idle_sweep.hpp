#pragma once
// IdleSweep finds the entities of a shard that have had no message for their type's idle timeout. An entity
// is identified by its block number in the shard's EntityTable.
//
// A message costs one store of a timestamp; there is no list and no timer per entity. Each `sweep` examines a
// bounded number of blocks, enough to cover the table in half the timeout. An entity is thus found 1 to 1.5
// timeouts after its last message, or slightly later while the table grows. Timestamps are 32-bit counts of
// 100 ms ticks, and so take 4 bytes per block. They wrap after 13 years, which does not affect their
// differences. One lane owns the object, and passes the time.

#include <algorithm>
#include <cstdint>
#include <optional>

#include "host/base/chunked_array.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

class IdleSweep {
 public:
  static constexpr std::int64_t tick_ns = 100'000'000;
  static constexpr std::uint32_t tick_of(std::int64_t now_ns) {
    return static_cast<std::uint32_t>(now_ns / tick_ns);
  }

  // The caller rounds `timeout_ticks` up. Requires: 0 < timeout_ticks < 2^31.
  IdleSweep(std::uint32_t timeout_ticks, std::uint32_t now_tick)
      : timeout_ticks_(timeout_ticks), swept_tick_(now_tick) {
    SHOAL_ASSERT(timeout_ticks > 0 && timeout_ticks < (std::uint32_t{1} << 31));
  }

  // Requires: the block is not tracked.
  void added(std::uint32_t block, std::uint32_t now_tick) {
    stamps_.extend_to(std::size_t{block} + 1);
    stamps_[block] = stamp_of(now_tick);
  }

  // Requires: the block was added.
  void touched(std::uint32_t block, std::uint32_t now_tick) { stamps_[block] = stamp_of(now_tick); }

  // Prefetches what `touched` writes. The block may be any number.
  [[gnu::always_inline]] void prefetch(std::uint32_t block) const {
    if (block < stamps_.size()) __builtin_prefetch(&stamps_[block], 1);
  }

  // Requires: the block was added.
  void removed(std::uint32_t block) { stamps_[block] = absent_stamp; }

  // Calls `visit(block)` for blocks that have timed out, and returns the number of blocks examined. At most
  // `blocks_max` blocks are examined, and the next call catches up. `visit` may remove or touch any block. A
  // block that `visit` leaves unchanged is visited again in the next pass over the table.
  template <class Visit>
  std::uint32_t sweep(std::uint32_t now_tick, std::uint32_t blocks_max, Visit&& visit) {
    const std::uint32_t count = std::min(due(now_tick), blocks_max);
    for (std::uint32_t i = 0; i < count; ++i) {
      if (next_ >= stamps_.size()) next_ = 0;
      const std::uint32_t block = next_++;
      const std::uint32_t stamp = stamps_[block];
      if (stamp != absent_stamp && now_tick - stamp >= timeout_ticks_ && now_tick - stamp < ahead_max)
        visit(block);
    }
    owed_ -= std::uint64_t{count} * timeout_ticks_;
    return count;
  }
  // For how long the sweep may pause, which delays an entity by as much.
  std::uint32_t pause_ticks_max() const { return owed_ >= timeout_ticks_ ? 0 : timeout_ticks_ / 16; }

 private:
  static constexpr std::uint32_t absent_stamp = 0;  // which `extend_to` gives to new elements
  // A larger difference means that the timestamp is in the future, because a message's handler read the clock
  // after the sweep did.
  static constexpr std::uint32_t ahead_max = std::uint32_t{1} << 31;

  // The tick that equals `absent_stamp` is stored as the next tick.
  static constexpr std::uint32_t stamp_of(std::uint32_t tick) { return tick == absent_stamp ? 1 : tick; }

  // Returns how many blocks to examine now: size · elapsed / (timeout / 2) plus any backlog, but at most the
  // whole table.
  std::uint32_t due(std::uint32_t now_tick) {
    const std::uint32_t elapsed = std::min(now_tick - swept_tick_, timeout_ticks_);
    swept_tick_ = now_tick;
    const std::uint64_t round = std::uint64_t{stamps_.size()} * timeout_ticks_;
    owed_ = std::min(owed_ + std::uint64_t{stamps_.size()} * elapsed * 2, round);
    return static_cast<std::uint32_t>(owed_ / timeout_ticks_);
  }

  ChunkedArray<std::uint32_t> stamps_;  // indexed by block number
  std::uint32_t timeout_ticks_;
  std::uint32_t swept_tick_;  // the tick of the last sweep
  std::uint32_t next_ = 0;    // the next block to examine
  std::uint64_t owed_ = 0;    // the number of blocks still to examine, times timeout_ticks_
};

}  // namespace shoal::engine
