#pragma once
// Model strategies: what the module of the simulated hosts has, and how its process behaves.

#include <array>
#include <cstdint>

#include "cluster/sharding/protocol/policy.hpp"
#include "shoal/allocation_view.hpp"

namespace shoal::sim::shards {

// hashed     each shard by a hash of its number, the members' names, the version and the setting `salt`
// by-work    moves a shard from the busiest member to the idlest while that helps both
// restless   as hashed, and by the shard's work: it wants other homes whenever the load drifts
inline constexpr std::array model_names{"hashed", "by-work", "restless"};

// Settled. Any other setting than `salt` is refused.
AllocationAnswer ask_model(const sharding::Choice& choice, std::uint32_t version, const AllocationView& view);

enum class Conduct : std::uint8_t {
  well,
  slow,         // within its time
  moves_fixed,  // the rest of its answer counts
  // The answers of all from here on must be dropped.
  throws,
  unknown_member,
  homeless,
  too_few_homes,
  circles,
  hangs,  // and is killed when its time is over
  late,   // with a good answer
  silent,
  count
};

inline bool fails(Conduct conduct) { return conduct >= Conduct::throws; }

// What a process of this conduct makes of a good answer.
AllocationAnswer as_given(Conduct conduct, const AllocationView& view, AllocationAnswer answer);

}  // namespace shoal::sim::shards
