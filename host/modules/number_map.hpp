#pragma once
// NumberMap is a hash map for lookups on the hot path. Its keys are the numbers of type and message names.
// Such a number is already a checksum of the name, so its low bits select the cell directly (open addressing,
// at most a quarter full). Entries are never removed.
//
// `Number` must be a StrongId. Pointers to values are valid until the next `add`.

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "shoal/base/assert.hpp"

namespace shoal::modules {

template <class Number, class Value>
class NumberMap {
 public:
  // Requires: the number is not in the map yet.
  Value& add(Number number, Value value) {
    SHOAL_ASSERT(find(number) == nullptr);
    values_.push_back(std::move(value));
    if (4 * values_.size() > cells_.size()) grow();
    cells_[cell_of(number)] = {number, static_cast<std::uint32_t>(values_.size() - 1)};
    return values_.back();
  }

  // Returns null if the number is absent.
  const Value* find(Number number) const {
    const std::uint32_t place = cells_[cell_of(number)].place;
    return place == empty ? nullptr : &values_[place];
  }
  Value* find(Number number) { return const_cast<Value*>(std::as_const(*this).find(number)); }

  // Returns the values in the order in which they were added.
  const std::vector<Value>& values() const { return values_; }
  std::vector<Value>& values() { return values_; }

 private:
  static constexpr std::uint32_t empty = UINT32_MAX;
  struct Cell {
    Number number{};
    std::uint32_t place = empty;
  };

  // Returns the cell that contains the number, or the cell where the number would be inserted.
  std::size_t cell_of(Number number) const {
    std::size_t at = number.value & mask_;
    while (cells_[at].number != number && cells_[at].place != empty) [[unlikely]]
      at = (at + 1) & mask_;
    return at;
  }
  void grow() {
    mask_ = 2 * mask_ + 1;
    for (const Cell& cell : std::exchange(cells_, std::vector<Cell>(mask_ + 1))) {
      if (cell.place != empty) cells_[cell_of(cell.number)] = cell;
    }
  }

  std::size_t mask_ = 15;
  std::vector<Cell> cells_ = std::vector<Cell>(mask_ + 1);
  std::vector<Value> values_;
};

}  // namespace shoal::modules
