#pragma once
// Region: the shards of this host. It compares them with the table, and orders what makes both agree. It
// keeps no orders of the coordinator, so a newer decision replaces an older one in any phase.
//
//   ──the table says here──► opening ──► open ──the table says elsewhere──► closing ──► closed ──►
//                             ▲   └───────┴─► waiting (lost), refused
//                             └─── after a pause ──┘         └── with a newer decision
//
// Bounds: the shards that the table gives to this host, and those that still close.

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
    std::int64_t since_ms = 0;  // since when it has been opening, or closing
    std::int64_t pause_ms = 0;
    std::int64_t retry_ms = never_ms;
  };

  using Followed = std::map<TypeNumber, DeploymentVersion>;

  // The table outlives it.
  Region(Uid self, const HomeTable& table) : self_(self), table_(table) {}

  // What comes of the orders. Requires: the shard was ordered to open and has not ended.
  // Its log is read, and it runs.
  void opened(ShardKey key);
  // The newest version of the states and events in its log. It falls with the last checkpoint of a rollback.
  // If the module is older, `lost` follows.
  void found_state_version(ShardKey key, std::uint32_t version);
  // It has closed as ordered. A `handover` of more than `handover_bytes_max` is not passed on.
  void closed(ShardKey key, std::string handover);
  // It has ended by itself: it could not open, or has lost its log. Nothing of it is left here.
  void lost(ShardKey key, std::int64_t now_ms);
  // The same, since its claim was refused for a claim with the decision `standing`.
  void refused(ShardKey key, Decision standing);

  // The table has been changed by this update.
  void follow(const Update& update);
  // The deployment that this host follows for each of its types. No shard of a type opens while the table
  // has a later one; those that are open stay.
  void set_followed(Followed followed);
  // No shard opens here any more.
  void stop_opening();
  // Every shard closes, whatever the table says.
  void close_all();
  void step(std::int64_t now_ms, Outputs& outputs);
  std::int64_t wakeup_ms() const { return retry_ms_; }

  // Grows whenever the coordinator needs a new report.
  std::uint64_t revision() const { return revision_; }
  std::vector<LocalShard> report() const;
  const std::map<ShardKey, Entry>& entries() const { return entries_; }
  Uid self() const { return self_; }
  bool closes_all() const { return closes_all_; }
  bool has_running_shards() const;
  // Null unless the type's shards wait for this host to follow a later deployment than this one.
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
  std::set<ShardKey> due_;  // to be compared with the table
  Followed followed_;
  bool opens_ = true;
  bool closes_all_ = false;
  std::int64_t retry_ms_ = never_ms;
  std::uint64_t revision_ = 0;
};

}  // namespace shoal::sharding
