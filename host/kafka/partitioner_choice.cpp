#include "host/kafka/partitioner_choice.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <iterator>

#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

constexpr std::size_t keys_per_outlier = 10;
constexpr std::size_t keys_rehashed_max = 1'000;  // each is hashed again for each earlier partition count

bool has(const Partitioner& partitioner, const PlacedKey& key, std::uint32_t partition_count) {
  return partitioner.partition_of(to_bytes(std::string_view(key.key)), partition_count) == key.partition;
}

std::size_t count_fits(const Partitioner& partitioner, std::span<const PlacedKey> keys) {
  return static_cast<std::size_t>(std::ranges::count_if(
      keys, [&](const PlacedKey& key) { return has(partitioner, key, key.partition_count); }));
}

template <class Fits>
std::vector<Partitioner> those_that(const Fits& fits) {
  std::vector<Partitioner> found;
  std::ranges::copy_if(partitioners, std::back_inserter(found), fits);
  return found;
}

}  // namespace

std::vector<Partitioner> fitting_partitioners(std::span<const PlacedKey> keys) {
  auto fitting = those_that([&](const Partitioner& one) {
    return (keys.size() - count_fits(one, keys)) * keys_per_outlier <= keys.size();
  });
  const auto some = keys.first(std::min(keys.size(), keys_rehashed_max));
  std::uint32_t earlier = 0;
  for (const PlacedKey& key : some) earlier = std::max(earlier, key.partition_count);
  while (fitting.empty() && --earlier > 0) {
    fitting = those_that([&](const Partitioner& one) {
      return std::ranges::all_of(some, [&](const PlacedKey& key) {
        return has(one, key, key.partition_count) || has(one, key, std::min(earlier, key.partition_count));
      });
    });
  }
  return fitting;
}

const Partitioner& closest_partitioner(std::span<const PlacedKey> keys) {
  return *std::ranges::max_element(partitioners, {},
                                   [&](const Partitioner& one) { return count_fits(one, keys); });
}

std::string describe_fits(std::span<const PlacedKey> keys) {
  std::string text;
  for (const Partitioner& one : partitioners) {
    text += (text.empty() ? "" : ", ") + std::string(one.name) + " " + std::to_string(count_fits(one, keys));
  }
  return fmt::format("{} of {} keys", text, keys.size());
}

}  // namespace shoal::kafka
