#include "host/features/replicas/lane/replica_homes.hpp"

#include <fmt/core.h>

#include <string>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t pulls_per_shard_max = 1'024;  // a host has one at a time

// Returns null unless the shard is replicated and takes messages.
const ChangeFeed* open_feed_of(const Shard* shard) {
  return shard != nullptr && shard->is_durable() && shard->may<Work::upkeep>() ? shard->journal()->feed()
                                                                               : nullptr;
}

void add_pull_reply(OutgoingMessages& outgoing, const ReplyAddress& asker, std::string_view body) {
  outgoing.add_unbounded({.kind = EnvelopeKind::reply, .body = to_bytes(body), .reply_to = asker});
}

}  // namespace

void ReplicaHomes::add(const Shard& shard, const Envelope& pull) {
  if (!pull.reply_to().is_set()) return;
  const auto refuse = [&](std::string_view why) {
    add_host_reply(ctx_.outgoing(), pull.reply_to(), SHOAL_STATUS_UNAVAILABLE, why);
  };
  if (open_feed_of(&shard) == nullptr)
    return refuse(fmt::format("its home does not replicate it: set types.{}.replicated on all hosts",
                              shard.type().name));
  std::optional<Pull> decoded = decode_pull(to_view(pull.body()));
  if (!decoded) return refuse("its home cannot decode the pull: run compatible versions on all hosts");
  std::vector<Waiting>& pulls = waiting_[{shard.type_number(), shard.id()}];
  if (pulls.size() == pulls_per_shard_max) return refuse("too many pulls are waiting at its home");
  pulls.push_back({std::move(*decoded), pull.reply_to(), ctx_.turn.steady_now_ns() + pull_wait_ns});
}

// An answer joins the shard's held outputs, so it leaves only when the changes in it are committed and the
// shard's lease is valid.
bool ReplicaHomes::answer_news() {
  bool has_answered = false;
  bool has_refreshed = false;
  for (auto& [key, pulls] : waiting_) {
    Shard* shard = pulls.empty() ? nullptr : ctx_.shards.find(key.first, key.second);
    const ChangeFeed* feed = open_feed_of(shard);
    if (feed == nullptr) continue;
    has_refreshed |= shard->refresh_feed(ctx_.turn);
    std::erase_if(pulls, [&](const Waiting& waiting) {
      if (!feed->has_news(waiting.pull.cursor) || !(waiting.pull.has_replica || feed->is_caught_up()) ||
          outflow_.must_release() || !outflow_.capacity().in_log)
        return false;
      Outputs& held = ctx_.held.open().outputs;
      ctx_.held.add_part(*shard->journal(), shard->journal()->ownership(), held.mark());
      add_pull_reply(held.outgoing, waiting.asker, encode_pull_answer(feed->answer(waiting.pull.cursor)));
      has_answered = true;
      return true;
    });
  }
  if (has_answered) outflow_.release();
  return has_answered || has_refreshed;
}

// An empty answer reveals no state, so it needs no lease. Otherwise an idle shard would write every second.
void ReplicaHomes::end(const Waiting& waiting, const Shard* shard) const {
  const ChangeFeed* feed = open_feed_of(shard);
  if (feed != nullptr && !feed->has_news(waiting.pull.cursor))
    return add_pull_reply(ctx_.outgoing(), waiting.asker, "");
  add_host_reply(ctx_.outgoing(), waiting.asker, SHOAL_STATUS_UNAVAILABLE,
                 feed == nullptr ? "it is closing or has lost its log"
                 : waiting.pull.has_replica || feed->is_caught_up()
                     ? "its home is waiting for the journal"
                     : "it has not reached the end of its source");
}

void ReplicaHomes::tick() {
  const std::int64_t now_ns = ctx_.steady_ns();
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const Shard* shard = ctx_.shards.find(next->first.first, next->first.second);
    std::erase_if(next->second, [&](const Waiting& waiting) {
      const bool is_over = now_ns >= waiting.until_ns || open_feed_of(shard) == nullptr;
      if (is_over) end(waiting, shard);
      return is_over;
    });
    next = next->second.empty() ? waiting_.erase(next) : std::next(next);
  }
}

void ReplicaHomes::release(const Shard& shard) {
  const auto pulls = waiting_.extract({shard.type_number(), shard.id()});
  if (pulls.empty()) return;
  for (const Waiting& waiting : pulls.mapped()) end(waiting, nullptr);
}

}  // namespace shoal::engine
