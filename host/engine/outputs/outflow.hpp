#pragma once
// Outflow owns the paths by which the effects of turns leave a lane: to Kafka, to other lanes, to the log and
// to the state store. A turn is one run of an entity's code, such as the handling of one message. Code that
// runs turns checks `capacity` beforehand and calls `release` afterwards, which sends the buffered outputs.
//
// Only that lane, which owns the object, uses it.

#include <cstddef>
#include <cstdint>

#include "host/engine/outputs/capacity.hpp"
#include "host/engine/outputs/durable_batches.hpp"
#include "host/engine/outputs/kept_tells.hpp"
#include "host/engine/outputs/message_sender.hpp"
#include "host/engine/outputs/output_sender.hpp"
#include "host/engine/outputs/store_backlog.hpp"

namespace shoal::engine {

class Outflow {
 public:
  // A scope for turns that share one clock reading. The turns' outputs are released when the scope ends.
  class Turns {
   public:
    explicit Turns(Outflow& outflow) : outflow_(outflow) {
      outflow.ctx_.begin_turns(outflow.ctx_.steady_ns());
    }
    ~Turns() { outflow_.release(); }
    Turns(const Turns&) = delete;
    Turns& operator=(const Turns&) = delete;

   private:
    Outflow& outflow_;
  };

  explicit Outflow(LaneContext& ctx) : ctx_(ctx) {}

  OutputSender& outputs() { return outputs_; }
  MessageSender& messages() { return messages_; }
  DurableBatches& batches() { return batches_; }
  StoreBacklog& backlog() { return backlog_; }

  // Sends the turn's Kafka record to the dead-letter topic, if there is one. Returns the number of its holds.
  std::uint32_t add_dead_letter(const SourceReader& reader, const LanePartition& partition,
                                DeadLetterReason reason);
  // Releases the buffered outputs of the turns.
  void release() {
    if (ctx_.log != nullptr) batches_.submit();
    const bool committed_has_left = ctx_.log == nullptr || batches_.release_committed();
    waits_for_producer_ = !outputs_.send(ctx_.outbox()) || !committed_has_left;
    if (!ctx_.shared_state.lists[ShardList::acknowledging_kept].empty()) acknowledge_kept_tells(ctx_);
    messages_.send_own();
    const RemoteRouter* remote = messages_.remote();
    ctx_.shared_state.is_congested =
        messages_.router().blocked() ||
        (remote != nullptr ? remote->is_congested()
                           : ctx_.inbox.has_backlog() || messages_.router().others_have_backlog());
  }
  // Whether so much output is buffered that `release` has to be called before the next turn.
  bool must_release() const {
    return ctx_.outbox().bytes() >= release_bytes || ctx_.outgoing().bytes() >= release_bytes ||
           (ctx_.log != nullptr && ctx_.held.open().outputs.bytes() >= release_bytes);
  }

  Capacity capacity() {
    const MessageRouter& router = messages_.router();
    const RemoteRouter* remote = messages_.remote();
    return {.in_producer = !waits_for_producer_,
            .in_log = ctx_.log == nullptr || !(batches_.is_full() || backlog_.is_full()),
            .in_other_lanes = !router.holds_lane(),
            .for_waiting_messages = !router.full() && (remote == nullptr || !remote->holds_messages()),
            .for_own_messages = !router.local_is_full(),
            .in_other_hosts = remote == nullptr || !remote->holds_records()};
  }
  // Whether the state store's backlog can take a state of the shard. A replay pauses at its own backlog, and
  // must be able to evict the objects that it creates until then.
  bool may_passivate(const Shard& shard) const {
    return !shard.is_durable() || !shard.is_open() || !backlog_.is_full();
  }
  // Whether the last `release` left outputs behind, because the Kafka producer was full.
  bool waits_for_producer() const { return waits_for_producer_; }
  // Releases outputs if necessary. Returns false if back-pressure forbids a turn that the lane itself starts,
  // such as a reminder.
  bool prepare_own_turn() {
    if (must_release()) release();
    return capacity().for_own_turn();
  }

 private:
  LaneContext& ctx_;
  OutputSender outputs_{ctx_};
  MessageSender messages_{ctx_};
  StoreBacklog backlog_{ctx_};
  DurableBatches batches_{ctx_, outputs_, messages_, backlog_};
  bool waits_for_producer_ = false;
};

}  // namespace shoal::engine
