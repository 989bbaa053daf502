#include "host/engine/entities/blocking/blocking_port.hpp"

#include <utility>

#include "host/engine/counters/counters.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

// A turn with larger buffers is freed instead of reused.
constexpr std::size_t reused_bytes_max = 256 * 1024;
// There are far more items than turns.
constexpr std::size_t reused_item_bytes_max = 4 * 1024;
constexpr std::size_t reused_items_max = 8'192;

}  // namespace

BlockingPort::BlockingPort(Options options) : options_(std::move(options)) {}

std::unique_ptr<BlockingTurn> BlockingPort::make() {
  SHOAL_ASSERT(has_capacity());
  std::unique_ptr<BlockingTurn> turn = make_for_batch();
  turn->lent_asks = options_.outgoing->lend_asks(blocking_asks_max);
  turn->outgoing.set_ask_capacity(turn->lent_asks);
  return turn;
}

std::unique_ptr<BlockingTurn> BlockingPort::make_for_batch() {
  if (free_.empty()) free_.push_back(std::make_unique<BlockingTurn>(options_.turn));
  std::unique_ptr<BlockingTurn> turn = std::move(free_.back());
  free_.pop_back();
  turn->home = options_.returned;
  turn->catalogue = catalogue_;
  turn->turn.set_catalogue(*turn->catalogue);
  if (turn->sinks != sinks_) {
    turn->sinks = sinks_;
    turn->turn.set_sinks(*sinks_);
  }
  return turn;
}

void BlockingPort::put(std::unique_ptr<BlockingTurn> turn) {
  ++(turn->items.empty() ? out_ : batches_out_);
  options_.pool->put(std::move(turn));
}

// The turn's buffers are cleared now, because they may hold the last reference to a message or a callback.
void BlockingPort::give_back(std::unique_ptr<BlockingTurn> turn) {
  SHOAL_ASSERT(out_ > 0);
  --out_;
  count(counters().turns);
  options_.outgoing->return_asks(turn->lent_asks);
  if (turn->effect_bytes > reused_bytes_max || turn->sinks != sinks_) return;
  turn->clear();
  free_.push_back(std::move(turn));
}

void BlockingPort::give_back_batch(std::unique_ptr<BlockingTurn> batch) {
  SHOAL_ASSERT(batches_out_ > 0);
  --batches_out_;
  count(counters().turns);
  batch->items = decltype(batch->items)();
  recycle(std::move(batch));
}

void BlockingPort::recycle(std::unique_ptr<BlockingTurn> item) {
  if (item->effect_bytes > reused_item_bytes_max || item->sinks != sinks_ || free_.size() >= reused_items_max)
    return;
  item->clear();
  free_.push_back(std::move(item));
}

void BlockingPort::waits(std::size_t bytes) {
  counters().waiting.store(++waiting_, std::memory_order_relaxed);
  counters().waiting_bytes.store(waiting_bytes_ += bytes, std::memory_order_relaxed);
}

void BlockingPort::waits_no_more(std::size_t bytes) {
  counters().waiting.store(--waiting_, std::memory_order_relaxed);
  counters().waiting_bytes.store(waiting_bytes_ -= bytes, std::memory_order_relaxed);
}

}  // namespace shoal::engine
