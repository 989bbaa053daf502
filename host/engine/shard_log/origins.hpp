#pragma once
// Origins maps an origin number to the source partition or durable shard that caused an output. Each record
// that is produced to Kafka carries this number in a tag, which comes back in the delivery report.
//
// One lane owns and uses the object, which does no I/O. A removed origin may still have outputs in flight,
// and their delivery reports must not be credited to another origin. Numbers are therefore reused
// round-robin, as late as possible.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "host/engine/messages/output_tag.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

class Shard;
class SourceReader;
class LanePartition;

// For a partition, `reader` and `partition` are set. In a free entry, all members are null.
struct Origin {
  SourceReader* reader = nullptr;
  LanePartition* partition = nullptr;
  Shard* shard = nullptr;

  // Whether the entry is in use.
  bool is_set() const { return partition != nullptr || shard != nullptr; }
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
    } while (origins_[next_].is_set());
    origins_[next_] = origin;
    return next_;
  }

  void forget(std::uint64_t number) {
    if (origins_[number].is_set()) --used_;
    origins_[number] = {};
  }

 private:
  std::vector<Origin> origins_;
  std::size_t used_ = 0;
  std::uint64_t next_ = 0;  // the number that was reused last
};

}  // namespace shoal::engine
