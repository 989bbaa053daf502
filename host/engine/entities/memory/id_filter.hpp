#pragma once
// IdFilter is a Bloom filter of entity ids with a fixed size. Each id sets four bits of one word, so a
// look-up costs one cache miss (Putze et al., "Cache-, Hash- and Space-Efficient Bloom Filters", 2007). With
// 10 bits for each id, about 2 % of the absent ids seem to be present.
//
// An id is given by its tag, the upper half of its hash. The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <vector>

namespace shoal::engine {

class IdFilter {
 public:
  explicit IdFilter(std::size_t bytes) : words_(bytes / sizeof(std::uint64_t) + 1) {}

  void add(std::uint32_t tag) { words_[index_of(tag)] |= bits_of(tag); }
  bool may_have(std::uint32_t tag) const { return (~words_[index_of(tag)] & bits_of(tag)) == 0; }
  std::size_t bytes() const { return words_.size() * sizeof(std::uint64_t); }

 private:
  std::size_t index_of(std::uint32_t tag) const { return tag * std::uint64_t{words_.size()} >> 32; }
  static std::uint64_t bits_of(std::uint32_t tag) {
    const std::uint64_t mixed = tag * 0x9e3779b97f4a7c15U;
    std::uint64_t bits = 0;
    for (const unsigned shift : {40U, 46U, 52U, 58U}) bits |= std::uint64_t{1} << (mixed >> shift & 63);
    return bits;
  }

  std::vector<std::uint64_t> words_;
};

}  // namespace shoal::engine
