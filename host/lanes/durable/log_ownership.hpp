#pragma once
// LogOwnership: whether a shard has its log, which of its records count, and when it may answer.
//
// Pure: time comes in. Owned by the shard's journal and used only on its lane. The lease runs from the moment
// at which the last counted append was handed over, and ends as soon as any of the clocks says so.
//
//   lost ─► claiming ─► recovering ─► open ─► closing ─► closed
//     └─► given_up          `revoke` leads from each phase back to lost

#include <cstdint>
#include <deque>
#include <optional>

#include "host/lanes/messages/lane_clock.hpp"
#include "journal/lane_log.hpp"

namespace shoal::lanes {

class LogOwnership {
 public:
  // A log that is `given_up` is not claimed again on this host.
  enum class Phase : std::uint8_t { lost, given_up, claiming, recovering, open, closing, closed };

  struct Options {
    std::uint64_t first_number = 0;
    std::int64_t lease_ns = 0;
  };

  explicit LogOwnership(const Options& options)
      : number_(options.first_number), lease_ns_(options.lease_ns) {}

  Phase phase() const { return phase_; }
  bool is_open() const { return phase_ == Phase::open; }
  bool is_leaving() const { return is_leaving_ && phase_ == Phase::closing; }
  // The number grows whenever the shard loses its log. Work that bears an earlier one is void.
  std::uint64_t number() const { return number_; }
  // The log had nothing of the shard when it was claimed.
  bool was_empty() const { return was_empty_; }

  // Requires: lost.
  void claim();
  // Requires: claiming.
  void claimed(const journal::Claimed& outcome, std::int64_t now_ns);
  void replayed(journal::RecordKind kind) {
    if (kind != journal::RecordKind::closed) was_empty_ = false;
  }
  // Requires: recovering.
  void recovered();
  void revoke();
  // Requires: lost.
  void give_up();
  // Revokes, but the log has yet to be closed. Requires: open or recovering.
  void leave();
  void close() { phase_ = Phase::closing; }
  void closed() { phase_ = Phase::closed; }

  // The sequences of the next record, of the last that was appended, and of the last that counts.
  std::uint64_t next() const { return next_; }
  std::uint64_t appended() const { return next_ - 1; }
  std::uint64_t committed() const { return committed_; }
  // A record has been appended.
  void advance() { ++next_; }
  // Records were appended since the last `handed_over`.
  bool has_uncommitted() const { return next_ != uncommitted_from_; }
  // The log's commit has been called; `now` is no later than the call.
  void handed_over(const ClockReading& now);
  void count_through(journal::Sequence through);

  // The lease of the former owner is over: nobody answers from older knowledge any more. Only the steady
  // clock decides this, because it never jumps ahead.
  bool may_reply(std::int64_t now_ns) const { return now_ns >= answers_from_ns_; }
  // The shard may answer without writing.
  bool has_lease(const ClockReading& now) const;

 private:
  struct HandedOver {
    std::uint64_t sequence;
    ClockReading at;
  };

  Phase phase_ = Phase::lost;
  bool is_leaving_ = false;
  bool was_empty_ = true;
  std::uint64_t number_;
  std::uint64_t next_ = 1;
  std::uint64_t committed_ = 0;
  std::uint64_t uncommitted_from_ = 1;
  std::int64_t lease_ns_;
  std::int64_t answers_from_ns_ = 0;
  std::optional<ClockReading> lease_start_;
  std::deque<HandedOver> handed_over_;  // commits that do not count yet
};

}  // namespace shoal::lanes
