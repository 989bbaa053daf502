#pragma once
// TinyLfuEviction is the Eviction policy W-TinyLFU, after Einziger, Eytan, Friedman and Manes, "Adaptive
// Software Cache Management". Each entity is in one of three LRU segments:
//
//   added ──► window (1 %) ──► probation (a fifth of the rest) ◄──► protected (four fifths)
//
// An entity on probation that gets a message moves to the protected segment, and the overflow of that segment
// returns to probation. In a full shard, an entity that leaves the window is compared with the oldest entity
// on probation. The less frequently used of the two is evicted, or the newcomer on a tie. Entities that are
// used only once, as in a scan, therefore evict only each other. The policy costs 12 bytes per entity, plus 4
// for the FrequencySketch, which is allocated when the shard is half full.

#include <cstdint>

#include "host/base/chunked_array.hpp"
#include "host/engine/eviction/block_list.hpp"
#include "host/engine/eviction/eviction.hpp"
#include "host/engine/eviction/frequency_sketch.hpp"

namespace shoal::engine {

class TinyLfuEviction final : public Eviction {
 public:
  explicit TinyLfuEviction(std::uint32_t limit);

  void added(std::uint32_t block, std::uint64_t hash) override;
  void touched(std::uint32_t block, std::uint64_t hash) override;
  void removed(std::uint32_t block) override;
  std::optional<std::uint32_t> victim() const override;
  void set_limit(std::uint32_t limit) override;
  std::uint32_t size() const override { return window_.size() + probation_.size() + protected_.size(); }
  std::uint64_t bytes() const override { return nodes_.bytes() + sketch_.bytes(); }

 private:
  enum class Segment : std::uint32_t { window, probation, protected_main };
  // The upper 30 bits of the id's hash suffice for the sketch, and leave two bits for the segment.
  static constexpr std::uint32_t hash_shift = 34;
  struct Node {
    std::uint32_t newer;
    std::uint32_t older;
    std::uint32_t hash : 30;
    std::uint32_t segment : 2;
  };

  static std::uint32_t sketched(std::uint64_t hash) { return static_cast<std::uint32_t>(hash >> hash_shift); }
  Segment segment_of(std::uint32_t block) const { return Segment{nodes_[block].segment}; }
  BlockList<Node>& list(Segment segment);
  void move(std::uint32_t block, Segment to);
  void divide();
  void settle();

  ChunkedArray<Node> nodes_;
  BlockList<Node> window_;
  BlockList<Node> probation_;
  BlockList<Node> protected_;
  FrequencySketch sketch_;
  std::uint32_t limit_;
  std::uint32_t window_max_ = 0;
  std::uint32_t protected_max_ = 0;
};

}  // namespace shoal::engine
