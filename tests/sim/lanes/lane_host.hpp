#pragma once
// LaneHost: one host of the world: a production lane and the log side of a production FileLaneLog, each a
// fiber. The lane may be stopped at every look at its clock and every call of its log, the log side at every
// call of the disk, where the other one, other hosts and the world go on for as long as they like.
//
//   opens its log ─► runs ─► drains ─► ended          at any time: kill
//
// A host that is killed runs on until the end of its lane's round, with a clock that races and a log that has
// lost everything; nothing of it reaches the world.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/lane.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "tests/sim/journal/fiber.hpp"
#include "tests/sim/journal/memory_disk.hpp"
#include "tests/sim/lanes/lane_world.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/sim/lanes/memory_transaction_client.hpp"
#include "tests/sim/lanes/spoiled_log.hpp"

namespace shoal::sim {

class LaneWorld::Host {
 public:
  Host(LaneWorld& world, std::uint32_t number, std::size_t directory);
  // Requires: it has ended, or was killed.
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  std::uint32_t number() const { return number_; }
  // Which data directory it has.
  std::size_t directory() const { return directory_; }
  bool has_ended() const { return has_log_ended_ && (lane_ == nullptr || has_lane_ended_); }
  bool has_lane() const { return lane_ != nullptr && !has_lane_ended_; }
  bool has_log() const { return !has_log_ended_; }
  bool is_draining() const { return is_draining_; }
  bool is_dead() const { return is_dead_; }

  // Until it stops next. Requires: has_lane(); has_log(), and neither is paused.
  void run_lane() { lane_fiber_.resume(); }
  void run_log() { log_fiber_.resume(); }
  bool is_lane_paused() const { return lane_paused_until_ns_ > world_.now_ns_; }
  bool is_log_paused() const { return log_paused_until_ns_ > world_.now_ns_; }
  enum class Pause : std::uint8_t { lane, log, both, clock_too };
  void pause(Pause what, std::int64_t until_ns);
  // Calls of the disk are the log side's.
  void stop_log() { log_fiber_.stop(); }

  // Makes the host read ahead instead of opening its shards. Requires: it has not run yet.
  void stand_by() { is_standby_ = true; }
  // Requires: it stands by, and has its lane.
  void take_shards();
  void drain();
  void kill();
  // Closes a shard of its lane; opens it again where it is closed. Nothing while the shard closes.
  void close_or_open(std::uint32_t type, std::uint32_t shard);
  bool has_shard_away(std::uint32_t type, std::uint32_t shard) const;
  bool has_no_shard() const;

  // Gives the lane the world's rollouts.
  void roll_out();
  engine::RolloutProgress progress_of(std::uint32_t type) const { return rollouts_[type]->progress(); }

  bool ask(std::uint32_t type, const std::string& id, const std::string& commands, engine::OnReply on_reply);
  void erase(std::uint32_t type, const std::string& id, engine::OnErased done);
  // Runs the task on the lane, unless the host is killed first.
  void run_on_lane(engine::Task task) { lane_->put(std::move(task)); }
  bool put(engine::Message& message, std::int64_t timeout_ms);
  MemorySender& sender() { return sender_; }
  // Requires: the run has exactly-once output.
  void run_transactions();
  // Whether any shard has emits that are not committed in Kafka.
  bool awaits_transaction() const;
  // Between entities, that nobody had acknowledged at the lane's last tick.
  bool has_tells() const { return lane_->counters().waiting.tells > 0; }
  // Of any shard, by its unacknowledged tells.
  bool is_blocked() const;
  bool has_closing_letters() const {
    constexpr auto no_shard = static_cast<std::size_t>(engine::DeadLetterReason::no_shard);
    return lane_ != nullptr && lane_->counters().message_dead_letters_by_reason[no_shard] > 0;
  }
  bool has_asks() const { return lane_->counters().waiting.asks > 0; }
  // That the sink has refused, likewise.
  bool has_refused() const;
  // Of any shard.
  bool in_checkpoint() const;

 private:
  void watch_bounds();
  bool is_any_journal(const std::function<bool(const engine::ShardJournal&)>& is_so) const;
  static std::int64_t read_steady(void* context);
  static std::int64_t read_wall(void* context);
  static std::int64_t read_boot(void* context);
  static void wait(void* context, std::chrono::milliseconds timeout);

  std::int64_t steady_ns() const;
  enum class Witness : std::uint8_t { boot_clock, wall_clock };
  std::int64_t suspended_ns_seen_by(Witness clock) const;
  void maybe_stop_lane();
  void maybe_stand_still();
  void run_lane_fiber();
  void run_log_fiber();
  bool open_log();
  void make_lane();
  std::unique_ptr<kafka::PartitionReader> make_reader(engine::TypeNumber type);
  void open_types();
  void open_source(std::uint32_t type);
  void roll_out(std::uint32_t type);

  LaneWorld& world_;
  std::uint32_t number_;
  std::size_t directory_;
  std::int64_t started_ns_;
  std::int64_t slower_;  // by so many parts in 64
  std::int64_t stood_still_ns_ = 0;
  std::int64_t racing_ns_ = 0;
  std::int64_t lane_paused_until_ns_ = 0;
  std::int64_t log_paused_until_ns_ = 0;
  bool is_dead_ = false;
  bool is_draining_ = false;
  bool is_standby_ = false;
  bool has_lane_ended_ = false;
  bool has_log_ended_ = false;
  bool is_in_lane_ = false;
  // By type and shard: a number for the current stall of its outputs.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t> stalls_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::optional<engine::ClosedShard>>
      away_;  // that close, or have
  std::unique_ptr<journal::Storage> disk_;
  MemorySender sender_;
  std::optional<MemoryTransactionClient> transactions_;
  std::unique_ptr<SpoiledLog> opened_;
  SpoiledLog* log_ = nullptr;                                   // the lane's
  std::shared_ptr<engine::RowBudget> row_budget_;               // null for no limit
  std::vector<std::shared_ptr<engine::TypeRollout>> rollouts_;  // by type
  std::unique_ptr<engine::Lane> lane_;
  Fiber lane_fiber_;
  Fiber log_fiber_;
};

}  // namespace shoal::sim
