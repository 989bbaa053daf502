#include "host/engine/outputs/ask_table.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t spare_retries_max = 8 * 1024;
constexpr std::size_t spare_message_bytes_max = 512;

}  // namespace

ReplyAddress AskTable::open(Ask&& ask) {
  SHOAL_ASSERT(size() < asks_max);
  if (ask.on_reply && !ask.is_background) ++external_;
  std::uint32_t slot = 0;
  if (!free_.empty()) {
    slot = free_.back();
    free_.pop_back();
  } else {
    slot = static_cast<std::uint32_t>(slots_.size());
    slots_.emplace_back();
  }
  slots_[slot].first_number = slots_[slot].number = next_number();
  slots_[slot].ask = std::move(ask);
  return {lane_, this_host, slot, last_number_};
}

void AskTable::keep_for_retry(const Envelope& message) {
  std::unique_ptr<AskRetry>& retry = find(message.reply_to())->retry;
  if (spare_retries_.empty()) {
    retry = std::make_unique<AskRetry>();
  } else {
    retry = std::move(spare_retries_.back());
    spare_retries_.pop_back();
  }
  copied_bytes_ += retry->message.add(message).size();
}

void AskTable::recycle(std::unique_ptr<AskRetry> retry) {
  if (!retry || spare_retries_.size() == spare_retries_max ||
      retry->message.capacity_bytes() > spare_message_bytes_max)
    return;
  *retry = AskRetry{std::move(retry->message)};
  retry->message.clear();
  spare_retries_.push_back(std::move(retry));
}

ReplyAddress AskTable::renew(const ReplyAddress& address) {
  Slot& slot = slots_[address.slot];
  slot.number = next_number();
  slot.ask.target = {};
  return in_slot(address.slot);
}

ReplyAddress AskTable::latest(const ReplyAddress& attempt) const {
  const ReplyAddress now = in_slot(attempt.slot);
  if (now.lane != attempt.lane || now.host != attempt.host) return {};
  const std::uint32_t first = slots_[attempt.slot].first_number;
  return attempt.number - first <= now.number - first ? now : ReplyAddress{};
}

Ask* AskTable::find(const ReplyAddress& address) {
  if (address.lane != lane_ || address.host != this_host || address.slot >= slots_.size()) return nullptr;
  Slot& slot = slots_[address.slot];
  return slot.number == address.number && slot.number != 0 ? &slot.ask : nullptr;
}

std::optional<Ask> AskTable::close(const ReplyAddress& address) {
  Ask* ask = find(address);
  if (ask == nullptr) return std::nullopt;
  slots_[address.slot].number = 0;
  free_.push_back(address.slot);
  if (ask->on_reply && !ask->is_background) --external_;

  window_.close(ask->share);
  if (ask->retry) copied_bytes_ -= ask->retry->message.bytes();
  return std::move(*ask);
}

ReplyAddress AskTable::in_slot(std::uint32_t slot) const {
  if (slot >= slots_.size() || slots_[slot].number == 0) return {};
  return {lane_, this_host, slot, slots_[slot].number};
}

std::vector<Ask> AskTable::close_all() {
  std::vector<Ask> all;
  for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
    if (auto ask = close(in_slot(slot))) all.push_back(std::move(*ask));
  }
  return all;
}

std::vector<Ask> AskTable::close_of(TypeNumber type, ShardId shard, std::size_t first, std::size_t count) {
  std::vector<Ask> closed;
  const std::size_t end = std::min(first + count, slots_.size());
  for (std::size_t slot = first; slot < end; ++slot) {
    const EntityRef& asker = slots_[slot].ask.asker;
    if (slots_[slot].ask.on_reply || asker.type != type || asker.shard != shard) continue;
    if (auto ask = close(in_slot(static_cast<std::uint32_t>(slot)))) closed.push_back(std::move(*ask));
  }
  return closed;
}

}  // namespace shoal::engine
