#include "cluster/sharding/arbitration/leases.hpp"

#include <algorithm>
#include <utility>

namespace shoal::sharding {

namespace {

constexpr std::int64_t lease_margin_ms = 1'000;  // covers clock drift, and turns that have already begun
constexpr std::int64_t lease_retry_ms = 200;

// Returns what is left of a lease that began at `began`, by the clock that has advanced more.
std::int64_t lease_left_ms(Now began, Now now) {
  if (began == Now{} || began.ms > now.ms) return 0;
  const auto wall_ms = static_cast<std::int64_t>(now.wall_ms - began.wall_ms);
  return std::max<std::int64_t>(0, Leases::lease_ms - std::max(now.ms - began.ms, wall_ms));
}

}  // namespace

void Leases::take(Uid from, const LeaseGrant& grant, std::int64_t now_ms) {
  if (from != election_.holder() || from != grantor_ || grant.requested.ms > now_ms) return;
  echo_ = grant.sent;
  if (from != member_list_.self()) note_other_grantor(now_ms);
  const std::int64_t duration_ms = std::min<std::int64_t>(grant.duration_ms, lease_ms);
  if (duration_ms == 0 || grant.requested.ms + duration_ms < end_.ms) return;
  end_ = {grant.requested.ms + duration_ms,
          grant.requested.wall_ms + static_cast<std::uint64_t>(duration_ms)};
}

void Leases::step(Now now, Outputs& outputs) {
  if (!requests_.empty() && election_.holder() == member_list_.self()) grant(now, outputs);
  requests_.clear();
  if (std::exchange(grantor_, election_.holder()) != election_.holder()) {
    echo_ = {};
    next_request_ms_ = now.ms;
  }
  if (now.ms < next_request_ms_) return;
  next_request_ms_ = now.ms + (end_.ms - now.ms > lease_ms / 2 ? renewal_interval_ms : lease_retry_ms);
  if (member_list_.presence(grantor_) == Presence::reachable)
    outputs.sends.push_back({{grantor_}, LeaseRequest{now, echo_}});
}

void Leases::grant(Now now, Outputs& outputs) {
  // A member that is not in the log yet gets no lease, but must echo too, because it could take over.
  for (const auto& [member, entry] : member_list_.entries()) {
    if (!entry.has_ended()) holders_.try_emplace(member);
  }
  std::erase_if(holders_, [this](const auto& each) { return member_list_.has_terminated(each.first); });
  for (const auto& [member, request] : requests_) {
    const auto holder = holders_.find(member);
    if (holder != holders_.end() && request.echo.ms > holder->second.echo.ms)
      holder->second.echo = request.echo;
  }
  const std::int64_t duration_ms = grantable_ms(now);
  for (const auto& [member, request] : requests_) {
    const auto found = holders_.find(member);
    if (found == holders_.end() || member_list_.presence(member) != Presence::reachable) continue;
    Holder& holder = found->second;
    const std::int64_t granted_ms = holder.is_revoked ? 0 : duration_ms;
    if (granted_ms > 0)
      holder.expired_ms = std::max(holder.expired_ms, now.ms + granted_ms + lease_margin_ms);
    outputs.sends.push_back(
        {{member}, LeaseGrant{request.sent, now, static_cast<std::uint32_t>(granted_ms)}});
  }
}

std::int64_t Leases::grantable_ms(Now now) const {
  std::int64_t by_echoes_ms = lease_ms;
  for (const auto& [member, holder] : holders_) {
    if (member == member_list_.self() || holder.is_downed) continue;
    by_echoes_ms = std::min(by_echoes_ms, lease_left_ms(holder.echo, now));
  }
  return std::max(by_echoes_ms, lease_left_ms(last_write_, now));
}

void Leases::note_other_grantor(std::int64_t valid_ms) {
  inherited_expired_ms_ = std::max(inherited_expired_ms_, valid_ms + lease_ms + lease_margin_ms);
}

void Leases::restrict_to(const ClusterRecord& record) {
  for (auto& [member, holder] : holders_)
    holder.is_revoked |= !record.lists(member) || record.is_downed(member);
}

void Leases::committed(const ClusterRecord& record, Now began) {
  last_write_ = began;
  std::map<Uid, Holder> before = std::exchange(holders_, {});
  for (const ListedMember& member : record.members) {
    Holder& holder = holders_[member.uid] = before[member.uid];
    holder.is_revoked = holder.is_downed = record.is_downed(member.uid);
  }
}

// Until this host follows itself, its echoes may still extend the leases of its predecessor.
bool Leases::has_expired(Uid member, std::int64_t now_ms) const {
  if (election_.holder() != member_list_.self() || now_ms < inherited_expired_ms_) return false;
  const auto holder = holders_.find(member);
  return holder == holders_.end() || now_ms >= holder->second.expired_ms;
}

}  // namespace shoal::sharding
