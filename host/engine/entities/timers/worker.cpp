#include "host/engine/entities/timers/worker.hpp"

#include <fmt/core.h>

#include "host/base/backoff.hpp"
#include "host/engine/messages/entity_ref.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::engine {

Worker::Worker(ShardId shard, const FailurePolicy& policy)
    : id_(std::to_string(shard.value)),
      stand_in_id_(stand_in_id_of(shard)),
      hash_(hash_of(id_)),
      policy_(policy) {}

std::int64_t Worker::stopped(std::int64_t now_ms, std::uint64_t random) {
  if (has_passed_window(restart_ms_, now_ms)) restarts_ = 0;
  restart_ms_ =
      now_ms + Backoff{policy_.backoff_min_ms, policy_.backoff_max_ms}.pause_ms(++restarts_, random);
  return restart_ms_;
}

std::int64_t Worker::failed(std::string_view reason, std::int64_t now_ms, std::uint64_t random) {
  if (has_passed_window(failed_restart_ms_, now_ms)) failures_ = 0;
  ++failures_;
  reason_ = detail::utf8_prefix(reason, parked_reason_bytes_max);
  failed_restart_ms_ = stopped(now_ms, random);
  return failed_restart_ms_;
}

std::string Worker::failure_text(std::int64_t now_ms) const {
  if (failures_ == 0 || has_passed_window(failed_restart_ms_, now_ms)) return "";
  return fmt::format("worker {} has failed {} ({})", id_,
                     failures_ == 1 ? "once" : fmt::format("{} times in a row", failures_),
                     reason_.empty() ? "the module gave no reason" : reason_);
}

}  // namespace shoal::engine
