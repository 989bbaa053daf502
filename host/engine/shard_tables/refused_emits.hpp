#pragma once
// RefusedEmits keeps the emits (output records) that Kafka has rejected, and retries them until Kafka accepts
// them. It is used for all outputs of a durable shard, and for those of a non-durable shard's records. The
// class reads no clock; the caller passes the time.
//
// All kept emits are retried, oldest first, one second after the first rejection, and then with a back-off
// that doubles up to a minute. A broker rejects a whole batch if the batch is too large. After such a
// rejection, one record is therefore sent alone, and the number of records per attempt doubles with each
// success.
//
// A dead letter that is too large by itself is truncated, because the consumed Kafka record that caused it
// cannot finish otherwise. Each attempt keeps a quarter of the value. The first attempt also drops the
// original headers, and shortens the key to the maximum length of an entity id. The header `shoal-cut` states
// what was cut, and why.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/messages/outbox.hpp"
#include "host/kafka/record_sender.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// Marks a dead letter that was truncated to fit into its topic.
inline constexpr std::string_view cut_header = "shoal-cut";

inline shoal_bytes bytes_or_null(const std::optional<std::string>& text) {
  return text ? to_bytes(std::string_view(*text)) : null_bytes;
}

struct RetainedEmit {
  std::string sink;
  kafka::RecordCopy record;
};
// Estimates the emit's memory use.
std::size_t bytes_of(const RetainedEmit& emit);

class RefusedEmits {
 public:
  struct Refused {
    RetainedEmit emit;
    std::optional<OutputIndex> output;  // nullopt if the emit's sink is not configured
    std::string_view reason;            // points to static text
    std::uint32_t cuts = 0;             // how often this dead letter was truncated
    bool is_stuck = false;              // at least one retry has also failed
    bool is_at_fault = false;  // it was rejected for itself or for its topic, and not only with its batch
    std::uint32_t probes = 0;  // how often it has failed as the only emit of a hurried attempt
    bool stays_whole = false;  // it is a dead letter that must not be truncated

    // Adds the record to `outbox`, truncated if necessary. Returns false if the outbox is full.
    // Requires: `output` is set.
    bool add_to(Outbox& outbox, std::uint64_t tag) const;
  };
  using Emits = std::map<journal::EmitId, Refused>;

  // `too_large` means that the record itself is too large, not only its batch.
  void add(const journal::EmitId& id, Refused&& refused, bool too_large = false);
  void clear() { *this = {}; }

  const Emits& all() const { return emits_; }
  // Returns the oldest emit that needs an operator's attention, or null.
  const Refused* stuck() const;
  std::size_t bytes() const { return bytes_; }

  // Whether an attempt to send the emit has not been reported yet.
  bool is_in_flight(const journal::EmitId& id) const {
    return reported_ < sent_.size() && std::ranges::binary_search(sent_, id);
  }
  // Whether Kafka is known to reject this very emit, and is not about to accept it.
  bool may_skip(const Emits::value_type& one) const {
    return (one.second.is_at_fault || !one.second.output) && !is_in_flight(one.first);
  }
  // Requires: the emit is kept, and is not in flight.
  Emits::node_type remove(const journal::EmitId& id);
  // Starts a round of retries now, which passes over the emits that are at fault. During that round, the
  // caller should also call `send_again` after each report.
  void hurry() {
    is_hurried_ = true;
    due_ns_ = 0;
  }
  bool is_hurried() const { return is_hurried_; }

  // Calls `find(sink)` for the emits that have no output. If it returns one, the back-off starts again.
  template <class Find>
  void find_outputs(Find&& find) {
    for (auto& [id, refused] : emits_) {
      if (refused.output) continue;
      refused.output = find(refused.emit.sink);
      if (!refused.output) continue;
      due_ns_.reset();
      rounds_ = 0;
    }
  }
  // Calls `send(refused, number)` for the emits that are due, until `send` returns false. `number` identifies
  // the attempt. Call this function periodically. It sends nothing until the delivery reports of all earlier
  // attempts have arrived.
  template <class Send>
  void send_again(std::int64_t now_ns, Send&& send) {
    if (!may_send(now_ns)) return;
    for (auto next = emits_.upper_bound(tried_); next != emits_.end() && sent_.size() < at_once_; ++next) {
      if (!next->second.output || (is_hurried_ && next->second.is_at_fault)) continue;
      if (!send(next->second, sent_.size())) return;
      sent_.push_back(next->first);
    }
    if (sent_.empty()) end_round(now_ns);
  }
  // The following two functions report the outcome of attempt `number` of the last `send_again`. `taken`
  // reports that Kafka accepted the emit, and removes and returns the emit.
  Emits::node_type taken(std::size_t number);
  void refused_again(std::size_t number, const kafka::DeliveryReport& report);

 private:
  bool may_send(std::int64_t now_ns);
  void end_round(std::int64_t now_ns);

  Emits emits_;
  std::size_t bytes_ = 0;
  std::optional<std::int64_t> due_ns_;  // when the next round of retries starts
  std::uint32_t rounds_ = 0;
  journal::EmitId tried_{};  // the last emit tried in this round
  std::vector<journal::EmitId> sent_;
  std::size_t reported_ = 0;
  std::size_t at_once_ = 1;
  bool is_hurried_ = false;
  bool is_permanent_ = false;  // an attempt, or its batch, failed permanently
  bool is_cut_ = false;        // a dead letter was truncated, and is retried at once
};

}  // namespace shoal::engine
