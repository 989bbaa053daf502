#pragma once
// FrequencySketch estimates how often each of many hashes was seen recently, in a few bytes per hash.
//
// It is a count-min sketch of depth 4 with 4-bit counters (0..15), after Einziger, Friedman and Manes,
// "TinyLFU: A Highly Efficient Cache Admission Policy". The four counters of a hash are in one cache line, in
// which each row has two words with 32 counters in total. After 10 × `expected` increments, the sketch ages:
// all counters are halved. The halving is done line by line during the following increments, so that no call
// has to visit all counters. The sketch never underestimates the count since the last ageing, up to 15.

#include <array>
#include <cstdint>

#include "host/base/chunked_array.hpp"

namespace shoal::engine {

class FrequencySketch {
 public:
  static constexpr std::uint32_t count_max = 15;

  // Sizes the sketch for `expected` hashes, at 4 bytes each. With 0, the sketch counts nothing. A large
  // sketch is allocated during the following increments, 1 KiB at a time, and until then it ignores the
  // hashes whose lines are missing.
  void resize(std::uint32_t expected);

  void increment(std::uint32_t hash);
  std::uint32_t estimate(std::uint32_t hash) const;

  bool is_empty() const { return lines_.empty(); }
  std::uint64_t bytes() const { return lines_.size() * sizeof(Line); }

 private:
  struct alignas(64) Line {
    std::array<std::uint64_t, 8> words{};
  };
  // The location of a hash's four counters: the line, and a word and shift for each row.
  struct Place {
    std::uint64_t line;
    std::array<std::uint32_t, 4> word;
    std::array<std::uint32_t, 4> shift;
  };

  Place place_of(std::uint32_t hash) const;
  void age();

  ChunkedArray<Line> lines_;
  std::uint64_t line_count_ = 0;      // the size that `lines_` is growing to
  std::uint64_t increments_ = 0;      // the number of increments since the last ageing began
  std::uint64_t increments_max_ = 0;  // the count that triggers the next ageing
  std::uint64_t next_aged_ = 0;       // the next line to age, or `line_count_` if no ageing is in progress
};

}  // namespace shoal::engine
