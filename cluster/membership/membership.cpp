#include "cluster/membership/membership.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

namespace shoal::cluster {

namespace {

// Each component has its own random seed, so that an extra draw in one does not change the sequences of the
// others.
enum class SeedOf : std::uint64_t { membership = 1, detector = 2 };

std::uint64_t seed_of(std::uint64_t seed, SeedOf part) {
  return mix(seed ^ mix(static_cast<std::uint64_t>(part)));
}

constexpr std::int64_t prune_interval_ms = 60'000;
// When all members are exiting, each waits at most this long for the others, because some may have stopped
// already.
constexpr std::int64_t leave_together_ms = 500;
constexpr std::size_t told_of_exit_max = 16;

std::shared_ptr<const Profile> with_timeout(Profile profile, const MembershipConfig& config) {
  profile.stable_after_ms =
      config.adopt_downing ? 0 : static_cast<std::uint32_t>(config.downing.stable_after_ms);
  return std::make_shared<const Profile>(std::move(profile));
}

}  // namespace

const char* name_of(StopReason reason) {
  constexpr std::array<const char*, 5> names = {"left", "downed", "removed", "join refused",
                                                "join timed out"};
  return names[static_cast<std::size_t>(reason)];
}

Membership::Membership(const std::shared_ptr<const Profile>& self, MembershipConfig config,
                       std::unique_ptr<const DowningStrategy> strategy, std::uint64_t seed)
    : self_(with_timeout(*self, config)),
      config_(std::move(config)),
      random_(seed_of(seed, SeedOf::membership)),
      table_(config_.tombstone_ms),
      detector_(config_.detector, self_->uid, seed_of(seed, SeedOf::detector)),
      downing_(config_.downing, std::move(strategy)),
      joiner_(config_.join, self_->address),
      rumours_(config_.gossip.rumours_max) {}

void Membership::start(std::int64_t now_ms, Outputs& outputs) {
  begin(now_ms, outputs);
  joiner_.start(now_ms, *this);
  settle();
}

void Membership::tick(std::int64_t now_ms, Outputs& outputs) {
  if (is_over_) return;
  begin(now_ms, outputs);
  joiner_.tick(now_ms, *this);
  if (is_member()) {
    if (detector_.tick(table_, now_ms, *this)) downing_.start_over(now_ms);
    while (const auto relay = relays_.take_due(now_ms)) {
      Message nack = message_of(MessageKind::nack);
      nack.sequence = relay->asked_sequence;
      nack.subject = relay->subject;
      send(relay->asker, std::move(nack));
    }
    // The member that admitted this node may have been too new to know them.
    const Member* self = table_.find(self_->uid);
    if (self != nullptr && self->state < MemberState::up) down_predecessors(*self_);
    settle();
    follow_downing();
    follow_leave();
  }
  if (is_member() && now_ms >= next_gossip_ms_) gossip();
  if (is_member() && now_ms >= next_compare_ms_) compare_with_anybody();
  if (now_ms >= next_prune_ms_) {
    next_prune_ms_ = now_ms + prune_interval_ms;
    table_.prune(now_ms);
  }
}

bool Membership::leave(Uid member, std::int64_t now_ms, Outputs& outputs) {
  return advance(member, MemberState::leaving, now_ms, outputs);
}

void Membership::release_leave(std::int64_t now_ms, Outputs& outputs) {
  holds_leave_ = false;
  begin(now_ms, outputs);
  settle();
}

bool Membership::down(Uid member, std::int64_t now_ms, Outputs& outputs) {
  return advance(member, MemberState::down, now_ms, outputs);
}

void Membership::obey(const Ruling& ruling, std::int64_t now_ms, Outputs& outputs) {
  if (is_over_) return;
  begin(now_ms, outputs);
  if (ruling.stop) return stop(ruling.stop->reason, ruling.stop->text);
  if (!ruling.contacts.empty()) joiner_.set_contacts(ruling.contacts, *this);
  if (ruling.forms_cluster && !is_member()) joiner_.form(*this);
  settle();
  for (const Uid member : ruling.downed) down(member, now_ms, outputs);
}

void Membership::connection_lost(Uid member, std::int64_t now_ms, Outputs& outputs) {
  if (!is_member()) return;
  begin(now_ms, outputs);
  detector_.connection_lost(table_, member, now_ms, *this);
}

bool Membership::advance(Uid uid, MemberState state, std::int64_t now_ms, Outputs& outputs) {
  const Member* member = table_.find(uid);
  if (!is_member() || member == nullptr) return false;
  begin(now_ms, outputs);
  Record record{*member, 0};
  record.member.state = state;
  apply(record, Spread::told);
  settle();
  return true;
}

std::int64_t Membership::wakeup_ms() const {
  if (is_over_) return std::numeric_limits<std::int64_t>::max();
  if (!is_member()) return joiner_.wakeup_ms();
  std::int64_t wakeup_ms = relays_.wakeup_ms(detector_.wakeup_ms());
  if (!rumours_.empty() || view_tellings_ > 0) wakeup_ms = std::min(wakeup_ms, next_gossip_ms_);
  if (const auto downing_ms = downing_.wakeup_ms()) wakeup_ms = std::min(wakeup_ms, *downing_ms);
  return wakeup_ms;
}

// The longest time that an isolated node needs to mark the others unreachable.
std::int64_t Membership::blind_ms() const {
  const DetectorConfig& detector = config_.detector;
  return detector.probe_deadline_ms * (1 + detector.local_health_worst) +
         suspicion_ms(detector.suspicion, detector.probe_interval_ms, table_.members().size(), 1);
}

std::int64_t Membership::removal_margin_ms() const {
  return std::max(stable_after_ms(), blind_ms() + stable_after_ms() * 3 / 4);
}

void Membership::begin(std::int64_t now_ms, Outputs& outputs) {
  now_ms_ = now_ms;
  outputs_ = &outputs;
}

bool Membership::apply(const Record& told, Spread spread) {
  const MemberTable::Change change = table_.merge(told, now_ms_);
  if (!change.news) return false;
  const Uid uid = told.member.uid();
  if (spread == Spread::told) rumours_.add(uid);
  tell_change(told, change);
  // A downed member is notified directly, because no member gossips to it and it may have no working link to
  // a member that would reply.
  const bool goes_down =
      change.was && *change.was < MemberState::exiting && told.member.state >= MemberState::down;
  if (goes_down && detector_.watches(uid)) send_leave_notice(told);
  detector_.table_changed(table_, uid, now_ms_, *this);
  if (told.member.state == MemberState::removed) metrics_.forget(uid);
  if (uid == self_->uid) refute();
  return true;
}

void Membership::tell_change(const Record& told, const MemberTable::Change& change) {
  const Member* member = table_.find(told.member.uid());
  const MemberState state = member == nullptr ? MemberState::removed : member->state;
  const bool is_known = member != nullptr || change.was.has_value();
  if (is_known && (!change.was || *change.was != state)) {
    outputs_->events.push_back({told.member.profile, MemberEvent::Kind::state, state});
  }
  if (member == nullptr || state == MemberState::exiting) return;  // an exiting member may go silent
  const bool is_unreachable = member->health.is_unreachable();
  if (is_unreachable != change.was_unreachable) {
    const auto kind = is_unreachable ? MemberEvent::Kind::unreachable : MemberEvent::Kind::reachable;
    outputs_->events.push_back({told.member.profile, kind, state});
  }
}

// A node that learns that it is suspected refutes the suspicion by publishing a higher number.
void Membership::refute() {
  const Member* self = table_.find(self_->uid);
  if (self == nullptr || self->state >= MemberState::down) return;
  const Health& health = self->health;
  if (!health.is_suspect() && !health.is_unreachable()) return;
  if (health.unreachable_through == Health::quarantined) return;
  Record refuted{*self, 0};
  refuted.member.health.refutation = std::max(health.refutation + 1, health.unreachable_through);
  refuted.member.health.observers = {};
  detector_.on_suspected();
  apply(refuted, Spread::told);
}

// Updates all state that is derived from the member table, and repeats until nothing changes.
void Membership::settle() {
  while (is_member()) {
    const Member* self = table_.find(self_->uid);
    if (self == nullptr) {
      const bool was_leaving = exiting_since_ms_ >= 0;
      stop(was_leaving ? StopReason::left : StopReason::removed, "");
      return;
    }
    if (self->state == MemberState::down) {
      stop(StopReason::downed, "");
      return;
    }
    if (self->state == MemberState::exiting && exiting_since_ms_ < 0) exiting_since_ms_ = now_ms_;
    if (table_.view() != agreed_view_hash_) {
      if (agreed_view_hash_ == 0 || agreement_.is_agreed()) unagreed_since_ms_ = now_ms_;
      agreed_view_hash_ = table_.view();
      agreement_.begin(table_, now_ms_);
      agreement_.acknowledge(table_, self_->uid);
      timeouts_.follow(table_, blind_ms(), now_ms_);
      downing_.set_stable_after_ms(timeouts_.waited_ms());
      downing_.view_changed(table_, now_ms_);
      view_tellings_ = tellings_of(config_.gossip.tellings_factor, table_.members().size());
    }
    if (!begin_exit(*self) && !lead()) return;
  }
}

// Moves this node from leaving to exiting once its work has ended, and returns true if it did. The node waits
// until all members have seen it leave, unless an unreachable member or the exits of other members delay
// convergence.
bool Membership::begin_exit(const Member& self) {
  if (self.state != MemberState::leaving || holds_leave_) return false;
  const bool others_exit = std::ranges::any_of(
      table_.members(), [](const Member& member) { return member.state == MemberState::exiting; });
  if (!agreement_.is_agreed() && !agreement_.view().is_blocked && !others_exit) return false;
  Record record{self, 0};
  record.member.state = MemberState::exiting;
  apply(record, Spread::told);
  // The exit is also sent directly, because gossip alone might reach only members that have just left.
  std::vector<Uid> told;
  while (told.size() < told_of_exit_max) {
    const auto listener = draw_listener(told);
    if (!listener) break;
    Message news = message_of(MessageKind::gossip);
    news.records.push_back(record);
    send(*listener, std::move(news));
    told.push_back(*listener);
  }
  return true;
}

// Performs the leader's state transitions if this node is the leader. Returns true if a member changed state.
bool Membership::lead() {
  if (agreement_.view().leader != self_->uid) return false;
  std::vector<Member> moves;
  if (agreement_.is_agreed()) {
    moves = moves_of_agreed(table_, config_.members_min);
  } else if (config_.weakly_up_after_ms > 0 && agreement_.view().is_blocked &&
             table_.find(self_->uid)->state >= MemberState::up &&
             now_ms_ - unagreed_since_ms_ >= config_.weakly_up_after_ms) {
    moves = moves_to_weakly_up(table_);
  }
  const Spread spread = moves.size() > config_.gossip.rumours_max ? Spread::compared : Spread::told;
  for (Member& move : moves) {
    const bool is_removed = move.state == MemberState::removed;
    const Record record{std::move(move), 0};
    // A removed member is notified directly, because it may be waiting for its removal and no longer receives
    // gossip.
    if (is_removed) send_leave_notice(record);
    apply(record, spread);
  }
  return !moves.empty();
}

void Membership::send_leave_notice(const Record& record) {
  Message leave_notice = message_of(MessageKind::gossip);
  leave_notice.records.push_back(record);
  send(record.member.uid(), std::move(leave_notice));
}

void Membership::follow_downing() {
  if (!is_member()) return;
  const DowningRecord* record = downing_.tick(table_, agreement_.acknowledged(), now_ms_);
  if (record == nullptr) return;
  // The leader of each side of a partition downs the members. A node that must go down itself does not wait
  // for the leader.
  const bool is_leader = agreement_.view().leader == self_->uid;
  for (const Uid uid : record->decision.to_down) {
    const Member* member = table_.find(uid);
    if ((!is_leader && uid != self_->uid) || member == nullptr) continue;
    Record downed{*member, 0};
    downed.member.state = MemberState::down;
    apply(downed, Spread::told);
  }
  gossip();  // informs this side before the node stops
  settle();
  // A downing decision never includes an exiting member, so that member stops itself if its side has lost.
  const bool has_lost = record->decision.verdict != Verdict::down_unreachable;
  if (has_lost && is_member() && exiting_since_ms_ >= 0) stop(StopReason::left, "");
}

// An exiting node waits for its removal. If no leader can remove it, it waits only until the other members
// know of its exit.
void Membership::follow_leave() {
  if (!is_member() || exiting_since_ms_ < 0) return;
  const View& view = agreement_.view();
  const bool is_known = agreement_.is_acknowledged() && (view.is_blocked || !view.leader);
  const bool is_last = !view.leader && now_ms_ - agreement_.since_ms() >= leave_together_ms;
  const bool is_late = now_ms_ - exiting_since_ms_ >= config_.leave_deadline_ms;
  if (!is_known && !is_last && !is_late) return;
  gossip();  // other exiting members may be waiting too
  stop(StopReason::left, "");
}

void Membership::stop(StopReason reason, std::string text) {
  is_over_ = true;
  outputs_->stop = Stop{reason, std::move(text)};
}

void Membership::suspect(Uid subject) {
  Record record{*table_.find(subject), 0};
  record.member.health.observers.insert(self_->uid);
  apply(record, Spread::told);
}

void Membership::declare_unreachable(Uid subject) {
  Record record{*table_.find(subject), 0};
  record.member.health.unreachable_through = record.member.health.refutation + 1;
  apply(record, Spread::told);
}

void Membership::quarantine(Uid subject) {
  Record record{*table_.find(subject), 0};
  record.member.health.unreachable_through = Health::quarantined;
  apply(record, Spread::told);
}

}  // namespace shoal::cluster
