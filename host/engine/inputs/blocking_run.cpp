#include "host/engine/inputs/blocking_run.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t taken_back_at_once = 256;

}  // namespace

void BlockingRun::open_port(LaneType& type) {
  SHOAL_ASSERT((type.plan.pool != nullptr) == type.memory->generations.old_type().behaviour.may_block());
  if (type.plan.pool == nullptr) return;
  std::erase(ports_, type.blocking.get());
  type.blocking = std::make_unique<BlockingPort>(
      BlockingPort::Options{std::move(type.plan.pool), ctx_.options.index, &returned_turns_,
                            ctx_.turn.options(), &ctx_.outgoing()});
  ports_.push_back(type.blocking.get());
  share_sinks();
}

void BlockingRun::share_catalogue() {
  const auto catalogue = std::make_shared<const Catalogue>(ctx_.catalogue);
  for (BlockingPort* port : ports_) port->set_catalogue(catalogue);
}

void BlockingRun::share_sinks() {
  const auto sinks = std::make_shared<const SinkNames>(ctx_.table.sinks);
  for (BlockingPort* port : ports_) port->set_sinks(sinks);
}

bool BlockingRun::is_idle() const { return std::ranges::all_of(ports_, &BlockingPort::idle); }

bool BlockingRun::run() {
  if (is_idle()) return false;
  // Under back-pressure, completed turns wait like messages and records, and no new ones are submitted.
  if (!outflow_.capacity().for_returned_turn()) return false;
  if (!exchange()) return false;
  outflow_.release();
  return true;
}

bool BlockingRun::exchange() {
  ctx_.begin_turns(ctx_.steady_ns());
  bool ran = take_turns_back();
  for (BlockingPort* port : ports_) ran |= send_turns(*port);
  return ran;
}

bool BlockingRun::take_turns_back() {
  std::size_t taken = 0;
  while (taken < taken_back_at_once && !outflow_.must_release()) {
    std::unique_ptr<BlockingTurn> done = returned_turns_.take();
    if (!done) break;
    ++taken;
    complete(std::move(done));
  }
  return taken > 0;
}

void BlockingRun::complete(std::unique_ptr<BlockingTurn> done) {
  Shard& shard = ctx_.shards.at(done->entity);
  const MeasuredTurn measured = ctx_.measured(shard);
  const TurnResult result = shard.pool_turns().complete(ctx_.turn, *done);
  if (done->on_described) {
    done->on_described(std::move(*done->description));
  } else {
    settler_.settle(shard, ctx_.turn.input(), result);
  }
  ctx_.shards.find(shard.type_number())->blocking->give_back(std::move(done));
}

bool BlockingRun::send_turns(BlockingPort& port) {
  bool sent = false;
  while (port.has_ready() && port.has_capacity()) {
    if (outflow_.must_release()) break;
    send_next(port.take_ready());
    sent = true;
  }
  if (sent) port.wake();
  return sent;
}

// Submits at most one turn, since an entity may have only one in flight.
void BlockingRun::send_next(const EntityRef& ready) {
  Shard& shard = ctx_.shards.at(ready);
  if (shard.is_suspended() && !shard.is_closing()) return ctx_.shared_state.suspended_ready.push_back(ready);
  const MeasuredTurn measured = ctx_.measured(shard);
  outflow_.messages().settle_own(shard, shard.pool_turns().start_own(ctx_.turn, ready));
  while (const auto input = shard.take_waiting(ready)) send(shard, ready, *input);
  outflow_.messages().settle_own(shard, shard.pool_turns().start_own(ctx_.turn, ready));
}

void BlockingRun::send(Shard& shard, const EntityRef& ready, const OwnedInput& input) {
  // A host that stops leaves a record uncommitted: it is read again after the restart.
  if ((ctx_.is_draining() && input->is_for<PartitionOffset>()) || !settler_.admit(shard, *input)) return;
  if (ctx_.leaves_kept_tells && input->is_for<TellWindow>()) return;  // its sender's log has it
  // Its asker repeats it anyway, and a service that hangs must not delay the shutdown.
  if (ctx_.is_draining() && input->message() != nullptr && input->message()->is_retrying()) {
    shard.refused(*input);
    return outflow_.messages().refuse(*input, DeadLetterReason::no_shard, "the host is shutting down");
  }
  const TurnResult result = shard.pool_turns().start(ctx_.turn, ready, input);
  if (result.retained) return;
  if (input->message() != nullptr) shard.refused(*input);
  settler_.settle(shard, *input, result);
}

}  // namespace shoal::engine
