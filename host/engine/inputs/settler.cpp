#include "host/engine/inputs/settler.hpp"

#include <variant>

namespace shoal::engine {

void Settler::run(Shard& shard, const EntityRef& ready, const OwnedInput& input) {
  if (admit(shard, *input)) settle(shard, *input, shard.run(ctx_.turn, ready, input));
}

bool Settler::admit(const Shard& shard, const Input& input) {
  if (input.is_for<PartitionOffset>()) return records_.resume(shard, input);
  if (input.message() == nullptr || !outflow_.messages().refuse_late(*input.message())) return true;
  shard.refused(input);
  return false;
}

void Settler::settle(Shard& shard, const Input& input, const TurnResult& result) {
  std::visit([&](const auto& waiter) { finish(waiter, {shard, input, result}); }, input.waiter);
}

void Settler::finish(Nobody, const Attempt& attempt) {
  outflow_.messages().settle_own(attempt.shard, attempt.result);
}

void Settler::finish(PartitionOffset, const Attempt& attempt) {
  records_.settle(attempt.shard, attempt.input, attempt.result);
}

void Settler::finish(MessageSource source, const Attempt& attempt) {
  if (attempt.result.retained) return;
  messages_.settle(*source.message, attempt.result);
  outflow_.messages().taken_up(*source.message);
}

void Settler::finish(TellWindow window, const Attempt& attempt) {
  tells_.settle(attempt.shard, *window.tell, attempt.result);
}

void Settler::finish(OpenAsk, const Attempt& attempt) {
  messages_.replies().settle(attempt.shard, *attempt.input.reply(), attempt.result);
}

void Settler::finish(ReplayJob job, const Attempt& attempt) {
  job.letter->target.settle(*job.letter, attempt.result);
}

}  // namespace shoal::engine
