#pragma once
// MovesWorld: one host whose lanes give each other their shards, in one thread and under virtual time. The
// production LaneGroup and its lanes are run by hand, a round of one lane after a round of another.
//
// Commits of offsets fail now and then, and the producer may have no room. Nothing else fails, so that every
// record has to have its turn exactly once wherever its shard has been, durable or not; where shards are
// given no time to finish, at least once.

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "tests/sim/journal/chance.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/sim/lanes/resume_watch.hpp"
#include "tests/unit/host/engine/memory_log.hpp"

namespace shoal::sim::moves {

// Mistakes planted around the lanes.
enum class MoveBug : std::uint8_t {
  none,
  opens_early,   // a shard opens before its former self has closed
  reads_on,      // a partition is read by two lanes
  commits_late,  // an offset is committed by who has given the partition back
  forgets_asks,  // who asks a shard that is closed is told nothing
  forgets_list,  // a shard that has closed stays in a list of its lane
  keeps_timer,   // a timer would fire into a shard that has closed
};
inline constexpr std::array all_move_bugs = {MoveBug::opens_early,  MoveBug::reads_on,
                                             MoveBug::commits_late, MoveBug::forgets_asks,
                                             MoveBug::forgets_list, MoveBug::keeps_timer};
const char* name_of(MoveBug bug);

struct MovesRun {
  std::vector<std::string> breaches;
  std::uint64_t records = 0;
  std::uint64_t moves = 0;
  std::uint64_t answers = 0;
  StoreCoverage coverage;
};

class MovesWorld {
 public:
  MovesWorld(Chance& chance, MoveBug bug);
  ~MovesWorld();
  MovesRun run();

 private:
  static constexpr std::uint32_t lanes_made = 3;
  static constexpr std::uint32_t shards_made = 4;
  class GroupReader;
  using Numbers = std::vector<std::uint64_t>;
  using ShardKey = std::pair<std::size_t, std::uint32_t>;  // type and shard
  struct Entity {
    Numbers sunk;   // the last that it said in the sink
    Numbers wants;  // records of its topic, in their order, and what others tell it
  };

  std::vector<std::unique_ptr<engine::Lane>> make_lanes();
  void open_types();
  void step();
  void run_lane(std::uint32_t lane);
  std::string draw_entity(std::size_t type);
  void add_record();
  void ask(const std::string& entity, const std::string& body);
  void move_something();
  void close(const ShardKey& key);
  void open(const ShardKey& key);
  void open_beside(const ShardKey& key);
  void sunk(const SunkRecord& record);
  void committed(const std::string& topic, std::int32_t partition, std::int64_t next);
  bool run_until(const char* what, const std::function<bool()>& is_done);
  void end_in_quiet();
  void plant_remains(const ShardKey& key);
  void check_remains(engine::Lane& lane);
  void check_numbers();
  void check_that_nothing_is_left();
  bool all_is_committed() const;
  void breach(std::string what) { run_.breaches.push_back(std::move(what)); }

  Chance& chance_;
  const MoveBug bug_;
  const bool gives_time_;  // to shards that close
  std::int64_t now_ns_ = 3'600'000'000'000;
  MovesRun run_;
  MemoryTopics topics_;
  engine::MemoryJournal journal_;
  std::optional<MachineStates> store_;  // with it, the state is larger than memory
  ResumeWatch::Shared resumes_{[this](const std::string& what) { breach(what); }};
  std::vector<std::unique_ptr<MemorySender>> senders_;  // by lane
  engine::ActiveLimits limits_;
  std::optional<engine::LaneGroup> group_;
  std::vector<std::shared_ptr<const engine::OpenType>> types_;
  std::vector<engine::SourcePlan> sources_;  // by type
  std::map<ShardKey, bool> away_;            // shards that close: whether they have closed
  std::map<std::string, Entity> entities_;   // by TYPE/ID
  std::map<std::string, std::string> answers_;
  bool has_closed_ = false;                            // a shard has, in the round at hand
  std::map<ShardKey, std::function<void()>> remains_;  // that a planted bug leaves when the shard has closed
  std::uint64_t next_number_ = 1;
  std::uint64_t waiting_ = 0;  // asks
};

// Runs one world to its end, without log lines.
MovesRun run_moves(std::uint64_t seed, MoveBug bug);

}  // namespace shoal::sim::moves
