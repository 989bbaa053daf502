#pragma once
// DurableShards manages the logs of the durable shards on one lane. It claims (takes ownership of), replays
// and releases each log, and handles the callbacks of the log and of the state store. See
// shard_log/README.md.
//
// Only that lane, which owns the object, uses it.

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/inputs/message_run.hpp"
#include "host/engine/inputs/read_aheads.hpp"
#include "host/engine/inputs/record_run.hpp"
#include "journal/record_codec.hpp"

namespace shoal::engine {

class DurableShards final : private journal::LogListener, private journal::StoreListener {
 public:
  DurableShards(LaneContext& ctx, Outflow& outflow, LaneSources& sources, RecordRun& records,
                MessageRun& messages, ReadAheads& read_aheads)
      : ctx_(ctx),
        outflow_(outflow),
        sources_(sources),
        records_(records),
        messages_(messages),
        read_aheads_(read_aheads) {}

  // Creates a shard of a durable type, or continues its read-ahead, and claims the shard's log.
  // `state_version` is the newest state format version that the cluster's coordinator knows to be in that
  // log. Requires: the lane has a log.
  void add(const LaneType& type, ShardId shard, const std::optional<journal::Decision>& decision,
           std::uint32_t state_version = 0, StoppedReaders readers = {});
  // Makes the claims that are due, handles the results from the log and the store, and replays log records
  // for one time slice. Returns false if there was nothing to do.
  bool poll();
  // The time at which the log was last polled.
  std::int64_t polled_ns() const { return polled_ns_; }
  // When the next recovered shard may open, because its previous owner's lease expires.
  std::optional<std::int64_t> next_due_ns() const {
    return opening_.empty() ? std::nullopt : std::optional(opening_.begin()->first);
  }
  // A number that grows while any shard's recovery makes progress.
  std::uint64_t recovery_steps() const {
    return recovery_steps_ + (ctx_.log ? ctx_.log->scan_progress() : 0);
  }

  // Called when the shard starts closing. From now on the shard neither opens nor claims its log.
  void begin_close(Shard& shard);
  // Releases the shard's log, after the log's pending operations. Returns true once no more callbacks will
  // come.
  bool close_log(Shard& shard, std::int64_t now_ns);

  // Called at shutdown. No more shards open, and no entity's history is read.
  void stop_opening();
  // Destroys the shard's entities without calling their `on_stop`, and refuses their queued messages.
  void throw_away(Shard& shard);
  // Closes all logs, within a bounded time, after the entities have stopped. Calls `wait` whenever there is
  // nothing to do.
  void close_logs(const std::function<void()>& wait);

 private:
  enum class After : std::uint8_t { nothing, claim };
  // Either a chunk of a log that waits to be replayed, or a marker for the end of a read, which is queued
  // behind that read's chunks.
  struct Unreplayed {
    journal::ReadChunk chunk;
    std::string_view rest;
    bool is_end = false;
  };

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void committed(const journal::Committed& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(journal::LogShard shard) override;
  void disk_full(const std::string& message) override;
  void disk_has_space() override;

  void store_opened(const journal::StoreOpened& outcome) override;
  void states_written(const journal::StatesWritten& outcome) override;
  void states_read(const journal::StatesRead& outcome) override;
  void states_walked(const journal::StatesWalked& outcome) override;
  void store_closed(const journal::StoreClosed& outcome) override;
  void store_failed(const journal::StoreFailed& outcome) override;
  void store_stuck(const std::string& message) override { outflow_.backlog().store_stuck(message); }
  void store_goes_on() override { outflow_.backlog().store_goes_on(); }

  void claim(Shard& shard);
  bool may_claim(const Shard& shard) const;
  void forget_read_ahead(Shard& shard);
  bool poll_log();
  void replay();
  bool replay_records(Shard& shard, std::string_view& bytes);
  bool replay_record(Shard& shard, std::string_view bytes);
  bool give_up_unreadable(Shard& shard, const Error& why);
  void end_read(Shard& shard);
  void open_when_ready(Shard& shard);
  void drop_reads(journal::LogShard shard);
  bool open_due(std::int64_t now_ns);
  void open(Shard& shard);
  void revoke(Shard& shard, After after);
  bool hand_back(Shard& shard, const std::optional<journal::Decision>& standing, const std::string& why);
  void report_state_version(Shard& shard);
  bool is_log_too_new(Shard& shard);
  void recreate(Shard& shard);
  void forget(Shard& shard);
  void report_failure(const Shard& shard, const std::string& reason);
  void publish_closed(const Shard& shard, std::int64_t change);
  Shard* shard_in_store(const journal::StoreShard& of) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  RecordRun& records_;
  MessageRun& messages_;
  ReadAheads& read_aheads_;
  journal::RecordDecoder decoder_;
  std::deque<Unreplayed> unreplayed_;  // bounded, because the log limits its outstanding chunks
  // Shards that have read their logs, and are loading their feeds or waiting for the previous owner's lease.
  // They are ordered by the time of their next step.
  std::set<std::pair<std::int64_t, journal::LogShard>> opening_;
  std::int64_t replay_until_ns_ = 0;
  std::uint64_t recovery_steps_ = 0;
  std::int64_t polled_ns_ = 0;
  bool is_ending_ = false;
  bool has_crash_notes_ = false;  // a shard that has opened in this poll has appended to its CrashLog
};

// How long to wait for Kafka's delivery reports before a log closes. The log's next owner resends the output
// records that remain unacknowledged.
inline constexpr std::chrono::seconds last_reports_timeout{1};

}  // namespace shoal::engine
