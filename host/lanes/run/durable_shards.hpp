#pragma once
// DurableShards: how the durable shards of a lane get their logs and lose them. It claims, reads and gives
// back each log, and hears what the log and the state store answer (durable/README.md).
//
// Owned and used by one lane.

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include "host/lanes/run/lane_sources.hpp"
#include "host/lanes/run/message_run.hpp"
#include "host/lanes/run/record_run.hpp"
#include "journal/record_codec.hpp"

namespace shoal::lanes {

class DurableShards final : private journal::LogListener, private journal::StoreListener {
 public:
  DurableShards(LaneContext& ctx, Outflow& outflow, LaneSources& sources, RecordRun& records,
                MessageRun& messages)
      : ctx_(ctx), outflow_(outflow), sources_(sources), records_(records), messages_(messages) {}

  // Makes a shard of a durable type, and asks for its log. `state_version` is the newest in it that the
  // coordinator knows of. Requires: the lane has a log.
  void add(const LaneType& type, ShardId shard, const std::optional<journal::Decision>& decision,
           std::uint32_t state_version = 0);
  // Makes the claims that are due, and takes in what log and store have answered, of records that were
  // read one slice. False where there was nothing to do.
  bool poll();
  // When the log was asked last.
  std::int64_t polled_ns() const { return polled_ns_; }

  // The shard closes: it does not open, or ask for its log, any more.
  void begin_close(Shard& shard);
  // Gives its log back, after what was asked of it before. True once nothing more comes of it.
  bool close_log(Shard& shard, std::int64_t now_ns);

  // The lane ends: no shard opens any more, and no history is read.
  void stop_opening();
  // Ends the shard's entities without last turns, and refuses what waits for them.
  void throw_away(Shard& shard);
  // Closes all logs after the last turns, within a bounded time. `wait` is called where nothing has come.
  void close_logs(const std::function<void()>& wait);

 private:
  enum class After : std::uint8_t { nothing, claim };
  // A chunk that waits for its slice, or the end of a read behind its chunks.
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
  void replay();
  bool replay_records(Shard& shard, std::string_view& bytes);
  void end_read(Shard& shard);
  void fetch_or_open(Shard& shard);
  void drop_reads(journal::LogShard shard);
  void open(Shard& shard);
  void revoke(Shard& shard, After after);
  bool hand_back(Shard& shard, const std::optional<journal::Decision>& standing, const std::string& why);
  void report_state_version(Shard& shard);
  bool is_log_too_new(Shard& shard);
  void recreate(Shard& shard);
  void forget(Shard& shard);
  void show_closed(const Shard& shard, std::int64_t change);
  Shard* shard_in_store(const journal::StoreShard& of) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  RecordRun& records_;
  MessageRun& messages_;
  journal::RecordDecoder decoder_;
  std::deque<Unreplayed> unreplayed_;  // the log bounds the chunks that are out
  std::int64_t replay_until_ns_ = 0;
  std::uint64_t shards_added_ = 0;
  std::int64_t polled_ns_ = 0;
  bool is_ending_ = false;
};

// The wait for delivery reports before a log closes: what Kafka has by then, the next owner does not send
// again.
inline constexpr std::chrono::seconds last_reports_timeout{1};

}  // namespace shoal::lanes
