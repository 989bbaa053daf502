// Goal: the array keeps its elements, and grows by at most one chunk at a time. Method: it is filled across
// several chunks while its memory and the address of an element are watched.

#include "host/base/chunked_array.hpp"

#include <gtest/gtest.h>

#include <cstdint>

namespace shoal::engine {
namespace {

TEST(ChunkedArrayTest, GrowthAllocatesOneChunkAndMovesNoFullOne) {
  using Array = ChunkedArray<std::uint64_t>;
  Array array;
  const std::uint64_t* first = nullptr;
  for (std::size_t index = 0; index < 5 * Array::chunk_size; ++index) {
    const std::size_t before = array.bytes();
    array.push_back(index);
    ASSERT_LE(array.bytes(), before + array_chunk_bytes_max);
    ASSERT_LE(array.bytes(), 2 * array.size() * sizeof(std::uint64_t));
    if (array.size() == Array::chunk_size) first = &array[0];
  }
  EXPECT_EQ(&array[0], first);
  for (std::size_t index = array.size(); index-- > 0;) ASSERT_EQ(array.pop_back(), index);
  EXPECT_TRUE(array.empty());
}

TEST(ChunkedArrayTest, ExtendingResetsTheNewElementsOnly) {
  ChunkedArray<int> array;
  array.push_back(1);
  array.push_back(2);
  array.pop_back();
  array.extend_to(3);
  array.extend_to(2);
  ASSERT_EQ(array.size(), 3U);
  EXPECT_EQ(array[0], 1);
  EXPECT_EQ(array[1], 0);
}

}  // namespace
}  // namespace shoal::engine
