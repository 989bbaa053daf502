#pragma once
// LogWorld::Process: one process of the world, and what it does with its log.

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "journal/file/followed_logs.hpp"
#include "tests/sim/journal/log_reader.hpp"
#include "tests/sim/journal/log_world.hpp"

namespace shoal::sim {

class LogWorld::Process {
 public:
  Process(LogWorld& world, std::uint32_t number, std::vector<Step> script);

  // Opens the log, before anything else runs or as its first steps. [its fiber, or nobody's]
  bool open();
  // All that it does, until it ends or is killed.
  void run();
  // Claims and reads every shard; what cannot be had is a breach.
  void recover();

  std::uint32_t number() const { return number_; }
  Fiber& fiber() { return fiber_; }
  bool is_alive() const { return !fiber_.has_ended(); }
  // Frees the log: what a process holds goes with it.
  void end() {
    followed_.reset();
    owner_.reset();
  }

 private:
  struct Shard {
    bool is_owned = false;
    std::uint64_t epoch = 0;
    std::vector<std::uint64_t> begun;  // a checkpoint, not yet ended
    bool is_closing = false;
    std::optional<LightMark> light{};  // appended, and not committed yet
    std::uint64_t committed = 0;
    std::uint64_t committed_before = 0;  // before the shard's last commit
  };
  struct Ahead {
    LogReader reader;
    std::optional<journal::ReadCursor> cursor{};
  };

  // False: the process ends.
  bool step(Step step, std::uint32_t shard);
  bool claim(std::uint32_t shard, Step how);
  Ahead draw_start(std::uint32_t shard);
  void watch_reads(const Ahead& start);
  void append_light(std::uint32_t shard);
  bool refused(std::uint32_t shard, const journal::ClaimRefused& refused);
  bool read(std::uint32_t shard, const Ahead& ahead);
  bool read_again(std::uint32_t shard);
  void read_ahead(std::uint32_t shard);
  void take(const journal::FileFollowed& result);
  bool read_failed(std::uint32_t shard, const Error& why);
  void append(std::uint32_t shard);
  bool append_twice(std::uint32_t shard);
  bool commit();
  // What was set aside.
  bool commit_aside();
  bool settle(const journal::CommitOutcome& outcome);
  bool settle_blind(const journal::CommitOutcome& outcome);
  void lost(std::uint32_t shard);
  Step draw(std::uint32_t shard);
  bool is_overtaken(std::uint32_t shard) const;
  LogOracle& oracle(std::uint32_t shard) { return world_.oracles_[shard]; }
  // With a script its own, whatever others have drawn.
  std::uint64_t draw_id() { return script_.empty() ? world_.ids_() : ids_(); }

  LogWorld& world_;
  std::uint32_t number_;
  std::vector<Step> script_;
  std::mt19937_64 ids_;
  std::unique_ptr<LogDisk> disk_;
  std::unique_ptr<Owner> owner_;
  std::unique_ptr<journal::FollowedLogs> followed_;
  std::map<std::uint32_t, Ahead> ahead_;
  std::map<std::uint32_t, Shard> shards_;
  bool ends_checkpoint_ = false;  // the open batch does
  std::uint64_t texts_ = 0;
  Fiber fiber_;
};

}  // namespace shoal::sim
