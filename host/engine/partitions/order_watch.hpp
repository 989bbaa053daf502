#pragma once
// OrderWatch notices a record that runs after a newer one of its entity from another partition of its topic
// (see ../forwarding.md). It has a fixed size, so it follows a sample of the entities: each slot keeps the
// one with the highest hash among those that map to it. [lane]

#include <cstddef>
#include <cstdint>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::engine {

class OrderWatch {
 public:
  static constexpr std::size_t slot_count = 32 * 1024;
  // Until a shard gets a forwarded record, it shows only so many of its own. They may be newer than a backlog
  // that other shards are about to forward.
  static constexpr std::uint32_t unforwarded_records_max = 64 * 1024;

  // Returns whether the record is out of order. `stream` identifies its type and its topic.
  bool add(std::uint64_t entity_hash, std::uint32_t stream, const shoal_record& record) {
    if (slots_.empty()) slots_.resize(slot_count);
    const std::uint64_t key = entity_hash + stream * 0x9e3779b97f4a7c15U;
    const auto tag = static_cast<std::uint32_t>(key >> 32);
    Slot& slot = slots_[key % slot_count];
    if (tag < slot.tag || record.timestamp_ms < 0) return false;
    if (tag == slot.tag && record.timestamp_ms < slot.timestamp_ms) return record.partition != slot.partition;
    slot = {tag, record.partition, record.timestamp_ms};
    return false;
  }
  // Forgets all records, because some of them may run again.
  void clear() { slots_.clear(); }

 private:
  struct Slot {
    std::uint32_t tag = 0;
    std::int32_t partition = 0;
    std::int64_t timestamp_ms = 0;  // the newest so far
  };

  std::vector<Slot> slots_;
};

}  // namespace shoal::engine
