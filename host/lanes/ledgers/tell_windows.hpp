#pragma once
// TellWindows: the unacknowledged reliable tells of one shard, in a sliding window per receiving shard.
//
// Pure: time is an argument. Owned by the shard and used only on its lane. The tells between two shards are
// numbered consecutively, so that the receiver can deduplicate them, and acknowledgements are cumulative.
// Unacknowledged tells are retransmitted with exponential back-off. The windows are also the source of
// back-pressure: tells.md explains the three thresholds.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/ledgers/source_positions.hpp"
#include "host/lanes/ledgers/tell_queue.hpp"
#include "host/lanes/messages/envelope.hpp"
#include "journal/record.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

// A window of this size pauses the shard's records.
inline constexpr std::size_t tell_window_max = 4096;
inline constexpr std::size_t tell_window_bytes_max = 1024 * 1024;
// Over all windows of a shard: at half of this its records pause, and at this all its other input.
inline constexpr std::size_t tell_bytes_max = 8 * 1024 * 1024;
// The hard limit, for a cycle of entities that multiplies its tells.
inline constexpr std::size_t tell_overdraft_bytes_max = 64 * 1024 * 1024;
inline constexpr std::size_t tell_bytes_each_max = 512 * 1024;
// The distance at which blocked shards are known to wait for each other; "infinity" in RIP (RFC 2453).
inline constexpr std::uint8_t cycle_distance = 16;
// In the log, a tell is an emit to this prefix followed by the type's name.
inline constexpr std::string_view tell_sink = "entity:";

struct TellTimes {
  std::int64_t resend_after_ns = 1'000'000'000;
  std::int64_t resend_after_max_ns = 30'000'000'000;
};

// The receiving shard.
struct TellTarget {
  std::uint32_t sink = 0;  // number_of_sink of its type
  ShardId shard{};
  friend constexpr auto operator<=>(const TellTarget&, const TellTarget&) = default;
};

// Returns the number that logs use for `entity:TYPE`.
std::uint32_t number_of_sink(std::string_view type);
// The headers that a tell has in the log, in addition to its id and body.
inline constexpr std::size_t tell_headers_max = 5;
void add_headers(const StoredTell& tell, std::vector<journal::Header>& headers);

class TellWindows {
 public:
  struct Window {
    std::string sink;  // entity:TYPE
    ShardId shard{};
    std::uint32_t source = 0;   // the sender's number in the receiver's log
    std::int64_t began_ms = 0;  // when numbering began; a new log starts over, with a later time
    std::uint64_t first = 0;    // the lowest unacknowledged number
    TellQueue queue{};          // from `first` on
    std::int64_t due_ns = 0;    // the time of the next retransmission
    std::int64_t pause_ns = 0;  // the next back-off
    std::int64_t moved_ns = 0;  // last acknowledgement, or when it began to fill; 0: neither since recovery
    std::optional<std::uint64_t> resend_from{};  // the next number of a retransmission that is under way
    std::uint8_t distance = 0;                   // the receiver's, from its last acknowledgement
    bool holds = false;                          // it is full
    bool is_reported = false;                    // the error that it cannot be sent has been logged
    bool is_to_be_noted = false;                 // it has acknowledgements that the log lacks

    std::uint64_t next() const { return first + queue.size(); }
    std::string_view type() const { return std::string_view(sink).substr(tell_sink.size()); }
  };

  // The windows of a shard of `type`. `positions` has the progress of the windows from before recovery, and
  // outlives this.
  TellWindows(std::string type, const SourcePositions& positions, const TellTimes& times)
      : type_(std::move(type)), positions_(positions), times_(times) {}

  // Appends a tell for a shard of that type, and fills in its `place`. Returns the window, in which it is the
  // last tell. It has no log record yet.
  Window& add(std::string_view type, ShardId shard, StoredTell tell, std::int64_t now_ms,
              std::int64_t now_ns);
  // Removes the window's last tell. Requires: it has no log record.
  void take_back(Window& window);

  // The receiver has committed all tells below the mark's number. `committed` is called with the cause of
  // each that has one. Returns null where the acknowledgement is for other tells than these.
  Window* acknowledge(const TellTarget& target, const TellMark& mark, std::int64_t now_ns,
                      const std::function<void(std::uint64_t cause)>& committed = {});
  // Returns the acknowledged position of one window whose progress the log lacks, and marks it as noted.
  // Returns nullopt if all are noted.
  std::optional<journal::SourcePosition> take_note();

  // Starts the retransmissions that are due, and continues each with one burst.
  template <class Send>
  void resend(std::int64_t now_ns, std::uint64_t committed, Send&& send);
  // Calls `send(Window&, const StoredTell&, number)` for the next tells of the window's retransmission, at
  // most a window's worth. Only tells in records up to `committed` are sent. A `send` that returns false ends
  // the burst.
  template <class Send>
  static void resend_burst(Window& window, std::uint64_t committed, Send&& send);

  // Makes the windows for which `has_new_home(const Window&)` is true due at once.
  template <class HasNewHome>
  void hurry(HasNewHome&& has_new_home) {
    for (auto& [target, window] : windows_) {
      if (window.queue.empty() || !has_new_home(window)) continue;
      window.due_ns = 0;
      window.pause_ns = times_.resend_after_ns;
    }
  }

  // Whether the shard's records are paused.
  bool holds() const { return holding_ > 0 || bytes_ >= tell_bytes_max / 2; }
  // Whether the shard runs only replies and the tells of a cycle.
  bool is_blocked() const { return bytes_ >= tell_bytes_max; }
  // The number of hops from this shard to the nearest receiver that is not blocked, 0 if the shard itself is
  // not. Where blocked shards wait only for each other, it counts up to `cycle_distance`.
  std::uint8_t distance() const;
  // Whether the shard runs a tell of a sender with that distance.
  bool admits(std::uint8_t sender_distance) const {
    return !is_blocked() || std::min(sender_distance, distance()) >= cycle_distance;
  }
  // Returns the window that has waited longest for an acknowledgement, or null if all are empty.
  const Window* oldest() const;
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return bytes_; }

  // Calls `visit(const Window&, size_t index)` for each unacknowledged tell.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const auto& [target, window] : windows_) {
      for (std::size_t index = 0; index < window.queue.size(); ++index) visit(window, index);
    }
  }
  // Stores each window's acknowledged position in `positions`.
  void note_in(SourcePositions& positions) const;

  // --- Recovery
  // Replays an emit to `entity:TYPE`. Returns false if it is not one of this shard's tells.
  bool replay(const journal::EmitId& id, const journal::Emit& emit);
  // Ends the recovery: acknowledged tells are dropped, and the others become due.
  void recovered();
  void clear();

 private:
  struct Replayed {
    std::string id, message;
    std::optional<std::string> body;
    std::string traceparent, request_id, place, sender_id;
    journal::EmitId emit_id;
  };
  struct ReplayedWindow {
    std::string sink;
    std::int64_t began_ms = 0;
    std::map<std::uint64_t, Replayed> tells;  // by number
  };

  Window& window_of(std::string_view type, ShardId shard, std::int64_t now_ms);
  std::uint32_t source_of(std::int64_t began_ms) const;
  void update_hold(Window& window);

  std::string type_;
  const SourcePositions& positions_;
  TellTimes times_;
  std::map<TellTarget, Window> windows_;  // those used since recovery
  std::map<TellTarget, ReplayedWindow> replayed_;
  std::vector<Window*> to_note_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  std::size_t holding_ = 0;  // the number of full windows
  std::string place_;        // reused
};

template <class Send>
void TellWindows::resend(std::int64_t now_ns, std::uint64_t committed, Send&& send) {
  for (auto& [target, window] : windows_) {
    if (window.queue.empty()) continue;
    if (window.moved_ns == 0) window.moved_ns = now_ns;
    if (now_ns >= window.due_ns) {
      window.resend_from = window.first;
      window.due_ns = now_ns + window.pause_ns;
      if (window.queue.emit_id(0).sequence.value - 1 < committed)
        window.pause_ns = std::min(2 * window.pause_ns, times_.resend_after_max_ns);
    }
    resend_burst(window, committed, send);
  }
}

template <class Send>
void TellWindows::resend_burst(Window& window, std::uint64_t committed, Send&& send) {
  if (!window.resend_from) return;
  std::uint64_t& number = *window.resend_from;
  number = std::max(number, window.first);
  for (std::size_t tells = 0, bytes = 0; number < window.next(); ++number, ++tells) {
    const std::size_t index = number - window.first;
    // An uncommitted tell is sent with its turn's outputs. Sequence 0 (no record) wraps around to the
    // maximum.
    if (window.queue.emit_id(index).sequence.value - 1 >= committed) break;
    const StoredTell tell = window.queue.at(index);
    if (tells == tell_window_max || bytes >= tell_window_bytes_max || !send(window, tell, number)) return;
    bytes += tell.id.size() + tell.body.value_or("").size();
  }
  window.resend_from.reset();
}

}  // namespace shoal::lanes
