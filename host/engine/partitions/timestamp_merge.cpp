#include "host/engine/partitions/timestamp_merge.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

bool has_next(const MergeInput& input) { return input.taken < input.timestamps_ms.size(); }
std::int64_t next_timestamp(const MergeInput& input) { return input.timestamps_ms[input.taken]; }
bool is_next_timed(const MergeInput& input) { return has_next(input) && next_timestamp(input) >= 0; }

}  // namespace

std::size_t merge_by_timestamp(std::span<MergeInput> inputs, std::span<std::uint32_t> order) {
  std::size_t count = 0;
  const auto choose = [&](MergeInput& input) {
    order[count++] = static_cast<std::uint32_t>(&input - inputs.data());
    ++input.taken;
  };
  // A backlog without timestamps gets only its share of the batch.
  const std::size_t share = std::max<std::size_t>(order.size() / inputs.size(), 1);
  for (MergeInput& input : inputs) {
    while (count < order.size() && input.taken < share && has_next(input) && next_timestamp(input) < 0)
      choose(input);
  }
  if (std::ranges::any_of(inputs, &MergeInput::is_awaited)) return count;
  while (count < order.size()) {
    MergeInput* oldest = nullptr;
    for (MergeInput& input : inputs) {
      if (is_next_timed(input) && (oldest == nullptr || next_timestamp(input) < next_timestamp(*oldest)))
        oldest = &input;
    }
    if (oldest == nullptr || next_timestamp(*oldest) > oldest->until_ms) break;
    choose(*oldest);
    if (!is_next_timed(*oldest)) break;  // its next timestamp is unknown
  }
  return count;
}

}  // namespace shoal::engine
