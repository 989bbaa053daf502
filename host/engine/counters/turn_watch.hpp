#pragma once
// TurnWatch lets other threads see which turn a lane is running. A turn is one run of an entity's code, such
// as the handling of one message.
//
// The class works like a seqlock. The lane is the only writer, with a few stores per turn, and readers never
// block the lane. A read that overlaps a write returns no turn, so a reader that watches for stuck turns has
// to poll. Reading does not allocate, and is safe in a signal handler.

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>

#include "host/engine/messages/entity_ref.hpp"

namespace shoal::modules {
struct EntityType;
}

namespace shoal::engine {

class Turn;

class TurnWatch {
 public:
  static constexpr std::size_t shown_id_bytes_max = 64;

  struct Snapshot {
    std::uint64_t turn = 0;  // the turn's number, which is unique within the lane
    TypeNumber type;
    bool is_last = false;  // the turn is in the entity's on_stop
    std::size_t id_bytes = 0;
    std::array<char, shown_id_bytes_max> id_begin{};
    ShardId shard{};

    // The first 64 bytes of the entity's id.
    std::string_view id() const { return {id_begin.data(), std::min(id_bytes, shown_id_bytes_max)}; }
  };

  // Calls into an entity's code that are not a turn, such as replaying its events or saving its state.
  struct StateAccess {
    const modules::EntityType* type = nullptr;
    ShardId shard;
    std::string_view id;
  };
  // Null if there is none. [lane]
  const StateAccess* state_access() const { return state_access_; }

  // Sets the context object that `turn()` returns. A Turn object is not one turn: it is reused for all turns
  // of the thread. [lane]
  void set_turn(const Turn& turn) { turn_ = &turn; }
  // Only meaningful while the calling thread is in a turn. Requires: `set_turn` was called. [lane]
  const Turn& turn() const { return *turn_; }

  // Marks the start of a turn, and returns the turn's number for `leave`.
  // Requires: the previous turn has ended. [lane]
  [[gnu::always_inline]] std::uint64_t enter(TypeNumber type, std::string_view id, ShardId shard = {}) {
    // All stores have release order, so a reader that sees any of them also sees that the previous turn has
    // ended.
    head_.store(std::uint64_t{type.value} << 32 | id.size(), std::memory_order_release);
    shard_.store(shard.value, std::memory_order_release);
    const std::size_t size = std::min(id.size(), shown_id_bytes_max);
    const char* from = id.data();
    std::size_t word = 0;
    for (; (word + 1) * word_bytes <= size; ++word) {
      words_[word].store(load<std::uint64_t>(from + word * word_bytes), std::memory_order_release);
    }
    if (const std::size_t rest = size - word * word_bytes; rest > 0) {
      words_[word].store(tail(from + word * word_bytes, rest), std::memory_order_release);
    }
    const std::uint64_t turn = steps_.load(std::memory_order_relaxed) + 1;
    steps_.store(turn, std::memory_order_release);
    return turn;
  }
  // Marks the running turn as the entity's last turn (`on_stop`). Requires: a turn is running. [lane]
  void enter_last() {
    head_.store(head_.load(std::memory_order_relaxed) | last_flag, std::memory_order_release);
  }
  // [lane]
  void leave(std::uint64_t turn) { steps_.store(turn + 1, std::memory_order_release); }

  // [any-thread]
  bool is_inside() const { return steps_.load(std::memory_order_relaxed) % 2 == 1; }

  // Shows that the thread is advancing outside of any turn. [lane]
  void beat() { beats_.store(beats_.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed); }
  // A number that stays the same for as long as the thread is stuck, inside or outside of a turn.
  // [any-thread]
  std::uint64_t progress() const {
    const std::uint64_t steps = steps_.load(std::memory_order_relaxed);
    return steps % 2 == 1 ? steps : steps + 2 * beats_.load(std::memory_order_relaxed);
  }

  // Mark the start and the end of a blocking read of the state store, at these steady times. [lane]
  void enter_store(std::int64_t now_ns) { store_since_ns_.store(now_ns, std::memory_order_relaxed); }
  void leave_store(std::int64_t now_ns) {
    const std::int64_t waited_ns = now_ns - store_since_ns_.load(std::memory_order_relaxed);
    store_since_ns_.store(0, std::memory_order_relaxed);
    store_ns_.store(store_ns_.load(std::memory_order_relaxed) + waited_ns, std::memory_order_relaxed);
    store_reads_.store(store_reads() + 1, std::memory_order_relaxed);
  }
  // When the read under way began, or 0 if there is none. [any-thread]
  std::int64_t store_since_ns() const { return store_since_ns_.load(std::memory_order_relaxed); }
  // The number of finished reads, and their total duration. [any-thread]
  std::uint64_t store_reads() const { return store_reads_.load(std::memory_order_relaxed); }
  std::int64_t store_ns() const { return store_ns_.load(std::memory_order_relaxed); }

  // The kernel's id of the watched thread, or 0 while it is not running. [any-thread]
  int thread_id() const { return thread_id_; }
  void set_thread_id(int id) { thread_id_ = id; }

  // Returns the running turn, or nullopt between turns. [any-thread]
  std::optional<Snapshot> current() const {
    const std::uint64_t turn = steps_.load(std::memory_order_acquire);
    if (turn % 2 == 0) return std::nullopt;
    const std::uint64_t head = head_.load(std::memory_order_acquire);
    const ShardId shard{shard_.load(std::memory_order_acquire)};
    std::array<std::uint64_t, id_words> words{};
    for (std::size_t i = 0; i < id_words; ++i) words[i] = words_[i].load(std::memory_order_acquire);
    if (steps_.load(std::memory_order_acquire) != turn) return std::nullopt;
    Snapshot current{turn,
                     TypeNumber{static_cast<std::uint32_t>(head >> 32)},
                     (head & last_flag) != 0,
                     head & (last_flag - 1),
                     {},
                     shard};
    std::memcpy(current.id_begin.data(), words.data(), current.id().size());
    return current;
  }

 private:
  friend class WatchedState;

  static_assert(std::endian::native == std::endian::little);
  static constexpr std::uint64_t last_flag = std::uint64_t{1} << 31;  // an id's size never reaches this bit
  static constexpr std::size_t word_bytes = sizeof(std::uint64_t);
  static constexpr std::size_t id_words = shown_id_bytes_max / word_bytes;

  template <class Word>
  static std::uint64_t load(const char* from) {
    Word word;
    std::memcpy(&word, from, sizeof word);
    return word;
  }

  // Loads the last 1 to 7 bytes as two possibly overlapping words. This reads nothing beyond the id, and
  // avoids a call to memcpy.
  static std::uint64_t tail(const char* from, std::size_t size) {
    if (size >= 4) {
      return load<std::uint32_t>(from) | load<std::uint32_t>(from + size - 4) << (size - 4) * 8;
    }
    if (size >= 2) {
      return load<std::uint16_t>(from) | load<std::uint16_t>(from + size - 2) << (size - 2) * 8;
    }
    return load<std::uint8_t>(from);
  }

  std::atomic<std::uint64_t> steps_{0};  // odd while a turn is running
  std::atomic<std::uint64_t> head_{0};   // packs the type, `last_flag`, and the size of the id
  std::atomic<std::uint32_t> shard_{0};
  std::array<std::atomic<std::uint64_t>, id_words> words_{};
  const Turn* turn_ = nullptr;
  const StateAccess* state_access_ = nullptr;
  std::atomic<std::uint64_t> beats_{0};
  std::atomic<int> thread_id_{0};
  std::atomic<std::int64_t> store_since_ns_{0};
  std::atomic<std::int64_t> store_ns_{0};
  std::atomic<std::uint64_t> store_reads_{0};
};

// A scope guard that registers a running turn in a TurnWatch. [lane]
class WatchedTurn {
 public:
  [[gnu::always_inline]] WatchedTurn(TurnWatch& watch, TypeNumber type, std::string_view id,
                                     ShardId shard = {})
      : watch_(watch), turn_(watch.enter(type, id, shard)) {}
  ~WatchedTurn() { watch_.leave(turn_); }
  WatchedTurn(const WatchedTurn&) = delete;
  WatchedTurn& operator=(const WatchedTurn&) = delete;

 private:
  TurnWatch& watch_;
  std::uint64_t turn_;
};

// A scope guard that attributes a crash to an entity's state. Scopes may nest. [lane]
class WatchedState {
 public:
  WatchedState(TurnWatch& watch, const TurnWatch::StateAccess& access)
      : watch_(watch), access_(access), outer_(std::exchange(watch.state_access_, &access_)) {
    watch.beat();
  }
  ~WatchedState() { watch_.state_access_ = outer_; }
  WatchedState(const WatchedState&) = delete;
  WatchedState& operator=(const WatchedState&) = delete;

 private:
  TurnWatch& watch_;
  TurnWatch::StateAccess access_;
  const TurnWatch::StateAccess* outer_;
};

}  // namespace shoal::engine
