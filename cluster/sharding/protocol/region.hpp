#pragma once
// Region tracks the shards of this host, like Akka's shard region. It reconciles the shards with the
// coordinator's table by issuing open and close commands. It does not queue the coordinator's decisions, so a
// newer decision replaces an older one in any phase.
//
//   ──assigned here──► opening ──► open ──assigned elsewhere──► closing ──► closed ──►
//                       ▲   └───────┴─► waiting (lost), refused
//                       └── after a backoff ─┘             └── reopened with a newer decision
//
// The region holds the shards that the table assigns to this host, and the shards that are still closing.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::sharding {

class Region {
 public:
  // A blocking turn cannot be interrupted, and a shard that has begun to close serves nobody. Before a move
  // that the coordinator may call off, the shard therefore stays open until its running turns have ended.
  enum class Drain : std::uint8_t { none, waits, ended };

  struct Entry {
    // Whether the shard is not open, and has been lost at least three times in quick succession.
    bool keeps_failing() const;

    LocalShard shard;
    std::int64_t since_ms = 0;  // when the shard began to open or to close
    // The backoff before a lost shard is reopened, and the time at which it ends.
    std::int64_t pause_ms = 0;
    std::int64_t retry_ms = never_ms;
    bool has_pool = false;  // its type is blocking
    Drain drain = Drain::none;
    std::int64_t drain_ms = never_ms;  // the turns that were running at this time have to end
  };

  using Followed = std::map<TypeNumber, DeploymentVersion>;
  using Definitions = std::map<TypeNumber, std::uint64_t>;

  // The table must outlive the region.
  Region(Uid self, const HomeTable& table) : self_(self), table_(table) {}

  // The following five functions report the results of commands. Requires: the shard was told to open and has
  // not ended.
  //
  // Reports that the shard has recovered and is running.
  void opened(ShardKey key);
  // Reports the newest format version of the states and events in the shard's log. The version decreases when
  // a module rollback has written its last checkpoint. If this host's module is older than the version, a
  // call of `lost` follows.
  void found_state_version(ShardKey key, std::uint32_t version);
  // Reports that the shard has closed on command. `handover` holds the Kafka offsets for the next host, and
  // is dropped if it is larger than `handover_bytes_max`.
  void closed(ShardKey key, std::string handover);
  // Reports that the shard failed to open or has lost its log, and that nothing of the shard remains here.
  void lost(ShardKey key, std::int64_t now_ms);
  // Like `lost`, but the shard could not take over its log, because the log has an owner with the decision
  // `standing`.
  void refused(ShardKey key, Decision standing);

  // Must be called after the update was applied to the table.
  void follow(const Update& update);
  // Sets the module deployment that this host runs for each type. While the table has a later deployment, no
  // shard of that type opens, but open shards keep running.
  void set_followed(Followed followed);
  // Sets the definition that this host runs of each type. See `is_barred`.
  void set_definitions(Definitions definitions);
  // Prevents any further shard from opening here.
  void stop_opening();
  // Closes every shard, regardless of the table.
  void close_all();
  // Takes, for each shard of a blocking type, the time at which its oldest running turn was first observed,
  // or `never_ms`. A shard whose move waits for a turn that has run for `hang_ms` is reported as stalled.
  void observe_pools(const std::map<ShardKey, std::int64_t>& oldest_turns_ms, std::int64_t now_ms,
                     std::int64_t hang_ms);
  // Whether a move is waiting for `observe_pools`.
  bool is_draining() const;
  void step(std::int64_t now_ms, Outputs& outputs);
  std::int64_t wakeup_ms() const { return retry_ms_; }

  // A counter that increases whenever the coordinator needs a new report.
  std::uint64_t revision() const { return revision_; }
  std::vector<LocalShard> report() const;
  const std::map<ShardKey, Entry>& entries() const { return entries_; }
  Uid self() const { return self_; }
  bool opens() const { return opens_; }
  bool closes_all() const { return closes_all_; }
  bool has_running_shards() const;
  bool has_running_shards(TypeNumber type) const;
  // Whether no shard of the type may run here, because the type has a barrier, or because this host runs
  // another definition than the table has.
  bool is_barred(TypeNumber type) const;
  // If the type's shards are waiting for a later deployment, returns the deployment that this host runs now.
  // Otherwise returns null.
  const DeploymentVersion* outdated_deployment(TypeNumber type) const;

 private:
  Entry& running(ShardKey key);
  Entry& end(ShardKey key, Phase phase);
  void mark_all();
  void reconcile(ShardKey key, std::int64_t now_ms, Outputs& outputs);
  void reconcile_running(Entry& entry, std::int64_t now_ms, Outputs& outputs);

  Uid self_;
  const HomeTable& table_;
  std::map<ShardKey, Entry> entries_;
  std::set<ShardKey> due_;  // the shards that have to be reconciled with the table
  Followed followed_;
  Definitions definitions_;
  bool opens_ = true;
  bool closes_all_ = false;
  std::int64_t retry_ms_ = never_ms;
  std::uint64_t revision_ = 0;
};

}  // namespace shoal::sharding
