#include "host/engine/outputs/asks_away.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "host/engine/outputs/dead_letters.hpp"
#include "journal/fields.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

void AsksAway::note(const Envelope& ask, AskTarget::Place place, HostIndex host) {
  if (Ask* own = asks_.find(ask.reply_to())) {
    if (own->target.place != AskTarget::Place::lost)
      own->target = {ask.type(), ask.shard(), ask.decision(), host, place};
    return;
  }
  if (place != AskTarget::Place::sent) return;
  const ReplyAddress asker = ask.reply_to();
  const Hop hop{asker, {ask.type(), ask.shard(), ask.decision(), host, place}};
  send_notice(asker, hop.target, ctx_.options.hosts->uid_of(host));
  if (notified_.size() < asks_max)
    notified_.insert_or_assign({ask.type(), ask.shard(), asker.host, asker.lane}, hop);
}

void AsksAway::give_up(TypeNumber type, ShardId shard, DecisionStamp decision) {
  auto notified = notified_.lower_bound({type, shard, HostIndex{}, std::uint16_t{}});
  for (; notified != notified_.end() && std::get<0>(notified->first) == type &&
         std::get<1>(notified->first) == shard;
       notified = notified_.erase(notified))
    send_notice(notified->second.ask, {type, shard, decision, this_host, AskTarget::Place::lost}, 0);
}

void AsksAway::give_up(const IsLost& is_lost) {
  for (const auto& [key, hop] : notified_) {
    if (is_lost(hop.target)) send_notice(hop.ask, hop.target, 0);
  }
  notified_.clear();
}

void AsksAway::send_notice(const ReplyAddress& asker, const AskTarget& target, std::uint64_t uid) {
  std::array<char, sizeof(uid)> body{};
  journal::store(body.data(), uid);
  EnvelopeBuffer made;
  Envelope& notice = made.add({.kind = EnvelopeKind::forwarded,
                               .type = target.type,
                               .shard = target.shard,
                               .body = to_bytes(std::string_view(body.data(), body.size())),
                               .reply_to = asker});
  notice.set_route({static_cast<std::uint16_t>(ctx_.options.index.value), this_host}, target.decision);
  ctx_.outgoing().add_copy(notice, nullptr);
}

void AsksAway::on_notice(const Envelope& notice, const IsLost& is_lost) {
  const auto uid = journal::load<std::uint64_t>(to_view(notice.body()).data());
  if (uid == 0) {
    for (const auto& [ask, to] : hops_) {
      if (to.type == notice.type() && to.shard == notice.shard() && !is_older(notice.decision(), to.decision))
        fail_one(ask);
    }
    return;
  }
  if (asks_.find(notice.reply_to()) == nullptr) return;
  const AskTarget target{notice.type(), notice.shard(), notice.decision(), ctx_.options.hosts->add(uid),
                         AskTarget::Place::sent};
  if (is_lost(target)) return fail_one(notice.reply_to());
  if (hops_.size() < asks_max) hops_.push_back({notice.reply_to(), target});
}

void AsksAway::fail(const IsLost& is_lost) {
  for (std::uint32_t slot = 0; slot < asks_.slot_count(); ++slot) {
    const ReplyAddress address = asks_.in_slot(slot);
    const Ask* ask = asks_.find(address);
    if (ask != nullptr && ask->target.place == AskTarget::Place::sent && is_lost(ask->target))
      fail_one(address);
  }
  for (const Hop& hop : hops_) {
    if (is_lost(hop.target)) fail_one(hop.ask);
  }
}

void AsksAway::fail_one(const ReplyAddress& address) {
  Ask* ask = asks_.find(address);
  if (ask == nullptr || ask->target.place == AskTarget::Place::lost) return;
  ask->target.place = AskTarget::Place::lost;
  if (!ask->retry) count(ctx_.counters.remote.in_doubt);
  add_host_reply(ctx_.outgoing(), address, SHOAL_STATUS_IN_DOUBT,
                 "the home of the entity's shard was lost before it replied: the ask may have run");
}

void AsksAway::tick(const std::function<void(const AskTarget&)>& visit) {
  std::erase_if(hops_, [this](const Hop& hop) { return asks_.find(hop.ask) == nullptr; });
  for (const Hop& hop : hops_) visit(hop.target);
}

}  // namespace shoal::engine
