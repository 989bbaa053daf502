#pragma once
// InputSkips finds the input that a shard's entities retry or have stashed, and skips it for an operator (see
// ../skipping.md). Skipped input is only marked. It then leaves its mailbox like any other that is rejected.
//
// An instance is a temporary view of its shard, and is used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "host/engine/counters/blockage.hpp"
#include "host/engine/entities/failures/turn_retries.hpp"

namespace shoal::engine {

struct InputSkips {
  // Adds at most `limit` retried turns, and as many stashes, the oldest stash first.
  void find(std::size_t limit, std::vector<Blockage>& found) const;
  // Both require a name of the kind `turn` or `stash`. `skip` returns the number of inputs that it has
  // marked.
  SkipProgress inspect(const BlockageName& name) const;
  std::uint64_t skip(const BlockageName& name) const;
  // Ends the turn that has begun for marked input, without calling the module.
  TurnResult reject(Turn& turn, const Entity& entity) const;

  const ShardContext& context;
  const ShardEntities& entities;
  const WaitingTurns& waiting;
  const TurnRetries& retries;
};

}  // namespace shoal::engine
