#pragma once
// LightMarks stands for the state stores of all processes: it keeps every committed light checkpoint of one
// shard, with the texts before it.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "tests/sim/journal/chance.hpp"
#include "tests/sim/journal/owner.hpp"

namespace shoal::sim {

struct LightMark {
  journal::ReadFrom from() const { return {journal::Sequence(read.next), bookmark}; }

  ReadTexts read{};  // up to the light_begin
  std::string bookmark{};
  std::uint64_t floor = 0;  // a checkpoint that begins at a lower number is not behind the bookmark
  bool is_valid = true;     // the bookmark was made for this light checkpoint
};

struct LightMarks {
  // Returns a recent or an old mark, sometimes with a wrong bookmark, or else an empty one for a cold start.
  LightMark draw(Chance& chance, std::span<const LightMark> foreign) const {
    if (all.empty() || chance.once_in(6)) return {};
    LightMark mark = chance.once_in(3) ? all[chance.below(all.size())] : all.back();
    if (!chance.once_in(3)) return mark;
    mark.is_valid = false;
    const std::span<const LightMark> others = foreign.empty() || chance.once_in(3) ? all : foreign;
    mark.bookmark = others[chance.below(others.size())].bookmark;
    if (!mark.bookmark.empty() && chance.once_in(8)) mark.bookmark[chance.below(mark.bookmark.size())] ^= 1;
    return mark;
  }

  std::vector<LightMark> all;
  std::uint64_t last_checkpoint = 0;  // the highest number of a checkpoint_begin that anybody has appended
};

}  // namespace shoal::sim
