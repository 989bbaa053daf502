#include "host/engine/entities/failures/circuit_breaker.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace shoal::engine {

void CircuitBreaker::queued() {
  if (state_ == State::counting) rejections_ -= std::exchange(on_arrival_, 0);
}

bool CircuitBreaker::rejected(std::string_view key, Rejected when, std::int64_t now_ms) {
  if (policy_.rejections_max == 0 || state_ == State::disarmed || state_ == State::open) return false;
  if (state_ == State::probing) {
    if (++rejections_ >= probe_inputs_) open(now_ms);
    return false;
  }
  const std::size_t key_hash = std::hash<std::string_view>()(key);
  if (state_ == State::idle) {
    state_ = State::counting;
    rejections_ = on_arrival_ = 0;
    first_key_hash_ = key_hash;
    has_several_keys_ = false;
  }
  has_several_keys_ = has_several_keys_ || key.empty() || key_hash != first_key_hash_;
  if (when == Rejected::on_arrival) ++on_arrival_;
  if (++rejections_ < policy_.rejections_max || !has_several_keys_) return false;
  probe_inputs_ = 0;
  open(now_ms);
  return true;
}

void CircuitBreaker::open(std::int64_t now_ms) {
  state_ = State::open;
  due_ms_ = now_ms + policy_.probe_interval_ms;
}

void CircuitBreaker::tick(std::int64_t now_ms) {
  if (state_ != State::open || now_ms < due_ms_) return;
  state_ = State::probing;
  rejections_ = 0;
  probe_inputs_ = std::clamp(2 * probe_inputs_, 1U, probe_inputs_max);
  due_ms_ = now_ms + policy_.probe_interval_ms;
}

void CircuitBreaker::close() {
  if (state_ != State::disarmed) state_ = State::idle;
}

}  // namespace shoal::engine
