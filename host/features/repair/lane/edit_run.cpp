#include "host/features/repair/lane/edit_run.hpp"

#include <utility>

#include "host/engine/outputs/commit_wait.hpp"

namespace shoal::engine {
namespace {

// A type that is suspended after crashes can be edited, since a state may be their cause.
Result<void> check_editable(const LaneContext& ctx, Outflow& outflow, const Shard* shard) {
  if (shard == nullptr || ctx.is_draining() || shard->flags().is_leaving ||
      !shard->blockers<Work::reset>().without({Blocker::crash_hold}).empty())
    return error(ErrorCode::unavailable, "the entity's shard is not open: try again");
  return shard->is_durable() ? check_log(*shard->journal(), outflow) : Result<void>(success());
}

// A refusal waits for the commit too, because it may be due to an uncommitted turn.
void apply_edits(LaneContext& ctx, Outflow& outflow, Shard& shard, const management::EditBatch& batch,
                 const journal::StatesRead& stored, const OnEdited& done) {
  ctx.begin_turns(ctx.steady_ns());
  management::EditOutcomes outcomes = shard.edits().apply(ctx.turn, batch, stored);
  if (!shard.is_durable()) return done(std::move(outcomes));
  reply_after_commit(
      ctx, outflow, *shard.journal(), {}, [done, outcomes = std::move(outcomes)](const Result<Reply>& reply) {
        if (reply && reply.value().status == SHOAL_STATUS_OK) return done(outcomes);
        done(error(ErrorCode::unreachable,
                   "the commit was not confirmed, so the change may or may not have taken effect"));
      });
}

}  // namespace

void edit_entities(LaneContext& ctx, Outflow& outflow, Shard* shard, const management::EditBatch& batch,
                   const OnEdited& done) {
  if (const auto checked = check_editable(ctx, outflow, shard); !checked) return done(checked.error());
  if (shard->blocks()) return shard->edits().submit(ctx.turn, batch, done);
  shard->edits().fetch(batch, [&ctx, &outflow, shard, batch, done](const journal::StatesRead* stored) {
    if (stored == nullptr)
      return done(error(ErrorCode::unavailable, "the shard's state store is busy or closed: try again"));
    if (const auto checked = check_editable(ctx, outflow, shard); !checked) return done(checked.error());
    apply_edits(ctx, outflow, *shard, batch, *stored, done);
  });
}

// "Not found" waits for the commit too, because the entity may be missing due to an uncommitted erasure.
void erase_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnErased done) {
  if (shard == nullptr || shard->is_closing())
    return done(error(ErrorCode::unavailable, "the entity's shard is not open: try again"));
  const std::string& type = shard->type().name;
  if (!shard->is_durable()) {
    return done(error(ErrorCode::refused,
                      "type {} has no stored entities: its durability is none, set types.{}.durability", type,
                      type));
  }
  if (const auto checked = check_log(*shard->journal(), outflow); !checked) return done(checked.error());
  ctx.turn.begin();  // if the module crashes, no record is blamed
  Result<void> outcome = shard->erase(ctx.turn, id, ctx.options.clock.wall_ns());
  if (outcome) {
    shard->guard().unpark(id);
    shard->journal()->annotate({journal::AnnotationKind::parked, id, 0});
  }
  if (outcome && shard->guard().parked().contains(id))
    ctx.options.crashes->change([&](CrashList& crashes) { crashes.unpark(shard->type_number(), id); });
  reply_after_commit(ctx, outflow, *shard->journal(), {},
                     [done = std::move(done), outcome = std::move(outcome)](const Result<Reply>& reply) {
                       if (!reply) return done(reply.error());
                       if (reply.value().status == SHOAL_STATUS_OK) return done(outcome);
                       done(error(ErrorCode::unreachable,
                                  "the erasure was not confirmed, and may have taken effect: try again"));
                     });
}

}  // namespace shoal::engine
