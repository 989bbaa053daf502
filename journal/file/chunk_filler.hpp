#pragma once
// ChunkFiller splits the interleaved log records of several shards, as they are read from a file, into chunks
// that each belong to one shard. It is not thread-safe.

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "journal/file/file_log.hpp"
#include "journal/file/log_read.hpp"
#include "journal/file/recent.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

struct FilledChunk {
  ReadChunk chunk;  // points into `bytes`; has no id yet
  std::string bytes;
};

class ChunkFiller final : private RecordSink {
 public:
  // A chunk may exceed `chunk_bytes` by one record.
  ChunkFiller(std::unique_ptr<LogRead> read, const std::vector<FileLog::ReadRequest>& requests,
              std::size_t chunk_bytes);

  // Reads the next piece of the file. Fails if no shard can be read further.
  Result<void> step();
  bool is_read() const { return is_read_; }
  // Returns null if all of the shard's records were read. Requires: is_read().
  const Error* failure_of(LogShard shard) const { return read_->failure_of(shard); }

  bool has_chunks() const { return !ready_.empty(); }
  // Requires: has_chunks().
  std::unique_ptr<FilledChunk> take();

  Epoch epoch_of(LogShard shard) const { return shards_.at(shard).request.epoch; }
  // Calls `function(request, count)` for each shard, where `count` is the number of records read so far.
  template <class Function>
  void for_each(Function function) const {
    for (const auto& [shard, filling] : shards_) function(filling.request, filling.records_total);
  }

 private:
  struct Filling {
    FileLog::ReadRequest request;
    std::string bytes;
    std::size_t records = 0;
    std::uint64_t records_total = 0;
  };
  using Fillings = std::unordered_map<LogShard, Filling>;

  void record(LogShard shard, std::string_view bytes) override;
  void finish(LogShard shard, Filling& filling);

  std::unique_ptr<LogRead> read_;
  std::size_t chunk_bytes_;
  Fillings shards_;
  Recent<Fillings> recent_;
  std::deque<std::unique_ptr<FilledChunk>> ready_;
  bool is_read_ = false;
};

}  // namespace shoal::journal
