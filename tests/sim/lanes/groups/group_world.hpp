#pragma once
// GroupWorld runs a production lane and a GroupAssignment in virtual time, against a model of a consumer
// group with one other member. The group moves partitions back and forth, and sometimes evicts the host.
//
// Like Kafka, the model accepts a current member's commit for any partition, so only the host can keep a
// stale commit from overwriting the other member's offset.

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/lane.hpp"
#include "host/kafka/group_assignment.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/unit/host/engine/memory_log.hpp"

namespace shoal::sim::groups {

enum class Bug : std::uint8_t {
  none,
  commits_when_lost,     // the member reports lost partitions as revoked
  answers_revoke_early,  // the member does not wait for the lane's commit
  ignores_group_offset,  // a durable shard resumes at its log's offset
};

class GroupWorld {
 public:
  struct Options {
    std::uint64_t seed = 1;
    bool is_durable = false;
    bool loses_partitions = false;  // sessions expire, and revokes time out
    Bug bug = Bug::none;
  };

  explicit GroupWorld(const Options& options);
  ~GroupWorld();

  // Runs rebalances, and then lets the members finish the topic. Returns the first violated invariant, or an
  // empty string.
  std::string run();

  // How many partitions the lane has reported as revoked, and as lost.
  std::uint64_t revoked() const { return revoked_; }
  std::uint64_t lost() const { return lost_; }

 private:
  using Assignment = kafka::GroupAssignment;
  struct Record {
    std::uint32_t turns = 0;  // on the host
    bool is_emitted = false;
    bool is_read_by_other = false;
  };
  struct PartitionState {
    bool is_of_host = false;
    std::optional<std::int64_t> revoke_until_ns;
    std::int64_t committed = 0;
    std::vector<Record> records;
  };

  static shoal_entity_type make_table();
  shoal_status receive(const shoal_turn& turn, shoal_bytes body);
  void start_host();
  void on_issue(const engine::PartitionEvent& issue);
  void round();
  void produce(std::int32_t number);
  void rebalance(std::int32_t number);
  void finish_revoke(std::int32_t number);
  void read_as_other(PartitionState& partition);
  void evict();
  void send_commits();
  void check_commit(const Assignment::Commit& commit);
  void check_records();
  void breach(const std::string& what);
  PartitionState& at(std::int32_t number) { return partitions_.at(static_cast<std::size_t>(number)); }

  const Options options_;
  SeededChance chance_{options_.seed};
  const shoal_entity_type table_ = make_table();
  std::int64_t now_ns_ = 3'600'000'000'000;
  std::array<PartitionState, 3> partitions_;
  std::optional<std::int64_t> evicted_until_ns_;  // the host learns of its eviction only then
  std::vector<engine::FoundStart> starts_;        // looked up, but not yet given to the lane
  std::uint64_t revoked_ = 0;
  std::uint64_t lost_ = 0;
  std::string breach_;
  const std::shared_ptr<Assignment> assignment_ = std::make_shared<Assignment>();
  MemoryTopics topics_;
  engine::MemoryJournal journal_;
  std::optional<MemorySender> sender_;
  std::unique_ptr<engine::Lane> lane_;
};

}  // namespace shoal::sim::groups
