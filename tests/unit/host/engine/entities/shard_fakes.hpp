#pragma once
// Fakes for the parts of a shard: an entity type that is part of the test, a log and a store that only note
// what they are asked for, and a pool whose thread has ended.

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/entities/entity_life.hpp"
#include "tests/unit/host/engine/memory_states.hpp"

namespace shoal::engine::shard_fakes {

using Texts = std::vector<std::string>;

struct NotingLog : journal::LaneLog {
  void claim(journal::ClaimRequest) override {}
  void read(journal::LogShard, journal::ReadFrom) override {}
  void give_back(const journal::ReadChunk&) override {}
  journal::Sequence append(journal::LogShard, const journal::RecordBody& body) override;
  void submit() override {}
  bool has_capacity() const override { return true; }
  std::size_t record_bytes_max() const override { return journal::record_bytes_max_default; }
  std::uint64_t retained_bytes(journal::LogShard) const override { return 0; }
  void close(journal::LogShard) override {}
  bool poll(journal::LogListener&) override { return false; }

  std::uint64_t last = 10;  // earlier owners wrote so many records
  Texts snapshots;          // "ID=STATE"
};

struct NotingStore : journal::LaneStore {
  void open(journal::StoreShard, std::vector<journal::OwnedEpoch>) override {}
  void write(journal::StoreWrite next) override { writes.push_back(std::move(next)); }
  void read(journal::StoreShard, Texts ids) override { asked = std::move(ids); }
  void walk(journal::StoreShard, std::size_t) override { ++walks; }
  void close(journal::StoreShard) override {}
  void discard(journal::StoreShard, std::string why) override { discarded = std::move(why); }
  journal::StateStore& state_store() override { return content; }
  bool has_failed(const journal::StoreShard&) override { return false; }
  bool poll(journal::StoreListener&) override { return false; }

  MemoryStates content;  // for reads that block
  std::vector<journal::StoreWrite> writes;
  Texts asked;
  int walks = 0;
  std::string discarded;
};

enum class ShardKind : std::uint8_t { plain, blocking, recovering, durable };

// The context of one shard, with fakes behind it. The object of an entity is a string, to which the event
// "add" appends. Ids that begin with '-' belong to another shard.
struct FakeContext {
  explicit FakeContext(ShardKind kind = ShardKind::plain, const TypePolicy& policy = {});
  ~FakeContext();

  void set_time(std::int64_t now_ms) { turn.begin_batch(now_ms * 1'000'000, now_ms * 1'000'000); }
  // Moves the time on to the next timer. Requires: there is one.
  TimerQueue::Due next_timer();
  // All records that were appended count.
  void count_log() const { context.journal->log_ownership().count_through(journal::Sequence{log.last}); }
  std::size_t listed(ShardList list) { return shared_state.lists[list].size(); }

  Texts calls;  // turns of the behaviour, as "FUNCTION ID"
  NotingLog log;
  NotingStore store;
  SinkNames sinks;
  HeldOutputs held;
  DurableTurn durable_turn;
  std::shared_ptr<Catalogue> catalogue;
  ShardSharedState shared_state;
  TypeMemory memory;
  Turn turn;
  std::optional<BlockingPort> port;
  ShardContext context;
};

// EntityLife and the parts below it, for the tests of the parts above.
struct FakeLife : FakeContext {
  explicit FakeLife(ShardKind kind = ShardKind::plain, const TypePolicy& policy = {});
  ~FakeLife();

  // Makes an entity with this state, in a turn that has begun. A durable one has revision 1.
  Entity& make(std::string_view id, std::string_view state = "");
  Entity* find(std::string_view id) const { return entities.find(id, hash_of(id)); }
  std::string& object(std::string_view id) const {
    return *static_cast<std::string*>(ShardEntities::slot(*find(id)));
  }

  ShardEntities entities{context};
  EntityActivity activity{context};
  EntityTimers timers{context};
  WaitingTurns waiting{context, entities};
  UnrecoveredEntities unrecovered{context};
  InactiveStates states{context};
  EntityReloads reloads{context, states};
  EntitySwitch switches{context, entities, timers};
  EntitySnapshots snapshots{context, entities, states, unrecovered, switches};
  EntityLife life{context, entities, activity, timers, waiting, unrecovered, reloads, snapshots, switches};
};

// The type of the fakes with state version 2, which can also write version 1.
std::shared_ptr<const modules::EntityType> newer_type(FakeContext& fake);
// A tell for the entity "a".
OwnedInput tell_of(std::string_view body);
// Queues such a tell, without changing `beside`.
TurnResult queue_tell(const WaitingTurns& waiting, const Turn& beside, Entity& entity, std::string_view body);
// The store's answer with one state of revision 1.
journal::StatesRead answer_of(const std::string& id, const std::string& state);

}  // namespace shoal::engine::shard_fakes
