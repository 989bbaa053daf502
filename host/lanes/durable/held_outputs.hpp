#pragma once
// HeldOutputs: holds back the outputs of durable shards' turns, and the source records that caused them,
// until the turns' changes are committed.
//
// Owned and used by one lane. It uses no clock and no I/O. Turns send into the open batch, which `seal`
// closes. Sealed batches are released in order, each once all of its parts are ready. A part is the output of
// consecutive turns of one shard.

#include <cstdint>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "host/lanes/ledgers/offset_ledger.hpp"
#include "host/lanes/messages/outputs.hpp"

namespace shoal::lanes {

class ShardJournal;

// The stages of a durable batch, in their order. DurableBatches takes each batch through them.
enum class BatchStage : std::uint8_t {
  run,        // its turns are running, and their outputs are held
  appended,   // the turns' changes have been appended to their shards' logs
  submitted,  // these records have been submitted to the lane's log as one group commit
  committed,  // they are durable, and shards that changed nothing hold their lease
  released,   // outputs and messages have been sent, and the source records are finished
};
constexpr BatchStage next_stage(BatchStage stage) {
  return static_cast<BatchStage>(static_cast<std::uint8_t>(stage) + 1);
}

class HeldOutputs {
 public:
  struct Part {
    ShardJournal* journal;
    std::uint64_t ownership;  // LogOwnership::number at the time of the turns
    std::uint64_t needs = 0;  // the sequence that must be committed; set when the batch ends
    bool appended = false;    // it appended in this batch, so its commit proves ownership
    Outputs::Mark begin;
    std::uint32_t tells = 0;               // the plain tells that these turns handled
    std::vector<ReplyAddress> deferred{};  // the askers whose reply tokens these turns have taken

    // Whether the shard has lost its log since.
    bool is_lost() const;
  };
  // Consecutive records of one origin. Each has one outstanding output in its ledger until the release.
  struct Records {
    std::uint64_t origin;
    Ticket first;
    std::uint64_t count;
  };
  struct Batch {
    BatchStage stage = BatchStage::run;
    Outputs outputs;
    std::vector<Part> parts;
    std::vector<Records> records;
    std::size_t bytes = 0;          // of the outputs, when it was sealed
    std::int64_t committed_ns = 0;  // steady clock

    bool empty() const { return parts.empty() && records.empty() && outputs.empty(); }
    // Discards the parts and outputs of shards that lost their logs before the commit, and calls `reply_lost`
    // for each asker that waits for them. Returns the number of plain tells that they had handled or sent.
    std::uint64_t drop_lost(const std::function<void(const ReplyAddress&)>& reply_lost);
  };

  Batch& open() { return open_; }
  const Batch& open() const { return open_; }
  // Called after a turn that has sent or changed something. The outputs from `begin` on belong to this shard,
  // until the next part.
  void add_part(ShardJournal& journal, std::uint64_t ownership, const Outputs::Mark& begin) {
    if (!open_.parts.empty()) {
      const Part& last = open_.parts.back();
      if (last.journal == &journal && last.ownership == ownership) return;
    }
    open_.parts.push_back({&journal, ownership, 0, false, begin});
  }
  void add_record(std::uint64_t origin, Ticket ticket) {
    if (!open_.records.empty()) {
      Records& last = open_.records.back();
      if (last.origin == origin && last.first.value + last.count == ticket.value) {
        ++last.count;
        return;
      }
    }
    open_.records.push_back({origin, ticket, 1});
  }

  void seal();
  // Returns the oldest sealed batch, or null.
  Batch* front() { return sealed_.empty() ? nullptr : &sealed_.front(); }
  // Removes that batch, and recycles its memory. Requires: its outputs have been taken.
  void pop();

  // Whether any batch has a part of that shard.
  bool has_part_of(const ShardJournal& journal) const;
  bool empty() const { return open_.empty() && sealed_.empty(); }
  // The size of all batches.
  std::size_t bytes() const { return sealed_bytes_ + open_.outputs.bytes(); }
  std::size_t batches() const { return sealed_.size(); }
  // Batches are numbered from 1. These return the newest non-empty batch and the newest released one.
  std::uint64_t newest_number() const { return left_number_ + sealed_.size() + (open_.empty() ? 0 : 1); }
  std::uint64_t left_number() const { return left_number_; }
  // The ask capacity that is reserved by held asks.
  std::size_t claimed_asks() const;

 private:
  Batch open_;
  std::deque<Batch> sealed_;
  std::vector<Batch> spare_;
  std::size_t sealed_bytes_ = 0;
  std::uint64_t left_number_ = 0;
};

}  // namespace shoal::lanes
