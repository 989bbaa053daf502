#pragma once
// TransactionalEmits is a shard's side of exactly-once output (see host/transactions/README.md). It passes
// the emits of committed log records to the host's transactional producer, keeps them until consumers
// can read them, and maintains the log's `producer` record, which tells the next owner whom to fence.
//
// An instance is owned by the shard's journal and used only on the shard's lane. For a type with
// at-least-once output, it only carries an existing `producer` record over into checkpoints.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/counters/counters.hpp"
#include "host/engine/messages/transaction_port.hpp"
#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_log/pending_emits.hpp"
#include "host/engine/shard_tables/checkpoint_writer.hpp"

namespace shoal::engine {

inline constexpr cluster::Version output_floors_version = 4;  // adds them to `producer` records

class TransactionalEmits {
 public:
  // What the shards of a lane share. It must outlive them.
  struct Shared {
    TransactionPort* port;
    LaneIndex lane;
    const SinkNames* outputs;
    LaneCounters* counters;
    // The uncommitted bytes of all shards that are not stalled. They cause back-pressure on the whole lane.
    std::size_t backlog_bytes = 0;
  };

  // `shared` is null unless the type has exactly-once output.
  TransactionalEmits(LogAppender& log, PendingEmits& pending, Shared* shared)
      : log_(log), pending_(pending), shared_(shared) {}

  bool is_on() const { return shared_ != nullptr; }

  // --- The log
  void claimed(const journal::Claimed& outcome) { journal_ = outcome.journal; }
  void replay(const journal::Producer& record);
  // Requires: the pending emits have recovered.
  void recovered();
  // Opens the shard's emit stream. Requires: `is_on()`, and the shard has recovered.
  void open(std::string type, std::uint32_t shard_count, std::uint64_t ownership);
  // Closes the stream, and forgets everything.
  void clear();
  // Appends a `producer` record. Requires: nothing is staged for the next log record.
  void log_producer(std::string transactional_id, std::string floors);
  // Repeats the `producer` record, and reports its commit. Requires: the same as `log_producer`.
  void prove_ownership();
  void log_committed(journal::Sequence through) {
    if (awaited_ != journal::Sequence{} && through >= awaited_) [[unlikely]]
      confirm_producer();
    if (proof_ != journal::Sequence{} && through >= proof_) [[unlikely]]
      confirm_ownership();
    if (replaced_ != journal::Sequence{} && through >= replaced_) [[unlikely]]
      resubmit();
  }
  // Repeats the `producer` record. Deliveries writes the uncommitted emits.
  void begin_checkpoint(const CheckpointWriter& writer) const;
  static bool write_checkpoint(const CheckpointWriter&) { return true; }

  // --- Emits
  // Adds an emit of a committed log record to the next batch. Requires: the stream is open.
  void stage(const OutboxRecord& emit);
  // Passes the staged emits on. Requires: they are all emits of their log records.
  void submit() {
    if (staged_) submit_staged();
  }
  // Called when the shard is about to close.
  void expedite();
  // Whether the emits can be expected to commit soon, so that a closing shard should wait for them.
  bool is_committing() const { return is_on() && stall_.empty(); }
  // Acknowledges the emits of the log records up to `mark`.
  void committed(journal::Sequence mark);
  void refused(OutputIndex output, FaultyEmit faulty);

  // --- Skipping (see ../skipping.md)
  // Whether the emits are stalled because Kafka refuses one of them.
  bool is_refused() const { return !stall_.empty() && refusals_ > 0; }
  // The number of uncommitted emits in the log records up to `through`.
  std::size_t count_through(journal::Sequence through) const;
  // Returns the dead letter for an emit, which it must have logged, or nullopt to stop.
  using MakeLetter = std::function<std::optional<RetainedEmit>(const RetainedEmit& emit)>;
  // Replaces those of these emits that Kafka is known to refuse. The producer gets the letters once they are
  // committed to the log.
  void replace_faulty(journal::Sequence through, const MakeLetter& make_letter);

  // --- Stalls
  void set_stall(std::string reason);
  // Why the shard's emits wait for an operator or for Kafka's recovery; empty if they do not.
  const std::string& stall() const { return stall_; }
  std::size_t stalled_bytes() const { return stall_.empty() ? 0 : bytes_; }
  // Whether a checkpoint should copy the uncommitted emits instead of waiting for them. `newest` is the last
  // log record with emits before the checkpoint.
  bool is_stalled_with(journal::Sequence newest) const { return !stall_.empty() && submitted_ >= newest; }
  // Copies the uncommitted emits of the log records before `end`.
  std::map<journal::EmitId, RetainedEmit> copy_before(journal::Sequence end) const;

 private:
  journal::Producer producer_record() const { return {producer_, mark_max_, mark_min_, place_}; }
  std::string_view journal_name() const;
  void confirm_producer();
  void confirm_ownership();
  void submit_staged();
  void resubmit();
  std::string_view sink_of(OutboxRecord emit) const;
  RetainedEmit copy_of(OutboxRecord emit) const;
  void add_to(EmitBatch& batch, const OutboxRecord& emit, journal::Sequence sequence) const;
  void add_letter(EmitBatch& batch, RetainedEmit letter, std::uint64_t tag) const;
  void set_bytes(std::size_t bytes);
  void settle(const OutboxRecord& emit, std::atomic<std::uint64_t> OutputCounters::*outcome) const;

  LogAppender& log_;
  PendingEmits& pending_;
  Shared* shared_;
  journal::JournalId journal_{};
  std::optional<EmitStreamId> stream_;  // set while the stream is open
  bool is_expedited_ = false;

  // The log's last `producer` record.
  std::string producer_;
  journal::Sequence mark_max_{};
  journal::Sequence mark_min_{};  // follows each commit, without being logged
  std::string place_;             // the journal's name; then a slash and the floors, if there are any
  journal::Sequence awaited_{};   // that record's sequence number, until it is committed
  journal::Sequence proof_{};     // the same for the record of `prove_ownership`

  std::shared_ptr<EmitBatch> staged_;
  journal::Sequence staged_through_{};
  journal::Sequence submitted_{};
  std::vector<std::shared_ptr<const EmitBatch>> batches_;  // submitted, and not fully committed
  std::size_t first_uncommitted_ = 0;                      // in the first batch
  std::size_t bytes_ = 0;                                  // of `batches_`
  std::string stall_;
  FaultyEmit faulty_;             // from the last refusal
  std::uint32_t refusals_ = 0;    // consecutive ones with that result
  journal::Sequence replaced_{};  // the log record of the last replacement, until it is committed
};

}  // namespace shoal::engine
