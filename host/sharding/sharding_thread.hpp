#pragma once
// ShardingThread runs a ShardReconciler on a dedicated thread, "sharding", and connects the reconciler to a
// ClusterNode and to the lanes. It also delivers incoming entity messages to the lanes, on the transport's
// thread.
//
// The application creates this object before the node, starts it once the node exists, and stops it
// before the lanes drain. The object is destroyed after the node and after the lanes' threads have ended.
//
// Bounds: there is one pending membership snapshot, with all events since the previous snapshot. Messages are
// queued in the transport.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "host/base/alarm.hpp"
#include "host/config/config.hpp"
#include "host/node/channel_reader.hpp"
#include "host/node/cluster_node.hpp"
#include "host/sharding/sharding_view.hpp"
#include "journal/log_observer.hpp"

namespace shoal::engine {
class LaneGroup;
struct ShardEvent;
}  // namespace shoal::engine

namespace shoal::strategies {
class Strategies;
}  // namespace shoal::strategies

namespace shoal::host_sharding {

class RequestQueue;
class ShardReconciler;

class ShardingThread {
 public:
  struct Options {
    const config::Config* config = nullptr;  // read by `start` only
    node::ClusterNode* node = nullptr;
    engine::LaneGroup* lanes = nullptr;
    journal::LogAccess log{};            // the coordinator's log; empty if this host has no journal
    std::uint64_t memory_bytes_max = 0;  // 0 if unknown
    std::uint64_t (*resident_bytes)() = nullptr;
    strategies::Strategies* strategies = nullptr;
    // These return for how long Kafka has not answered the probes of the journal's and the sources' topics.
    // They may be empty.
    std::function<std::int64_t()> journal_silence_ms{};
    std::function<std::int64_t()> source_silence_ms{};
  };

  ShardingThread();
  ~ShardingThread();
  ShardingThread(const ShardingThread&) = delete;
  ShardingThread& operator=(const ShardingThread&) = delete;

  // Returns a function that wakes the thread, for use by the coordinator's log and the strategies. The
  // function stays callable after this object is destroyed. [any-thread]
  std::function<void()> waker() const;
  // Use this function as `ClusterNodeOptions::on_members`. [any-thread]
  void follow(node::Members members);
  // Use this function as `LaneOptions::on_shard`. [lane]
  void on_shard_event(const engine::ShardEvent& event);

  // Starts the thread. Once the host is leaving and has no shards, the thread completes the node's leave.
  // [control]
  void start(Options options);
  // Follows another application: its revision, strategies, roles, standbys and durable types. If this is
  // called before `start`, it takes the place of `Options::config`'s application. [control]
  void follow(const config::Config& config);
  // Names the newest revision for which this host has tried to open all types. Until the first call, the host
  // takes part in elections and receives the table, but offers no type, gets no shard, and is not ready. The
  // call must not wait for a reopen, which needs this host's offers. [any-thread]
  void set_settled_revision(std::uint64_t revision);
  // See ShardReconciler::end_warm_ups. [any-thread]
  void end_warm_ups();
  // See ShardReconciler::delay_parting. [any-thread]
  void delay_parting(bool is_delayed);
  // Closes all shards without an orderly handover to other hosts. [any-thread]
  void close_all();
  // Stops sending commands and shard assignments to the lanes. The lanes still receive messages as long as
  // the node exists. [control]
  void stop();

  // The queue of admin requests for the coordinator. `stop` fails the remaining requests. [any-thread]
  RequestQueue& requests() const { return *requests_; }
  // Returns the latest snapshot of the cluster's sharding state, never null. [any-thread]
  std::shared_ptr<const ShardingView> view() const;

 private:
  void run();
  void take_members(std::int64_t now_ms);
  void take_application();
  void take_messages(std::int64_t now_ms);

  const std::shared_ptr<base::Alarm> alarm_ = std::make_shared<base::Alarm>();
  const std::unique_ptr<RequestQueue> requests_;
  node::ClusterNode* node_ = nullptr;
  std::unique_ptr<ShardReconciler> reconciler_;
  std::atomic<bool> ends_warm_ups_{false};
  std::atomic<bool> closes_all_{false};
  std::atomic<bool> is_parting_delayed_{false};
  std::atomic<bool> is_stopping_{false};

  mutable std::mutex mutex_;  // guards the next four members
  std::optional<node::Members> members_;
  std::unique_ptr<const config::Config> config_;  // the application that the thread has yet to take
  std::optional<std::uint64_t> settled_revision_;
  std::shared_ptr<const ShardingView> view_;

  node::ChannelReader messages_{transport::Channel::sharding};  // [sharding]
  node::ChannelReader sections_{transport::Channel::user};      // [transport]
  // Declared last, because the thread uses all the other fields.
  std::thread thread_;
};

}  // namespace shoal::host_sharding
