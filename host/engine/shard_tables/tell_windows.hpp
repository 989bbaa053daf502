#pragma once
// TellWindows holds the reliable tells that one shard has sent and that are not acknowledged yet, in one
// sliding window for each receiving shard.
//
// The tells between two shards are numbered consecutively, so that the receiver can deduplicate them, and
// acknowledgements are cumulative. Unacknowledged tells are retransmitted with exponential back-off. Full
// windows also cause back-pressure; tells.md explains the three thresholds.
//
// The class reads no clock; the caller passes the time. An instance is owned by the shard and used only on
// the shard's lane.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/messages/envelope.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "host/engine/shard_tables/tell_queue.hpp"
#include "journal/record.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// From this version on, shards without a log acknowledge tells, so durable shards keep their tells to them.
inline constexpr cluster::Version kept_tells_version = 4;
inline bool are_tells_kept() { return cluster::active_version() >= kept_tells_version; }

// When a window reaches either of these sizes, the shard stops consuming Kafka records.
inline constexpr std::size_t tell_window_max = 4096;
inline constexpr std::size_t tell_window_bytes_max = 1024 * 1024;
// The limit for all windows of a shard together. At half of the limit, the shard stops consuming Kafka
// records. At the full limit, the shard is "blocked", and pauses its other input too.
inline constexpr std::size_t tell_bytes_max = 8 * 1024 * 1024;
// The hard limit for all windows of a shard. It bounds memory use when entities in a cycle send each other
// more and more tells.
inline constexpr std::size_t tell_overdraft_bytes_max = 64 * 1024 * 1024;
// Blocked shards compute their distance to an unblocked receiver from the distances that their receivers
// report (see TellWindows::distance). If they wait for each other in a cycle, the distances keep growing, and
// reaching this value reveals the cycle. It corresponds to "infinity" in the routing protocol RIP (RFC 2453).
inline constexpr std::uint8_t cycle_distance = 16;

// From this version on, shards exchange frontiers, and each partition forwards through its own windows.
inline constexpr cluster::Version merged_forwards_version = 4;
inline bool are_forwards_merged() { return cluster::active_version() >= merged_forwards_version; }

// Forwarded Kafka records have windows of their own, which count towards none of the limits above (see
// ../forwarding.md). Those of earlier versions name this type, and are shared by a shard's partitions.
inline constexpr std::string_view shared_forward_type;
// Returns the type that a partition's windows name. `source` is as in SourcePositions.
std::string forward_type_of(std::uint32_t source, Partition partition);
inline bool is_forward_type(std::string_view type) { return type.empty() || type.front() == '/'; }
// At this size of its windows, a partition pauses.
inline constexpr std::size_t forward_bytes_max = 4 * 1024 * 1024;
// How often a receiver repeats why forwarded records wait.
inline constexpr std::int64_t gate_notice_interval_ns = 1'000'000'000;

// Identifies the partition of a forwarded record. `source` is as in SourcePositions.
constexpr std::uint64_t forward_cause(std::uint32_t source, Partition partition) {
  return std::uint64_t{source} << 32U | static_cast<std::uint32_t>(partition.value);
}

struct TellTimes {
  std::int64_t resend_after_ns = 1'000'000'000;
  std::int64_t resend_after_max_ns = 30'000'000'000;
};

// The receiving shard.
struct TellTarget {
  std::uint32_t sink = 0;  // number_of_sink of the receiving entity type
  ShardId shard{};
  friend constexpr auto operator<=>(const TellTarget&, const TellTarget&) = default;
};

// Returns the source under which a sender's log tracks the acknowledgements from shards of that type.
std::uint32_t number_of_sink(std::string_view type);

class TellWindows {
 public:
  // The tells below `end` were numbered before the log lost records, and keep the source that they had then.
  struct FormerSource {
    std::uint64_t end = 0;
    std::int64_t began_ms = 0;
    std::uint32_t source = 0;
  };

  struct Window {
    std::string type;  // with `shard`, identifies the receiving shard
    ShardId shard{};
    std::uint32_t source = 0;   // the id under which the receiver's log tracks this sender
    std::int64_t began_ms = 0;  // when the numbering of tells began; a new log starts over, with a later time
    std::uint64_t first = 0;    // the number of the oldest unacknowledged tell
    TellQueue queue{};          // the tells from number `first` on
    std::int64_t due_ns = 0;    // the time of the next retransmission
    std::int64_t pause_ns = 0;  // the next back-off interval
    // The time of the last acknowledgement, or when the empty window got a tell. It is 0 if neither has
    // happened since recovery.
    std::int64_t moved_ns = 0;
    std::optional<std::uint64_t> resend_from{};  // during a retransmission, the next tell to resend
    std::uint8_t distance = 0;                   // the receiver's `distance()`, from its last acknowledgement
    bool holds = false;                          // the window is full
    // When a tell was last found to have no receiver, in microseconds of Unix time, and `next()` at that
    // time.
    std::uint64_t undeliverable_us = 0;
    std::uint64_t undeliverable_below = 0;
    // True if acknowledgements have arrived that are not in the shard's log yet.
    bool is_to_be_noted = false;
    bool is_staged = false;                // some of the tells wait for the shard's next log record
    ForwardWait wait = ForwardWait::none;  // from the last acknowledgement
    // The highest timestamp of the forwarded records, and the number of the last one that has it.
    std::int64_t newest_ms = no_event_time;
    std::uint64_t newest = 0;
    // The tells below `barrier` were sent until `barrier_ns`, and those until `drained_ns` are acknowledged.
    std::uint64_t barrier = 0;
    std::int64_t barrier_ns = 0;
    std::int64_t drained_ns = 0;
    // Retransmissions reveal `first`, so after the sender has given up tells, they wait for the commit of the
    // log record with this sequence number.
    std::uint64_t resendable_from = 0;
    std::vector<FormerSource> former{};  // in ascending order; usually empty

    FormerSource source_at(std::uint64_t number) const {
      for (const FormerSource& one : former) {
        if (number < one.end) return one;
      }
      return {UINT64_MAX, began_ms, source};
    }
    bool forwards() const { return is_forward_type(type); }
    std::uint64_t next() const { return first + queue.size(); }
    // Returns `count` tells from the queue's `index` on. The block is valid until the queue changes.
    // Requires: they have the same source.
    journal::TellBlock block(std::size_t index, std::size_t count) const {
      return {type,
              shard,
              source_at(first + index).began_ms,
              first + index,
              static_cast<std::uint32_t>(count),
              queue.encoded(index, count)};
    }
  };

  // Creates the windows for a sending shard of `type`. `positions` holds how far each window was acknowledged
  // before the recovery, and must outlive this object.
  TellWindows(std::string type, const SourcePositions& positions, const TellTimes& times)
      : type_(std::move(type)), positions_(positions), times_(times) {}

  // Returns the window for the given receiving shard. The numbering of a new window begins at `now_ms`.
  Window& window_of(std::string_view type, ShardId shard, std::int64_t now_ms);
  // Appends a tell, which is not in a log record yet. `cause` is as in TellQueue::push.
  void add(Window& window, const StoredTell& tell, std::int64_t now_ns, std::uint64_t cause = 0);
  // Removes the window's last tell. Requires: that tell is not in a log record.
  void take_back(Window& window);

  // Returns null if there is no such window. Requires: it is for forwarded records.
  const Window* find_forward(std::string_view type, ShardId shard) const;
  // Calls `visit(const Window&)` for each window that may have records of the partition with this type.
  template <class Visit>
  void for_each_forward(std::string_view type, Visit&& visit) const {
    for (const WindowsOfType& known : index_) {
      if (known.type != type && known.type != shared_forward_type) continue;
      for (const Window* window : known.by_shard) {
        if (window != nullptr && !window->queue.empty()) visit(*window);
      }
    }
  }
  // Returns the target of the window whose forwarded records `mark` acknowledges, if there is one.
  std::optional<TellTarget> forward_target(const TellMark& mark) const;

  // Handles an acknowledgement, which says that the receiver has committed all tells below `mark.number`.
  // If a Kafka record's offset commit is waiting for one of these tells, calls `committed` with the tell's
  // `cause`, which identifies that record. Returns the window, or null if the acknowledgement does not match
  // any current window.
  Window* acknowledge(const TellTarget& target, const TellMark& mark, std::int64_t now_ns,
                      const std::function<void(std::uint64_t cause)>& committed = {});
  // Returns how far windows are acknowledged, for at most `count_max` windows whose latest acknowledgements
  // are not in the log yet. The caller must log the result, which is valid until the next call.
  std::span<const journal::SourcePosition> take_notes(std::size_t count_max);
  bool has_notes() const { return !to_note_.empty(); }
  // Called when a receiver without a log has acknowledged tells. It would run them again after a restart, so
  // the notes must not wait for the shard's next turn.
  void expedite_notes() { has_urgent_notes_ = has_notes(); }
  bool has_urgent_notes() const { return has_urgent_notes_; }

  // Starts the retransmissions that are due, and sends one burst of tells for each retransmission under way.
  template <class Send>
  void resend(std::int64_t now_ns, std::uint64_t committed, Send&& send);
  // Calls `send(Window&, const StoredTell&, number)` for the next tells of the window's retransmission, at
  // most one full window of tells. Only tells in log records up to sequence number `committed` are sent. The
  // burst ends early if `send` returns false.
  template <class Send>
  static void resend_burst(Window& window, std::uint64_t committed, Send&& send);

  // Makes a retransmission due at once for each window whose receiving shard has moved to another host, as
  // reported by `has_new_home(const Window&)`.
  template <class HasNewHome>
  void hurry(HasNewHome&& has_new_home) {
    for (auto& [target, window] : windows_) {
      if (window.queue.empty() || !has_new_home(window)) continue;
      window.due_ns = 0;
      window.pause_ns = times_.resend_after_ns;
    }
  }

  // Whether so many tells are unacknowledged that the shard must pause consuming Kafka records.
  bool holds() const { return holding_ > 0 || bytes_ >= tell_bytes_max / 2; }
  // Whether the shard is blocked. A blocked shard handles only replies, and tells that `admits` allows.
  bool is_blocked() const { return bytes_ >= tell_bytes_max; }
  // Returns the number of hops from this shard to the nearest receiver that is not blocked, or 0 if this
  // shard is not blocked. If blocked shards wait only for each other, their distances count up to
  // `cycle_distance`.
  std::uint8_t distance() const;
  // A shard without a log acknowledges a tell only after the tells that it has caused. While senders wait for
  // that, the shard passes on the distance of its farthest blocked receiver.
  void relay_distance();
  void end_relay() { relayed_distance_ = 0; }
  // Whether the shard accepts a tell from a sender with that distance. A blocked shard accepts tells only to
  // break a deadlock.
  bool admits(std::uint8_t sender_distance) const {
    return !is_blocked() || std::min(sender_distance, distance()) >= cycle_distance;
  }
  // Whether, at the last `note_time`, a window had gone without an acknowledgement for some seconds.
  bool is_stalled() const { return is_stalled_; }
  void note_time(std::int64_t now_ns);
  // Returns the window that has waited longest for an acknowledgement, or null if all windows are empty.
  const Window* oldest() const;
  // Returns a time until which all sent tells are acknowledged. Under load, that is the time of the previous
  // call at best.
  std::int64_t drained_until_ns(std::int64_t now_ns);
  const std::map<TellTarget, Window>& all() const { return windows_; }
  std::size_t size() const { return size_; }
  // The size of the tells, without the forwarded records.
  std::size_t bytes() const { return bytes_; }
  // The size of the windows that `for_each_forward` visits.
  std::size_t forward_bytes(std::string_view type) const {
    return forward_bytes_.empty() ? 0 : bytes_named(type) + shared_forward_bytes();
  }
  std::size_t shared_forward_bytes() const { return bytes_named(shared_forward_type); }

  // Returns all unacknowledged tells. A block has at most `bytes_max` bytes of tells, or a single tell.
  std::vector<journal::TellBlock> blocks(std::size_t bytes_max) const;
  // Stores in `positions` how far each window is acknowledged.
  void note_in(SourcePositions& positions) const;

  // --- Recovery
  // A log that has lost records uses their numbers again, which the receivers would take for duplicates. So
  // a window that began before an operator accepted such a loss sends its new tells as another source.
  void claimed(std::int64_t loss_accepted_ms) { loss_accepted_ms_ = loss_accepted_ms; }
  // Blocks may overlap and come in any order, because a checkpoint repeats older tells.
  void replay(const journal::TellBlock& block);
  // Frees the replayed tells that the log shows as acknowledged.
  void drop_acknowledged_replayed();
  // Ends the recovery. Acknowledged tells are dropped, and the other tells become due for retransmission.
  void recovered();
  void clear();

 private:
  struct ReplayedBlock {
    std::uint32_t count = 0;
    std::int64_t began_ms = 0;
    std::string tells;
  };
  struct ReplayedWindow {
    std::string type;
    std::int64_t began_ms = 0;
    std::map<std::uint64_t, ReplayedBlock> blocks;  // keyed by the number of the first tell
  };
  // An index of `windows_`, for the look-up that each tell needs.
  struct WindowsOfType {
    std::string type;
    std::vector<Window*> by_shard;  // null if the window has not been looked up yet
  };

  template <class Send>
  static bool send_probe(Window& window, std::uint64_t committed, Send&& send);
  Window& open_window(std::string_view type, ShardId shard, std::int64_t now_ms);
  std::uint64_t acknowledged_below(const TellTarget& target) const;
  void drop_acknowledged(const TellTarget& target, ReplayedWindow& replayed) const;
  std::uint32_t source_of(const Window& window, std::int64_t began_ms) const;
  void begin_at(Window& window, std::int64_t began_ms) const;
  std::size_t& bytes_of(const Window& window) {
    return window.forwards() ? forward_bytes_[window.type] : bytes_;
  }
  std::size_t bytes_named(std::string_view type) const {
    const auto found = forward_bytes_.find(type);
    return found == forward_bytes_.end() ? 0 : found->second;
  }
  void update_hold(Window& window);

  std::string type_;
  const SourcePositions& positions_;
  TellTimes times_;
  std::int64_t loss_accepted_ms_ = 0;
  std::map<TellTarget, Window> windows_;  // the windows that were used since recovery
  std::map<TellTarget, ReplayedWindow> replayed_;
  std::vector<WindowsOfType> index_;
  std::vector<Window*> to_note_;
  std::vector<journal::SourcePosition> notes_;  // the result of `take_notes`
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  bool is_stalled_ = false;
  bool has_urgent_notes_ = false;
  std::uint8_t relayed_distance_ = 0;
  std::map<std::string, std::size_t, std::less<>> forward_bytes_;  // by the windows' type
  std::size_t holding_ = 0;                                        // the number of full windows
};

template <class Send>
void TellWindows::resend(std::int64_t now_ns, std::uint64_t committed, Send&& send) {
  for (auto& [target, window] : windows_) {
    if (window.queue.empty()) continue;
    if (window.moved_ns == 0) window.moved_ns = now_ns;
    if (now_ns >= window.due_ns) {
      if (!window.forwards() || !send_probe(window, committed, send)) window.resend_from = window.first;
      if (window.wait == ForwardWait::gated) window.wait = ForwardWait::none;
      window.due_ns = now_ns + window.pause_ns;
      if (window.queue.is_logged_by(0, committed))
        window.pause_ns = std::min(2 * window.pause_ns, times_.resend_after_max_ns);
    }
    resend_burst(window, committed, send);
  }
}

// Forwarded records are usually late because they are queued, and copies would only add to the load. So only
// the last one is repeated, as in TCP's tail loss probe (RFC 8985), and the receiver requests what it lacks.
template <class Send>
bool TellWindows::send_probe(Window& window, std::uint64_t committed, Send&& send) {
  window.resend_from.reset();
  std::size_t count = window.queue.size();
  while (count > 0 && !window.queue.is_logged_by(count - 1, committed)) --count;
  return count == 0 || send(window, window.queue.at(count - 1), window.first + count - 1);
}

template <class Send>
void TellWindows::resend_burst(Window& window, std::uint64_t committed, Send&& send) {
  if (!window.resend_from || committed < window.resendable_from) return;
  std::uint64_t& number = *window.resend_from;
  number = std::max(number, window.first);
  for (std::size_t tells = 0, bytes = 0; number < window.next(); ++number, ++tells) {
    const std::size_t index = number - window.first;
    // Retransmission stops at an uncommitted tell, which will be sent with the other outputs of its turn.
    if (!window.queue.is_logged_by(index, committed)) break;
    const StoredTell tell = window.queue.at(index);
    if (tells == tell_window_max || bytes >= tell_window_bytes_max || !send(window, tell, number)) return;
    bytes += tell.id.size() + tell.body.value_or("").size();
  }
  window.resend_from.reset();
}

}  // namespace shoal::engine
