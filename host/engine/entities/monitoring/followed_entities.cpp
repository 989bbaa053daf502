#include "host/engine/entities/monitoring/followed_entities.hpp"

#include <iterator>
#include <utility>

namespace shoal::engine {

bool FollowedEntities::add(std::uint64_t hash, Interest interest) {
  for (auto [one, end] = interests_.equal_range(hash); one != end; ++one) {
    if (one->second.type != interest.type || one->second.host != interest.host) continue;
    one->second = std::move(interest);
    return true;
  }
  if (interests_.size() == interests_max) return false;
  if (filter_ == nullptr) filter_ = std::make_unique<std::bitset<filter_bits>>();
  filter_->set(hash % filter_bits);
  interests_.emplace(hash, std::move(interest));
  return true;
}

void FollowedEntities::notify(TypeNumber type, std::uint64_t hash) {
  for (auto [one, end] = interests_.equal_range(hash); one != end;) {
    const bool matches = one->second.type == type;
    if (matches) one->second.notify();
    one = matches ? interests_.erase(one) : std::next(one);
  }
}

void FollowedEntities::expire(std::int64_t now_ns,
                              const std::function<bool(TypeNumber, ShardId)>& has_shard) {
  if (filter_ == nullptr || now_ns < expiry_due_ns_) return;
  expiry_due_ns_ = now_ns + 1'000'000'000;
  filter_->reset();
  for (auto one = interests_.begin(); one != interests_.end();) {
    const auto& [hash, interest] = *one;
    const bool has_left = !has_shard(interest.type, interest.shard);
    if (has_left) interest.notify();
    const bool stays = !has_left && now_ns - interest.since_ns < lease_ns;
    if (stays) filter_->set(hash % filter_bits);
    one = stays ? std::next(one) : interests_.erase(one);
  }
  if (interests_.empty()) filter_.reset();
}

}  // namespace shoal::engine
