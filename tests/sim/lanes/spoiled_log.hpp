#pragma once
// SpoiledLog: a host's file log as its lane sees it, with what a planted bug makes of it; and what tells the
// lane of a host that was killed that it has nothing any more, so that its objects can be taken down.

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

#include "journal/file/file_lane_log.hpp"
#include "journal/fragments.hpp"
#include "journal/record_codec.hpp"
#include "journal/record_sums.hpp"
#include "journal/state_store.hpp"
#include "tests/sim/lanes/lane_bugs.hpp"
#include "tests/sim/lanes/memory_topics.hpp"

namespace shoal::sim {

// The first record of each shard that was appended by somebody who had no chance to count it.
using VoidRecords = std::map<journal::LogShard, std::string>;

// What the logs of a world share about reading ahead.
struct ReadAheadRecords {
  // For each sequence, the first record that was appended with it, if that only changes state.
  std::map<std::pair<journal::LogShard, std::uint64_t>, std::string> appended;
  std::uint64_t continued = 0;  // recoveries that have continued a read-ahead
};

// What they share about records in fragments.
struct FragmentedRecords {
  // Each turn without its effects, by the sequence of its first fragment.
  std::map<std::pair<journal::LogShard, std::uint64_t>, std::string> halves;
  std::uint64_t torn = 0;  // recoveries whose log has ended inside a record
};

class SpoiledLog final : public journal::LaneLog, private journal::LogListener, private journal::LogFollower {
 public:
  struct Options {
    LaneBug bug = LaneBug::none;
    VoidRecords* void_records = nullptr;
    ReadAheadRecords* ahead = nullptr;
    FragmentedRecords* fragmented = nullptr;  // null unless the run tears records
    MemoryTopics* topics = nullptr;
    journal::StateStore* states = nullptr;          // of the host's data directory, where it has any
    std::function<void()> at_call;                  // after each append and each commit
    std::function<void()> stand_still;              // now and then, for longer than a lease
    std::function<void(const std::string&)> trace;  // empty: nobody looks
  };
  SpoiledLog(std::unique_ptr<journal::FileLaneLog> log, Options options)
      : log_(std::move(log)), options_(std::move(options)) {}

  journal::FileLaneLog& file() { return *log_; }
  // From now on nothing of it is written, and the lane is told that it has lost every shard.
  void die();

  void claim(journal::ClaimRequest request) override;
  void read(journal::LogShard shard, journal::ReadFrom from) override;
  void give_back(const journal::ReadChunk& chunk) override;
  journal::Sequence append(journal::LogShard shard, const journal::RecordBody& body) override;
  void submit() override;
  bool has_capacity() const override { return log_->has_capacity(); }
  std::size_t record_bytes_max() const override { return log_->record_bytes_max(); }
  std::string bookmark(journal::LogShard shard) const override { return log_->bookmark(shard); }
  std::uint64_t retained_bytes(journal::LogShard shard) const override { return log_->retained_bytes(shard); }
  journal::LogFollower* follower() override { return this; }
  void close(journal::LogShard shard) override { log_->close(shard); }
  bool poll(journal::LogListener& listener) override;

 private:
  struct Own {
    journal::Epoch epoch;
    journal::Sequence last;                      // that was appended
    std::map<std::uint64_t, std::string> turns;  // appended, and not counted yet
    bool is_recovering = true;
    journal::RecordKind last_kind{};
    journal::RecordJoiner appended{};
    journal::RecordJoiner read{};
    std::map<std::uint64_t, std::uint64_t> last_fragments{};  // by the sequence of the first
    std::uint64_t torn_from = 0;  // the first fragment of the record that is being read, or 0
  };

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void committed(const journal::Committed& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(journal::LogShard shard) override;
  void disk_full(const std::string& message) override { listener_->disk_full(message); }
  void disk_has_space() override { listener_->disk_has_space(); }

  void follow(const std::string& type, ShardId shard, journal::ReadFrom from) override;
  void unfollow(journal::LogShard shard) override { log_->follower()->unfollow(shard); }
  void hand_over(journal::LogShard shard) override {
    handed_over_.insert(shard);
    log_->follower()->hand_over(shard);
  }
  void refresh(std::int64_t now_ns) override { log_->follower()->refresh(now_ns); }
  std::optional<journal::Followed> take() override;
  void add_appended(journal::Followed& followed, std::uint64_t sequence, journal::Epoch before) const;

  void trace(const std::string& what) const;
  void note_appended(Own& own, const journal::Record& record);
  void note_read(Own& own, std::string_view records);
  void spoil_counting(journal::LogShard shard, const journal::RecordBody& body);
  void spoil_telling(journal::LogShard shard, const journal::Effects* effects);
  bool spoils_records() const;
  std::string spoiled(std::string_view bytes);
  void spoil(journal::Effects& effects);
  void spoil(journal::SourcePosition& position) const;
  void keep_void(journal::LogShard shard, Own& own);
  void report_all_lost();

  std::unique_ptr<journal::FileLaneLog> log_;
  Options options_;
  journal::LogListener* listener_ = nullptr;
  std::map<journal::LogShard, Own> own_;
  std::map<journal::LogShard, journal::Sequence> early_;  // taken for what counts
  std::map<journal::LogShard, journal::Sequence> told_;   // the last record that tells, and is not committed
  std::map<journal::LogShard, std::uint64_t> followed_;   // the last record that has been read ahead
  std::set<journal::LogShard> handed_over_;
  std::map<std::uint32_t, std::string> spoiled_chunks_;
  journal::RecordDecoder decoder_;
  std::vector<journal::SourcePosition> positions_;
  std::vector<journal::Emit> emits_;
  std::vector<journal::OpenAsk> asks_;
  std::vector<journal::Reminder> reminders_;
  std::vector<journal::SourceProgress> progress_;
  std::uint32_t lease_ms_ = 0;  // the host's own
  bool is_dead_ = false;
};

}  // namespace shoal::sim
