#pragma once
// CrashRun keeps a lane's shards and their logs up to date with the host's list of crashes, and runs the
// turns that held or traced shards have deferred. ../crashes.md describes both. [lane]

#include <cstdint>
#include <map>
#include <string_view>

#include "host/engine/inputs/settler.hpp"

namespace shoal::engine {

// Called during a shard's recovery.
void replay_crashes(LaneContext& ctx, Shard& shard, const journal::Crashes& record);
// Draws the conclusions from how the log's previous owner has ended. Call it before the shard's first turn,
// and submit what it appends with `submit_appended`.
void open_crash_log(LaneContext& ctx, Shard& shard);

class CrashRun {
 public:
  CrashRun(LaneContext& ctx, Outflow& outflow, Settler& settler)
      : ctx_(ctx), outflow_(outflow), settler_(settler) {}

  // Applies any change in the list of crashes.
  void follow() {
    if (board_ != nullptr && board_->version() != version_) [[unlikely]]
      follow_changes();
  }
  // Returns false if no deferred turn has made progress.
  bool run() { return !deferring().empty() && run_deferred(); }
  void tick();

  // Whether a turn waits for something that does not wake the lane.
  bool needs_retry() const { return needs_retry_ && !deferring().empty(); }
  // Whether only held shards have deferred turns.
  bool is_drained() const;

 private:
  std::vector<Shard*>& deferring() const { return ctx_.shared_state.lists[ShardList::deferring]; }
  void follow_changes();
  void publish_parked(const LaneType& type) const;
  bool run_deferred();
  bool step(Shard& shard);
  bool step_traced(Shard& shard);
  bool may_run(Shard& shard, std::string_view id, TurnIdentity identity);
  bool try_run(Shard& shard, const EntityRef& ready);
  bool try_run(Shard& shard, const TimerQueue::Due& due);
  bool try_run(Shard& shard, NextReminder);
  void after_turn(Shard& shard);
  void append_note(Shard& shard);
  void defer_reminder(Shard& shard) const;
  void submit();

  LaneContext& ctx_;
  Outflow& outflow_;
  Settler& settler_;
  CrashBoard* const board_ = ctx_.options.crashes;  // may be null
  std::uint64_t version_ = 0;
  std::map<TypeNumber, std::uint32_t> attempts_;  // each type's `Generations::attempt` at the last tick
  bool has_appended_ = false;
  bool needs_retry_ = false;
};

}  // namespace shoal::engine
