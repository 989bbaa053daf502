#pragma once
// RefusedEmits: retains outputs that Kafka has rejected, and retries them until they are accepted. It is used
// for all outputs of a durable shard, and for a lane's other dead letters. Pure: time is an argument.
//
// All are retried, oldest first, one second after the first rejection, and then with a back-off that doubles
// up to a minute. A broker rejects a whole batch if it is too large, so after such a rejection one record is
// sent alone, and the number doubles with each success.
//
// A dead letter that is too large by itself is truncated, because its source record waits for it. Each
// attempt keeps a quarter of the value. The first also drops the original headers, and shortens the key to
// the length of an entity id. The header `shoal-cut` states what was cut, and why.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/kafka/record_sender.hpp"
#include "host/lanes/messages/outbox.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

// The limit for a durable shard. Above it, the shard accepts nothing that would emit.
inline constexpr std::size_t refused_bytes_max = 8 * 1024 * 1024;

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
    std::optional<OutputIndex> output;  // none: no such sink is configured
    std::string_view reason;            // static text
    std::uint32_t cuts = 0;             // how often this dead letter was truncated
    bool is_stuck = false;              // a retry has failed too

    // Adds the record, truncated if necessary. Returns false if the outbox is full. Requires: it has an
    // output.
    bool add_to(Outbox& outbox, std::uint64_t tag) const;
  };
  using Emits = std::map<journal::EmitId, Refused>;

  // `too_large`: the record itself is too large, not only its batch.
  void add(const journal::EmitId& id, Refused&& refused, bool too_large = false);
  void clear() { *this = {}; }

  const Emits& all() const { return emits_; }
  // Returns the oldest emit that needs an operator's attention, or null.
  const Refused* stuck() const;
  bool is_full() const { return bytes_ >= refused_bytes_max; }

  // Calls `send(refused, number)` for the emits that are due, until it returns false. Call it periodically.
  // It sends nothing more until all earlier attempts have their delivery reports.
  template <class Send>
  void send_again(std::int64_t now_ns, Send&& send) {
    if (!may_send(now_ns)) return;
    for (auto next = emits_.upper_bound(tried_); next != emits_.end() && sent_.size() < at_once_; ++next) {
      if (!next->second.output) continue;
      if (!send(next->second, sent_.size())) return;
      sent_.push_back(next->first);
    }
    if (sent_.empty()) end_round(now_ns);
  }
  // Reports the outcome of attempt `number` of the last `send_again`. `taken` returns the removed emit.
  Emits::node_type taken(std::size_t number);
  void refused_again(std::size_t number, const kafka::DeliveryReport& report);

 private:
  bool may_send(std::int64_t now_ns);
  void end_round(std::int64_t now_ns);

  Emits emits_;
  std::size_t bytes_ = 0;
  std::optional<std::int64_t> due_ns_;  // when the next round starts
  std::uint32_t rounds_ = 0;
  journal::EmitId tried_{};  // the last emit tried in this round
  std::vector<journal::EmitId> sent_;
  std::size_t reported_ = 0;
  std::size_t at_once_ = 1;
  bool is_permanent_ = false;  // an attempt, or its batch, failed permanently
  bool is_cut_ = false;        // an attempt was truncated, and is retried at once
};

}  // namespace shoal::lanes
