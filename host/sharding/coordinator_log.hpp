#pragma once
// CoordinatorLog: carries out the `LogCommand`s of sharding on the one shard of the journal's type
// `_coordinator`. It claims without a decision and without a lease: a coordinator says nothing before it
// counts.
//
//   idle ──claim──► claiming ─► reading ─► owned ──release──► closing ─► idle
//                       └──────────┴─────────┴── refused, failed ─► idle; the attempt is told `lost`
//
// A claim waits until the ownership before it has ended. An attempt that was released gets no answer.
//
// It has no thread. One thread at a time calls it, and calls `poll` whenever the log's wake function has
// been called. Bounds: one order under way; the records from the last checkpoint on, while they are read.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/outputs.hpp"
#include "cluster/sharding/sharding.hpp"
#include "journal/lane_log.hpp"
#include "journal/record_codec.hpp"

namespace shoal::host_sharding {

// No module's type can have this name.
inline constexpr const char* coordinator_type = "_coordinator";

class CoordinatorLog final : private journal::LogListener {
 public:
  struct Answer {
    enum class Kind : std::uint8_t { claimed, committed, lost };

    Kind kind = Kind::lost;
    std::uint64_t epoch = 0;             // claimed
    std::vector<std::string> records{};  // claimed
    std::string why{};                   // lost
  };

  // Nobody else uses `log`.
  explicit CoordinatorLog(std::unique_ptr<journal::LaneLog> log) : log_(std::move(log)) {}

  void carry_out(const sharding::LogCommand& order);
  // Gives `sharding` the answer that has come. True: there was one, and `Sharding::step` is due.
  bool poll(sharding::Sharding& sharding);
  // The same, for whoever gives the orders without a `Sharding`. It is for the attempt that claimed last.
  std::optional<Answer> poll();

 private:
  enum class State : std::uint8_t { idle, claiming, reading, owned, closing };

  void go_on();
  void write(const sharding::LogCommand& order);
  void take(const journal::RecordBody& body);
  void take_piece(const journal::StoredState& piece, std::vector<std::string>& records);
  void lose(const std::string& why);
  bool is_wanted() const { return wanted_ == served_; }

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void committed(const journal::Committed& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(journal::LogShard shard) override;
  // The order waits meanwhile. The coordinator falls silent, so that another member tries.
  void disk_full(const std::string&) override {}
  void disk_has_space() override {}

  std::unique_ptr<journal::LaneLog> log_;
  State state_ = State::idle;
  std::optional<sharding::Attempt> wanted_;   // claimed, and neither released nor lost
  sharding::Attempt served_;                  // whose ownership `state_` is of
  std::optional<journal::Sequence> awaited_;  // the last record of the order under way
  std::optional<Answer> answer_;

  // While the log is read.
  journal::RecordDecoder decoder_;
  Answer read_;
  std::vector<std::string> checkpoint_;  // whose end has not come yet
  std::string pieces_;
};

}  // namespace shoal::host_sharding
