// OpenAsks tracks the unanswered asks that the entities of a durable shard have made. An ask is open from the
// log record of the turn (the handling of one message) that makes the ask, until the log record of the turn
// that runs its `on_reply`. requests.md describes the protocol.
//
// An instance is owned by the shard's journal and used only on the shard's lane. The lane's AskTable does the
// waiting for replies. This class holds what must be in the log so that the shard's next owner can resume the
// waiting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/turns/turn.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// A shard consumes no Kafka records while it has this many open asks.
inline constexpr std::size_t shard_asks_max = 16 * 1024;

// An estimate of the memory of retrying asks to non-durable types, which accumulate while a service is down.
// At half of either limit, a shard that has such asks consumes no Kafka records. At the limit, it is blocked.
inline constexpr std::size_t shard_retrying_bytes_max = 16 * 1024 * 1024;
inline constexpr std::size_t lane_retrying_bytes_max = 128 * 1024 * 1024;

class OpenAsks {
 public:
  // An ask as read back from the log. The string views are valid until the ask has ended.
  struct Recovered {
    std::uint64_t number = 0;
    std::int64_t deadline_ns = 0;
    std::int64_t asked_ms = 0;  // Unix time
    std::string_view asker_id;
    std::uint32_t continuation_id = 0;
    std::string_view payload;
    std::optional<EnvelopeParts> message;  // nullopt if the ask must not be sent again
    AskId id;
    std::uint32_t parallelism = 0;  // 0 unless the ask is ordered
    std::string_view record;        // the Kafka record that an ordered ask keeps (see StoredRecord), or empty
    AskPlace place{};
    std::int64_t event_time_ms = no_event_time;
    journal::Behind behind{};
    std::int64_t retry_for_ms = 0;  // 0 unless it is a retrying ask
    RetryPlan retry{};
    std::string_view traceparent{};
  };
  // An ask with `retry_for`.
  struct Retrying {
    std::int64_t asked_ms = 0;  // Unix time
    std::size_t bytes = 0;      // its part of `retrying_bytes`
    std::string last_error{};   // empty until an attempt of this owner has failed
  };

  // Called when this host has taken over the log; `next` is the sequence number of the next log record. Makes
  // sure that new asks get higher numbers than any ask that an earlier owner has committed.
  void claimed(journal::Sequence next) { last_number_ = next.value << number_bits; }
  void set_time(std::int64_t now_ns) { now_ns_ = now_ns; }
  std::size_t size() const { return open_.size(); }
  // The number of open asks that cannot be retried. If the shard closed now, these asks would end in doubt:
  // the asker would not learn whether they took effect.
  std::size_t unrepeatable() const { return unrepeatable_; }
  // Returns the sorted ids of the entities that have open asks. The views are valid until an ask ends.
  std::vector<std::string_view> askers() const;
  // Returns the open ask with the least event time, or nullopt if none has a time. It visits all asks.
  std::optional<Recovered> earliest() const;
  // Whether the shard must pause consuming Kafka records because of its open asks.
  bool holds() const {
    return size() >= shard_asks_max || bytes_ >= bytes_max || !recovered_.empty() || is_at_limit(2);
  }

  // --- Retrying asks
  // Keyed by ask number, so the oldest is first.
  const std::map<std::uint64_t, Retrying>& retrying() const { return retrying_; }
  // Requires: the ask is open.
  void set_last_error(std::uint64_t number, std::string text) {
    retrying_.at(number).last_error = std::move(text);
  }
  std::size_t retrying_bytes() const { return retrying_bytes_; }
  // Sets the sum of `retrying_bytes` over the lane's shards.
  void set_lane_retrying_bytes(std::size_t bytes) { lane_retrying_bytes_ = bytes; }
  // Whether the shard must run nothing but replies until some retrying asks have ended.
  bool is_blocked() const { return is_at_limit(1); }

  // --- The next log record
  // Gives a number to each ask that a successful turn has made, and stages the ask for the next log record.
  void collect(Turn& turn);
  // Notes whether the turn's ask is all that its Kafka record has caused. The log does not keep this.
  // Requires: the turn has just been collected, and has not changed its entity's saved state.
  void note_sole_effect(const Turn& turn);
  bool is_sole_effect(std::uint64_t number) const {
    return open_.contains(number) && open_.at(number).is_sole_effect;
  }
  void stage_end(std::uint64_t number) { staged_.push_back({number, 0, {}}); }
  // Forgets an ask that has ended. Call it once the log record that ends the ask is sure to be appended.
  void accept_end(std::uint64_t number);
  bool has_staged() const { return !staged_.empty(); }
  std::span<const journal::OpenAsk> staged() const { return staged_; }
  // Called when the log record with the staged asks has been appended.
  void recorded() { staged_.clear(); }
  // Undoes the staging, because the log record will not be appended.
  void take_back();
  // Returns all open asks with their remaining timeouts, for a checkpoint. Requires: no ask is staged.
  std::vector<journal::OpenAsk> all() const;

  // --- Recovery
  void replay(std::span<const journal::OpenAsk> asks);
  // Called when the whole log has been read. The caller then fetches the open asks with `take_recovered`.
  void recovered();
  // Calls `place` for each ordered ask from the log, oldest first, and stores the result with the ask.
  void place_recovered(const std::function<AskPlace(const Recovered&)>& place);
  // Returns the oldest ask from the log that has not been returned yet. The ask's timeout resumes at the
  // turn's time. A `retry_for` also includes the time in which the shard was closed.
  std::optional<Recovered> take_recovered(const Turn& turn);
  void clear() { *this = {}; }

 private:
  static constexpr unsigned number_bits = 20;  // this many bits can number all asks of one log record
  static constexpr std::size_t bytes_max = 16 * 1024 * 1024;
  // The log entry with this number is not a real ask. It stores an identity for the log, which distinguishes
  // this log from an earlier log of the same shard that was lost.
  static constexpr std::uint64_t identity_number = 0;

  // The deduplication slots for the asks to one receiving shard. Each open ask occupies a numbered slot, and
  // the receiver stores only the latest outcome for each slot.
  struct Slots {
    std::uint32_t count = 0;
    std::vector<std::uint32_t> free;
  };
  struct Open {
    std::string content;
    std::int64_t timeout_ms = 0;   // the time that remained when the ask was staged or read from the log
    std::int64_t deadline_ns = 0;  // 0 until `take_recovered` has returned a recovered ask
    Slots* slots = nullptr;        // null if the ask has no AskId, and so cannot be retried
    std::uint32_t slot = 0;
    bool is_sole_effect = false;
    AskPlace place{};                      // set only for a recovered ask
    std::int64_t hold_ms = no_event_time;  // where it holds the watermark
  };

  using Table = std::map<std::uint64_t, Open>;  // keyed by ask number

  Open& add_open(std::uint64_t number);
  std::uint64_t add(const Turn& turn, Envelope& ask, const AskStart& start);
  std::uint64_t session_of(TypeNumber type, ShardId shard) const;
  void add_retrying(std::uint64_t number, const RetryPlan& plan, std::int64_t asked_ms);
  bool is_at_limit(std::size_t factor) const {
    return retrying_bytes_ > 0 && (factor * retrying_bytes_ >= shard_retrying_bytes_max ||
                                   factor * lane_retrying_bytes_ >= lane_retrying_bytes_max);
  }

  Table open_;
  std::vector<Table::node_type> spare_;  // the memory of ended asks, for reuse
  std::map<std::uint64_t, Retrying> retrying_;
  std::map<std::pair<TypeNumber, ShardId>, Slots> slots_;
  std::string identity_;  // the content of the `identity_number` entry; empty until the first ask
  std::vector<journal::OpenAsk> staged_;
  std::vector<std::uint64_t> recovered_;  // the asks that `take_recovered` has yet to return, oldest last
  std::uint64_t last_number_ = 0;
  std::size_t bytes_ = 0;
  std::size_t unrepeatable_ = 0;
  std::size_t retrying_bytes_ = 0;
  std::size_t lane_retrying_bytes_ = 0;
  std::int64_t now_ns_ = 0;
};

}  // namespace shoal::engine
