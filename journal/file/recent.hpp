#pragma once
// Recent is a direct-mapped cache in front of a map that is keyed by shard. It avoids a hash and a division
// for each record of a log. It is not thread-safe.

#include <array>
#include <cstddef>

#include "journal/ids.hpp"

namespace shoal::journal {

// `Map` must have stable element addresses, like std::unordered_map. Call `forget` after erasing an element.
template <class Map>
class Recent {
 public:
  using Element = typename Map::value_type;

  // Returns the map's element for `key`, or null if there is none. `shard` is the shard number in `key`.
  // Requires: every call passes the same map.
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
