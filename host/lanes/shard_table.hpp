#pragma once
// ShardTable: the shards of a lane. It owns them, and knows every list in which one stands: a shard that is
// removed stands nowhere.
//
// Used by one lane.

#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

#include "host/lanes/entities/shard.hpp"
#include "host/lanes/messages/envelope.hpp"
#include "journal/ids.hpp"

namespace shoal::lanes {

class ShardTable {
 public:
  // A durable shard, with what its lane keeps for it while it does not have its log.
  struct Durable {
    Shard* shard = nullptr;
    EnvelopeBuffer unopened;          // messages that wait for it
    std::uint32_t claims_failed = 0;  // since it was open
    std::int64_t claim_at_ns = 0;     // where it stands in `to_claim`
    bool is_closing = false;          // its log is given back, and not claimed again
    bool is_store_closed = false;     // then: nothing of it is written to the state store any more
  };
  using ByLog = std::unordered_map<journal::LogShard, Durable>;
  using Shards = std::vector<std::unique_ptr<Shard>>;  // by number; null: not on this lane

  // `lists`: in which the shards stand.
  explicit ShardTable(ShardLists& lists) : lists_(lists) {}

  // Requires: the type has none yet.
  void add_type(TypeIndex type, std::uint32_t shard_count);
  // Requires: its type was added, and no shard of its number is here.
  Shard& add(std::unique_ptr<Shard> shard);
  // The shard is gone afterwards. Requires: it has no entity.
  void remove(const Shard& shard);
  void clear();

  // Null where it is not on this lane.
  Shard* find(TypeIndex type, ShardId shard) const {
    if (type.value >= types_.size() || shard.value >= types_[type.value].size()) return nullptr;
    return types_[type.value][shard.value].get();
  }
  Shard* find(const journal::LogShard& shard) const;
  // Requires: the type was added.
  const Shards& of(TypeIndex type) const { return types_[type.value]; }
  const std::vector<Shards>& of_types() const { return types_; }

  ByLog& durable() { return by_log_; }
  const ByLog& durable() const { return by_log_; }
  // Requires: it is durable.
  Durable& durable(const Shard& shard) { return by_log_.at(shard.journal()->log_shard()); }

 private:
  ShardLists& lists_;
  std::vector<Shards> types_;
  ByLog by_log_;
};

}  // namespace shoal::lanes
