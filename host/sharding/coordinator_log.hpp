#pragma once
// CoordinatorLog stores the decisions of the cluster's shard coordinator in the journal. It executes
// sharding's `LogCommand`s on the single shard of the journal type `_coordinator`. To claim a log is to
// become its only writer, and each try to do so is called an attempt. Unlike an entity shard's log, this log
// is claimed without an assignment by a coordinator and without a read lease, because a coordinator announces
// only what it has committed.
//
//   idle ──claim──► claiming ─► reading ─► owned ──release──► closing ─► idle
//                       └──────────┴─────────┴── refused, failed ─► idle; the attempt's answer is `lost`
//
// A claim waits until the previous ownership has ended. A released attempt gets no answer.
//
// The class has no thread and is not thread-safe. The caller must call `poll` after each call of the log's
// wake function. Bounds: one command in flight and, during recovery, the log records since the last
// checkpoint.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/outputs.hpp"
#include "host/sharding/record_assembler.hpp"
#include "journal/log_observer.hpp"

namespace shoal::host_sharding {

// No entity type in a module can have this name.
inline constexpr const char* coordinator_type = "_coordinator";

class CoordinatorLog final : private journal::LogListener {
 public:
  struct Answer {
    enum class Kind : std::uint8_t { claimed, committed, lost };

    Kind kind = Kind::lost;
    std::uint64_t epoch = 0;             // set for Kind::claimed
    std::vector<std::string> records{};  // set for Kind::claimed
    std::string why{};                   // set for Kind::lost
  };

  // Requires: `log` has no other user.
  explicit CoordinatorLog(std::unique_ptr<journal::LaneLog> log,
                          std::unique_ptr<journal::LogObserver> observer = nullptr)
      : log_(std::move(log)), observer_(std::move(observer)) {}

  void carry_out(const sharding::LogCommand& command);
  // Starts reading the log without a claim. Requires: there is an observer, and no such read is in progress.
  void read() { observer_->read(); }
  // Passes the pending answers to a Sharding or a StandaloneClaim. Returns true if there were any; the caller
  // must then call its `step`.
  template <class Protocol>
  bool poll(Protocol& protocol, std::int64_t now_ms) {
    const auto observed = observer_ ? observer_->poll() : std::nullopt;
    if (observed) protocol.log_read(contents_of(*observed), now_ms);
    const sharding::Attempt attempt = wanted_.value_or(sharding::Attempt{});
    std::optional<Answer> answer = poll();
    if (!answer) return observed.has_value();
    if (answer->kind == Answer::Kind::claimed) protocol.log_claimed(attempt, answer->epoch, answer->records);
    if (answer->kind == Answer::Kind::committed) protocol.log_committed(attempt);
    if (answer->kind == Answer::Kind::lost) protocol.log_lost(attempt, std::move(answer->why));
    return true;
  }
  // Returns the pending answer of the latest attempt, for callers without a `Sharding`.
  std::optional<Answer> poll();
  // Converts the result of an observer's read.
  static Result<sharding::LogContents> contents_of(const Result<journal::ObservedLog>& observed);

 private:
  enum class State : std::uint8_t { idle, claiming, reading, owned, closing };

  void advance();
  void write(const sharding::LogCommand& command);
  void lose(const std::string& why);
  bool is_wanted() const { return wanted_ == served_; }

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void committed(const journal::Committed& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(journal::LogShard shard) override;
  // The command simply waits while the disk is full. The coordinator then stops responding, so another member
  // tries to take over.
  void disk_full(const std::string&) override {}
  void disk_has_space() override {}

  std::unique_ptr<journal::LaneLog> log_;
  std::unique_ptr<journal::LogObserver> observer_;
  std::optional<sharding::LogPosition> expected_;  // the condition of the latest claim
  State state_ = State::idle;
  std::optional<sharding::Attempt> wanted_;   // the latest attempt, until it is released or lost
  sharding::Attempt served_;                  // the attempt that `state_` refers to
  std::optional<journal::Sequence> awaited_;  // the last log record of the command in flight
  std::optional<Answer> answer_;

  // These members are used only while the log is being read.
  RecordAssembler assembler_;
  std::uint64_t epoch_ = 0;
};

}  // namespace shoal::host_sharding
