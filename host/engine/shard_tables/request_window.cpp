#include "host/engine/shard_tables/request_window.hpp"

#include <algorithm>
#include <cstdint>

namespace shoal::engine {
namespace {

constexpr std::size_t requests_dropped_at_once = 256;
constexpr std::size_t request_record_bytes = 48;  // the overhead of an entry in a log

}  // namespace

void RequestWindow::set_time(std::int64_t now_ms) {
  if (!started_ms_) started_ms_ = now_ms;
  now_ms_ = std::max(now_ms_, now_ms - *started_ms_);
}

bool RequestWindow::is_used_up(TokenShare share) const {
  if (share == no_token_share) return false;
  const std::uint64_t used = options_.bytes_used->load(std::memory_order_relaxed);
  const std::uint64_t free = options_.bytes_max - std::min(used, options_.bytes_max);
  return (*options_.share_bytes)[share.value].load(std::memory_order_relaxed) >= 3 * free;
}

const RequestEntry* RequestWindow::find(const RequestKey& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() || found->second.expiry->first <= now_ms_ ? nullptr : &found->second.entry;
}

void RequestWindow::account(const RequestKey& key, const RequestEntry& entry, std::int64_t sign) {
  const auto bytes = static_cast<std::uint64_t>(sign) * (entry_bytes + entry.outcome.body.size());
  bytes_ += bytes;
  options_.bytes_used->fetch_add(bytes, std::memory_order_relaxed);
  if (const TokenShare share = key.share(); share != no_token_share) {
    share_bytes_[share] += bytes;
    (*options_.share_bytes)[share.value].fetch_add(bytes, std::memory_order_relaxed);
  }
  if (entry.outcome.state != RequestState::deferred) return;
  if (sign > 0) {
    deferred_.emplace(entry.outcome.body, key);
  } else {
    deferred_.erase({entry.outcome.body, key});
  }
}

void RequestWindow::add_to_counters(std::int64_t sign) {
  const auto factor = static_cast<std::uint64_t>(sign);
  options_.bytes_used->fetch_add(factor * bytes_, std::memory_order_relaxed);
  for (const auto& [share, bytes] : share_bytes_)
    (*options_.share_bytes)[share.value].fetch_add(factor * bytes, std::memory_order_relaxed);
}

void RequestWindow::put(const RequestKey& key, RequestEntry entry) {
  const std::int64_t expires_ms = now_ms_ + entry.retention_ms;
  const auto [found, is_new] = entries_.try_emplace(key);
  Stored& stored = found->second;
  if (is_new) {
    stored.expiry = expiries_.emplace_hint(expiries_.end(), expires_ms, key);
  } else {
    account(key, stored.entry, -1);
    auto expiry = expiries_.extract(stored.expiry);
    expiry.key() = expires_ms;
    stored.expiry = expiries_.insert(expiries_.end(), std::move(expiry));
  }
  stored.entry = std::move(entry);
  stored.walk = walks_;
  account(key, stored.entry, 1);
}

void RequestWindow::erase(const RequestKey& key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  account(key, found->second.entry, -1);
  expiries_.erase(found->second.expiry);
  entries_.erase(found);
}

std::vector<RequestKey> RequestWindow::deferred_to(const std::string& token) const {
  std::vector<RequestKey> keys;
  for (auto at = deferred_.lower_bound({token, {}}); at != deferred_.end() && at->first == token; ++at) {
    if (find(at->second) != nullptr) keys.push_back(at->second);
  }
  return keys;
}

void RequestWindow::expire(std::size_t entries_max) {
  for (; entries_max > 0 && !expiries_.empty() && expiries_.begin()->first <= now_ms_; --entries_max)
    erase(RequestKey(expiries_.begin()->second));
}

bool RequestWindow::drop_some() {
  for (std::size_t i = 0; i < requests_dropped_at_once && !entries_.empty(); ++i)
    erase(RequestKey(entries_.begin()->first));
  return entries_.empty();
}

void RequestWindow::clear() {
  add_to_counters(-1);
  bytes_ = 0;
  share_bytes_.clear();
  entries_.clear();
  expiries_.clear();
  deferred_.clear();
  started_ms_.reset();
  now_ms_ = 0;
  walk_from_.reset();
  sweep_from_.reset();
}

void RequestWindow::move_to(const Options& other) {
  add_to_counters(-1);
  options_.bytes_used = other.bytes_used;
  options_.share_bytes = other.share_bytes;
  add_to_counters(1);
}

void RequestWindow::supersede_before(std::uint32_t generation) {
  oldest_generation_ = generation;
  if (!sweep_from_) sweep_from_.emplace();
}

void RequestWindow::sweep(std::size_t entries_max) {
  auto next = entries_.lower_bound(*sweep_from_);
  for (; entries_max > 0 && next != entries_.end(); --entries_max) {
    const auto at = next++;
    if (at->second.walk < oldest_generation_) erase(RequestKey(at->first));
  }
  sweep_from_ = next == entries_.end() ? std::nullopt : std::optional(next->first);
}

void RequestWindow::begin_walk() {
  walk_from_.emplace();
  ++walks_;
}

void RequestWindow::walk(std::size_t bytes, const Visit& visit) {
  std::size_t visited = 0;
  for (auto at = entries_.lower_bound(*walk_from_); at != entries_.end(); ++at) {
    const auto& [entry, expiry, put_in_walk] = at->second;
    const bool is_wanted = entry.is_logged && put_in_walk != walks_ && expiry->first > now_ms_;
    // Skipped entries have a small cost too, which bounds the time of a step.
    const std::size_t more = is_wanted ? request_record_bytes + entry.outcome.body.size() : 8;
    if (visited > 0 && visited + more > bytes) {
      walk_from_ = at->first;
      return;
    }
    visited += more;
    if (is_wanted) visit(at->first, entry, expiry->first - now_ms_);
  }
  walk_from_.reset();
}

}  // namespace shoal::engine
