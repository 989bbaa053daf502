// RequestWindow stores the outcomes of one shard's recent requests, so that a duplicate request gets the
// original answer instead of a second turn (a second run of the entity's handler). The outcomes that a
// durable shard logs for the keys of outside callers are in StoredKeys instead.
//
// An instance is owned by the shard and used only on the shard's lane. Times are steady-clock milliseconds.
// An entry is never evicted before its retention has expired. Instead, all RequestWindows of an entity type
// share a byte budget, and the shards reject new request keys while the budget is exceeded. They reject those
// of an access token earlier, so that one token cannot use up the budget.
#pragma once

#include <algorithm>

#include <array>
#include <atomic>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/shard_tables/token_share.hpp"
#include "shoal/abi/base.h"

namespace shoal::engine {

inline constexpr std::size_t request_id_bytes_max = 64;  // the size limit for a key that a module chooses

// These values are stored in logs.
enum class RequestState : std::uint8_t {
  running,    // the request is queued for its entity; this state is never logged
  done,       // the turn has succeeded without a reply
  replied,    // `status`, `codec` and `body` are the reply
  refused,    // the turn has called `dead_letter`; `body` is the reason
  deferred,   // the turn has taken a token in order to reply later; `body` identifies the token
  forwarded,  // the turn has forwarded the request; `body` identifies the target
};

// Identifies a request. It is derived from the caller's idempotency key, or from the host's AskId, in which
// case `low` is odd. The key includes its token's share, so that the share is known after a replay.
struct RequestKey {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  // The `low` of an idempotency key with this hash.
  static constexpr std::uint64_t low_of(std::uint64_t hash, TokenShare share) {
    return (hash << token_share_bits | share.value) << 1U;
  }
  TokenShare share() const {
    return low % 2 == 1 ? no_token_share
                        : TokenShare{static_cast<std::uint32_t>(low / 2 % token_share_count)};
  }

  friend constexpr auto operator<=>(const RequestKey&, const RequestKey&) = default;
};

struct RequestOutcome {
  RequestState state = RequestState::running;
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string body{};
};

struct RequestEntry {
  // For a key that the caller chose, this is the hash of the message name and body. For an ask id, which the
  // host assigns, this is the ask's sequence number.
  // It distinguishes a true duplicate from a different request that reuses the key.
  std::uint64_t check = 0;
  std::int64_t retention_ms = 0;
  RequestOutcome outcome{};
  // True if the outcome is written to the shard's log. Checkpoints include only such entries.
  bool is_logged = false;
};

class RequestWindow {
 public:
  using ShareBytes = std::array<std::atomic<std::uint64_t>, token_share_count>;
  struct Options {
    std::int64_t window_ms = 60'000;

    // The longest `window_ms` of any entity type. The key of a forwarded request is kept that long, because
    // the entity that first received the request may forward it again.
    std::int64_t longest_window_ms = 0;
    std::uint64_t bytes_max = 256 * 1024 * 1024;
    // Whether a state store takes the shard's StoredKeys. Otherwise they count against `bytes_max` too.
    bool has_store = false;
    // All copies of these options share this counter. [any-thread]
    std::shared_ptr<std::atomic<std::uint64_t>> bytes_used = std::make_shared<std::atomic<std::uint64_t>>(0);
    // The parts of `bytes_used` that are charged to tokens, by TokenShare. [any-thread]
    std::shared_ptr<ShareBytes> share_bytes = std::make_shared<ShareBytes>();
  };
  // The overhead of an entry, in addition to its body.
  static constexpr std::size_t entry_bytes = 208;

  explicit RequestWindow(Options options) : options_(std::move(options)) {}
  ~RequestWindow() { clear(); }
  RequestWindow(const RequestWindow&) = delete;
  RequestWindow& operator=(const RequestWindow&) = delete;

  std::int64_t window_ms() const { return options_.window_ms; }

  std::int64_t forwarded_window_ms() const {
    return std::max(options_.window_ms, options_.longest_window_ms);
  }
  void set_longest_window_ms(std::int64_t window_ms) { options_.longest_window_ms = window_ms; }
  // Whether the type's RequestWindows together use at least `factor` times their budget.
  bool is_full(std::uint64_t factor = 1) const {
    return options_.bytes_used->load(std::memory_order_relaxed) >= factor * options_.bytes_max;
  }
  // Whether a token holds three times as much of the budget as is still free. One token thus gets up to 3/4
  // of the budget, and each further one 3/4 of the rest (Choudhury and Hahne's dynamic threshold, 1998).
  bool is_used_up(TokenShare share) const;
  std::size_t size() const { return entries_.size(); }
  std::size_t bytes() const { return bytes_; }

  // Advances the window's own clock, which starts at the first call after `clear`. The retention of entries
  // that were read from a log therefore starts when the shard opens, and no change of the wall clock can
  // shorten it.
  void set_time(std::int64_t now_ms);
  // Returns null if there is no entry, or the entry has expired. The pointer is valid until the window
  // changes.
  const RequestEntry* find(const RequestKey& key) const;
  // Adds or replaces an entry. The entry's retention starts now.
  void put(const RequestKey& key, RequestEntry entry);
  void erase(const RequestKey& key);
  // The keys of the deferred requests whose body is `token`.
  std::vector<RequestKey> deferred_to(const std::string& token) const;

  // Frees up to `entries_max` expired entries.
  void expire(std::size_t entries_max);
  std::int64_t ms_to_expiry() const {
    return expiries_.empty() ? INT64_MAX : expiries_.begin()->first - now_ms_;
  }
  // Frees some of the entries. Returns true when none is left.
  bool drop_some();
  void clear();

  // Adds the window's bytes to the counters of `other` from now on.
  void move_to(const Options& other);

  // --- For a replay that passes checkpoints, while the window's clock has not started
  // Returns the generation of the entries that are put from now on.
  std::uint32_t begin_generation() { return ++walks_; }
  // Lets `drop_superseded` drop the entries of earlier generations.
  void supersede_before(std::uint32_t generation);
  // Examines the next `entries_max` entries.
  void drop_superseded(std::size_t entries_max) {
    if (sweep_from_) sweep(entries_max);
  }

  // Starts a walk: an iteration in steps over the logged entries, for a checkpoint. Entries that are put
  // during the walk are skipped.
  void begin_walk();
  bool is_walking() const { return walk_from_.has_value(); }
  // `walk` visits the next entries, about `bytes` in total. `left_ms` is the entry's remaining retention.
  using Visit = std::function<void(const RequestKey&, const RequestEntry&, std::int64_t left_ms)>;
  void walk(std::size_t bytes, const Visit& visit);

 private:
  using Expiries = std::multimap<std::int64_t, RequestKey>;
  struct Stored {
    RequestEntry entry;
    Expiries::iterator expiry;
    std::uint32_t walk = 0;  // the value of `walks_` when the entry was put
  };

  void account(const RequestKey& key, const RequestEntry& entry, std::int64_t sign);
  void add_to_counters(std::int64_t sign);
  void sweep(std::size_t entries_max);

  Options options_;
  std::map<RequestKey, Stored> entries_;
  Expiries expiries_;
  std::set<std::pair<std::string, RequestKey>> deferred_;
  std::size_t bytes_ = 0;
  std::map<TokenShare, std::uint64_t> share_bytes_;  // the parts of `bytes_` that are charged to tokens
  std::optional<std::int64_t> started_ms_;
  std::int64_t now_ms_ = 0;  // the time since `started_ms_`
  std::optional<RequestKey> walk_from_;
  std::uint32_t walks_ = 0;
  std::optional<RequestKey> sweep_from_;
  std::uint32_t oldest_generation_ = 0;
};

}  // namespace shoal::engine
