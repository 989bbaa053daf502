#pragma once
// These functions delay an answer until its shard's log has committed what the answer may reveal. [lane]

#include <functional>
#include <string_view>

#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

// The error for a request to a shard that is still reading its log, or has lost it.
Error without_log();

// Fails with unavailable if the shard does not own its log, and with overloaded if the lane has no capacity.
Result<void> check_log(const ShardJournal& journal, Outflow& outflow);
// Passes `body` to `on_reply` once all that the shard has logged so far is committed.
// Requires: `check_log` has succeeded.
void reply_after_commit(LaneContext& ctx, Outflow& outflow, ShardJournal& journal, std::string_view body,
                        OnReply on_reply);
// Calls `done` once all that the shard has logged so far is committed, or at once if it has no log. Fails
// like `check_log`.
void await_commit(LaneContext& ctx, Outflow& outflow, const Shard& shard,
                  std::function<void(Result<void>)> done);

}  // namespace shoal::engine
