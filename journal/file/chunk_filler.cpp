#include "journal/file/chunk_filler.hpp"

#include <utility>

namespace shoal::journal {

ChunkFiller::ChunkFiller(std::unique_ptr<LogRead> read, const std::vector<FileLog::ReadRequest>& requests,
                         std::size_t chunk_bytes)
    : read_(std::move(read)), chunk_bytes_(chunk_bytes) {
  for (const FileLog::ReadRequest& request : requests) shards_[request.shard].request = request;
}

Result<void> ChunkFiller::step() {
  auto stepped = read_->step(*this);
  if (!read_->has_ended()) return stepped ? Result<void>(success()) : std::move(stepped).error();
  is_read_ = true;
  for (auto& [shard, filling] : shards_) {
    if (filling.records > 0 && failure_of(shard) == nullptr) finish(shard, filling);
  }
  return success();
}

std::unique_ptr<FilledChunk> ChunkFiller::take() {
  std::unique_ptr<FilledChunk> chunk = std::move(ready_.front());
  ready_.pop_front();
  return chunk;
}

void ChunkFiller::record(LogShard shard, std::string_view bytes) {
  Filling& filling = recent_.find(shards_, shard, shard.shard)->second;
  filling.bytes += bytes;
  ++filling.records;
  ++filling.records_total;
  if (filling.bytes.size() >= chunk_bytes_) finish(shard, filling);
}

void ChunkFiller::finish(LogShard shard, Filling& filling) {
  auto chunk = std::make_unique<FilledChunk>();
  chunk->bytes = std::move(filling.bytes);
  chunk->chunk = {shard, chunk->bytes, filling.records, 0};
  ready_.push_back(std::move(chunk));
  filling.bytes.clear();
  filling.bytes.reserve(chunk_bytes_);
  filling.records = 0;
}

}  // namespace shoal::journal
