#pragma once
// HeldOutputs: what the turns of durable shards want to send, and the records those turns were of, until what
// the turns changed counts.
//
// Owned and used by one lane; no clock, no I/O. Turns send into the open batch. `seal` closes it; sealed
// batches leave in order, the oldest first, when each of its parts may. A part is what turns of one shard,
// one after another, have sent.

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
  run,        // its turns run, and what they send is held
  appended,   // the logs of its shards have records of all that the turns changed
  submitted,  // the lane's log has been given these as one group commit
  committed,  // they are in the log for good, and shards that changed nothing have their lease
  released,   // outputs and messages have left, and the records of sources have finished
};
constexpr BatchStage next_stage(BatchStage stage) {
  return static_cast<BatchStage>(static_cast<std::uint8_t>(stage) + 1);
}

class HeldOutputs {
 public:
  struct Part {
    ShardJournal* journal;
    std::uint64_t ownership;  // of the shard's log, as it was
    std::uint64_t needs = 0;  // the sequence that must count: known when the batch has ended
    bool appended = false;    // in this batch: then that it counts is proof enough
    Outputs::Mark begin;
    std::uint32_t tells = 0;               // the plain ones whose turns these are
    std::vector<ReplyAddress> deferred{};  // the askers whose reply tokens these turns have taken

    // The shard has lost its log since.
    bool is_lost() const;
  };
  // Records of one origin whose turns ran one after another: each holds one place in its ledger.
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
    // Throws away what shards have sent that lost their logs before it counted, and their parts. Who waits
    // for a reply of theirs is given to `reply_lost`. Gives how many plain tells they had run or sent.
    std::uint64_t drop_lost(const std::function<void(const ReplyAddress&)>& reply_lost);
  };

  Batch& open() { return open_; }
  const Batch& open() const { return open_; }
  // A turn of the shard has ended that has sent or changed something: all from `begin` on is the shard's,
  // until another one's turn.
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
  // The oldest sealed batch; null where there is none.
  Batch* front() { return sealed_.empty() ? nullptr : &sealed_.front(); }
  // Takes it out; its memory is used again. Requires: its outputs have been taken.
  void pop();

  // Something that turns of the shard have sent or changed is here.
  bool has_part_of(const ShardJournal& journal) const;
  bool empty() const { return open_.empty() && sealed_.empty(); }
  // Of all batches.
  std::size_t bytes() const { return sealed_bytes_ + open_.outputs.bytes(); }
  std::size_t batches() const { return sealed_.size(); }
  // Batches are numbered from 1. The newest that has something, and the newest that has left.
  std::uint64_t newest_number() const { return left_number_ + sealed_.size() + (open_.empty() ? 0 : 1); }
  std::uint64_t left_number() const { return left_number_; }
  // Asks that wait here: nobody else may take their room.
  std::size_t claimed_asks() const;

 private:
  Batch open_;
  std::deque<Batch> sealed_;
  std::vector<Batch> spare_;
  std::size_t sealed_bytes_ = 0;
  std::uint64_t left_number_ = 0;
};

}  // namespace shoal::lanes
