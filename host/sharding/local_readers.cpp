#include "host/sharding/local_readers.hpp"

#include <optional>
#include <utility>

namespace shoal::host_sharding {

std::shared_ptr<const engine::OpenType> LocalReaders::type_of(sharding::ShardKey key) const {
  if (table_.find(key) == nullptr) return nullptr;
  return types_.find(key.type, table_.find(key.type)->spec);
}

// A reader is stopped even if its type has left the table.
void LocalReaders::carry_out(const sharding::ReaderCommand& command) {
  const sharding::ShardKey key = command.key;
  if (command.kind == sharding::ReaderCommand::Kind::start) {
    if (const auto type = type_of(key)) lanes_.read_ahead(*type, key.shard);
  } else if (const auto type = types_.find(key.type); type && key.shard.value < type->shard_count) {
    lanes_.stop_reading_ahead(*type, key.shard);
  }
}

sharding::ReaderProgress LocalReaders::progress_of(sharding::ShardKey key) {
  using State = engine::ReadAheadProgress::State;
  const auto type = type_of(key);
  std::optional<engine::ReadAheadProgress> progress;
  if (type) progress = lanes_.read_ahead_progress(*type, key.shard);
  if (!progress) {
    if (type && lanes_.read_ahead(*type, key.shard)) return {};
    return {.problem = "this host does not run the type"};
  }
  if (progress->state != State::blocked) progress->problem.clear();
  return {progress->state != State::starting, progress->lag_bytes, progress->lag_ms,
          std::move(progress->problem)};
}

}  // namespace shoal::host_sharding
