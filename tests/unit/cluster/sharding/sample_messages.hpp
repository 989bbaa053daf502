#pragma once
// A sharding message of each kind. tests/compat has frozen their bytes, so the values must not change.

#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {

inline Deployment sample_deployment() { return {{"fleet", 3}, "files", {"cars", "drivers"}}; }

inline Update sample_update() {
  Home home{{Uid{1}, {2, 3}}, {Uid{4}, {1, 5}}, Cause::leaving, true, 6, 7, "text", "handover", 8, 9};
  home.warm_up = {Uid{5}, {2, 1}, Cause::manual, "reason"};
  home.standbys = {Uid{6}, Uid{7}};
  const Policy policy{{"mine", {{"limit", "2"}}}, 1, 2, 3};
  return {{2, 2},
          {2, 3},
          0,
          1,
          {{cars, {"cars", 4, Durability::state, "murmur2", 9}, {{2, 1}, "a host", true}}},
          {{car_shard(3), home}},
          {{cars, policy}},
          {{car_shard(2), "host"}},
          {sample_deployment()}};
}

inline Report sample_report() {
  const LocalShard shard{car_shard(1), {2, 3}, Phase::refused, 4, {5, 6}, "handover", Stall::lane};
  return {1,
          2,
          Uid{3},
          {2, 4},
          5,
          {{cars, cars_spec(4), "back", 6, true, "group", "\1", 2, 8}},
          {shard},
          true,
          {{cars, {}}},
          {{"mine", "1"}},
          {{"fleet", 3}},
          {{2}, {6}, true},
          {{car_shard(2), ReaderState::blocked, 7, 8}},
          true,
          9,
          std::nullopt};
}

inline std::vector<Message> sample_messages() {
  return {sample_update(),
          Heartbeat{{1, 2}, 3, true},
          TableWanted{},
          sample_report(),
          Loads{1, 2, {{car_shard(1), {2, 3}, 4, 5, 6, 7}}, sample_report().readers},
          sample_deployment(),
          Ping{{Uid{1}, Uid{2}}, {Uid{2}}, {Uid{3}}, true},
          ClockQuery{1},
          ClockReply{1, 2},
          ClusterRecord{Uid{1}, "bank", "7", {{Uid{1}, "a", "a:1"}}, {Uid{2}}},
          Renewal{},
          LeaseRequest{{1, 2}, {3, 4}},
          LeaseGrant{{1, 2}, {3, 4}, 5}};
}

}  // namespace shoal::sharding
