#pragma once
// SpoiledPacing: a Kafka log that reports some commits when they are submitted, as a planted bug.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "journal/kafka/kafka_log.hpp"
#include "tests/sim/hosts/hosts_bugs.hpp"
#include "tests/sim/journal/kafka_memory.hpp"

namespace shoal::sim::hosts {

class SpoiledPacing final : public journal::LaneLog, private journal::ShardCommits {
 public:
  using LogShard = journal::LogShard;

  SpoiledPacing(std::unique_ptr<journal::LaneLog> log, MemoryClient& client, HostsBug bug)
      : log_(std::move(log)), client_(client), bug_(bug) {}

  void claim(journal::ClaimRequest request) override {
    places_[{journal::type_number(request.type), request.shard}] = client_.open(request.type, request.shard);
    log_->claim(std::move(request));
  }
  void read(LogShard shard, journal::ReadFrom from) override { log_->read(shard, std::move(from)); }
  void give_back(const journal::ReadChunk& chunk) override { log_->give_back(chunk); }
  journal::Sequence append(LogShard shard, const journal::RecordBody& body) override {
    return appended_[shard] = log_->append(shard, body);
  }
  void submit() override { log_->submit(); }
  journal::ShardCommits* shard_commits() override { return this; }
  bool has_capacity() const override { return log_->has_capacity(); }
  std::size_t record_bytes_max() const override { return log_->record_bytes_max(); }
  std::string bookmark(LogShard shard) const override { return log_->bookmark(shard); }
  std::uint64_t retained_bytes(LogShard) const override { return 0; }
  journal::LogFollower* follower() override { return log_->follower(); }
  void close(LogShard shard) override {
    if (unsubmitted_.erase(shard) > 0) client_.lose_next(places_.at(shard).value);
    log_->close(shard);
  }
  bool poll(journal::LogListener& listener) override {
    const auto early = std::exchange(early_, {});
    for (const auto& [shard, through] : early) listener.committed({shard, {}, through});
    return log_->poll(listener) || !early.empty();
  }

 private:
  bool try_submit(LogShard shard, journal::CommitPriority priority) override {
    const bool is_paced = priority == journal::CommitPriority::paced;
    if (is_paced && bug_ == HostsBug::paced_turns_left_behind) {
      unsubmitted_.insert(shard);
    } else {
      if (!log_->shard_commits()->try_submit(shard, priority)) return false;
      unsubmitted_.erase(shard);
      if (is_paced || bug_ != HostsBug::reply_before_commit) return true;
    }
    early_[shard] = appended_.at(shard);
    return true;
  }

  std::unique_ptr<journal::LaneLog> log_;
  MemoryClient& client_;
  HostsBug bug_;
  std::map<LogShard, journal::KafkaPlace> places_;
  std::map<LogShard, journal::Sequence> appended_;
  std::map<LogShard, journal::Sequence> early_;
  std::set<LogShard> unsubmitted_;
};

}  // namespace shoal::sim::hosts
