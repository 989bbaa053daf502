// Goal: an entity has one turn out, and goes on when that is back. Method: the test gives the turn back in
// place of a thread.

#include "host/engine/entities/blocking/pool_turns.hpp"

#include "tests/unit/host/engine/entities/shard_fakes.hpp"

namespace shoal::engine::shard_fakes {
namespace {

struct PoolTurnsPart : testing::Test, FakeLife {
  // The entity's first message is out, and a second one waits.
  PoolTurnsPart() : FakeLife(ShardKind::blocking) {
    turn.begin({}, *first);
    waiting.add_first(turn, hash_of("a"));
    queue_tell(waiting, turn, *find("a"), "second");
    ref = port->take_ready();
    pool.start(turn, ref, life.take_waiting(ref).value());
  }
  void complete_first() {
    BlockingTurn done(turn.options());
    done.entity = ref;
    done.turn.entity().type = &context.type_of(*find("a"));
    done.constructs = true;
    done.call = [](const modules::EntityType&, void*, const shoal_turn*) { return SHOAL_STATUS_OK; };
    done.input = first;
    pool.complete(turn, done);
  }
  const OwnedInput first = tell_of("first");
  OwnTurns own{context, entities, timers, waiting, life};
  ShardStop stop{context, entities, waiting, life};
  PoolTurns pool{context, entities, activity, waiting, switches, life, own, stop};
  EntityRef ref;
};

TEST_F(PoolTurnsPart, TheNextMessageWaitsUntilTheTurnIsBack) {
  EXPECT_FALSE(life.take_waiting(ref));
  EXPECT_FALSE(port->has_ready());
  complete_first();
  EXPECT_EQ(memory.entities(), 1U);
  EXPECT_TRUE(port->has_ready());
  EXPECT_TRUE(life.take_waiting(ref));
}

TEST_F(PoolTurnsPart, TheLastTurnOfAClosingShardFollowsTheTurnThatIsOut) {
  int dropped = 0;
  stop.begin(SHOAL_STOP_REASON_SHUTDOWN, [&](const Input&) { ++dropped; });
  EXPECT_FALSE(stop.stop_some(turn, [] { return true; }));
  complete_first();
  EXPECT_EQ(dropped, 1);
  pool.start_own(turn, ref);
  EXPECT_TRUE(entities.attachment_of(*find("a"))->in_pool);
  EXPECT_EQ(turn.abi()->phase, SHOAL_PHASE_STOP);
}

}  // namespace
}  // namespace shoal::engine::shard_fakes
