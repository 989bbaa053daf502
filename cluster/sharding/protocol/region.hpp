#pragma once
// Region: the shards of this host. It reconciles them with the table by issuing open and close commands. It
// does not queue the coordinator's decisions, so a newer one replaces an older one in any phase.
//
//   ──assigned here──► opening ──► open ──assigned elsewhere──► closing ──► closed ──►
//                       ▲   └───────┴─► waiting (lost), refused
//                       └── after a backoff ─┘             └── reopened with a newer decision
//
// Bounds: the shards that the table assigns to this host, and those that are still closing.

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
  struct Entry {
    LocalShard shard;
    std::int64_t since_ms = 0;  // when it began to open or to close
    std::int64_t pause_ms = 0;
    std::int64_t retry_ms = never_ms;
  };

  using Followed = std::map<TypeNumber, DeploymentVersion>;

  // The table must outlive it.
  Region(Uid self, const HomeTable& table) : self_(self), table_(table) {}

  // The following five functions report the results of commands. Requires: the shard was told to open and has
  // not ended.
  //
  // The shard has recovered and is running.
  void opened(ShardKey key);
  // Reports the newest version of the states and events in the shard's log. It decreases with the last
  // checkpoint of a rollback. If the module is older, `lost` follows.
  void found_state_version(ShardKey key, std::uint32_t version);
  // The shard has closed on command. A `handover` larger than `handover_bytes_max` is dropped.
  void closed(ShardKey key, std::string handover);
  // The shard failed to open or has lost its log, and nothing of it remains here.
  void lost(ShardKey key, std::int64_t now_ms);
  // Like `lost`, but the shard's claim was refused because of a claim with the decision `standing`.
  void refused(ShardKey key, Decision standing);

  // Must be called after the update was applied to the table.
  void follow(const Update& update);
  // Sets the deployment that this host follows for each type. While the table has a later one, no shard of
  // that type opens, but open shards keep running.
  void set_followed(Followed followed);
  // Prevents any further shard from opening here.
  void stop_opening();
  // Closes every shard, regardless of the table.
  void close_all();
  void step(std::int64_t now_ms, Outputs& outputs);
  std::int64_t wakeup_ms() const { return retry_ms_; }

  // Increases whenever the coordinator needs a new report.
  std::uint64_t revision() const { return revision_; }
  std::vector<LocalShard> report() const;
  const std::map<ShardKey, Entry>& entries() const { return entries_; }
  Uid self() const { return self_; }
  bool closes_all() const { return closes_all_; }
  bool has_running_shards() const;
  // Returns the deployment that this host follows if the type's shards are waiting for a later one, else
  // null.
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
  std::set<ShardKey> due_;  // to be reconciled with the table
  Followed followed_;
  bool opens_ = true;
  bool closes_all_ = false;
  std::int64_t retry_ms_ = never_ms;
  std::uint64_t revision_ = 0;
};

}  // namespace shoal::sharding
