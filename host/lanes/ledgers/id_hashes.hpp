#pragma once
// IdHashes is a set of entity id hashes. The probability of a false positive is 2^-64 per pair of ids. A hash
// takes 10 to 23 bytes of memory. The class is not thread-safe.

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "host/lanes/tables/hash_index.hpp"

namespace shoal::lanes {

class IdHashes {
 public:
  void add(std::uint64_t hash) {
    if (!has(hash)) index_.insert(hash, value_of(hash));
  }
  void remove(std::uint64_t hash) {
    if (!has(hash)) return;
    index_.erase(hash, value_of(hash));
    index_.shrink(hash);
  }
  bool has(std::uint64_t hash) const {
    return index_.find(hash, [hash](std::uint32_t value) { return value == value_of(hash); }) !=
           Index::no_value;
  }
  void prefetch(std::uint64_t hash) const { index_.prefetch(hash); }
  std::size_t size() const { return index_.size(); }
  std::size_t bytes() const { return index_.bytes(); }

 private:
  using Index = HashIndex<std::uint32_t>;

  // The index compares the upper half of a hash, so the lower half is the value.
  static std::uint32_t value_of(std::uint64_t hash) {
    return std::min(static_cast<std::uint32_t>(hash), Index::no_value - 1);
  }

  Index index_;
};

}  // namespace shoal::lanes
