#pragma once
// ChunkedArray is a growable array that never copies or initializes more than one chunk at a time, whereas a
// std::vector copies all of its elements when it grows. A small array is a single chunk that doubles.
//
// The class is not thread safe. A reference to an element is valid until the array grows.

#include <algorithm>
#include <bit>
#include <cstddef>
#include <utility>
#include <vector>

namespace shoal::engine {

inline constexpr std::size_t array_chunk_bytes_max = 64 * 1024;

// `Element` must be default constructible and movable.
template <class Element>
class ChunkedArray {
 public:
  static constexpr std::size_t chunk_size = std::bit_floor(array_chunk_bytes_max / sizeof(Element));

  Element& operator[](std::size_t index) {
    return chunks_.empty() ? small_[index] : chunks_[index / chunk_size][index % chunk_size];
  }
  const Element& operator[](std::size_t index) const {
    return chunks_.empty() ? small_[index] : chunks_[index / chunk_size][index % chunk_size];
  }

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  // The memory that is allocated for elements.
  std::size_t bytes() const { return capacity() * sizeof(Element); }

  void push_back(Element element) {
    if (size_ == capacity()) [[unlikely]]
      grow();
    (*this)[size_++] = std::move(element);
  }
  // Keeps the memory. Requires: the array is not empty.
  Element pop_back() { return std::move((*this)[--size_]); }
  // Appends value-initialized elements until the array has at least `size` of them.
  void extend_to(std::size_t size) {
    while (size_ < size) push_back(Element{});
  }

 private:
  std::size_t capacity() const { return small_.size() + chunks_.size() * chunk_size; }

  [[gnu::noinline]] void grow() {
    if (capacity() < chunk_size) return small_.resize(std::max<std::size_t>(2 * small_.size(), 1));
    if (chunks_.empty()) chunks_.push_back(std::exchange(small_, {}));
    chunks_.emplace_back(chunk_size);
  }

  // Holds the elements while they fit into one chunk, which saves a small array one indirection.
  std::vector<Element> small_;
  std::vector<std::vector<Element>> chunks_;
  std::size_t size_ = 0;
};

}  // namespace shoal::engine
