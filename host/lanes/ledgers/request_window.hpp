// RequestWindow: the outcomes of one shard's recent requests, so that a duplicate gets the first answer
// instead of a second turn.
//
// Owned by the shard and used only on its lane. Times are steady milliseconds. An entry is never evicted
// before its retention has expired. Instead, the windows of a type share a byte budget, and their owners
// reject new keys while it is exceeded.
#pragma once

#include <algorithm>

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

#include "shoal/abi/base.h"

namespace shoal::lanes {

inline constexpr std::size_t request_id_bytes_max = 64;  // of a key that a module chooses

// These values are stored in logs.
enum class RequestState : std::uint8_t {
  running,    // it waits for its entity; never logged
  done,       // its turn has succeeded without a reply
  replied,    // `status`, `codec` and `body` are the reply
  refused,    // its turn has called `dead_letter`; `body` is the reason
  deferred,   // its turn has taken a reply token; `body` identifies the token
  forwarded,  // its turn has forwarded it; `body` says where
};

struct RequestKey {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  friend constexpr auto operator<=>(const RequestKey&, const RequestKey&) = default;
};

struct RequestOutcome {
  RequestState state = RequestState::running;
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string body{};
};

struct RequestEntry {
  std::uint64_t check = 0;  // for a caller's key: the hash of message and body; for an ask id: its number
  std::int64_t retention_ms = 0;
  RequestOutcome outcome{};
  bool is_logged = false;
};

class RequestWindow {
 public:
  struct Options {
    std::int64_t window_ms = 60'000;

    // The longest window of any type. A forwarded key is kept that long, since its first entity may forward
    // it again.
    std::int64_t longest_window_ms = 0;
    std::uint64_t bytes_max = 256 * 1024 * 1024;
    // Copies of the options share it. [any-thread]
    std::shared_ptr<std::atomic<std::uint64_t>> bytes_used = std::make_shared<std::atomic<std::uint64_t>>(0);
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
  // The windows of the type use at least `factor` times their budget.
  bool is_full(std::uint64_t factor = 1) const {
    return options_.bytes_used->load(std::memory_order_relaxed) >= factor * options_.bytes_max;
  }
  std::size_t size() const { return entries_.size(); }
  std::size_t bytes() const { return bytes_; }

  // The window's own clock starts with the first call after `clear`. So the retention of entries that were
  // read from a log starts when the shard opens, and no wall clock can shorten it.
  void set_time(std::int64_t now_ms);
  // Returns null if there is no entry, or it has expired. Valid until the window changes.
  const RequestEntry* find(const RequestKey& key) const;
  // Adds or replaces. The retention starts now.
  void put(const RequestKey& key, RequestEntry entry);
  void erase(const RequestKey& key);
  // The keys of the deferred requests whose body is `token`.
  std::vector<RequestKey> deferred_to(const std::string& token) const;

  // Frees up to that many expired entries.
  void expire(std::size_t entries_max);
  // Frees some of the entries. Returns true when none is left.
  bool drop_some();
  void clear();

  // Visits the logged entries in steps, for a checkpoint. Entries that are put meanwhile are skipped.
  void begin_walk();
  bool is_walking() const { return walk_from_.has_value(); }
  // Visits about `bytes` of further entries. `left_ms` is the entry's remaining retention.
  using Visit = std::function<void(const RequestKey&, const RequestEntry&, std::int64_t left_ms)>;
  void walk(std::size_t bytes, const Visit& visit);

 private:
  using Expiries = std::multimap<std::int64_t, RequestKey>;
  struct Stored {
    RequestEntry entry;
    Expiries::iterator expiry;
    std::uint32_t walk = 0;  // the latest walk that had started when it was put
  };

  void account(const RequestKey& key, const RequestEntry& entry, std::int64_t sign);

  Options options_;
  std::map<RequestKey, Stored> entries_;
  Expiries expiries_;
  std::set<std::pair<std::string, RequestKey>> deferred_;
  std::size_t bytes_ = 0;
  std::optional<std::int64_t> started_ms_;
  std::int64_t now_ms_ = 0;  // since `started_ms_`
  std::optional<RequestKey> walk_from_;
  std::uint32_t walks_ = 0;
};

}  // namespace shoal::lanes
