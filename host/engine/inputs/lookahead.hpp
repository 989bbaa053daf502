#pragma once
// Lookahead prefetches the memory that upcoming Kafka records or messages will touch, while the current one
// is being handled. The prefetching has three pipelined steps: the shard's hash table, the entity's cell in
// that table, and the entity.
//
// A prefetch instruction stalls the CPU until its virtual address is translated. Cells and entities are
// therefore prefetched several at a time, so that these stalls overlap (Chen et al., "Improving Hash Join
// Performance through Prefetching", 2004).
//
// The object exists only while a lane runs one batch of records or messages. [lane]

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "host/engine/entities/shard.hpp"

namespace shoal::engine {

// The destination of a Kafka record or message. `entity` is only a guess: that entity may have ended, or may
// have a different id.
struct Heading {
  Shard* shard = nullptr;  // null if there is nothing to look up
  std::uint64_t hash = 0;
  Entity* entity = nullptr;
};

class Lookahead {
 public:
  static constexpr std::size_t steps_ahead = 16;

  // Adds `last`, the heading of the item that will run `steps_ahead` calls from now, and returns the heading
  // of the item to run now. The first `steps_ahead` calls only fill the pipeline.
  [[gnu::always_inline]] Heading step(const Heading& last) {
    Heading& place = headings_[steps_ % steps_ahead];
    const Heading now = place;
    place = last;
    if (last.shard != nullptr) last.shard->prefetch();
    if (++steps_ % group_size == 0) prefetch_groups();
    return now;
  }

 private:
  static constexpr std::size_t group_size = steps_ahead / 2;

  std::span<Heading> group_at(std::size_t step) { return {&headings_[step % steps_ahead], group_size}; }

  [[gnu::always_inline]] void prefetch_groups() {
    for (Heading& next : group_at(steps_))
      if (next.shard != nullptr) next.entity = next.shard->prefetch_entity(next.hash);
    for (const Heading& later : group_at(steps_ + group_size))
      if (later.shard != nullptr) later.shard->prefetch_cell(later.hash);
  }

  std::size_t steps_ = 0;
  std::array<Heading, steps_ahead> headings_{};
};

}  // namespace shoal::engine
