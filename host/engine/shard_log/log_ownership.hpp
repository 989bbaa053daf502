#pragma once
// LogOwnership tracks whether a shard on this host owns its log, which of its log records are committed, and
// when the shard may reply. A host takes ownership by writing a claim record, which fences earlier owners.
//
// The owner also has a lease: a period in which it may answer reads without writing to the log. The lease
// starts at the time when the last committed append was submitted, and ends as soon as it has expired on any
// of the clocks in ClockReading.
//
// The class reads no clock; the caller passes the time. An instance is owned by the shard's journal and used
// only on the shard's lane. The phases are:
//
//   lost ─► claiming ─► recovering ─► open ─► closing ─► closed
//     └─► given_up          `revoke` leads from each phase back to lost

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "host/engine/messages/lane_clock.hpp"
#include "journal/lane_log.hpp"

namespace shoal::engine {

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
  // Identifies the current period of ownership, and increases whenever the shard loses its log. Work that
  // carries a lower number is stale.
  std::uint64_t number() const { return number_; }
  // Whether the shard's log was empty when it was claimed.
  bool was_empty() const { return was_empty_; }

  // Called for each log record that is replayed before the claim. Requires: the phase is `lost`.
  void read_ahead(journal::Sequence sequence) {
    committed_ = sequence.value;
    next_ = uncommitted_from_ = committed_ + 1;
    has_read_ahead_ = true;
  }
  // Requires: the phase is `lost`.
  void claim();
  // Requires: the phase is `claiming`.
  void claimed(const journal::Claimed& outcome, std::int64_t now_ns);
  // Called for each log record or fragment that a recovery reads.
  void read(journal::Sequence sequence) {
    if (first_read_ == 0) first_read_ = sequence.value;
    last_read_ = sequence.value;
  }
  // The share of the recovery's log records that have not been read yet, from 1 to 0.
  double unread_share() const {
    if (phase_ != Phase::recovering || first_read_ == 0) return 1;
    if (last_read_ >= appended()) return 0;
    return static_cast<double>(appended() - last_read_) / static_cast<double>(next_ - first_read_);
  }
  void replayed(journal::RecordKind kind) {
    using enum journal::RecordKind;
    if (kind != closed && kind != crashes && kind != producer) was_empty_ = false;
  }
  // Requires: the phase is `recovering`.
  void recovered();
  void revoke();
  // Requires: the phase is `lost`.
  void give_up();
  // Like `revoke`, but the log has yet to be closed. Requires: the phase is `open` or `recovering`.
  void leave();
  void close() { phase_ = Phase::closing; }
  void closed() { phase_ = Phase::closed; }

  // The sequence numbers of the next, the last appended, and the last committed log record.
  std::uint64_t next() const { return next_; }
  std::uint64_t appended() const { return next_ - 1; }
  std::uint64_t committed() const { return committed_; }
  // Called after each append.
  void advance() { ++next_; }
  // Called after the last fragment of a log record. None of its fragments counts as committed before all are.
  void join_since(journal::Sequence first) { fragmented_.push_back({first.value, appended()}); }
  // Whether log records were appended since the last call of `handed_over`.
  bool has_uncommitted() const { return next_ != uncommitted_from_; }
  // Called when the appended log records have been submitted for a commit. `now` must have been read before
  // the submission.
  void handed_over(const ClockReading& now);
  // Called when the log records up to and including `through` are committed. Renews the lease accordingly.
  void count_through(journal::Sequence through);
  bool awaits_commit() const { return !handed_over_.empty(); }
  // When the oldest commit in flight was submitted, on the steady clock; INT64_MAX if there is none.
  std::int64_t in_flight_since_ns() const {
    return handed_over_.empty() ? INT64_MAX : handed_over_.front().at.steady_ns;
  }

  // Whether the previous owner's lease has expired, so that the previous owner can no longer serve stale
  // reads. Only the steady clock is used here, because that clock never jumps ahead.
  bool may_reply(std::int64_t now_ns) const { return now_ns >= answers_from_ns_; }
  std::int64_t answers_from_ns() const { return answers_from_ns_; }
  // Whether the shard may answer reads without writing to its log.
  bool has_lease(const ClockReading& now) const;

 private:
  struct HandedOver {
    std::uint64_t sequence;
    ClockReading at;
  };

  struct Fragments {
    std::uint64_t first;
    std::uint64_t last;
  };

  Phase phase_ = Phase::lost;
  bool is_leaving_ = false;
  bool was_empty_ = true;
  bool has_read_ahead_ = false;
  std::uint64_t number_;
  std::uint64_t next_ = 1;
  std::uint64_t committed_ = 0;
  std::uint64_t uncommitted_from_ = 1;
  std::uint64_t first_read_ = 0;  // since the claim; 0 for none
  std::uint64_t last_read_ = 0;
  std::int64_t lease_ns_;
  std::int64_t answers_from_ns_ = 0;
  std::optional<ClockReading> lease_start_;
  std::deque<HandedOver> handed_over_;  // the submissions that are not committed yet
  std::vector<Fragments> fragmented_;   // likewise, the log records with several fragments
};

}  // namespace shoal::engine
