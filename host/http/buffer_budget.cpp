#include "host/http/buffer_budget.hpp"

#include <algorithm>

namespace shoal::management {

bool BufferBudget::admits(const std::string& token, std::size_t bytes, std::size_t bytes_max) const {
  const std::size_t share_max = bytes_max / 4 * 3;
  if (bytes_ + bytes <= share_max) return true;
  const std::lock_guard lock(mutex_);
  std::size_t used = bytes;
  std::size_t own = 0;
  for (const auto& [holder, held] : bytes_by_token_) {
    // The responses that a token leaves unread beyond its share must not lock out the others.
    used += holder.empty() || holder == token ? held : std::min(held, share_max);
    if (holder == token) own = held;
  }
  return used <= bytes_max && (token.empty() || own <= 3 * (bytes_max - used));
}

void BufferBudget::add(const std::string& token, std::size_t bytes) {
  if (bytes == 0) return;
  const std::lock_guard lock(mutex_);
  bytes_ += bytes;
  bytes_by_token_[token] += bytes;
}

void BufferBudget::remove(const std::string& token, std::size_t bytes) {
  if (bytes == 0) return;
  const std::lock_guard lock(mutex_);
  bytes_ -= bytes;
  std::size_t& of_token = bytes_by_token_[token];
  of_token -= bytes;
  if (of_token == 0) bytes_by_token_.erase(token);
}

}  // namespace shoal::management
