#pragma once
// Origins: maps the origin number in an output's tag to what caused the output: a source partition or a
// durable shard.
//
// Pure. Owned and used by one lane. A removed origin may still have outputs in flight, whose reports must
// match nothing. Numbers are therefore reused round-robin, as late as possible.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "host/lanes/messages/output_tag.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

class Shard;
class SourceReader;
struct LanePartition;

// A partition sets the first two members. A free entry sets none.
struct Origin {
  SourceReader* reader = nullptr;
  LanePartition* partition = nullptr;
  Shard* shard = nullptr;

  bool somebody() const { return partition != nullptr || shard != nullptr; }
};

class Origins {
 public:
  // Number 0 is reserved for outputs without an origin.
  Origins() : origins_(1) {}

  const Origin& operator[](std::uint64_t number) const { return origins_[number]; }
  bool has_capacity(std::size_t more) const { return used_ + more < origins_max; }

  // Requires: has_capacity(1).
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
  std::uint64_t next_ = 0;  // the number that was reused last
};

}  // namespace shoal::lanes
