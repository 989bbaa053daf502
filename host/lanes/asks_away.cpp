#include "host/lanes/asks_away.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "host/lanes/dead_letters.hpp"
#include "journal/fields.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

void AsksAway::note(const Envelope& ask, AskTarget::Place place, HostIndex host) {
  if (Ask* own = asks_.find(ask.reply_to())) {
    if (own->target.place != AskTarget::Place::lost)
      own->target = {ask.type(), ask.shard(), ask.decision(), host, place};
    return;
  }
  if (place != AskTarget::Place::sent) return;
  std::array<char, sizeof(std::uint64_t)> uid{};
  journal::store(uid.data(), ctx_.options.hosts->uid_of(host));
  EnvelopeBuffer made;
  Envelope& notice = made.add({.kind = EnvelopeKind::forwarded,
                               .type = ask.type(),
                               .shard = ask.shard(),
                               .body = to_bytes(std::string_view(uid.data(), uid.size())),
                               .reply_to = ask.reply_to()});
  notice.set_route(ask.sender(), ask.decision());
  ctx_.mail().add_copy(notice, nullptr);
}

void AsksAway::hear(const Envelope& notice, const IsLost& is_lost) {
  const auto uid = journal::load<std::uint64_t>(to_view(notice.body()).data());
  if (uid == 0 || asks_.find(notice.reply_to()) == nullptr) return;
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
  count(ctx_.counters.remote.in_doubt);
  add_host_reply(
      ctx_.mail(), address, SHOAL_STATUS_FAILED,
      std::string(in_doubt_prefix) +
          "the home of its shard was lost before it replied: the ask may have run, ask for the state");
}

void AsksAway::tick(const std::function<void(const AskTarget&)>& visit) {
  std::erase_if(hops_, [this](const Hop& hop) { return asks_.find(hop.ask) == nullptr; });
  for (const Hop& hop : hops_) visit(hop.target);
}

}  // namespace shoal::lanes
