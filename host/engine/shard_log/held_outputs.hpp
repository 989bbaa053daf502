#pragma once
// HeldOutputs holds back the outputs of durable shards until the changes that caused them are committed to
// the shards' logs. The consumed Kafka records do not count as finished until then either.
//
// One lane owns and uses the object, which needs no clock and no I/O. Each turn (the handling of one message)
// adds its outputs to the open batch. A batch consists of parts, and a part is the output of consecutive
// turns of one shard. `seal` closes the batch, and moves each part to its shard's queue. A shard releases its
// parts in order, and does not wait for any other shard.

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "host/engine/messages/outputs.hpp"
#include "host/engine/shard_log/commit_schedule.hpp"
#include "host/engine/shard_tables/offset_ledger.hpp"

namespace shoal::engine {

class ShardJournal;

class HeldOutputs {
 public:
  // The outputs of a sealed batch, which live until the last part that needs them has left.
  struct Batch {
    Outputs outputs;
    std::uint64_t number = 0;
    std::size_t parts = 0;
  };
  struct Part {
    ShardJournal* journal;
    std::uint64_t ownership;  // LogOwnership::number at the time of the turns
    Outputs::Mark begin;
    bool has_turns = true;    // otherwise it only finishes Kafka records, and needs no commit of its own
    bool appended = false;    // its commit is submitted after its turns, and so proves the shard's ownership
    std::uint64_t needs = 0;  // the log sequence number that must be committed; set when the batch ends
    std::uint32_t tells = 0;  // how many plain (not retransmitted) tells these turns handled
    std::uint32_t runs = 0;   // how many Records belong to it
    std::vector<ReplyAddress> deferred{};  // the askers whose replies these turns have deferred
    Outputs::Mark end{};                   // set by `seal`
    Batch* batch = nullptr;                // set by `seal`, unless the part has neither outputs nor `tells`

    // Whether the shard has lost ownership of its log since these turns ran.
    bool is_lost() const;
    // These functions require that the part is sealed.
    bool has_records() const { return begin.records.records < end.records.records; }
    CommitWait wait() const;
    // For a lost part, calls `reply_lost` for each asker that waits for one of its replies. Returns the
    // number of plain tells that its turns had handled or sent.
    std::uint64_t drop(const std::function<void(const ReplyAddress&)>& reply_lost) const;
  };
  // Consecutive consumed Kafka records of one partition, which `origin` identifies. Their offsets must not be
  // committed before their part is released. Until then, the partition's OffsetLedger therefore treats each
  // record as having one unacknowledged output.
  struct Records {
    std::uint64_t origin;
    Ticket first;
    std::uint64_t count;
  };
  struct OpenBatch {
    Outputs outputs;
    std::vector<Part> parts;
    std::vector<Records> records;

    bool empty() const { return parts.empty() && outputs.empty(); }
  };
  // The sealed parts of one shard, oldest first. The shard's journal owns it.
  struct Queue {
    std::vector<Part> parts;
    std::vector<Records> records;
    bool is_listed = false;  // the shard is in `listed`
  };

  OpenBatch& open() { return open_; }
  const OpenBatch& open() const { return open_; }
  // Called after a turn that has sent or changed something. The outputs from `begin` up to the start of the
  // next part belong to the shard of `journal`.
  void add_part(ShardJournal& journal, std::uint64_t ownership, const Outputs::Mark& begin) {
    if (!ends_with(journal, ownership)) open_.parts.push_back({&journal, ownership, begin});
    open_.parts.back().has_turns = true;
  }
  // Makes a Kafka record of that shard wait for the shard's parts so far.
  void add_record(ShardJournal& journal, std::uint64_t ownership, std::uint64_t origin, Ticket ticket) {
    if (!ends_with(journal, ownership))
      open_.parts.push_back({&journal, ownership, open_.outputs.mark(), false});
    std::uint32_t& runs = open_.parts.back().runs;
    if (runs > 0) {
      Records& last = open_.records.back();
      if (last.origin == origin && last.first.value + last.count == ticket.value) {
        ++last.count;
        return;
      }
    }
    open_.records.push_back({origin, ticket, 1});
    ++runs;
  }

  // Calls `sealed` for each part. The outputs before the first part belong to no shard, and are copied to
  // `unheld`.
  void seal(Outputs& unheld, const std::function<void(const Part&)>& sealed);
  // The shards whose first part may be ready to leave. `list` adds a shard, if it has a part.
  std::vector<ShardJournal*>& listed() { return listed_; }
  void list(ShardJournal& journal);
  // Removes the queue's first parts, and recycles the memory of the batches that no part needs any more.
  void pop(Queue& queue, std::size_t count);

  // Whether the shard of `journal` has an open or a sealed part.
  bool has_part_of(const ShardJournal& journal) const;
  bool empty() const { return open_.empty() && parts_ == 0; }
  // The size of all outputs, and the numbers of sealed batches and parts.
  std::size_t bytes() const { return sealed_bytes_ + open_.outputs.bytes(); }
  std::size_t batches() const { return batches_.size(); }
  std::size_t parts() const { return parts_; }
  // Batches are numbered from 1. `newest_number` returns the number of the newest non-empty batch. Up to
  // `left_number`, all parts with outputs or `tells` have left.
  std::uint64_t newest_number() const { return sealed_number_ + (open_.empty() ? 0 : 1); }
  std::uint64_t left_number() const {
    return batches_.empty() ? sealed_number_ : batches_.begin()->first - 1;
  }
  std::uint64_t open_number() const { return sealed_number_ + 1; }
  // How much of the lane's limit on open asks is reserved by asks that are still held back.
  std::size_t claimed_asks() const { return open_.outputs.outgoing.claimed_asks() + sealed_asks_; }

 private:
  using Batches = std::map<std::uint64_t, Batch>;

  bool ends_with(const ShardJournal& journal, std::uint64_t ownership) const {
    return !open_.parts.empty() && open_.parts.back().journal == &journal &&
           open_.parts.back().ownership == ownership;
  }
  Batch& take_open_outputs();
  void recycle(Batch& batch);

  OpenBatch open_;
  Batches batches_;
  std::vector<Batches::node_type> spare_;
  std::vector<ShardJournal*> listed_;
  std::size_t parts_ = 0;
  std::size_t sealed_bytes_ = 0;
  std::size_t sealed_asks_ = 0;
  std::uint64_t sealed_number_ = 0;
};

}  // namespace shoal::engine
