#pragma once
// IdHashes is a set of entity id hashes. The probability of a false positive is 2^-64 per pair of ids. A hash
// takes 11 to 22 bytes of memory. The class is not thread-safe.

#include <cstddef>
#include <cstdint>

#include "host/lanes/ledgers/segmented_table.hpp"

namespace shoal::lanes {

class IdHashes {
 public:
  void add(std::uint64_t hash) {
    if (!has(hash)) table_.insert({hash});
  }
  void remove(std::uint64_t hash) {
    if (const Cell* cell = table_.find(hash)) table_.erase(*cell);
  }
  bool has(std::uint64_t hash) const { return table_.find(hash) != nullptr; }
  void prefetch(std::uint64_t hash) const { table_.prefetch(hash); }
  std::size_t size() const { return table_.size(); }
  std::size_t bytes() const { return table_.bytes(); }

 private:
  struct Cell {
    std::uint64_t hash = 0;
  };

  SegmentedTable<Cell> table_;
};

}  // namespace shoal::lanes
