#include "cluster/sharding/arbitration/election.hpp"

#include <algorithm>

namespace shoal::sharding {

namespace {

constexpr std::int64_t stagger_ms = 1'000;
constexpr std::uint32_t doublings_max = 16;
constexpr std::int64_t backoff_ms_min = 1'000;
constexpr std::int64_t backoff_ms_max = 16'000;
constexpr std::int64_t backoff_forgotten_ms = 30'000;

}  // namespace

Election::Announcement Election::on_announcement(Uid speaker, std::uint64_t epoch, std::int64_t now_ms) {
  if (epoch < epoch_ || (epoch == epoch_ && speaker != holder_)) return Announcement::superseded;
  const Announcement announcement = epoch == epoch_ ? Announcement::known : Announcement::new_epoch;
  if (announcement == Announcement::new_epoch) vacant_since_ms_.reset();
  holder_ = speaker;
  epoch_ = epoch;
  silent_at_ms_ = now_ms + config_.silence_ms;
  return announcement;
}

void Election::lost(std::int64_t now_ms) {
  if (now_ms - backoff_until_ms_ >= backoff_forgotten_ms) backoff_ms_ = 0;
  backoff_ms_ = std::clamp(2 * backoff_ms_, backoff_ms_min, backoff_ms_max);
  backoff_until_ms_ = now_ms + backoff_ms_;
  if (holder_ == member_list_.self()) silent_at_ms_ = now_ms;
}

bool Election::has_holder(std::int64_t now_ms) const {
  return now_ms < silent_at_ms_ && member_list_.presence(holder_) == Presence::reachable;
}

std::int64_t Election::due_ms(std::int64_t now_ms) {
  // Without a log, a successor needs a report from the current coordinator, so replacing a silent coordinator
  // would not help.
  const bool may_be_silent = !config_.has_journal && holder_ != member_list_.self();
  const bool is_there =
      may_be_silent ? member_list_.presence(holder_) == Presence::reachable : has_holder(now_ms);
  const bool is_held = is_there && (!is_replaceable(holder_) || would_successor_wait());
  const std::optional<std::uint32_t> own = is_held ? std::nullopt : rank();
  if (!own) {
    vacant_since_ms_.reset();
    return is_held && !may_be_silent ? silent_at_ms_ : never_ms;
  }
  if (!vacant_since_ms_) vacant_since_ms_ = now_ms;
  const std::int64_t delay_ms = *own == 0 ? 0 : stagger_ms << std::min(*own - 1, doublings_max);
  return std::max(*vacant_since_ms_, backoff_until_ms_) + delay_ms;
}

bool Election::is_replaceable(Uid member) const {
  return member_list_.presence(member) != Presence::reachable || member_list_.is_leaving(member) ||
         deferring_.contains(member);
}

bool Election::has_role(Uid member) const {
  return config_.coordinator_role.empty() ||
         member_list_.find(member)->profile->has_role(config_.coordinator_role);
}

bool Election::has_candidate() const {
  return std::ranges::any_of(member_list_.heirs(), [&](Uid member) { return has_role(member); });
}

bool Election::would_successor_wait() const {
  const auto is_unreachable = [](const auto& each) { return each.second.presence == Presence::unreachable; };
  return !config_.has_journal &&
         (table_.version() == Decision{} || std::ranges::any_of(member_list_.entries(), is_unreachable));
}

bool Election::must_yield() const {
  return !config_.has_journal && member_list_.is_leaving(member_list_.self()) && !would_successor_wait() &&
         std::ranges::any_of(member_list_.active(), [&](Uid member) { return has_role(member); });
}

// Returns how many candidates are older than this host, or nullopt if this host is not a candidate. A silent
// coordinator is skipped. If the log records the members, a joining member stands in while no candidate is
// up, because somebody must renew the claim and down the members that block its promotion.
std::optional<std::uint32_t> Election::rank() const {
  const bool may_survive = member_list_.has_majority() || member_list_.downs_by_journal();
  if (config_.identity ? !may_survive || member_list_.is_healing() : !member_list_.may_decide())
    return std::nullopt;
  const bool stands_in = config_.identity && std::ranges::none_of(member_list_.active(), [this](Uid member) {
                           return has_role(member);
                         });
  std::uint32_t older = 0;
  for (const Uid member : stands_in ? member_list_.heirs() : member_list_.active()) {
    if (!has_role(member) || deferring_.contains(member)) continue;
    if (member == member_list_.self()) return older;
    if (member != holder_) ++older;
  }
  return std::nullopt;
}

}  // namespace shoal::sharding
