#pragma once
// Sampler copies entities of this host's shards, and their latest records, into a Sample. It activates no
// entity, and each task that it gives a lane copies one entity. It blocks on the lanes, the state store and
// Kafka. [rehearsal]

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/config/current_config.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/replicas/replica_board.hpp"
#include "host/features/rehearsal/child.hpp"
#include "host/sources/cluster_type.hpp"
#include "host/sources/source_controller.hpp"
#include "journal/state_store.hpp"

namespace shoal::rehearsal {

struct HostParts {
  const config::CurrentConfig* config = nullptr;
  engine::LaneGroup* lanes = nullptr;
  const engine::TypeDirectory* types = nullptr;
  const sources::SourceController* sources = nullptr;  // null without Kafka
  journal::StateStore* store = nullptr;                // null if states stay in memory
  const engine::ReplicaBoard* replicas = nullptr;
  sources::ViewOfSharding sharding{};  // empty on a standalone host
};

// Adds the sinks and types that a turn can address, and the replicas that the `running` types read. Fails if
// the replicas exceed `bytes_max`.
Result<void> sample_host(const HostParts& host, const std::vector<std::string>& running,
                         std::size_t bytes_max, Sample& sample);

class Sampler {
 public:
  // The states and records of the type take at most `bytes_max`. All arguments must outlive this object.
  Sampler(const HostParts& host, const engine::OpenType& type, const management::RehearseModule& request,
          std::size_t bytes_max, const Progress& progress)
      : host_(host), type_(type), request_(request), bytes_max_(bytes_max), progress_(progress) {}

  // Fails if a lane, the state store or Kafka does not answer. Call it once.
  Result<void> add_to(Sample& sample);

 private:
  struct TimedRecord {
    std::int64_t timestamp_ms = 0;  // never decreases within a partition
    SampledRecord record;
  };
  struct ShardSample {
    std::size_t quota = 0;
    std::string worker{};                       // the id of the only entity, if the type has workers
    std::optional<journal::LogShard> stored{};  // set if the state store has the shard
    std::vector<std::string> known_ids{};       // passivated entities first
    std::map<std::string, std::vector<TimedRecord>> chosen{};
  };

  template <class T>
  Result<T> on_lane(engine::Lane& lane, std::function<T(engine::Lane&)> read) const;
  Result<void> list_shard(ShardId shard);
  Result<void> scan_source(engine::SourceIndex index, const config::Source& source);
  ShardSample* home_of(const shoal_record& record, ShardSample& reader);
  void add_record(ShardSample& shard, std::string_view key, TimedRecord added);
  Result<bool> copy_state(const ShardSample& shard, SampledEntity& entity);
  void note(std::string_view text) const;

  const HostParts& host_;
  const engine::OpenType& type_;
  const management::RehearseModule& request_;
  const std::size_t bytes_max_;
  const Progress& progress_;
  std::map<ShardId, ShardSample> shards_;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::rehearsal
