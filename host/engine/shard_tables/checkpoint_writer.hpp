#pragma once
// A table writes its content to a checkpoint through a CheckpointWriter (see ../shard_log/shard_tables.hpp).
// The writer is valid for one call. [lane]

#include <cstddef>
#include <functional>

#include "journal/record.hpp"

namespace shoal::engine {

struct CheckpointWriter {
  std::function<void(const journal::RecordBody&)> append;
  journal::Sequence first_record;  // of the checkpoint
  std::size_t step_bytes = 0;      // about how much a table should append in one call; fits into a log record
  bool is_light = false;           // the checkpoint omits what the state store has
};

}  // namespace shoal::engine
