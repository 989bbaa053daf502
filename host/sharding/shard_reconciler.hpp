#pragma once
// ShardReconciler: makes the shards of this host's lanes agree with the cluster's table of homes. It runs the
// pure `sharding::Sharding`, carries out what that wants done, and tells it what came of it.
//
//   members, messages ─► Sharding ─► messages · the coordinator's log · Homes, open and close for the lanes
//                           ▲                          │                           │
//                           └──────────────────────────┴───────── answers ◄────────┘
//
// It has no thread and no clock, so a host and the simulator run the same object. One thread at a time calls
// it, except where it says [any-thread]. `step` is due after any input, after `wake`, and at `wakeup_ms`.
// It outlives the threads of the lanes.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/sharding/coordinator_log.hpp"
#include "host/sharding/downed_hosts.hpp"
#include "host/sharding/local_shards.hpp"
#include "host/sharding/offered_types.hpp"
#include "host/sharding/sharding_view.hpp"
#include "host/sharding/strategy_asks.hpp"

namespace shoal::host_sharding {

class ShardReconciler {
 public:
  struct Options {
    cluster::Uid self;
    sharding::Config config;
    lanes::LaneGroup* lanes = nullptr;
    // For the coordinator; it calls `wake`, too. Null: this host has no journal.
    std::unique_ptr<journal::LaneLog> log;
    OfferedTypes::RoleOf role_of;
    // Sends a message of the channel `sharding`. It may be lost.
    std::function<void(const cluster::Profile& to, std::string_view bytes)> send;
    // The way of the lanes to another member. Null: there is none now, and it is asked for again.
    std::function<std::shared_ptr<lanes::HostLink>(const cluster::Profile& to)> link_to;
    std::function<void()> wake;  // [any-thread]
    // Of this host; 0: not known.
    std::uint64_t memory_bytes_max = 0;
    std::function<std::uint64_t()> resident_bytes = [] { return std::uint64_t{0}; };
    // Of this host's modules; they call `wake`, too. Null: there are none.
    strategies::Strategies* strategies = nullptr;
  };

  explicit ShardReconciler(Options options);

  void follow(const sharding::MembersView& members, std::int64_t now_ms);
  // One message of the channel `sharding`. invalid_argument: it is dropped and counted; the text says why.
  Result<void> receive(cluster::Uid from, std::string_view bytes, std::int64_t now_ms);
  // One message of the channel `user`, for the lanes. An error: it is dropped and counted. [transport]
  Result<void> receive_section(cluster::Uid from, std::string_view bytes);
  // For `LaneOptions::on_shard`. [any-thread]
  void hear(const lanes::ShardEvent& event) { shards_.hear(event); }
  // As those of `sharding::Sharding`. The first report names all types that the lanes have by then.
  void hold_reports() { sharding_.hold_reports(); }
  void release_reports() { sharding_.release_reports(); }
  Result<void> set_file_choices(std::vector<sharding::FileChoice> files) {
    return sharding_.set_file_choices(std::move(files));
  }
  // Every shard closes where it is, and none opens any more.
  void close_all() { sharding_.region().close_all(); }
  // As that of `sharding::Sharding`. After a step, `view` has what the replies have changed.
  void request(sharding::RequestId id, sharding::Request request) {
    sharding_.request(id, std::move(request));
  }
  std::vector<sharding::Replied> take_replies() { return std::exchange(replies_, {}); }

  void step(sharding::Now now);
  std::int64_t wakeup_ms() const;

  // This host is leaving and has no shard any more, and its lanes have parted from the other members, or have
  // had `handover_timeout_ms` for that: `Membership::release_leave` is due.
  bool may_leave() const { return sharding_.may_leave() && has_parted_; }
  const sharding::Sharding& sharding() const { return sharding_; }
  // As of the last step.
  std::shared_ptr<const ShardingView> view() const { return view_; }

 private:
  // Another member.
  struct Peer {
    std::shared_ptr<const cluster::Profile> profile;
    bool is_reachable = true;
    std::shared_ptr<lanes::HostLink> link;
  };

  // The table's version, the coordinator, the revisions of roster and region, and the refused messages.
  using Revisions = std::tuple<sharding::Decision, cluster::Uid, std::uint64_t, std::uint64_t, std::uint64_t>;

  void send(const sharding::Send& send);
  void measure(std::int64_t now_ms);
  void part(std::int64_t now_ms);
  void tell_homes();
  bool carry_out(std::int64_t now_ms);
  bool open(const sharding::ShardCommand& order);
  void publish(sharding::Now now);

  Options options_;
  sharding::Sharding sharding_;
  sharding::Outputs outputs_;
  std::vector<sharding::Replied> replies_;
  OfferedTypes types_;
  LocalShards shards_;
  std::optional<CoordinatorLog> log_;
  StrategyAsks strategies_{options_.strategies, options_.config.plan_timeout_ms};
  std::map<cluster::Uid, Peer> peers_;
  DownedHosts downed_;
  std::int64_t next_look_ms_ = 0;
  std::optional<std::int64_t> measured_ms_;

  std::optional<std::int64_t> parts_until_ms_;
  bool has_parted_ = false;

  bool owes_homes_ = false;
  sharding::Decision homes_version_;  // of the table that the lanes have

  std::map<sharding::ShardKey, sharding::Decision> opened_with_;  // last; a second try is no move
  decltype(ShardingView::moves) moves_{};
  std::atomic<std::uint64_t> refused_messages_{0};
  std::optional<Revisions> published_;  // of the view
  std::shared_ptr<const ShardingView> view_ = std::make_shared<const ShardingView>();
};

}  // namespace shoal::host_sharding
