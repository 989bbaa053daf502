#pragma once
// The streams and batches that the tests of this folder feed to the protocol.

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>

#include "host/engine/messages/transaction_port.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::transactions {

inline engine::EmitStreamId stream_id(std::uint32_t shard) { return {{{}, ShardId{shard}}, LaneIndex{0}, 1}; }

// One emit for each given log record.
inline std::shared_ptr<const engine::EmitBatch> batch_of(std::initializer_list<std::uint64_t> sequences) {
  auto batch = std::make_shared<engine::EmitBatch>();
  for (const std::uint64_t sequence : sequences) {
    const std::string id = "log/" + std::to_string(sequence) + "/" +
                           std::to_string(std::ranges::count(batch->sequences, journal::Sequence{sequence}));
    const shoal_header header{to_bytes(engine::emit_id_header), to_bytes(id)};
    batch->emits.add({0, 0, null_bytes, null_bytes, {&header, 1}, -1});
    batch->sequences.emplace_back(sequence);
  }
  return batch;
}

}  // namespace shoal::transactions
