#include "host/engine/eviction/frequency_sketch.hpp"

#include <algorithm>

namespace shoal::engine {

namespace {

constexpr std::uint64_t hashes_per_line = 16;
constexpr std::uint64_t lines_at_resize_max = 8 * 1024;
constexpr std::uint64_t lines_per_increment = 16;
constexpr std::uint64_t increments_per_hash = 10;
constexpr std::uint64_t counter_mask = 15;
// the bits of each counter that remain after a shift
constexpr std::uint64_t halved_mask = 0x7777777777777777U;

std::uint64_t spread(std::uint64_t value) {
  value *= 0x9e3779b97f4a7c15U;
  value ^= value >> 32;
  value *= 0xd6e8feb86659fd93U;
  return value ^ (value >> 32);
}

}  // namespace

void FrequencySketch::resize(std::uint32_t expected) {
  line_count_ = (expected + hashes_per_line - 1) / hashes_per_line;
  lines_ = {};
  lines_.extend_to(std::min(line_count_, lines_at_resize_max));
  increments_ = 0;
  increments_max_ = expected * increments_per_hash;
  next_aged_ = line_count_;
}

FrequencySketch::Place FrequencySketch::place_of(std::uint32_t hash) const {
  const std::uint64_t mixed = spread(hash);
  Place place{((mixed >> 32) * line_count_) >> 32, {}, {}};
  for (std::uint32_t row = 0; row < 4; ++row) {
    const auto counter = static_cast<std::uint32_t>(mixed >> (row * 5)) & 31;
    place.word[row] = row * 2 + (counter >> 4);
    place.shift[row] = (counter & 15) * 4;
  }
  return place;
}

void FrequencySketch::increment(std::uint32_t hash) {
  if (lines_.empty()) return;
  if (lines_.size() < line_count_)
    lines_.extend_to(std::min(line_count_, lines_.size() + lines_per_increment));
  if (next_aged_ < lines_.size()) age();
  const Place place = place_of(hash);
  if (place.line >= lines_.size()) return;
  auto& words = lines_[place.line].words;
  for (std::uint32_t row = 0; row < 4; ++row) {
    const std::uint64_t one = std::uint64_t{1} << place.shift[row];
    const std::uint64_t count = (words[place.word[row]] >> place.shift[row]) & counter_mask;
    words[place.word[row]] += count < count_max ? one : 0;
  }
  if (++increments_ >= increments_max_) {
    increments_ = 0;
    next_aged_ = 0;
  }
}

std::uint32_t FrequencySketch::estimate(std::uint32_t hash) const {
  const Place place = place_of(hash);
  if (place.line >= lines_.size()) return 0;
  const auto& words = lines_[place.line].words;
  std::uint64_t least = count_max;
  for (std::uint32_t row = 0; row < 4; ++row) {
    least = std::min(least, (words[place.word[row]] >> place.shift[row]) & counter_mask);
  }
  return static_cast<std::uint32_t>(least);
}

void FrequencySketch::age() {
  for (std::uint64_t& word : lines_[next_aged_].words) word = (word >> 1) & halved_mask;
  ++next_aged_;
}

}  // namespace shoal::engine
