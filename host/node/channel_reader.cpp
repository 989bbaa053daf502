#include "host/node/channel_reader.hpp"

#include <spdlog/spdlog.h>

#include "host/process/clock.hpp"

namespace shoal::node {

namespace {

constexpr std::int64_t warning_interval_ms = 10'000;

}  // namespace

void ChannelReader::drop(const transport::Node& from, const Error& why) {
  const std::uint64_t count = dropped_.fetch_add(1, std::memory_order_relaxed) + 1;
  const std::int64_t now_ms = process::steady_ms();
  if (now_ms < next_warning_ms_) return;
  next_warning_ms_ = now_ms + warning_interval_ms;
  spdlog::warn("cluster: dropped a message from {} at {} on channel {} ({} so far): {}", from.name,
               from.address, transport::name_of(channel_), count, why.message);
}

}  // namespace shoal::node
