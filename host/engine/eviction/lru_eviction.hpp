#pragma once
// LruEviction is the Eviction policy that evicts the least recently used entity. It costs 8 bytes per entity.

#include <cstdint>

#include "host/base/chunked_array.hpp"
#include "host/engine/eviction/block_list.hpp"
#include "host/engine/eviction/eviction.hpp"

namespace shoal::engine {

class LruEviction final : public Eviction {
 public:
  explicit LruEviction(std::uint32_t limit);

  void added(std::uint32_t block, std::uint64_t hash) override;
  void touched(std::uint32_t block, std::uint64_t hash) override;
  void removed(std::uint32_t block) override;
  std::optional<std::uint32_t> victim() const override;
  void set_limit(std::uint32_t limit) override;
  std::uint32_t size() const override { return list_.size(); }
  std::uint64_t bytes() const override { return nodes_.bytes(); }

 private:
  struct Node {
    std::uint32_t newer;
    std::uint32_t older;
  };

  ChunkedArray<Node> nodes_;
  BlockList<Node> list_;
  std::uint32_t limit_;
};

}  // namespace shoal::engine
