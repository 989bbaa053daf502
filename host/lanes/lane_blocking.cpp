// The turns of a lane that run on the pools of their types: out to a thread, and back.

#include <utility>

#include "host/lanes/lane.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t taken_back_at_once = 256;
constexpr std::chrono::milliseconds stop_interval{100};

}  // namespace

// Of a type that blocks. Every port learns what turns may address from now on.
void Lane::open_port(Type& opened, std::shared_ptr<BlockingPool> pool) {
  if (pool) {
    BlockingPort::Options port{std::move(pool), options_.index, &returned_turns_, turn_.options(), &mail_};
    opened.blocking = std::make_unique<BlockingPort>(std::move(port));
    has_blocking_ = true;
  }
  if (!has_blocking_) return;
  const auto catalogue = std::make_shared<const Catalogue>(catalogue_);
  for (const Type& type : types_) {
    if (type.blocking) type.blocking->set_catalogue(catalogue);
  }
}

bool Lane::exchange_turns() {
  begin_turns(steady_ns());
  bool ran = take_turns_back();
  for (const Type& type : types_) {
    if (type.blocking) ran |= send_turns(*type.blocking);
  }
  return ran;
}

bool Lane::run_blocking() {
  if (!has_blocking_ || blocking_idle()) return false;
  // Turns that are out wait like messages and records, and none follows them.
  if (!room().for_returned_turn()) return false;
  const bool ran = exchange_turns();
  for (const Shard* shard : surroundings_.lists.take(ShardList::reply_dropped)) {
    turn_.set_error("the entity that asked has ended");
    settle_own(*shard, {DeadLetterReason::nobody_waits});
  }
  if (!ran) return false;
  release();
  return true;
}

bool Lane::take_turns_back() {
  std::size_t taken = 0;
  while (taken < taken_back_at_once && !must_release()) {
    std::unique_ptr<BlockingTurn> done = returned_turns_.take();
    if (!done) break;
    ++taken;
    complete(std::move(done));
  }
  return taken > 0;
}

void Lane::complete(std::unique_ptr<BlockingTurn> done) {
  const TypeIndex type = done->entity.type;
  Shard* shard = find_shard(type, done->entity.shard);
  SHOAL_ASSERT(shard != nullptr);
  const TurnResult result = shard->pool_turns().complete(turn_, *done);
  if (done->on_described) {
    done->on_described(std::move(*done->description));
  } else if (!done->retained) {
    settle_own(*shard, result);
  } else if (done->retained->record() != nullptr) {
    finish_retained_record(*done->retained, result);
  } else {
    settle(done->retained->envelope(), result);
  }
  types_[type.value].blocking->give_back(std::move(done));
}

bool Lane::send_turns(BlockingPort& port) {
  bool sent = false;
  while (port.has_ready() && port.has_room()) {
    if (must_release()) break;
    send_next(port.take_ready());
    sent = true;
  }
  return sent;
}

// At most one turn goes out: after it the entity has nothing more to give.
void Lane::send_next(const EntityRef& ready) {
  Shard* shard = find_shard(ready.type, ready.shard);
  SHOAL_ASSERT(shard != nullptr);
  shard->pool_turns().start_own(turn_, ready);
  while (auto retained = shard->take_waiting(ready)) send_retained(*shard, ready, *retained);
  shard->pool_turns().start_own(turn_, ready);
}

void Lane::send_retained(Shard& shard, const EntityRef& ready, Retained& retained) {
  if (retained.record() != nullptr) {
    // A host that stops leaves it uncommitted: it is read again after the restart.
    if (draining_.load(std::memory_order_acquire) || is_given_back(retained)) return;
    const TurnResult result = shard.pool_turns().start(turn_, ready, retained);
    if (!result.retained) finish_retained_record(retained, result);
    return;
  }
  if (refuse_late(retained.envelope())) return shard.refused(retained);
  const TurnResult result = shard.pool_turns().start(turn_, ready, retained);
  if (result.retained) return;
  shard.refused(retained);
  settle(retained.envelope(), result);
}

bool Lane::blocking_idle() const {
  for (const Type& type : types_) {
    if (type.blocking && !type.blocking->idle()) return false;
  }
  return true;
}

// The last turns of entities that block, when all of them are ready. What they send reaches Kafka only.
void Lane::stop_blocking() {
  while (!blocking_idle()) {
    turn_away();
    const bool ran = exchange_turns();
    mail_.roll_back({0, 0, 0});
    if (!release_outputs(outbox_)) {
      wait(stop_interval, WakeFor::no_messages);
    } else if (!ran) {
      wait(stop_interval, WakeFor::messages);
    }
  }
}

}  // namespace shoal::lanes
