#pragma once
// BlockList is an intrusive list of entities, from the most to the least recently used. An entity is
// identified by its block number in the shard's EntityTable. The list's nodes are in an array that the owner
// indexes by block number. Several lists may share the array, but a block is in only one list at a time.

#include <cstdint>

#include "host/base/chunked_array.hpp"

namespace shoal::engine {

inline constexpr std::uint32_t no_block = UINT32_MAX;

// `Node` must have the members `newer` and `older`.
template <class Node>
class BlockList {
 public:
  std::uint32_t newest() const { return newest_; }
  std::uint32_t oldest() const { return oldest_; }
  std::uint32_t size() const { return size_; }

  // Requires: the block is in no list.
  void push_newest(ChunkedArray<Node>& nodes, std::uint32_t block) {
    nodes[block].newer = no_block;
    nodes[block].older = newest_;
    (newest_ == no_block ? oldest_ : nodes[newest_].newer) = block;
    newest_ = block;
    ++size_;
  }

  // Requires: the block is in this list.
  void remove(ChunkedArray<Node>& nodes, std::uint32_t block) {
    const std::uint32_t newer = nodes[block].newer;
    const std::uint32_t older = nodes[block].older;
    (newer == no_block ? newest_ : nodes[newer].older) = older;
    (older == no_block ? oldest_ : nodes[older].newer) = newer;
    --size_;
  }

  // Requires: the block is in this list.
  void move_to_newest(ChunkedArray<Node>& nodes, std::uint32_t block) {
    if (block == newest_) return;
    remove(nodes, block);
    push_newest(nodes, block);
  }

 private:
  std::uint32_t newest_ = no_block;
  std::uint32_t oldest_ = no_block;
  std::uint32_t size_ = 0;
};

}  // namespace shoal::engine
