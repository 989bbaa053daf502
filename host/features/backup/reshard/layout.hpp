#pragma once
// A Layout says how an import distributes the entities of a resharded type.

#include <cstdint>
#include <map>
#include <memory>
#include <numeric>
#include <set>
#include <string>
#include <string_view>

#include "host/engine/turns/placement.hpp"
#include "journal/ids.hpp"

namespace shoal::backup {

using journal::TypeNumber;

struct Layout {
  std::uint32_t shard_count() const { return placement->shard_count(); }
  ShardId home(std::string_view id) const { return placement->home(to_bytes(id)); }
  // Whether the new shard can get entities of the former one. Each partitioner is a hash modulo the count.
  bool inherits(ShardId shard, ShardId former) const {
    const std::uint32_t common = keeps_function ? std::gcd(shard_count(), former_count) : 1;
    return shard.value % common == former.value % common;
  }

  std::string type;  // the present name, which may differ from that of its log
  std::string partitioner;
  std::shared_ptr<const engine::Placement> placement;
  std::uint32_t former_count = 0;
  bool keeps_function = false;      // it is certain that only the count changes
  bool is_repartitioned = false;    // it is certain that the function changes
  std::set<std::string> sources{};  // the names of the type's sources
};

// The resharded types, by the numbers of their logs.
using Layouts = std::map<TypeNumber, Layout>;

// Returns null if the type keeps its layout.
inline const Layout* layout_of(const Layouts& layouts, TypeNumber log) {
  const auto found = layouts.find(log);
  return found == layouts.end() ? nullptr : &found->second;
}

inline Result<void> check_id(const Layout& layout, std::string_view id) {
  if (layout.placement->accepts(id)) return success();
  return error(ErrorCode::refused,
               "type {} cannot be resharded, because its new partitioner rejects the id '{}': {}",
               layout.type, id, layout.placement->refusal(layout.type).message);
}

}  // namespace shoal::backup
