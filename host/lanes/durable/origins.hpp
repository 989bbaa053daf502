#pragma once
// Origins: the numbers that outputs bear, and what caused outputs of each: a partition of a source, or a
// durable shard.
//
// Pure; owned by one lane and used only there. Who is forgotten may have outputs on their way, whose reports
// find nobody then. So a number is used again only when all the others have had their turn.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "host/lanes/messages/output_tag.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

class Shard;
class SourceReader;
struct LanePartition;

// Of a partition the first two; nobody: none.
struct Origin {
  SourceReader* reader = nullptr;
  LanePartition* partition = nullptr;
  Shard* shard = nullptr;

  bool somebody() const { return partition != nullptr || shard != nullptr; }
};

class Origins {
 public:
  // Number 0 is nobody's.
  Origins() : origins_(1) {}

  const Origin& operator[](std::uint64_t number) const { return origins_[number]; }
  bool has_capacity(std::size_t more) const { return used_ + more < origins_max; }

  // Requires: there is room for one more.
  std::uint64_t add(const Origin& origin) {
    SHOAL_ASSERT(has_capacity(1));
    ++used_;
    if (origins_.size() < origins_max) {
      origins_.push_back(origin);
      return origins_.size() - 1;
    }
    do {
      next_ = next_ + 1 == origins_max ? 1 : next_ + 1;
    } while (origins_[next_].somebody());
    origins_[next_] = origin;
    return next_;
  }

  void forget(std::uint64_t number) {
    if (origins_[number].somebody()) --used_;
    origins_[number] = {};
  }

 private:
  std::vector<Origin> origins_;
  std::size_t used_ = 0;
  std::uint64_t next_ = 0;  // that was used again last
};

}  // namespace shoal::lanes
