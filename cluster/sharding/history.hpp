#pragma once
// History: the last moves of all shards, as this host has seen them. Every member keeps one, so a new
// coordinator has it, too. Only a coordinator sees a shard open.
//
// Bounds: `events_max` phases of all shards together.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "cluster/sharding/home_table.hpp"
#include "cluster/sharding/request.hpp"
#include "cluster/sharding/roster.hpp"

namespace shoal::sharding {

class History {
 public:
  static constexpr std::size_t events_max = 60'000;
  static constexpr std::size_t moves_max = 20;  // that are shown of a shard

  // Before the update is applied to the table.
  void note(const Update& update, const HomeTable& table, const Roster& roster, std::uint64_t wall_ms);
  void note_open(const LocalShard& shard, std::uint64_t wall_ms);
  std::vector<Explanation::Move> of(ShardKey key) const;

 private:
  using Host = std::shared_ptr<const cluster::Profile>;  // null: none, or not known

  struct Event {
    enum class Kind : std::uint8_t { decided, closed, opened };

    ShardKey key;
    Decision decision;
    Kind kind = Kind::decided;
    std::uint64_t at_ms = 0;
    Cause cause = Cause::first;
    Host from{};
    Host to{};
    std::string reason{};
  };

  void add(Event event);

  std::deque<Event> events_;
};

}  // namespace shoal::sharding
