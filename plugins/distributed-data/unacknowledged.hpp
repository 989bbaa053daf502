#pragma once
// The updates that a worker has applied, but may not acknowledge before they are committed. An ask is
// acknowledged by its reply. A reliable tell is acknowledged by a turn that does not stash it.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "shoal/distributed_data.hpp"
#include "shoal/shoal.hpp"

namespace shoal::distributed_data {

class OpenAsks {
 public:
  struct Ask {
    std::uint64_t sequence = 0;
    Kind kind = Kind::none;
    bool omits_value = false;
    ReplyToken token;
    SHOAL_FIELDS(Ask, sequence, kind, omits_value, token)
  };

  bool is_full() const { return count_ >= count_max; }
  bool has(const std::string& key) const { return keys_.contains(key); }

  void add(const std::string& key, Ask ask) {
    keys_[key].push_back(std::move(ask));
    ++count_;
  }

  // Removes the key's oldest ask, unless its sequence number is above `committed`.
  std::optional<Ask> take(const std::string& key, std::uint64_t committed) {
    const auto found = keys_.find(key);
    if (found == keys_.end() || found->second.front().sequence > committed) return std::nullopt;
    Ask ask = std::move(found->second.front());
    found->second.pop_front();
    if (found->second.empty()) keys_.erase(found);
    --count_;
    return ask;
  }

 private:
  static constexpr std::size_t count_max = 50'000;

  std::map<std::string, std::deque<Ask>> keys_;
  std::size_t count_ = 0;

 public:
  SHOAL_FIELDS(OpenAsks, (keys_, "keys"), (count_, "count"))
};

// A redelivered message carries no mark, so this class mirrors the host's stash. The senders bound its size.
class StashedTells {
 public:
  struct Tell {
    std::string key;
    std::uint64_t sequence = 0;
    std::uint64_t hash = 0;  // of the message and its origin
    SHOAL_FIELDS(Tell, key, sequence, hash)
  };

  static std::uint64_t hash_of(const Context& ctx, const Update& update) {
    return std::hash<std::string>{}(encode(json, update)) ^ ctx.origin();
  }

  void stash(Context& ctx, Tell tell) {
    try {
      ctx.stash();
    } catch (const EffectError&) {  // only a replayed dead letter can find the stash full
      return;
    }
    stashed_.push_back(std::move(tell));
  }

  // Returns the entry of this turn's update if that is a redelivery. Unstashed messages run first and in
  // order, but the host omits those that an operator has skipped, or whose sender has moved.
  std::optional<Tell> take_redelivered(const Context& ctx, const Update& update) {
    if (unstashed_.empty()) return std::nullopt;
    const std::uint64_t hash = hash_of(ctx, update);
    while (!unstashed_.empty()) {
      Tell tell = std::move(unstashed_.front());
      unstashed_.pop_front();
      if (tell.hash == hash) return tell;
    }
    return std::nullopt;
  }

  // Any other message shows that no further redelivery will come.
  void end_redelivery() { unstashed_.clear(); }

  // Unstashes once the older half is committed, which keeps the number of redeliveries linear.
  template <class Committed>
  void release(Context& ctx, const Committed& committed) {
    while (done_ < stashed_.size() && stashed_[done_].sequence <= committed(stashed_[done_].key)) ++done_;
    if (done_ == 0 || done_ * 2 < stashed_.size()) return;
    ctx.unstash();
    unstashed_.insert(unstashed_.begin(), stashed_.begin(), stashed_.end());
    stashed_.clear();
    done_ = 0;
  }

 private:
  std::deque<Tell> stashed_;
  std::deque<Tell> unstashed_;
  std::size_t done_ = 0;  // this many of `stashed_` are known to be committed

 public:
  SHOAL_FIELDS(StashedTells, (stashed_, "stashed"), (unstashed_, "unstashed"), (done_, "done"))
};

}  // namespace shoal::distributed_data
