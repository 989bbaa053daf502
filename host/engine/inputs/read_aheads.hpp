#pragma once
// ReadAheads replays the logs of shards that other hosts run, so that one lane can open these shards quickly.
// Each reader is an ordinary Shard whose recovery starts before its claim, and which the rest of the lane
// does not see. See shard_log/read_ahead.md.
//
// Only that lane, which owns the object, uses it.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/counters/read_ahead_status.hpp"
#include "journal/record_codec.hpp"

namespace shoal::engine {

class ReadAheads {
 public:
  explicit ReadAheads(LaneContext& ctx) : ctx_(ctx) {}

  // Requires: the type is open and durable, and the shard is neither on this lane nor read ahead.
  void start(const journal::LogShard& shard, std::shared_ptr<ReadAheadStatus> status, StoppedReaders earlier);
  // Does nothing if the shard is not read ahead.
  void stop(const journal::LogShard& shard);
  void stop_all();
  // Ends the read-ahead. Returns true if its Shard has something to continue from; it is then left in the
  // table for ShardTable::promote.
  bool hand_over(const journal::LogShard& shard);
  // Called before a generation of the type is removed. Destroys the readers' entities at once. The readers
  // start over. They empty their store if their states may be in a format that only that generation reads.
  void vacate(TypeNumber type);

  // Replays log records for one time slice. Returns false if there was nothing to do.
  bool run() { return !readers_.empty() && run_slice(); }
  void tick();

  // Returns null unless the shard is being read ahead.
  Shard* find(const journal::LogShard& shard) const;
  // Each of these two functions returns false if the result is not for a reader.
  bool store_closed(const journal::StoreClosed& outcome);
  bool store_failed(const journal::StoreFailed& outcome);

 private:
  struct Reader {
    std::shared_ptr<ReadAheadStatus> status;
    StoppedReaders earlier;
    Shard* shard = nullptr;  // null until `start_at_ns`
    bool has_epochs = false;
    std::optional<journal::StoreShard> in_store{};  // set once the store has been opened
    bool distrusts_store = false;
    std::uint32_t failures = 0;  // since the reader was last caught up
    std::int64_t start_at_ns = 0;
    ReadAheadProgress progress{};
  };
  enum class Retry : std::uint8_t { at_once, later };

  bool run_slice();
  bool is_backlog_full() const;
  bool advance(Reader& reader, std::int64_t until_ns);
  Result<void> replay(Shard& shard, std::int64_t until_ns);
  Result<void> check(Reader& reader) const;
  void begin(const journal::LogShard& shard, Reader& reader);
  void retire(Reader& reader);
  void fail(Reader& reader, Retry retry, const std::string& why);
  void show(const Reader& reader, std::optional<std::int64_t> complete_at_ns = std::nullopt) const;
  void write_states() const;

  LaneContext& ctx_;
  std::map<journal::LogShard, Reader> readers_;
  std::vector<std::pair<journal::StoreShard, std::shared_ptr<ReadAheadStatus>>> closing_stores_;
  std::optional<journal::Followed> current_;  // the result that is being replayed
  std::size_t replayed_bytes_ = 0;            // of its records
  journal::RecordDecoder decoder_;
  std::int64_t slice_ended_ns_ = 0;
  std::uint64_t ticks_ = 0;
  std::uint64_t crashes_version_ = 0;
};

}  // namespace shoal::engine
