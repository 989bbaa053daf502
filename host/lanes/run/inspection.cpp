#include "host/lanes/run/inspection.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::int64_t describe_timeout_ns = 10'000'000'000;

Error without_log() {
  return error(ErrorCode::unavailable,
               "this host does not currently own the log of the entity's shard: try again");
}

}  // namespace

void describe_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnDescribed done,
                     const journal::ReadState* stored) {
  if (shard == nullptr)
    return done(error(ErrorCode::unavailable, "the entity's shard is not open: try again"));
  ctx.turn.begin({});  // if the module crashes, no record is blamed
  ShardJournal* journal = shard->journal();
  if (journal == nullptr) return shard->describe(id, std::move(done));
  if (!journal->is_open()) return done(without_log());
  if (!outflow.capacity().in_log || outflow.messages().ask_capacity() == 0)
    return done(error(ErrorCode::overloaded, "the entity's lane is overloaded: try again later"));
  Result<std::string> state = stored == nullptr ? shard->describe(id) : shard->describe(ctx.turn, *stored);
  if (!state) return done(std::move(state));
  OnReply on_reply = [done = std::move(done)](Result<Reply> reply) {
    done(reply ? Result<std::string>(std::move(reply.value().body)) : reply.error());
  };
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = outflow.messages().open_ask(std::move(on_reply), ctx.steady_ns() + describe_timeout_ns);
  parts.body = to_bytes(std::string_view(state.value()));
  Outputs& held = ctx.held.open().outputs;
  ctx.held.add_part(*journal, journal->ownership(), held.mark());
  held.outgoing.add_unbounded(parts);
}

void read_history(LaneContext& ctx, const Shard* shard, journal::EntityRecords::Wanted wanted,
                  const LogReads::Done& done) {
  const ShardJournal* journal = shard == nullptr ? nullptr : shard->journal();
  if (journal == nullptr) {
    return done(error(ErrorCode::unavailable, "the entity's type is not durable, or is not open yet"));
  }
  if (journal->is_given_up()) {
    return done(
        error(ErrorCode::unavailable, "{}; ask the host that owns the shard", ShardJournal::why_given_up));
  }
  if (!shard->is_open()) return done(without_log());
  if (!ctx.log_reads.has_capacity()) {
    return done(error(ErrorCode::overloaded, "too many history requests are in progress: try again"));
  }
  const journal::Sequence from = wanted.from;
  ctx.log_reads.begin_history(journal->log_shard(), std::move(wanted), done);
  ctx.log->read(journal->log_shard(), from);
}

}  // namespace shoal::lanes
