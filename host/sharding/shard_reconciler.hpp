#pragma once
// ShardReconciler makes the shards on this host's lanes match the cluster's table of homes. A shard's home is
// the host to which the shard is assigned. The reconciler runs the state machine `sharding::Sharding`, which
// does no I/O, executes that machine's outputs, and feeds the results back.
//
//   members, messages ─► Sharding ─► messages · the coordinator's log · Homes, open and close for the lanes
//                           ▲                          │                           │
//                           └──────────────────────────┴───────── answers ◄────────┘
//
// The reconciler has no thread and no clock, so a host and the simulator run the same code. Only functions
// marked [any-thread] or [transport] are thread-safe. Call `step` after any input, after `wake`, and at
// `wakeup_ms`. This object must outlive the lanes' threads.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/sharding/coordinator_log.hpp"
#include "host/sharding/downed_hosts.hpp"
#include "host/sharding/lane_waits.hpp"
#include "host/sharding/local_readers.hpp"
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
    engine::LaneGroup* lanes = nullptr;
    // The log for the coordinator's decisions, which also calls `wake`. It is null if this host has no
    // journal.
    std::unique_ptr<journal::LaneLog> log;
    // Sends a message on the channel `sharding`. Delivery is not guaranteed.
    std::function<void(const cluster::Profile& to, std::string_view bytes)> send;
    // Returns the lanes' link to another member. If the result is null, the call is retried later.
    std::function<std::shared_ptr<engine::HostLink>(const cluster::Profile& to)> link_to;
    std::function<void()> wake;  // [any-thread]
    // This host's memory limit; 0 if unknown.
    std::uint64_t memory_bytes_max = 0;
    std::function<std::uint64_t()> resident_bytes = [] { return std::uint64_t{0}; };
    // The shard allocation strategies of this host's modules, which also call `wake`. The pointer may be
    // null.
    strategies::Strategies* strategies = nullptr;
    // These return for how long Kafka has not answered the probes of the journal's and the sources' topics.
    // They may be empty.
    std::function<std::int64_t()> journal_silence_ms{};
    std::function<std::int64_t()> source_silence_ms{};
    // These are required if `config.identity` is set. The observer reads `log`, and is null if that is.
    std::unique_ptr<journal::LogObserver> observer{};
    std::function<void(cluster::Ruling)> on_ruling{};
  };
  // What sharding needs to know of the application.
  struct Application {
    std::uint64_t revision = 0;
    OfferedTypes::SettingsByType types{};
    std::vector<sharding::TypeChoice> choices{};
    std::vector<std::string> durable_types{};  // see sharding::Config
  };

  explicit ShardReconciler(Options options);

  void follow(const sharding::MembersView& members, std::int64_t now_ms);
  // Handles a message from the channel `sharding`. An invalid message is dropped and counted, and the call
  // fails with `invalid_argument`.
  Result<void> receive(cluster::Uid from, std::string_view bytes, std::int64_t now_ms);
  // Passes a message from the channel `user` to the lanes. On error, the message is dropped and counted.
  // [transport]
  Result<void> receive_section(cluster::Uid from, std::string_view bytes);
  // Use this function as `LaneOptions::on_shard`. [any-thread]
  void on_shard_event(const engine::ShardEvent& event) { shards_.on_shard_event(event); }
  // Fails with `invalid_argument` if the strategies exceed the limits. Everything else still takes effect.
  Result<void> follow(Application application);
  // See Sharding::set_settled_revision. The next report lists all types that the lanes have at that time.
  void set_settled_revision(std::optional<std::uint64_t> revision) {
    sharding_.set_settled_revision(revision);
  }
  // Lets the shards of this leaving host move without waiting any longer for their new homes to read ahead.
  void end_warm_ups() { sharding_.end_warm_ups(); }
  // While this is set, a leaving host that has no shards left still exchanges messages with the members.
  void delay_parting(bool is_delayed) { is_parting_delayed_ = is_delayed; }
  // Closes all shards without an orderly handover to other hosts, and opens no more shards.
  void close_all() { sharding_.region().close_all(); }
  // Submits an admin request for the coordinator; `take_replies` later returns the reply. After a `step`, the
  // result of `view()` reflects the changes that the replies confirm.
  void request(sharding::RequestId id, sharding::Request request) {
    sharding_.request(id, std::move(request));
  }
  std::vector<sharding::Replied> take_replies() { return std::exchange(replies_, {}); }

  void step(sharding::Now now);
  std::int64_t wakeup_ms() const;

  // True when the caller should call `Membership::release_leave`. That is so when this host is leaving and
  // has no shards, and either its lanes have flushed their messages to the other members or
  // `handover_timeout_ms` has passed.
  bool may_leave() const { return sharding_.may_leave() && has_parted_; }
  const sharding::Sharding& sharding() const { return sharding_; }
  // Returns the snapshot that the last `step` produced.
  std::shared_ptr<const ShardingView> view() const { return view_; }

 private:
  // Another member.
  struct Peer {
    std::shared_ptr<const cluster::Profile> profile;
    bool is_reachable = true;
    std::shared_ptr<engine::HostLink> link;
  };

  // The values that tell whether `view_` is outdated: the table's version, the coordinator, the revisions of
  // the member list, the shard region and the readers, and the count of rejected messages.
  using Revisions = std::tuple<sharding::Decision, cluster::Uid, std::uint64_t, std::uint64_t, std::uint64_t,
                               std::uint64_t>;

  void send(const sharding::Send& send);
  void measure(std::int64_t now_ms);
  void observe(std::int64_t now_ms);
  void part(std::int64_t now_ms);
  void publish_homes();
  void publish_lease();
  bool carry_out(std::int64_t now_ms);
  bool open(const sharding::ShardCommand& command);
  void publish(sharding::Now now);

  Options options_;
  sharding::Sharding sharding_;
  sharding::Outputs outputs_;
  std::vector<sharding::Replied> replies_;
  OfferedTypes types_;
  LocalShards shards_;
  LocalReaders readers_{*options_.lanes, types_, sharding_.table()};
  std::optional<CoordinatorLog> log_;
  StrategyAsks strategies_{options_.strategies, options_.config.plan_timeout_ms};
  std::map<cluster::Uid, Peer> peers_;
  DownedHosts downed_;
  std::int64_t next_check_ms_ = 0;
  std::optional<std::int64_t> measured_ms_;
  LaneWaits waits_{*options_.lanes};
  std::int64_t next_observation_ms_ = 0;
  std::set<cluster::Uid> broken_links_;  // as last sent to the lanes

  bool is_parting_delayed_ = false;
  std::optional<std::int64_t> parts_until_ms_;
  bool has_parted_ = false;

  std::optional<sharding::Now> lease_end_;  // as last sent to the lanes
  bool owes_homes_ = false;
  sharding::Decision homes_version_;  // the version of the table that was last sent to the lanes

  // The coordinator's decision under which each shard was last opened, so that a retry is not counted as a
  // move.
  std::map<sharding::ShardKey, sharding::Decision> opened_with_;
  decltype(ShardingView::moves) moves_{};
  std::atomic<std::uint64_t> refused_messages_{0};
  std::optional<Revisions> published_;  // the revisions that `view_` reflects
  std::shared_ptr<const ShardingView> view_ = std::make_shared<const ShardingView>();
};

}  // namespace shoal::host_sharding
