#pragma once
// Explainer gives this host's part of the answer to GET /v1/why: the facts that the host knows about a
// subject, and those of its health issues that affect the subject. The route merges the parts of all members.
//
// The answer is built from counters and snapshots. Only the questions whether an entity exists and is parked
// go to a lane, and they are left open if the lane does not reply in time. [any-thread]

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/api/status.hpp"
#include "host/api/why.hpp"
#include "host/config/current_config.hpp"
#include "host/features/diagnostics/lag_monitor.hpp"
#include "host/services/shard_directory.hpp"

namespace shoal::control {

class Explainer {
 public:
  struct Options {
    const config::CurrentConfig* config = nullptr;
    engine::LaneGroup* lanes = nullptr;
    const engine::TypeDirectory* types = nullptr;
    ShardDirectory* shards = nullptr;
    const LagMonitor* lag = nullptr;
  };

  explicit Explainer(Options options) : options_(options) {}

  // `status` is the host's current status. Fails with `not_found`, and the nearest names, for an unknown
  // subject. The reply's summary is left empty.
  void explain(const std::string& about, const management::Status& status,
               management::Callback<management::Why> done);
  // Completes the calls whose lane has not replied in time. Call it every 50 ms. [control]
  void poll(std::int64_t now_ms);

 private:
  using Kind = management::Why::Kind;
  struct Subject {
    Kind kind = Kind::cluster;
    std::string name{};  // of the host or the partition, or the entity's id
    std::string type{};
    std::uint32_t shard = 0;
  };
  // The shard count of each type, or 0 if it is not known yet.
  using ShardCounts = std::map<std::string, std::uint32_t>;
  struct Pending;

  ShardCounts shard_counts() const;
  std::vector<std::string> host_names() const;
  Result<Subject> resolve(const std::string& about) const;
  Result<Subject> resolve_entity(const std::string& type, const std::string& id) const;
  Error unknown(const std::string& about) const;

  void explain_host(const Subject& host, const management::Status& status, management::Why& why) const;
  void explain_type(const Subject& type, const management::Status& status, management::Why& why) const;
  bool explain_shard(const Subject& shard, const management::Status& status, management::Why& why) const;
  bool add_home(const Subject& shard, management::Why& why) const;
  void add_threads(const Subject& shard, const engine::OpenType& type, management::Why& why) const;
  void add_busy_threads(management::Why& why) const;
  std::string activity_text(const TurnSampler::Profile& profile) const;
  void ask_lane(const Subject& entity, management::Why why, management::Callback<management::Why> done);

  const Options options_;
  std::mutex mutex_;
  // Bounded by the HTTP servers' limit on pending calls.
  std::vector<std::shared_ptr<Pending>> pending_;
};

}  // namespace shoal::control
