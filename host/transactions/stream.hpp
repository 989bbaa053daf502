#pragma once
// Stream is what TransactionProtocol knows of one shard's emits: which of them are confirmed, sent or
// waiting.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "host/transactions/confirmations.hpp"
#include "host/transactions/requests.hpp"

namespace shoal::transactions {

// Consecutive failures, and the end of the pause after the last one.
struct Retry {
  std::uint32_t failures = 0;
  std::int64_t at_ns = 0;
  std::string reason{};

  void back_off(std::int64_t now_ns);  // after a failure of a stream
};

using Batches = std::deque<std::shared_ptr<const engine::EmitBatch>>;

// The emits up to `mark` are confirmed when this wait and all earlier ones are over.
struct Unconfirmed {
  journal::Sequence mark;
  std::shared_ptr<const Confirmations::Wait> wait;
};

struct Stream {
  engine::EmitStream spec{};
  MarkPlace place;
  std::string log_name;
  // Those that the lane was asked to log, or has recovered; null if the log has none. No unconfirmed emit was
  // sent to a topic that they lack.
  SharedOffsets floors;
  // No emit up to here remains to be sent. Empty until the mark is read, and while a commit is in doubt.
  std::optional<journal::Sequence> mark{};
  journal::Sequence committed{};  // the highest mark that was ever known
  journal::Sequence confirmed{};  // the emits up to here are readable, and the lane knows it
  std::deque<Unconfirmed> unconfirmed{};
  bool needs_search = false;
  // The emits that a search has found aborted, until they are confirmed. Those above `committed` count too,
  // because Kafka may have reported an outdated mark.
  std::set<journal::EmitId> aborted{};
  // What the lane was asked to log, and has logged: a transactional id, and floors for a number of topics
  // (see Confirmations::topics_added).
  std::pair<std::string, std::uint64_t> logging{};
  std::pair<std::string, std::uint64_t> logged{};
  bool awaits_log = false;
  journal::Sequence logged_confirmed{};  // `confirmed` at that time
  // A mark beyond the log, until the lane has shown that no later owner of the log can have committed it.
  std::optional<journal::Sequence> foreign_mark{};
  Batches sent{};         // those before `batches` that have unconfirmed emits
  Batches batches{};      // those with emits above the mark
  std::size_t bytes = 0;  // of `batches`
  bool is_expedited = false;
  // Up to this log record, the stream has its own transactions, since Kafka may refuse one of its emits.
  journal::Sequence suspect_through{};
  journal::Sequence refused{};              // the log record that Kafka has refused
  Retry refusal{};                          // of that log record
  std::optional<std::size_t> refused_at{};  // the index of its first refused emit in its batch
  Retry recovery{};                         // of fencing and of reading the mark
  std::string stall{};                      // the reason that the lane knows

  const std::string& issue() const { return recovery.reason.empty() ? refusal.reason : recovery.reason; }
  bool is_suspect() const { return *mark < suspect_through; }
  // The index of the batch's first emit whose log record follows `sequence`.
  static std::size_t first_after(const engine::EmitBatch& batch, journal::Sequence sequence);
  bool is_aborted(const engine::EmitBatch& batch, std::size_t at) const;
  // Takes whole log records, and at least one. A probe ends before the refused log record, or has only that.
  Transaction::Part take_part(std::size_t bytes_max);
  // Notes that the emits up to `through` need no sending, and skips the committed ones that follow.
  void advance(journal::Sequence through);
  void confirm(journal::Sequence through);
  // The newest floors that the stream may log, for all topics of the host's `stable` offsets.
  SharedOffsets next_floors(const SharedOffsets& stable) const;
  // Makes the stream read its mark again, and search for its unconfirmed emits.
  void doubt();
};

}  // namespace shoal::transactions
