#include "host/features/following/followed_state.hpp"

#include <utility>

#include "host/engine/inputs/inspection.hpp"
#include "host/engine/lane.hpp"
#include "host/features/inspection/entity_queries.hpp"

namespace shoal::control {

namespace {

// A shard that is opening or closing lacks entities that do exist.
Result<void> check_followable(const engine::Shard* shard) {
  if (shard != nullptr && shard->is_open() && !shard->is_closing()) return engine::check_store(*shard);
  return error(ErrorCode::unavailable, "the entity's shard is not open: try again");
}

Result<std::string> followed_text(Result<std::string> state) {
  if (state) return state.value().empty() ? "null" : std::move(state).value();
  if (state.error().code == ErrorCode::not_found) return std::string();
  return state.error().code == ErrorCode::failed ? error(ErrorCode::refused, state.error().message)
                                                 : state.error();
}

// Unlike `describe_entity`, this also waits for the commit of an erasure.
void describe_followed(const std::string& id, const management::Callback<std::string>& done,
                       engine::Lane& lane, engine::Shard* shard, const journal::ReadState* stored) {
  if (const auto checked = check_followable(shard); !checked) return done(checked.error());
  engine::LaneContext& ctx = lane.core().ctx;
  ctx.turn.begin();  // if the module crashes, no record is blamed
  if (!shard->is_durable())
    return shard->describe(id, [done](Result<std::string> state) { done(followed_text(std::move(state))); });
  auto state = followed_text(stored == nullptr ? shard->describe(id) : shard->describe(ctx.turn, *stored));
  if (state && state.value().empty() && !shard->is_inactive(id)) {
    return done(error(ErrorCode::unavailable,
                      "the entity's state is being reloaded or is unreadable: see 'shoal why'"));
  }
  engine::await_commit(ctx, lane.core().outflow, *shard,
                       [done, state = std::move(state)](const Result<void>& commit) {
                         commit ? done(state) : done(commit.error());
                       });
}

}  // namespace

void read_followed_state(const HostParts& host, const management::EntityPath& entity, std::uint64_t member,
                         std::function<void()> notify, const management::Callback<std::string>& done) {
  const auto read = [&host, id = entity.id, member, notify = std::move(notify), done](engine::Lane& lane,
                                                                                      engine::Shard* shard) {
    if (const auto checked = check_followable(shard); !checked) return done(checked.error());
    engine::LaneContext& ctx = lane.core().ctx;
    if (!ctx.shared_state.followed.add(engine::hash_of(id),
                                       {shard->type_number(), shard->id(), member, ctx.steady_ns(), notify}))
      return done(error(ErrorCode::overloaded, "too many entities of the lane are followed: retry later"));
    with_stored_state(host, lane, shard, {id, done, std::bind_front(describe_followed, id, done)});
  };
  host.on_entity(entity, done, read);
}

}  // namespace shoal::control
