#pragma once
// Repeated requests: a message with a request id runs once, and its first reply answers it when it comes
// again. The type's RequestWindow has the replies. [lane]

#include <cstdint>

#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/turn_result.hpp"
#include "host/lanes/messages/lane_clock.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

// Whether the request was seen before: then it gets no turn, and `result` says what became of it.
inline bool answer_repeated(const ShardContext& context, Turn& turn, const Envelope& message, RequestKey& key,
                            TurnResult& result) {
  RequestWindow& requests = context.memory->requests;
  const auto seen =
      requests.begin(message.hash(), message.request_id(), turn.steady_now_ns() / ns_per_ms, context.id);
  key = seen.key;
  if (seen.state == RequestState::fresh) return false;
  if (seen.state == RequestState::running) {
    turn.set_error("a message with this request id is being worked on: ask again later");
    result.reason = DeadLetterReason::repeated;
  } else if (message.asker().somebody()) {
    const RetainedReply reply = requests.reply(seen.key);
    turn.reply_again({sizeof(shoal_reply), reply.status, reply.codec, 0, to_bytes(reply.body)});
    if (context.journal) context.journal->add_part(turn);
  }
  return true;
}

// Notes how the request's turn ended. A request whose reply comes in a later turn counts as running until the
// window is over.
inline void remember_reply(const ShardContext& context, const Turn& turn, RequestKey key,
                           const TurnResult& result) {
  RequestWindow& requests = context.memory->requests;
  if (!requests.is_running(key)) return;  // forgotten, or its first turn has answered and stashed it
  const std::uint64_t needs = context.journal ? context.journal->needed() : 0;
  if (result.reason != DeadLetterReason::none) {
    requests.forget(key);
  } else if (const Envelope* reply = turn.reply()) {
    requests.finish(key, {reply->status(), reply->codec(), to_view(reply->body())}, needs);
  } else if (!result.retained && !turn.answered()) {
    requests.finish(key, {SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, ""}, needs);
  }
}

// A request that has waited and gets no turn may come again.
inline void forget_request(const ShardContext& context, const Retained& retained) {
  if (retained.request()) context.memory->requests.forget(*retained.request());
}

}  // namespace shoal::lanes
