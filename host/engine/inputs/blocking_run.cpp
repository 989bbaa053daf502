#include "host/engine/inputs/blocking_run.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t taken_back_at_once = 256;
constexpr std::size_t batch_input_bytes_max = 16 * 1024 * 1024;  // the last input may exceed it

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

// A completed batch, or the end of the back-pressure, wakes the lane anyway.
std::optional<std::int64_t> BlockingRun::next_due_ns() const {
  std::optional<std::int64_t> first;
  for (BlockingPort* port : ports_) {
    const auto due_ns = port->batches().next_due_ns();
    if (due_ns && port->has_batch_capacity()) first = std::min(first.value_or(*due_ns), *due_ns);
  }
  if (first && (outflow_.waits_for_producer() || !outflow_.capacity().for_returned_turn()))
    return std::nullopt;
  return first;
}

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
    if (returned_batch_) {
      complete_item();
    } else if (std::unique_ptr<BlockingTurn> done = returned_turns_.take()) {
      complete(std::move(done));
    } else {
      break;
    }
    ++taken;
  }
  return taken > 0;
}

void BlockingRun::complete(std::unique_ptr<BlockingTurn> done) {
  Shard& shard = ctx_.shards.at(done->entity);
  if (!done->items.empty()) {
    note_outcome(shard, *done);
    if (done->repeats_items()) std::ranges::reverse(done->items);
    returned_batch_ = std::move(done);
    next_item_ = 0;
    return;
  }
  const MeasuredTurn measured = ctx_.measured(shard);
  const TurnResult result = shard.pool_turns().complete(ctx_.turn, *done);
  if (done->on_described) {
    done->on_described(std::move(*done->description));
  } else {
    settler_.settle(shard, ctx_.turn.input(), result);
  }
  ctx_.shards.find(shard.type_number())->blocking->give_back(std::move(done));
}

void BlockingRun::note_outcome(const Shard& shard, const BlockingTurn& batch) const {
  BlockingPort& port = *ctx_.shards.find(shard.type_number())->blocking;
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  if (batch.status == SHOAL_STATUS_RETRY) {
    std::size_t entity_count = 1;
    for (std::size_t index = 1; index < batch.items.size(); ++index)
      entity_count += batch.items[index]->entity == batch.items[index - 1]->entity ? 0U : 1U;
    return port.batches().pause_retries(entity_count, now_ns);
  }
  port.batches().resume_retries();
  if (!batch.repeats_items()) return;
  if (port.failed_batches().count(now_ns) == 0) {
    spdlog::warn("type {}: a batch of {} inputs has failed, so each of them runs alone: {}",
                 shard.type().name, batch.items.size(), batch.turn.error());
  }
  port.failed_batches().add(std::string(batch.turn.error()), now_ns);
}

void BlockingRun::complete_item() {
  auto& items = returned_batch_->items;
  std::unique_ptr<BlockingTurn> item = std::move(items[next_item_++]);
  const BlockingTurn* next = next_item_ < items.size() ? items[next_item_].get() : nullptr;
  Shard& shard = ctx_.shards.at(item->entity);
  const MeasuredTurn measured = ctx_.measured(shard);
  const TurnResult result = shard.pool_turns().complete_item(ctx_.turn, *item, *returned_batch_, next);
  settler_.settle(shard, ctx_.turn.input(), result);
  BlockingPort& port = *ctx_.shards.find(shard.type_number())->blocking;
  port.recycle(std::move(item));
  if (next == nullptr) port.give_back_batch(std::move(returned_batch_));
}

bool BlockingRun::send_turns(BlockingPort& port) {
  bool sent = false;
  while (port.has_ready() && port.has_capacity()) {
    if (outflow_.must_release()) break;
    send_next(port, port.take_ready());
    sent = true;
  }
  while (!port.batches().empty() && port.has_batch_capacity() && !outflow_.must_release() && send_batch(port))
    sent = true;
  if (sent) port.wake();
  return sent;
}

// Submits at most one turn, since an entity may have only one in flight.
void BlockingRun::send_next(BlockingPort& port, const EntityRef& ready) {
  Shard& shard = ctx_.shards.at(ready);
  if (shard.is_suspended() && !shard.is_closing()) return ctx_.shared_state.suspended_ready.push_back(ready);
  const MeasuredTurn measured = ctx_.measured(shard);
  outflow_.messages().settle_own(shard, shard.pool_turns().start_own(ctx_.turn, ready));
  while (!await_batch(port, shard, ready)) {
    const auto input = shard.take_waiting(ready);
    if (!input) break;
    if (admit(shard, *input))
      refuse_unless_started(shard, *input, shard.pool_turns().start(ctx_.turn, ready, *input));
  }
  outflow_.messages().settle_own(shard, shard.pool_turns().start_own(ctx_.turn, ready));
}

// Returns false unless the entity's next input needs a batch.
bool BlockingRun::await_batch(BlockingPort& port, Shard& shard, const EntityRef& ready) const {
  const auto kind = shard.pool_turns().next_batch(ctx_.turn, ready);
  if (!kind) return false;
  BatchQueue::Group& group = port.batches().add(*kind, ready, ctx_.turn.steady_now_ns());
  group.is_urgent = group.is_urgent || shard.pool_turns().is_batch_complete(ready, *kind);
  return true;
}

// Returns false if no batch is due.
bool BlockingRun::send_batch(BlockingPort& port) {
  const auto is_full = [&](const BatchQueue::Group& group) {
    if (port.waiting() < group.kind.size_max) return false;
    std::size_t inputs = 0;
    return std::ranges::any_of(group.members, [&](const BatchQueue::Member& member) {
      inputs += ctx_.shards.at(member.entity).pool_turns().queued(member.entity);
      return inputs >= group.kind.size_max;
    });
  };
  BatchQueue::Group* group =
      port.batches().find_due(ctx_.is_draining() ? INT64_MAX : ctx_.turn.steady_now_ns(), is_full);
  if (group == nullptr) return false;
  std::unique_ptr<BlockingTurn> batch = port.make_for_batch();
  auto& members = group->members;
  for (std::size_t bytes = 0;
       !members.empty() && batch->items.size() < group->kind.size_max && bytes < batch_input_bytes_max;
       members.pop_front())
    bytes = fill_batch(*batch, group->kind, members.front().entity, bytes);
  port.batches().drop_empty();
  batch->items.empty() ? port.recycle(std::move(batch)) : port.put(std::move(batch));
  return true;
}

// Adds the entity's next inputs. `bytes` and the result are the size of all inputs taken for the batch.
std::size_t BlockingRun::fill_batch(BlockingTurn& batch, const BatchKind& kind, const EntityRef& ready,
                                    std::size_t bytes) {
  Shard& shard = ctx_.shards.at(ready);
  const MeasuredTurn measured = ctx_.measured(shard);
  PoolTurns& turns = shard.pool_turns();
  if (!shard.is_suspended() && turns.next_batch(ctx_.turn, ready) == kind) {
    std::optional<OwnedInput> first;
    while (batch.items.size() < kind.size_max && bytes < batch_input_bytes_max) {
      const auto input = turns.take_batched(ready, first);
      if (!input) break;
      if (!first) first = input;
      bytes += input->bytes();
      if (admit(shard, *input))
        refuse_unless_started(shard, *input, turns.add_to_batch(ctx_.turn, ready, *input, batch));
    }
  }
  shard.make_ready(ready);  // which does nothing if it is in the batch
  return bytes;
}

// Returns false if the input, which has left its mailbox, will not run.
bool BlockingRun::admit(Shard& shard, const OwnedInput& input) {
  // A host that stops leaves a record uncommitted: it is read again after the restart.
  if ((ctx_.is_draining() && input->is_for<PartitionOffset>()) || !settler_.admit(shard, *input))
    return false;
  if (ctx_.leaves_kept_tells && input->is_for<TellWindow>()) return false;  // its sender's log has it
  // Its asker repeats it anyway, and a service that hangs must not delay the shutdown.
  if (ctx_.is_draining() && input->message() != nullptr && input->message()->is_retrying()) {
    shard.refused(*input);
    outflow_.messages().refuse(*input, DeadLetterReason::no_shard, "the host is shutting down");
    return false;
  }
  return true;
}

void BlockingRun::refuse_unless_started(Shard& shard, const OwnedInput& input, const TurnResult& result) {
  if (result.retained) return;
  if (input->message() != nullptr) shard.refused(*input);
  settler_.settle(shard, *input, result);
}

}  // namespace shoal::engine
