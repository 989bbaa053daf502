#pragma once
// ShardKeeper: makes the shards of this host's lanes agree with the cluster's table of homes. It runs the
// pure `sharding::Sharding`, carries out what that wants done, and tells it what came of it.
//
//   members, messages ─► Sharding ─► messages · the coordinator's log · Homes, open and close for the lanes
//                           ▲                          │                           │
//                           └──────────────────────────┴───────── answers ◄────────┘
//
// It has no thread and no clock, so a host and the simulator run the same object. One thread at a time calls
// it, except where it says [any-thread]. `step` is due after any input, after `wake`, and at `wakeup_ms`.
// It outlives the threads of the lanes. Bounds: a few answers wait for each shard that was ordered to open.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cluster/sharding/sharding.hpp"
#include "host/sharding/sharding_view.hpp"
#include "journal/lane_log.hpp"

namespace shoal::lanes {
class HostLink;
class LaneGroup;
struct ShardEvent;
}  // namespace shoal::lanes

namespace shoal::host_sharding {

class ShardKeeper {
 public:
  struct Options {
    cluster::Uid self;
    sharding::Config config;
    lanes::LaneGroup* lanes = nullptr;
    // For the coordinator; it calls `wake`, too. Null: this host has no journal.
    std::unique_ptr<journal::LaneLog> log;
    // The value of types.NAME.role. Empty: no type has a role.
    std::function<std::string(const std::string& type)> role_of;
    // Sends a message of the channel `sharding`. It may be lost.
    std::function<void(const cluster::Profile& to, std::string_view bytes)> send;
    // The way of the lanes to another member. Null: there is none now, and it is asked for again.
    std::function<std::shared_ptr<lanes::HostLink>(const cluster::Profile& to)> link_to;
    std::function<void()> wake;  // [any-thread]
  };

  explicit ShardKeeper(Options options);

  void follow(const sharding::MembersView& members, std::int64_t now_ms);
  // One message of the channel `sharding`. invalid_argument: it is dropped and counted; the text says why.
  Result<void> receive(cluster::Uid from, std::string_view bytes, std::int64_t now_ms);
  // For `LaneOptions::on_shard`. [any-thread]
  void hear(const lanes::ShardEvent& event);
  // Every shard closes where it is, and none opens any more.
  void close_all();

  void step(sharding::Now now);
  std::int64_t wakeup_ms() const;

  // This host is leaving and has no shard any more: `Membership::release_leave` is due.
  bool may_leave() const;
  const sharding::Sharding& sharding() const;
  // As of the last step. [any-thread]
  std::shared_ptr<const ShardingView> view() const;
};

}  // namespace shoal::host_sharding
