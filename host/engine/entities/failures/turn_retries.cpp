#include "host/engine/entities/failures/turn_retries.hpp"

#include <string>
#include <utility>

#include "host/base/backoff.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::engine {

TurnResult TurnRetries::schedule(const Turn& turn, const Entity& entity, OwnedInput input,
                                 Cause cause) const {
  Attachment& attachment = *entities_.attachment_of(entity);
  RetryingEntities& retrying = context_.retrying();
  if (attachment.retries == 0) ++retrying.count;
  if (attachment.retries < UINT32_MAX) ++attachment.retries;
  if (cause == Cause::handler) {
    retrying.errors[std::string(entity.id())] = detail::utf8_prefix(turn.error(), parked_reason_bytes_max);
  } else {
    retrying.errors.erase(std::string(entity.id()));
  }
  attachment.retried_stamp = waiting_.stamp(turn, input);
  waiting_.put_back(attachment, std::move(input));
  const Backoff backoff{context_.policy.failure.backoff_min_ms, context_.policy.failure.backoff_max_ms};
  const std::int64_t pause_ns = backoff.pause_ms(attachment.retries, turn.abi()->random) * ns_per_ms;
  if (!timers_.set_retry(entity, attachment, turn.steady_now_ns() + pause_ns)) waiting_.make_ready(entity);
  return {DeadLetterReason::none, true};
}

void TurnRetries::expedite(std::string_view id) const {
  const Entity* entity = entities_.find(id, hash_of(id));
  Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  if (attachment == nullptr || attachment->retries == 0) return;
  timers_.cancel_retry(*attachment);
  waiting_.make_ready(*entity);
}

void TurnRetries::end(const Entity& entity, Attachment& attachment) const {
  if (std::exchange(attachment.retries, 0) == 0) return;
  timers_.cancel_retry(attachment);
  --context_.retrying().count;
  context_.retrying().errors.erase(std::string(entity.id()));
}

}  // namespace shoal::engine
