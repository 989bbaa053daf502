#pragma once
// Recent: the elements of a map by shard that were found last, so that whoever looks one up for every record
// of a log neither hashes nor divides. One caller at a time.

#include <array>
#include <cstddef>

#include "journal/ids.hpp"

namespace shoal::journal {

// `Map` keeps its elements in their places, as std::unordered_map does. Forget all that are erased.
template <class Map>
class Recent {
 public:
  using Element = typename Map::value_type;

  // The element of `key`, which is of that shard; null where `map` has none. Requires: always the same map.
  Element* find(Map& map, const typename Map::key_type& key, ShardId shard) {
    Element*& recent = elements_[shard.value % elements_.size()];
    if (recent == nullptr || recent->first != key) {
      const auto at = map.find(key);
      recent = at == map.end() ? nullptr : &*at;
    }
    return recent;
  }
  void forget() { elements_ = {}; }

 private:
  std::array<Element*, 64> elements_{};
};

}  // namespace shoal::journal
