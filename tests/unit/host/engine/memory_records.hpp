#pragma once
// A topic in memory, whose records are taken two at a time.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/kafka/partition_reader.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine::durable_test {

inline constexpr std::size_t taken_at_once = 2;

// Bodies of messages for the entity "aN" of partition N.
using Bodies = std::map<std::int32_t, std::vector<std::string>>;

class Records final : public kafka::PartitionReader {
 public:
  Records(const Bodies& bodies, std::function<void(std::int32_t)> on_take)
      : bodies_(bodies), on_take_(std::move(on_take)) {}

  Result<std::vector<kafka::PartitionSlot>> assign(std::span<const kafka::PartitionStart> starts) override {
    std::vector<kafka::PartitionSlot> slots;
    for (const kafka::PartitionStart& start : starts) {
      const auto number = static_cast<std::uint32_t>(start.partition.value);
      next_[number] = static_cast<std::size_t>(start.offset.value);
      slots.emplace_back(number);
    }
    return slots;
  }
  Result<void> unassign(std::span<const kafka::PartitionSlot>) override { return success(); }
  std::size_t take(kafka::PartitionSlot slot, std::span<shoal_record> records) override {
    const auto number = static_cast<std::int32_t>(slot.value);
    const std::vector<std::string>& bodies = bodies_.at(number);
    std::size_t& next = next_[slot.value];
    std::size_t count = 0;
    for (; count < taken_at_once && next < bodies.size(); ++next, ++count) {
      const auto offset = static_cast<std::int64_t>(next);
      // Only as long as the records are out: what is kept of them has to be kept before.
      out_.push_back(bodies[next]);
      records[count] = {sizeof(shoal_record),
                        number,
                        to_bytes(std::string_view("topic")),
                        offset,
                        offset,
                        to_bytes(number == 0 ? std::string_view("a0") : std::string_view("a1")),
                        to_bytes(std::string_view(out_.back())),
                        nullptr,
                        [](const shoal_record*, std::uint32_t, shoal_header*) -> shoal_status {
                          return SHOAL_STATUS_NOT_FOUND;
                        },
                        {},
                        {},
                        {},
                        0,
                        SHOAL_TIMING_NONE,
                        0,
                        0};
    }
    if (count > 0) on_take_(number);
    return count;
  }
  void release() override { out_.clear(); }
  kafka::CommitStart commit(std::span<const kafka::CommitPosition>) override {
    return kafka::CommitStart::started;
  }
  Result<void> commit_now(std::span<const kafka::CommitPosition>, std::chrono::milliseconds) override {
    return success();
  }
  void poll(std::vector<kafka::ConsumerEvent>&) override {}
  std::optional<std::int64_t> high_watermark(kafka::PartitionSlot) const override { return std::nullopt; }

 private:
  const Bodies& bodies_;
  std::function<void(std::int32_t)> on_take_;
  std::map<std::uint32_t, std::size_t> next_;
  std::deque<std::string> out_;
};

}  // namespace shoal::engine::durable_test
