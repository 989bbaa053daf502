#pragma once
// ConstructorTurn is the context of a constructor that runs apart from the current turn, in order to move a
// state to another generation. Its reminders are discarded with it. [lane]

#include <string_view>

#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

class ConstructorTurn {
 public:
  ConstructorTurn(const ShardContext& context, const Turn& beside, std::string_view id)
      : turn_(options_of(beside)) {
    turn_.begin_batch(beside.abi()->now_ns, beside.steady_now_ns());
    turn_.begin(context.id, {id, OwnCall{SHOAL_PHASE_CONSTRUCT}});
    turn_.set_shard_count(context.placement->shard_count());
    if (context.policy.is_timed) turn_.set_timing(SHOAL_TIMING_UNTIMED);
    if (context.journal) durable_.begin({&context.journal->reminders(), journal::joined_record_bytes_max});
    turn_.send_to(context.shared_state->outputs, context.journal ? &durable_ : nullptr);
  }

  Turn& get() { return turn_; }

 private:
  static Turn::Options options_of(const Turn& beside) {
    Turn::Options options = beside.options();
    options.random_seed = beside.abi()->random;
    return options;
  }

  DurableTurn durable_;
  Turn turn_;
};

}  // namespace shoal::engine
