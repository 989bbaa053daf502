#pragma once
// HostsWorld: whole hosts in the `World` of the cluster's simulator, with one journal, topics, and the ways
// between them. It carries out faults, and says what is not as it should be in quiet.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/hosts/host.hpp"
#include "tests/sim/hosts/way.hpp"

namespace shoal::sim::hosts {

class HostsWorld final : private Program {
 public:
  explicit HostsWorld(const Plan& plan);

  const Plan& plan() const { return plan_; }
  World& world() { return world_; }
  Chance& chance() { return chance_; }
  MessageOracle& oracle() { return oracle_; }
  WatchedTopics& topics() { return topics_; }
  ReplicaOracle& replicas() { return around_.replicas; }
  // Null where the plan has none.
  pipelines::Pipelines* pipelines() { return around_.pipelines; }
  // Requires: a host runs there.
  pipelines::Gateway gateway(std::size_t node);
  bool was_blocked() const { return around_.was_blocked; }
  std::uint64_t replacements() const { return replacements_ ? replacements_->ended() : 0; }
  void trace(std::size_t node, const std::string& what) const { around_.trace(node, what); }
  // Null where none runs.
  Host* host(std::size_t node) { return hosts_[node].get(); }
  // The nodes whose hosts clients can reach: members that are neither paused nor told to leave.
  std::vector<std::size_t> serving() const;
  // By the table of the host at `by`.
  std::optional<std::size_t> home_of(const std::string& entity, std::size_t by) const;
  std::optional<std::size_t> coordinator(std::size_t by) const;
  // Grows whenever a host has another table, or a shard has another phase.
  std::uint64_t changes() const { return changes_; }
  std::uint64_t lane_changes() const { return around_.lane_changes; }
  StoreCoverage coverage() const;

  void run_for(std::int64_t length_ms);
  void leave(std::size_t node);
  bool is_leaving(Uid host) const { return leaving_.contains(host); }
  void crash(std::size_t node);
  void pause(std::size_t node, std::int64_t length_ms, ClockWhile clock);
  // Frames of the channel `user` take up to so much longer; its connection is broken for so long.
  void delay_way(std::size_t from, std::size_t to, std::int64_t more_ms) { delays_ms_[{from, to}] = more_ms; }
  void break_way(std::size_t from, std::size_t to, std::int64_t length_ms);
  void fail_store(std::size_t node) { around_.failing_stores.insert(node); }
  // No link is cut or slow any more, and no write fails.
  void heal();

  // Empty where every shard is open at its home and nowhere else.
  std::string disorder_of_shards();
  // Empty where every buffer is, and every record has been taken in.
  std::string disorder_of_messages();
  // Lets time pass, and checks that each worker runs exactly once. Requires: there is no disorder of shards.
  void check_workers();
  // Of tells and asks, on all hosts that have ever run.
  std::uint64_t dead_letters() const;

 private:
  void start(std::size_t node) override;
  void receive(std::size_t node, Uid from, const std::string& bytes) override;
  void step(std::size_t node, std::span<const cluster::MemberEvent> events) override;
  std::int64_t wakeup_ms(std::size_t node) const override;

  std::shared_ptr<Way> way(Uid from, Uid to);
  void deliver(std::size_t node, Uid from, const std::string& section);
  std::string with_spoiled_pull_answer(const std::string& section, Uid from, std::size_t node) const;
  std::string disorder_of_readers(const host_sharding::ShardingView& view) const;
  void check_doubts(const Host& host);
  void step_replacements();
  bool is_replacement_finished() const;
  bool have_workers_switched() const;
  void remove(std::size_t node);
  std::optional<std::size_t> node_of(Uid uid) const;

  const Plan plan_;
  SeededChance chance_{plan_.seed};
  World world_;
  MessageOracle oracle_;
  SharedJournal journal_{plan_};
  WatchedTopics topics_{oracle_, chance_};
  std::optional<pipelines::Pipelines> pipelines_;
  std::optional<Replacements> replacements_;
  SharedState around_;
  std::map<Uid, std::size_t> nodes_;                         // of all incarnations
  std::map<Uid, std::map<Uid, std::shared_ptr<Way>>> ways_;  // by receiver and sender
  std::map<std::pair<std::size_t, std::size_t>, std::int64_t> delays_ms_;
  std::set<Uid> leaving_;
  std::set<Uid> released_;
  std::vector<std::uint64_t> signatures_;  // of each host's view of sharding
  std::uint64_t changes_ = 0;
  std::uint64_t former_dead_letters_ = 0;
  std::vector<std::unique_ptr<Host>> hosts_;
};

}  // namespace shoal::sim::hosts
