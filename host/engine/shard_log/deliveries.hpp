#pragma once
// Deliveries is the LoggedTable of a shard's traffic: the positions of its input, and the emits, tells and
// asks that are still outstanding. The four refer to each other, so a checkpoint writes them together in its
// last step, once Kafka has acknowledged the records that were emitted before the checkpoint began.
//
// An instance is owned by the ShardTables, as are its parts. [lane]

#include "host/engine/shard_log/open_asks.hpp"
#include "host/engine/shard_log/positions.hpp"
#include "host/engine/shard_log/shard_tells.hpp"
#include "host/engine/shard_log/transactional_emits.hpp"

namespace shoal::engine {

class Deliveries {
 public:
  struct Needs {
    LogAppender& log;
    Positions& positions;
    PendingEmits& emits;
    const TransactionalEmits& transactions;
    ShardTells& tells;
    OpenAsks& asks;
  };

  explicit Deliveries(const Needs& needs) : needs_(needs) {}

  void begin_checkpoint(const CheckpointWriter&) { newest_emits_ = needs_.emits.newest(); }
  bool write_checkpoint(const CheckpointWriter& writer) const;
  void clear() const;

  // Appends the shard's unanswered asks with their remaining timeouts.
  void append_asks() const;
  // Logs other content for a pending emit, at any time. Returns false if it does not fit into a log record.
  bool rewrite_emit(const journal::EmitId& id, const RetainedEmit& content) const;

 private:
  void append_positions() const;
  void append_emits(journal::Sequence before) const;
  void append_tells(std::size_t block_bytes_max) const;

  Needs needs_;
  journal::Sequence newest_emits_;  // the last log record with emits before the checkpoint
};

}  // namespace shoal::engine
