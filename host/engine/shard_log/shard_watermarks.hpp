#pragma once
// ShardWatermarks holds the watermarks in a durable shard's log (see ../watermarks.md). New values take
// effect in the shard when they are appended, so they precede the alarms that they fire. Other shards may
// learn them only after the commit.
//
// An instance is owned by the shard's journal and used only on the shard's lane.

#include <cstdint>

#include "host/engine/counters/watermark_board.hpp"
#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_tables/checkpoint_writer.hpp"

namespace shoal::engine {

class ShardWatermarks {
 public:
  // What alignment needs to know of the shard's pipeline. It is not logged.
  struct Pipeline {
    std::int64_t output_ms = no_watermark;  // the least published output watermark of all its shards
    bool is_memory_full = false;            // the memory for rows is full on some host
  };

  const Watermarks& logged() const { return logged_; }
  // Alarms below this time may fire, and timed input below it is late.
  std::int64_t input_ms() const { return logged_.input_ms; }
  std::uint64_t epoch() const { return logged_.epoch; }
  bool is_resetting() const { return logged_.is_resetting(); }
  // The sequence number whose commit allows publishing `logged()`.
  std::uint64_t sequence() const { return sequence_; }

  std::int64_t pipeline_ms() const { return pipeline_.output_ms; }
  bool is_memory_full() const { return pipeline_.is_memory_full; }
  void set_pipeline(const Pipeline& pipeline) { pipeline_ = pipeline; }

  // See WatermarkReport::awaited_ms.
  std::int64_t awaited_ms() const { return awaited_ms_; }
  void set_awaited_ms(std::int64_t time_ms) { awaited_ms_ = time_ms; }

  void replay(const Watermarks& record) { logged_ = record; }
  void append(LogAppender& log, const Watermarks& next) {
    logged_ = next;
    sequence_ = log.next().value;
    log.append(logged_);
  }

  // --- See LoggedTable
  void begin_checkpoint(const CheckpointWriter& writer) const {
    if (logged_ != Watermarks{}) writer.append(logged_);
  }
  static bool write_checkpoint(const CheckpointWriter&) { return true; }
  void clear() { *this = {}; }

 private:
  Watermarks logged_;
  std::uint64_t sequence_ = 0;
  Pipeline pipeline_;
  std::int64_t awaited_ms_ = awaits_any_advance;
};

}  // namespace shoal::engine
