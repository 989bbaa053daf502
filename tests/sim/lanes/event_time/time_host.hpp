#pragma once
// TimeHost is one process of a cluster: one or two production lanes with production logs. It also does the
// work of the shard reconciler and of the source controller. Destroying it is a crash.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/group/lane_group.hpp"
#include "tests/sim/hosts/host_logs.hpp"
#include "tests/sim/lanes/event_time/window_type.hpp"

namespace shoal::sim::event_time {

class TimeHost {
 public:
  // `store` is null unless the run is large.
  TimeHost(TimeRun& run, hosts::SharedJournal& journal, MachineStates* store, std::uint64_t uid,
           TimeBugs::Publish publish);
  ~TimeHost();
  TimeHost(const TimeHost&) = delete;
  TimeHost& operator=(const TimeHost&) = delete;

  // Requires: `follow` has been called.
  void step();
  void follow(std::shared_ptr<const engine::Homes> homes);
  void receive(std::uint64_t from, std::string_view section);

  std::uint64_t uid() const { return uid_; }
  std::uint64_t version() const { return homes_ ? homes_->version : 0; }
  hosts::HostLogs& logs() { return logs_; }
  engine::WatermarkBoard& board() { return group_->lane(LaneIndex{0}).watermarks(); }
  // Whether the shard is opening, open or closing here.
  bool has(const engine::ShardKey& key) const { return stays_.contains(key); }
  // Returns null unless the shard is open here, by this decision.
  engine::Shard* find_open(const engine::ShardKey& key, std::uint64_t decision);
  engine::Lane& lane_of(const engine::Shard& shard) {
    return group_->lane(shard.placement().lane_of(shard.id()));
  }
  // Describes the watermarks of the host's shards and partitions.
  std::string text();

  std::int64_t paused_until_ms = 0;
  std::int64_t logs_paused_until_ms = 0;
  std::int64_t uninformed_until_ms = 0;  // it gets no newer homes

 private:
  struct Stay {
    std::uint64_t decision = 0;
    bool is_closing = false;
  };
  struct Source {
    std::shared_ptr<const std::vector<engine::PartitionPlan>> partitions = engine::SourceOutline().partitions;
    std::int64_t count_due_ms = 0;
  };

  std::unique_ptr<engine::Lane> make_lane(LaneIndex index, std::uint32_t count);
  engine::TypePolicy policy_of(std::size_t stage) const;
  void on_issue(const engine::PartitionEvent& event);
  void reconcile(const engine::OpenType& type, ShardId shard);
  void count_partitions(engine::SourceIndex index);
  void probe_ends();
  void note_situations();
  // Each reading takes a microsecond.
  std::int64_t read_clock_ns() {
    return clock_ns_ = std::max(clock_ns_ + 1'000, run_.now_ms * engine::ns_per_ms);
  }

  TimeRun& run_;
  const std::uint64_t uid_;
  TimeBugs bugs_;
  hosts::HostLogs logs_;
  MachineStates* store_;
  std::shared_ptr<engine::Hosts> numbers_ = std::make_shared<engine::Hosts>(uid_);
  std::shared_ptr<engine::RowBudget> budget_;
  std::deque<WindowType> code_;       // by stage
  std::deque<MemorySender> senders_;  // by lane
  std::shared_ptr<const engine::Homes> homes_;
  std::map<engine::ShardKey, Stay> stays_;
  std::vector<Source> sources_;
  std::int64_t clock_ns_ = 0;
  std::int64_t probe_due_ms_ = 0;
  bool is_reconciled_ = false;
  engine::ActiveLimits limits_;
  std::optional<engine::LaneGroup> group_;
  std::vector<std::shared_ptr<const engine::OpenType>> types_;  // by stage
};

}  // namespace shoal::sim::event_time
