#pragma once
// Ailments are faults that leave a host running, but keep its shards from making progress. Symptoms turns
// them into the waits that the host's lanes and Kafka clients would measure.

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "cluster/sharding/health/stall_watch.hpp"
#include "tests/sim/sharding/sharding_oracle.hpp"

namespace shoal::sim::shards {

struct Ailments {
  bool journal_is_silent = false;                           // the probes of the journal get no answer
  bool source_is_silent = false;                            // the probes of the sources get no answer
  sharding::Stall shards_wait_for = sharding::Stall::none;  // applies to every shard on the host
  std::optional<ShardKey> hanging{};     // this shard's turn hangs a lane, if the shard is on the host
  std::optional<ShardKey> unopenable{};  // this shard fails to open on the host
  bool calls_hang = false;  // type 0 is blocking, and a turn hangs in each of its shards on the host
  bool crashes = false;     // the host offers its types as suspended
};

class Symptoms {
 public:
  sharding::Waits of(const Ailments& ailments, const RunningShards& shards, std::int64_t now_ms);

 private:
  std::map<std::pair<sharding::Stall, std::optional<ShardKey>>, std::int64_t> since_ms_;
  bool has_pool_ = false;
};

}  // namespace shoal::sim::shards
