#pragma once
// ResumeWatch wraps the log of a lane that has a state store. It checks that a recovery or a reload reads no
// record before the light checkpoint in the store's mark, counts those that start there, and plants the bugs
// that involve both the log and the store.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "journal/lane_log.hpp"
#include "journal/log_follower.hpp"
#include "tests/sim/lanes/large_state.hpp"
#include "tests/sim/lanes/machine_states.hpp"

namespace shoal::sim {

class ResumeWatch final : public journal::LaneLog,
                          private journal::LogListener,
                          private journal::LogFollower {
 public:
  using LogShard = journal::LogShard;
  // What the lanes of a run share.
  struct Shared {
    std::function<void(const std::string&)> breach;
    LaneBug bug = LaneBug::none;
    StoreCoverage coverage{};
    std::map<LogShard, journal::Sequence> light_begins{};  // of the last one that was ended
  };

  // `store` and `shared` must outlive this object.
  ResumeWatch(std::unique_ptr<journal::LaneLog> log, MachineStates& store, Shared& shared)
      : log_(std::move(log)), store_(store), shared_(shared) {}

  void claim(journal::ClaimRequest request) override { log_->claim(std::move(request)); }
  void read(LogShard shard, journal::ReadFrom from) override;
  std::string bookmark(LogShard shard) const override { return log_->bookmark(shard); }
  void give_back(const journal::ReadChunk& chunk) override { log_->give_back(chunk); }
  void prioritize(LogShard shard) override { log_->prioritize(shard); }
  journal::Sequence append(LogShard shard, const journal::RecordBody& body) override;
  void submit() override { log_->submit(); }
  journal::ShardCommits* shard_commits() override { return log_->shard_commits(); }
  bool has_capacity() const override { return log_->has_capacity(); }
  std::size_t record_bytes_max() const override { return log_->record_bytes_max(); }
  std::uint64_t retained_bytes(LogShard shard) const override { return log_->retained_bytes(shard); }
  std::uint64_t scan_progress() const override { return log_->scan_progress(); }
  journal::LogFollower* follower() override { return log_->follower() == nullptr ? nullptr : this; }
  void close(LogShard shard) override { log_->close(shard); }
  bool poll(journal::LogListener& listener) override {
    listener_ = &listener;
    return log_->poll(*this);
  }

 private:
  struct Read {
    journal::Sequence marked;  // no record may precede this one
    bool is_recovery = false;
    bool has_begun = false;
  };
  struct Own {
    std::deque<Read> reads;
    bool has_read = false;
  };

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override { listener_->claim_refused(outcome); }
  void committed(const journal::Committed& outcome) override { listener_->committed(outcome); }
  void failed(const journal::Failed& outcome) override { listener_->failed(outcome); }
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(LogShard shard) override { listener_->shard_closed(shard); }
  void disk_full(const std::string& message) override { listener_->disk_full(message); }
  void disk_has_space() override { listener_->disk_has_space(); }

  void follow(const std::string& type, ShardId shard, journal::ReadFrom from) override;
  void unfollow(LogShard shard) override { log_->follower()->unfollow(shard); }
  void hand_over(LogShard shard) override;
  void refresh(std::int64_t now_ns) override { log_->follower()->refresh(now_ns); }
  std::optional<journal::Followed> take() override;

  journal::RecordBody spoiled(LogShard shard, journal::RecordBody body);
  void store_uncommitted(LogShard shard, const journal::Effects& effects);

  std::unique_ptr<journal::LaneLog> log_;
  MachineStates& store_;
  Shared& shared_;
  journal::LogListener* listener_ = nullptr;
  std::map<LogShard, Own> own_;
  std::set<LogShard> handed_over_;                  // the next read continues a read-ahead
  std::map<LogShard, journal::Sequence> followed_;  // the wanted start, until the first record comes
  std::vector<journal::Reminder> spoiled_rows_;
};

}  // namespace shoal::sim
