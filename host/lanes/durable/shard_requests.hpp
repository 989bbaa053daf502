// ShardRequests: deduplicates the requests of one shard. A request is a message with a caller's key, with an
// ask id of the host, or with both. requests.md has the protocol.
//
// Owned by the shard's journal, or by the shard if it has none. Used only on its lane. With a log, the
// outcome of a turn that has an effect is part of that turn's record.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "host/lanes/ledgers/request_window.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"
#include "host/lanes/turns/turn.hpp"
#include "host/lanes/turns/turn_result.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

// How long a receiver keeps the outcome of an ask that is in its asker's log. Kafka keeps a transactional id
// as long.
inline constexpr std::int64_t logged_ask_retention_ms = std::int64_t{7} * 24 * 60 * 60 * 1000;

class ShardRequests {
 public:
  // `retained_limit_bytes` is the size of the largest reply that is stored.
  ShardRequests(RequestWindow::Options options, std::size_t retained_limit_bytes)
      : window_(std::move(options)), retained_limit_bytes_(retained_limit_bytes) {}

  RequestWindow& window() { return window_; }

  // Decides whether the turn's request runs. If it does not, returns why; `none` means that it is a repeat,
  // and that the turn has answered it.
  std::optional<DeadLetterReason> admit(Turn& turn);
  // Called when the turn's request has run, has been queued for its entity, or was refused.
  void settle(const Turn& turn, const TurnResult& result);
  // Forgets a queued request that will get no turn, so that it may be retried.
  void forget(const Envelope& request);
  // Without a log: stores the replies that the turn has sent with reply tokens.
  void keep_deferred_replies(const Turn& turn);

  // --- With a log, in this order
  // Computes the outcomes of a successful turn, and reserves space for them in its DurableTurn.
  void prepare(const Turn& turn);
  bool has_prepared() const { return !prepared_.empty(); }
  // Stages the outcomes, when the turn goes into the next record.
  void stage() { staged_.insert(staged_.end(), prepared_.begin(), prepared_.end()); }
  // Called once the turn is certain to be appended.
  void accept();
  void drop_prepared() { prepared_.clear(); }
  bool has_staged() const { return !staged_.empty(); }
  // Returns the answers for the next record. The views are valid until the next call of any member.
  std::span<const journal::AskAnswer> answers();
  // Called when that record was appended or discarded.
  void drop_staged() { staged_.clear(); }

  void replay(std::span<const journal::AskAnswer> answers);
  // Returns about `bytes` of further outcomes for a checkpoint. The views are valid until the next call.
  std::span<const journal::AskAnswer> walk(std::size_t bytes);
  void clear();

 private:
  // One identity of a request: its caller's key or its ask id.
  struct Name {
    RequestKey key;
    std::uint64_t check = 0;
    std::int64_t retention_ms = 0;
    bool is_ask_id = false;
  };
  struct Names {
    const Name* begin() const { return all.data(); }
    const Name* end() const { return all.data() + count; }

    std::array<Name, 2> all;
    std::size_t count = 0;
  };
  struct Staged {
    RequestKey key;
    RequestEntry entry;
  };
  using KeyBytes = std::array<char, 2 * sizeof(std::uint64_t)>;

  Names names_of(const Envelope& request, std::int64_t now_ns) const;
  bool is_superseded(const Name& name) const;
  RequestOutcome outcome_of(const Turn& turn) const;
  RequestOutcome replied(shoal_status status, shoal_codec codec, std::string_view body) const;
  template <class Use>
  void for_each_deferred(const Turn& turn, Use&& use) const;
  void add_view(const RequestKey& key, const RequestEntry& entry, std::int64_t retention_ms);
  std::span<const journal::AskAnswer> views();

  RequestWindow window_;
  std::size_t retained_limit_bytes_;
  std::vector<Staged> prepared_;  // of the current turn
  std::vector<Staged> staged_;
  std::vector<KeyBytes> keys_;  // of `views_`
  std::vector<journal::AskAnswer> views_;
};

}  // namespace shoal::lanes
