#pragma once
// Samples for the tests of sharding: members, offers and updates with few words.

#include <cstdint>
#include <memory>
#include <string>

#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"

namespace shoal::sharding {

inline constexpr TypeNumber cars{7};

inline TypeSpec cars_spec(std::uint32_t shards, Durability durability = Durability::state) {
  return {"cars", shards, durability, "murmur2"};
}

inline ShardKey car_shard(std::uint32_t shard) { return {cars, ShardId{shard}}; }

inline Home home_at(std::uint64_t member, Decision decision, Owner former = {}) {
  Home home;
  home.owner = {Uid{member}, decision};
  home.former = former;
  return home;
}

// The update that follows the table.
inline Update next_of(const HomeTable& table) {
  Update update;
  update.base = table.version();
  update.version = {1, table.version().number + 1};
  return update;
}

// A table of members, each with the name "host-UID". The lower uid is the older member.
class Members {
 public:
  void set(std::uint64_t uid, cluster::MemberState state, const std::string& address = "") {
    const std::string name = "host-" + std::to_string(uid);
    cluster::Member member;
    member.profile = std::make_shared<const cluster::Profile>(
        cluster::Profile{name, address.empty() ? name : address, Uid{uid}, {}});
    member.state = state;
    member.up_number = uid;
    table_.merge({member, 0}, 0);
  }
  void set_unreachable(std::uint64_t uid) {
    cluster::Member member = *table_.find(Uid{uid});
    member.health.unreachable_through = member.health.refutation + 1;
    table_.merge({member, 0}, 0);
  }
  MembersView view() const { return {table_, {}, true, true, 10'000, 20'000}; }

 private:
  cluster::MemberTable table_{1'000'000};
};

}  // namespace shoal::sharding
