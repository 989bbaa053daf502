#include "host/engine/outputs/commit_wait.hpp"

#include <cstdint>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t commit_timeout_ns = 10'000'000'000;

}  // namespace

Error without_log() {
  return error(ErrorCode::unavailable,
               "this host does not currently own the log of the entity's shard: try again");
}

Result<void> check_log(const ShardJournal& journal, Outflow& outflow) {
  if (!journal.is_open()) return without_log();
  if (!outflow.capacity().in_log || outflow.messages().ask_capacity() == 0)
    return error(ErrorCode::overloaded, "the entity's lane is overloaded: try again later");
  return success();
}

void reply_after_commit(LaneContext& ctx, Outflow& outflow, ShardJournal& journal, std::string_view body,
                        OnReply on_reply) {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = outflow.messages().open_ask(std::move(on_reply), ctx.steady_ns() + commit_timeout_ns);
  parts.body = to_bytes(body);
  Outputs& held = ctx.held.open().outputs;
  ctx.held.add_part(journal, journal.ownership(), held.mark());
  held.outgoing.add_unbounded(parts);
}

void await_commit(LaneContext& ctx, Outflow& outflow, const Shard& shard,
                  std::function<void(Result<void>)> done) {
  if (!shard.is_durable()) return done(success());
  if (const auto checked = check_log(*shard.journal(), outflow); !checked) return done(checked);
  reply_after_commit(ctx, outflow, *shard.journal(), {},
                     [done = std::move(done)](const Result<Reply>& reply) {
                       if (!reply) return done(reply.error());
                       if (reply.value().status != SHOAL_STATUS_OK) return done(without_log());
                       done(success());
                     });
}

}  // namespace shoal::engine
