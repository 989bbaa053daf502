// ShardRequests deduplicates the requests that one shard receives. A request is a message that carries an
// idempotency key chosen by the caller, an ask id assigned by the host, or both. requests.md describes the
// protocol.
//
// An instance is owned by the shard's journal, or by the shard itself if there is no journal, and is used
// only on the shard's lane. In a shard with a log, if a turn (the handling of one request) has an effect, the
// request's outcome is stored in that turn's log record.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/shard_log/shard_letters.hpp"
#include "host/engine/shard_log/staged_rows.hpp"
#include "host/engine/shard_tables/request_window.hpp"
#include "host/engine/shard_tables/stored_keys.hpp"
#include "host/engine/turns/turn.hpp"
#include "host/engine/turns/turn_result.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// How long a receiver keeps the outcome of an ask that a durable asker has logged. The value, 7 days, equals
// Kafka's default expiry of transactional ids.
inline constexpr std::int64_t logged_ask_retention_ms = std::int64_t{7} * 24 * 60 * 60 * 1000;

class ShardRequests {
 public:
  // `retained_limit_bytes` is the size of the largest reply that is stored. `stored` is null for a shard
  // without a log, and must outlive this object.
  ShardRequests(RequestWindow::Options options, std::size_t retained_limit_bytes,
                StoredKeys* stored = nullptr)
      : window_(std::move(options)), stored_(stored), retained_limit_bytes_(retained_limit_bytes) {}

  RequestWindow& window() { return window_; }
  // Replayed dead letters are deduplicated in the same steps as requests, but never expire.
  ShardLetters& letters() { return letters_; }
  const ShardLetters& letters() const { return letters_; }

  // Decides whether the turn's request runs, and returns nullopt if it does. Otherwise returns the reason why
  // it does not run. The reason `none` means that the request is a duplicate and has been answered from the
  // stored outcome.
  std::optional<DeadLetterReason> admit(Turn& turn);
  // Called when the turn's request has run, has been queued for its entity, or was refused.
  void settle(const Turn& turn, const TurnResult& result);
  // Forgets a queued request that will never run, so that the caller may retry the request.
  void forget(const Envelope& request);
  // For a shard without a log: stores the deferred replies, which the turn has sent to earlier requests by
  // using their reply tokens.
  void keep_deferred_replies(const Turn& turn);

  // --- For a shard with a log; call these functions in this order
  // Computes the request outcomes of a successful turn, and reserves space for them in the turn's
  // DurableTurn. Returns false, and prepares nothing, if a read of the state store has failed.
  bool prepare(const Turn& turn);
  bool has_prepared() const { return !prepared_.empty(); }
  // Stages (buffers) the prepared outcomes for the next log record. `turn` is the one given to `prepare`.
  // Those for StoredKeys go to `rows`.
  void stage(const Turn& turn, StagedRows& rows);
  // Makes the outcomes take effect. Call it once the turn's log record is sure to be appended.
  void accept();
  // Called when the entity's erasure is sure to be appended.
  void erase_replies(std::string_view id) const {
    if (stored_ != nullptr) stored_->erase_replies(id);
  }
  void drop_prepared() { prepared_.clear(); }
  bool has_staged() const { return !staged_.empty() || letters_.has_marks(); }
  // Returns the staged outcomes for the next log record. The span is valid until the next call of any method.
  std::span<const journal::AskAnswer> answers();
  // Called when the log record with the staged outcomes was appended or discarded.
  void drop_staged() {
    staged_.clear();
    letters_.drop_staged();
  }

  void replay(std::span<const journal::AskAnswer> answers);

  // --- See LoggedTable. The letters are a table of their own.
  std::size_t bytes() const { return window_.bytes(); }
  bool drop_some() { return window_.drop_some(); }
  void begin_checkpoint(const CheckpointWriter&) { window_.begin_walk(); }
  bool write_checkpoint(const CheckpointWriter& writer);
  void clear();

 private:
  // One identifier of a request: either the caller's key or the ask id.
  struct Name {
    RequestKey key;
    std::uint64_t check = 0;
    std::int64_t retention_ms = 0;
    bool is_ask_id = false;
    // Whether the request runs again after the entity has replied `overloaded` or `unavailable`. An ordinary
    // ask ends with such a reply, so its delayed attempts must not run.
    bool may_run_again = false;
    // The entity's id if the name is an outside caller's key and the shard has a log; otherwise empty.
    std::string_view entity{};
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
    bool lacks_reply = false;                  // `stage` has yet to copy the turn's reply into the outcome
    std::optional<StoredKeys::Place> place{};  // set if the outcome is for StoredKeys
  };
  using KeyBytes = std::array<char, 2 * sizeof(std::uint64_t)>;

  Names names_of(const Envelope& request, std::int64_t now_ns) const;
  const RequestEntry* find(const Name& name) const;
  bool is_superseded(const Name& name) const;
  RequestOutcome outcome_of(const Turn& turn) const;
  RequestOutcome replied(shoal_status status, shoal_codec codec, std::string_view body) const;
  template <class Use>
  void for_each_deferred(const Turn& turn, Use&& use) const;
  StoredKeys::Place place_of(const Turn& turn, StoredKeys::Key key, const Envelope* answer) const;
  void prepare_deferred(const Turn& turn);
  void add_view(const RequestKey& key, const RequestEntry& entry, std::int64_t retention_ms);
  std::span<const journal::AskAnswer> views();

  RequestWindow window_;
  StoredKeys* stored_;
  ShardLetters letters_;
  std::size_t retained_limit_bytes_;
  std::vector<Staged> prepared_;  // the outcomes of the current turn
  std::vector<Staged> staged_;
  std::vector<KeyBytes> keys_;  // the key bytes that `views_` points to
  std::vector<journal::AskAnswer> views_;
};

}  // namespace shoal::engine
