#pragma once
// Settler runs the inputs that have waited in their entities' mailboxes, and passes each result to whoever
// waits for it. An input that runs on arrival needs no Settler, because the component that has received it
// knows its waiter. [lane]

#include "host/engine/inputs/message_run.hpp"
#include "host/engine/inputs/record_run.hpp"

namespace shoal::engine {

class Settler {
 public:
  Settler(LaneContext& ctx, Outflow& outflow, RecordRun& records, MessageRun& messages, ReliableTells& tells)
      : ctx_(ctx), outflow_(outflow), records_(records), messages_(messages), tells_(tells) {}

  // Runs an input that was dequeued from the entity `ready`, on the lane.
  void run(Shard& shard, const EntityRef& ready, const OwnedInput& input);
  // Prepares the turn of a dequeued input. Returns false if nobody waits for it any more, so that it must not
  // run.
  bool admit(const Shard& shard, const Input& input);
  // Called after each attempt to run the input. The lane's Turn must still be that attempt's.
  void settle(Shard& shard, const Input& input, const TurnResult& result);

 private:
  struct Attempt {
    Shard& shard;
    const Input& input;
    TurnResult result;
  };

  void finish(Nobody, const Attempt& attempt);
  void finish(PartitionOffset, const Attempt& attempt);
  void finish(MessageSource source, const Attempt& attempt);
  void finish(TellWindow window, const Attempt& attempt);
  void finish(OpenAsk, const Attempt& attempt);
  static void finish(ReplayJob job, const Attempt& attempt);

  LaneContext& ctx_;
  Outflow& outflow_;
  RecordRun& records_;
  MessageRun& messages_;
  ReliableTells& tells_;
};

}  // namespace shoal::engine
