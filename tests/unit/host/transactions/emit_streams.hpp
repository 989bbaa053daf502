#pragma once
// The streams and batches that the tests of this folder feed to the protocol.

#include <cstdint>
#include <initializer_list>
#include <memory>

#include "host/engine/messages/transaction_port.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::transactions {

inline engine::EmitStreamId stream_id(std::uint32_t shard) { return {{{}, ShardId{shard}}, LaneIndex{0}, 1}; }

// One emit for each given log record.
inline std::shared_ptr<const engine::EmitBatch> batch_of(std::initializer_list<std::uint64_t> sequences) {
  auto batch = std::make_shared<engine::EmitBatch>();
  for (const std::uint64_t sequence : sequences) {
    batch->emits.add({0, 0, null_bytes, null_bytes, {}, -1});
    batch->sequences.emplace_back(sequence);
  }
  return batch;
}

}  // namespace shoal::transactions
