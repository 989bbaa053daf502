#include "cluster/sharding/arbitration/arbiter.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace shoal::sharding {

namespace {

using ClaimKind = Tenure::Grounds::Kind;

constexpr std::int64_t heartbeat_overdue_ms = 1'500;
constexpr std::int64_t retirement_ms_max = 2'000;
// A member without a journal cannot tell whether it has lost, so it waits this many downing timeouts.
constexpr std::int64_t orphan_timeouts = 3;

}  // namespace

void Arbiter::log_read(const Result<LogContents>& read, std::int64_t now_ms) {
  watch_.take(read, now_ms);
  has_read_ = read.has_value();
}

void Arbiter::step(Now now, Outputs& outputs) {
  wakeup_ms_ = never_ms;
  if (has_stopped_) return;
  const bool has_holder = election_.has_holder(now.ms);
  const std::optional<Observation>& log = watch_.observation();
  const bool is_outnumbered = member_list_.downs_by_journal() && !member_list_.has_majority();
  const bool is_cut_off = member_list_.has_joined() && !has_holder &&
                          (is_outnumbered || (log && !is_own_cluster(log->record, member_list_)));
  cut_off_since_ms_ = is_cut_off ? std::min(cut_off_since_ms_, now.ms) : never_ms;
  if (std::exchange(has_read_, false) && log) {
    enforce(log->record, outputs.ruling);
    member_list_.has_joined() ? judge_as_member(*log, now.ms, outputs.ruling)
                              : judge_as_outsider(*log, outputs.ruling);
  }
  if (tenure_) {
    enforce(tenure_->record(), outputs.ruling);
    if (tenure_->has_committed() && !member_list_.has_joined() && !std::exchange(has_founded_, true))
      outputs.ruling.forms_cluster = true;
  }
  if (identity_.has_log) {
    watch_log(now.ms, outputs);
  } else if (is_cut_off && !election_.has_candidate() &&
             now.ms - cut_off_since_ms_ >= orphan_timeouts * member_list_.stable_after_ms()) {
    stop(cluster::StopReason::downed, "it reaches no member that has the journal", outputs.ruling);
  }
  follow_retirement(now.ms);
  if (!member_list_.downs_by_journal()) return;
  member_list_.set_prevails(tenure_ ? tenure_->prevails() : has_holder);
  leases_.step(now, outputs);
  wakeup_ms_ = std::min(wakeup_ms_, leases_.wakeup_ms());
}

void Arbiter::watch_log(std::int64_t now_ms, Outputs& outputs) {
  if (tenure_) return;
  const std::int64_t overdue_ms = election_.announced_ms() + heartbeat_overdue_ms;
  if (election_.has_holder(now_ms) && now_ms < overdue_ms && !wants_role_) {
    watch_.reset();
    wakeup_ms_ = overdue_ms;
    return;
  }
  outputs.reads_log |= watch_.poll(now_ms);
  wakeup_ms_ = watch_.wakeup_ms();
}

void Arbiter::enforce(const ClusterRecord& record, cluster::Ruling& ruling) {
  const Uid self = member_list_.self();
  if (record.is_downed(self)) {
    if (member_list_.has_terminated(self)) return;
    return stop(cluster::StopReason::downed, "by a record in the coordinator's log", ruling);
  }
  std::erase_if(enforced_, [this](Uid member) { return !member_list_.is_living(member); });
  for (const Uid member : record.downed) {
    if (member_list_.is_living(member) && !member_list_.has_terminated(member) &&
        enforced_.insert(member).second)
      ruling.downed.push_back(member);
  }
}

void Arbiter::judge_as_outsider(const Observation& log, cluster::Ruling& ruling) {
  const ClusterRecord& record = log.record;
  const bool is_renamed = !record.cluster.empty() && record.cluster != identity_.cluster;
  if (const Result<void> own = check_cluster(record, {identity_.cluster, identity_.renamed_from}); !own)
    return stop(cluster::StopReason::join_refused, own.error().message, ruling);
  if (is_renamed || record.is_standalone()) {
    if (!log.is_renewed()) return;
    return stop(
        cluster::StopReason::join_refused,
        fmt::format("the journal is in use by {}: stop all hosts that use it, or give this cluster its own "
                    "journal.kafka_topic_prefix or journal.directory",
                    log.owner_text()),
        ruling);
  }
  for (const ListedMember& member : record.members) {
    if (!record.is_downed(member.uid) && member.address != identity_.address)
      ruling.contacts.insert(member.address);
  }
}

// A host that is leaving needs no verdict, because it closes its shards and exits anyway.
void Arbiter::judge_as_member(const Observation& log, std::int64_t now_ms, cluster::Ruling& ruling) {
  const std::int64_t wait_ms = std::max(claim_timeout_ms, member_list_.stable_after_ms() / 2);
  if (now_ms - wait_ms < cut_off_since_ms_ || !log.is_renewed() ||
      member_list_.is_leaving(member_list_.self()) || member_list_.presence(log.owner) == Presence::reachable)
    return;
  stop(cluster::StopReason::downed,
       fmt::format("it is cut off from {}, which owns the coordinator's log", log.owner_text()), ruling);
}

void Arbiter::stop(cluster::StopReason reason, std::string text, cluster::Ruling& ruling) {
  if (!std::exchange(has_stopped_, true)) ruling.stop = cluster::Stop{reason, std::move(text)};
}

bool Arbiter::try_begin_tenure(std::int64_t turn_ms, std::int64_t now_ms) {
  wants_role_ = member_list_.has_joined() ? now_ms >= turn_ms : !election_.is_backing_off(now_ms);
  if (!wants_role_ || has_stopped_ || !identity_.has_log) return false;
  const auto grounds = member_list_.has_joined() ? grounds_to_take_over() : grounds_to_found();
  if (!grounds) return false;
  contested_epoch_ = election_.epoch();
  wants_role_ = false;
  watch_.reset();
  tenure_.emplace(identity_, member_list_, leases_, *grounds);
  return true;
}

void Arbiter::end_tenure(Now now, Outputs& outputs) {
  tenure_.reset();
  member_list_.set_leaseholders({});
  member_list_.tick(now.ms);
  step(now, outputs);
}

std::optional<Tenure::Grounds> Arbiter::grounds_to_found() const {
  const std::optional<Observation>& log = watch_.observation();
  if (!log || !member_list_.may_form_cluster()) return std::nullopt;
  const bool is_own_restart = log->is_record_current() && log->record.cluster == identity_.cluster &&
                              std::ranges::all_of(log->record.members, [this](const ListedMember& member) {
                                return member.name == identity_.name && member.address == identity_.address;
                              });
  if (!log->is_free() && !log->has_expired() && !is_own_restart) return std::nullopt;
  return Tenure::Grounds{ClaimKind::founding, log->position, log->since_ms};
}

std::optional<Tenure::Grounds> Arbiter::grounds_to_take_over() const {
  const Uid self = member_list_.self();
  const bool has_majority =
      member_list_.has_majority() && std::ranges::count(member_list_.active(), self) > 0;
  // The usual failover does not wait for a read.
  if (has_majority && contested_epoch_ != election_.epoch() && election_.is_replaceable(election_.holder()))
    return Tenure::Grounds{};
  const std::optional<Observation>& log = watch_.observation();
  if (!log) return std::nullopt;
  const bool is_ours = is_own_cluster(log->record, member_list_);
  if (log->is_free() || log->has_expired())
    return Tenure::Grounds{ClaimKind::vacancy, log->position, log->since_ms};
  if (is_ours && log->owner == self) return Tenure::Grounds{ClaimKind::retry, log->position, log->since_ms};
  if (is_ours && has_majority && election_.is_replaceable(log->owner)) return Tenure::Grounds{};
  return std::nullopt;
}

void Arbiter::retire(std::int64_t now_ms) {
  if (!tenure_) return;
  tenure_->retire();
  retired_ms_ = std::min(retired_ms_, now_ms + retirement_ms_max);
}

void Arbiter::follow_retirement(std::int64_t now_ms) {
  delays_leave_ = tenure_ && retired_ms_ != never_ms && now_ms < retired_ms_;
  if (!delays_leave_) return;
  const auto is_departing = [this](const ListedMember& member) {
    return member_list_.is_leaving(member.uid) && member_list_.presence(member.uid) != Presence::unreachable;
  };
  const std::vector<ListedMember>& members = tenure_->record().members;
  delays_leave_ =
      !tenure_->has_committed() || (!members.empty() && std::ranges::all_of(members, is_departing));
  wakeup_ms_ = std::min(wakeup_ms_, retired_ms_);
}

std::string Arbiter::blocker() const {
  if (!identity_.has_log) return "waiting for a member that has the journal";
  if (!tenure_) return watch_.blocker();
  return tenure_->has_committed() ? "waiting until this host has renewed its claim on the journal for 5 s"
                                  : "waiting for the journal to accept this host's claim";
}

}  // namespace shoal::sharding
