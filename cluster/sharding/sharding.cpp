#include "cluster/sharding/sharding.hpp"

#include <algorithm>
#include <utility>

#include "cluster/sharding/arbitration/arbiter.hpp"
#include "cluster/sharding/coordinator/coordinator.hpp"
#include "cluster/sharding/coordinator/health_issues.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::sharding {

namespace {

// A report lists all shards of the host, so changes that occur close together share one report.
constexpr std::int64_t report_interval_ms = 5;
// Requests for the full table are rate-limited, because the table may already be in flight.
constexpr std::int64_t table_request_interval_ms = 100;

// Epochs and decision numbers continue from the highest received value. A single message must not exhaust
// their range.
constexpr std::uint64_t jump_max = std::uint64_t{1} << 32;
constexpr std::uint64_t first_received_max = std::uint64_t{1} << 60;

// Returns the highest epoch or decision number in a message.
std::uint64_t highest_of(const Message& message) {
  std::uint64_t highest = 0;
  const auto see = [&](Decision decision) { highest = std::max({highest, decision.epoch, decision.number}); };
  if (const auto* update = std::get_if<Update>(&message)) see(update->version);
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) see(heartbeat->version);
  if (const auto* report = std::get_if<Report>(&message)) {
    highest = report->epoch;
    for (const LocalShard& shard : report->shards) {
      see(shard.decision);
      see(shard.standing);
    }
  }
  return highest;
}

}  // namespace

Sharding::Sharding(Uid self, Config config)
    : config_(std::move(config)), member_list_(self), region_(self, table_) {
  SHOAL_ASSERT(config_.lanes > 0);
  if (config_.identity) arbiter_ = std::make_unique<Arbiter>(*config_.identity, member_list_, election_);
}

Sharding::~Sharding() = default;

Result<void> Sharding::offer(std::vector<Offer> offers) {
  if (offers.size() > types_max) {
    return error(ErrorCode::invalid_argument, "a cluster is limited to {} entity types: load fewer modules",
                 types_max);
  }
  for (const Offer& offer : offers) {
    const TypeSpec& spec = offer.spec;
    const Offer& first = *std::ranges::find(offers, offer.number, &Offer::number);
    if (&first != &offer) {
      return error(ErrorCode::invalid_argument, "the names of types {} and {} have the same hash: rename one",
                   first.spec.name, spec.name);
    }
    if (spec.shards == 0 || spec.shards > shards_max) {
      return error(ErrorCode::invalid_argument, "type {} has {} shards: configure 1 to {}", spec.name,
                   spec.shards, shards_max);
    }
    if (std::max({spec.name.size(), spec.partitioner.size(), offer.role.size()}) > name_bytes_max) {
      return error(ErrorCode::invalid_argument, "type {}: its name or role is too long: use at most {} bytes",
                   spec.name, name_bytes_max);
    }
    if (offer.standbys > standbys_max) {
      return error(ErrorCode::invalid_argument, "type {} has {} standbys: configure at most {}", spec.name,
                   offer.standbys, standbys_max);
    }
    if (spec.has_log() && !config_.has_journal) {
      return error(ErrorCode::invalid_argument,
                   "type {} is durable: configure a journal that all members share", spec.name);
    }
  }
  offers_ = std::move(offers);
  owes_report_ = owes_definitions_ = true;
  return success();
}

Result<void> Sharding::set_revision(std::uint64_t revision, std::vector<TypeChoice> choices) {
  std::size_t bytes = 0;
  for (const auto& [type, choice] : choices) {
    bytes += choice.bytes();
    if (choice.bytes() <= choice_bytes_max) continue;
    return error(ErrorCode::invalid_argument,
                 "the settings of strategy {} are limited to {} bytes: shorten them", choice.strategy,
                 choice_bytes_max);
  }
  if (choices.size() > types_max || bytes > choices_bytes_max) {
    return error(
        ErrorCode::invalid_argument,
        "an application is limited to {} types and {} bytes of strategies and settings: shorten them",
        types_max, choices_bytes_max);
  }
  revision_ = revision;
  choices_ = std::move(choices);
  owes_report_ = true;
  return success();
}

void Sharding::set_settled_revision(std::optional<std::uint64_t> revision) {
  if (std::exchange(settled_revision_, revision) != revision) owes_report_ = true;
}

void Sharding::offer_strategies(std::vector<StrategyOffer> strategies) {
  SHOAL_ASSERT(strategies.size() <= strategies_max);
  owes_report_ = owes_report_ || strategies != strategies_;
  strategies_ = std::move(strategies);
}

void Sharding::measure(const Measures& measures, std::int64_t now_ms) {
  loads_ = meter_.measure(measures, region_, now_ms);
  loads_->readers = readers_.report();
  owes_loads_ = true;
}

void Sharding::observe(const Waits& waits, std::int64_t now_ms) {
  if (stalls_.observe(waits, now_ms)) owes_report_ = true;
  region_.observe_pools(waits.oldest_turns_ms, now_ms, config_.stall_timeout_ms() / 2);
  has_observed_ = true;
  clocks_.poll();
}

void Sharding::answered(AskId ask, AllocationAnswer answer) {
  if (coordinator_) coordinator_->answered(ask, std::move(answer));
}

void Sharding::request(RequestId id, Request request) { requests_.emplace_back(id, std::move(request)); }

void Sharding::journal_broke() {
  if (!std::exchange(has_broken_journal_, true)) owes_report_ = true;
}

void Sharding::end_warm_ups() {
  if (std::exchange(allows_warm_up_, false)) owes_report_ = true;
}

Result<void> Sharding::receive(Uid from, const Message& message, std::int64_t now_ms) {
  if (!member_list_.is_living(from)) return success();
  const std::uint64_t known = std::max(election_.epoch(), table_.version().number);
  if (from != member_list_.self() &&
      highest_of(message) > (known == 0 ? first_received_max : known + jump_max)) {
    return error(ErrorCode::invalid_argument,
                 "{} sent a decision with an implausibly high number: restart that host",
                 member_list_.name_of(from));
  }
  if (const auto* update = std::get_if<Update>(&message)) return take_update(from, *update, now_ms);
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) take_heartbeat(from, *heartbeat, now_ms);
  if (const auto* ping = std::get_if<Ping>(&message)) links_.take(from, *ping);
  clocks_.take(from, message);
  if (arbiter_ && member_list_.downs_by_journal()) {
    if (const auto* wanted = std::get_if<LeaseRequest>(&message)) arbiter_->leases().take(from, *wanted);
    if (const auto* grant = std::get_if<LeaseGrant>(&message)) arbiter_->leases().take(from, *grant, now_ms);
  }
  if (!coordinator_) return success();
  if (const auto* report = std::get_if<Report>(&message))
    coordinator_->take_report(from, *report, at(now_ms));
  if (const auto* loads = std::get_if<Loads>(&message)) coordinator_->take_loads(from, *loads);
  if (const auto* deployment = std::get_if<Deployment>(&message)) coordinator_->take_deployment(*deployment);
  if (std::holds_alternative<TableWanted>(message)) coordinator_->want_table(from);
  return success();
}

// Returns false if a newer coordinator is known.
bool Sharding::on_coordinator(Uid from, std::uint64_t epoch, std::int64_t now_ms) {
  const Election::Announcement announcement = election_.on_announcement(from, epoch, now_ms);
  if (coordinator_ && from != member_list_.self()) coordinator_->on_epoch(epoch);
  if (announcement == Election::Announcement::superseded) superseded_ = from;
  if (announcement == Election::Announcement::new_epoch) {
    owes_report_ = owes_loads_ = true;
    next_table_request_ms_ = now_ms;
  }
  return announcement != Election::Announcement::superseded;
}

Result<void> Sharding::take_update(Uid from, const Update& update, std::int64_t now_ms) {
  if (!on_coordinator(from, update.version.epoch, now_ms)) return success();
  // A coordinator has already recorded its own changes.
  if (from != member_list_.self() || update.is_whole())
    history_.note(update, table_, member_list_, at(now_ms).wall_ms);
  const HomeTable::Applied applied = table_.apply(update);
  if (applied == HomeTable::Applied::invalid) {
    return error(
        ErrorCode::invalid_argument,
        "{} sent a table of homes with an invalid shard number: run compatible Shoal versions on all hosts",
        member_list_.name_of(from));
  }
  if (applied == HomeTable::Applied::changed) {
    region_.follow(update);
    readers_.follow(update);
  }
  stalls_.follow_table();
  if (applied == HomeTable::Applied::changed)
    planned_due_ms_ = std::min(planned_due_ms_, now_ms + planned_shards_timeout_ms);
  if (applied == HomeTable::Applied::changed && update.is_whole()) wants_table_ = false;
  if (applied == HomeTable::Applied::gap) wants_table_ = true;
  return success();
}

void Sharding::take_heartbeat(Uid from, const Heartbeat& heartbeat, std::int64_t now_ms) {
  if (!on_coordinator(from, heartbeat.version.epoch, now_ms)) return;
  if (heartbeat.version.number > 0 && heartbeat.version > table_.version()) wants_table_ = true;
  if (heartbeat.report_sequence != report_sequence_) owes_report_ = true;
  if (!heartbeat.plans_shards && !supplied_at_) supplied_at_ = heartbeat.version;
  // The deployments are resent after each heartbeat, because any of them may have been lost.
  owes_deployments_ = true;
}

bool Sharding::is_current(Attempt attempt) const {
  return coordinator_ && attempt == last_attempt_ && !log_issue_;
}

void Sharding::log_claimed(Attempt attempt, std::uint64_t epoch, const std::vector<std::string>& records) {
  if (!is_current(attempt)) return;
  const Result<void> read = coordinator_->log_claimed(epoch, records);
  if (!read) log_issue_ = "it cannot be read: " + read.error().message;
  if (!arbiter_) return;
  const Result<void> allowed = arbiter_->tenure()->claimed(last_cluster_record(records));
  if (read && !allowed) log_issue_ = allowed.error().message;
}

void Sharding::log_read(const Result<LogContents>& read, std::int64_t now_ms) {
  arbiter_->log_read(read, now_ms);
}

void Sharding::log_committed(Attempt attempt) {
  if (is_current(attempt)) coordinator_->log_committed();
}

void Sharding::log_lost(Attempt attempt, std::string why) {
  if (is_current(attempt)) log_issue_ = std::move(why);
}

void Sharding::step(Now now, Outputs& outputs) {
  wall_offset_ms_ = now.wall_ms - static_cast<std::uint64_t>(now.ms);
  member_list_.tick(now.ms);
  if (member_list_.is_leaving(member_list_.self())) {
    region_.stop_opening();
    // Shards are closed without a handover if no member can take them, or no coordinator can reassign them.
    const bool has_coordinator = coordinator_ || election_.has_holder(now.ms) || election_.has_candidate();
    if (member_list_.heirs().empty() || !member_list_.would_survive() || !has_coordinator)
      region_.close_all();
    if (arbiter_ && !election_.has_candidate() && !region_.has_running_shards()) arbiter_->retire(now.ms);
  }
  if (std::exchange(has_observed_, false)) step_links(now.ms, outputs);
  clocks_.step(coordinator_ ? member_list_.self() : election_.holder(), now, outputs);
  std::size_t first = 0;
  do {
    first = outputs.sends.size();
    if (arbiter_) arbiter_->step(now, outputs);
    step_coordinator(now, outputs);
    step_member(now.ms, outputs);
  } while (deliver_own(outputs.sends, first, now.ms));
  std::erase_if(outputs.sends, [](const Send& send) { return send.to.empty(); });
}

void Sharding::step_links(std::int64_t now_ms, Outputs& outputs) {
  links_.step({.coordinator = election_.has_holder(now_ms) ? election_.holder() : Uid{},
               .lacks_journal = has_broken_journal_ || stalls_.fitness().stalled.has(Stall::journal)},
              now_ms, outputs);
  election_.set_deferring(links_.deferring());
  if (coordinator_) coordinator_->set_sidelined(links_.sidelined());
}

void Sharding::step_coordinator(Now now, Outputs& outputs) {
  if (coordinator_ && (log_issue_ || coordinator_->is_superseded())) {
    if (config_.has_journal) outputs.log.push_back({LogCommand::Kind::release, last_attempt_, {}});
    epoch_seen_ = coordinator_->epoch_seen();
    coordinator_->end(outputs);
    coordinator_.reset();
    // The arbiter already keeps hosts from contending, so only failed attempts need a growing backoff.
    if (arbiter_ && arbiter_->tenure()->has_committed()) election_.reset_backoff();
    election_.lost(now.ms);
    if (arbiter_) arbiter_->end_tenure(now, outputs);
  }
  for (auto& [id, request] : std::exchange(requests_, {})) {
    if (coordinator_) {
      coordinator_->request(id, std::move(request), now);
    } else {
      outputs.replies.push_back({id, error(ErrorCode::unavailable, "{} is not the coordinator now: try again",
                                           member_list_.name_of(member_list_.self()))});
    }
  }
  if (!coordinator_) {
    if (!wins_election(now.ms)) return;
    last_attempt_ = Attempt{last_attempt_.value + 1};
    log_issue_.reset();
    coordinator_ = std::make_unique<Coordinator>(config_, member_list_, election_, table_, history_,
                                                 last_attempt_, std::max(epoch_seen_, election_.epoch()),
                                                 arbiter_ ? arbiter_->tenure() : nullptr);
  }
  coordinator_->set_skewed(clocks_.skewed());
  coordinator_->step(now, outputs);
}

bool Sharding::wins_election(std::int64_t now_ms) {
  const std::int64_t turn_ms = election_.due_ms(now_ms);
  election_due_ms_ = turn_ms > now_ms ? turn_ms : never_ms;
  return arbiter_ ? arbiter_->try_begin_tenure(turn_ms, now_ms) : now_ms >= turn_ms;
}

void Sharding::step_member(std::int64_t now_ms, Outputs& outputs) {
  // A coordinator that rebuilds the table relies on the reports, so the old table must not open more shards.
  if (!is_coordinator_gathering() && std::exchange(owes_definitions_, false)) {
    Region::Definitions definitions;
    for (const Offer& offer : offers_) definitions[offer.number] = offer.spec.definition;
    region_.set_definitions(std::move(definitions));
  }
  region_.step(now_ms, outputs);
  readers_.step(now_ms, outputs);
  const std::uint64_t revision = region_.revision() + readers_.revision();
  if (std::exchange(reported_revision_, revision) != revision) owes_report_ = true;
  if (superseded_ != Uid{}) outputs.sends.push_back({{std::exchange(superseded_, Uid{})}, make_report()});
  const Uid holder = election_.holder();
  // A report consumes a sequence number even if it is not sent, so the next heartbeat reveals that it is
  // missing.
  const bool listens =
      member_list_.is_living(holder) && member_list_.presence(holder) != Presence::unreachable;
  if (now_ms >= report_due_ms()) {
    owes_report_ = false;
    next_report_ms_ = now_ms + report_interval_ms;
    ++report_sequence_;
    if (listens) outputs.sends.push_back({{holder}, make_report()});
  }
  if (loads_ && listens && std::exchange(owes_loads_, false)) outputs.sends.push_back({{holder}, *loads_});
  if (std::exchange(owes_deployments_, false) && listens) send_deployments(holder, outputs);
  if (wants_table_ && now_ms >= next_table_request_ms_) {
    wants_table_ = false;
    next_table_request_ms_ = now_ms + table_request_interval_ms;
    if (listens) outputs.sends.push_back({{holder}, TableWanted{}});
  }
}

void Sharding::send_deployments(Uid to, Outputs& outputs) const {
  if (!is_coordinator_gathering()) return;
  for (const auto& [module, deployment] : table_.deployments()) outputs.sends.push_back({{to}, deployment});
}

Report Sharding::make_report() const {
  std::vector<DeploymentVersion> deployments;
  if (is_coordinator_gathering()) {
    for (const auto& [module, deployment] : table_.deployments()) deployments.push_back(deployment.version);
  }
  std::vector<LocalShard> shards = region_.report();
  for (LocalShard& shard : shards) {
    if (const auto found = stalls_.stalled().find(shard.key); found != stalls_.stalled().end())
      shard.stall = found->second;
  }
  return {.sequence = report_sequence_,
          .epoch = election_.epoch(),
          .coordinator = election_.holder(),
          .version = table_.version(),
          .lanes = config_.lanes,
          .offers = is_settled() ? offers_ : std::vector<Offer>(),
          .shards = std::move(shards),
          .has_broken_journal = has_broken_journal_,
          .choices = choices_,
          .strategies = strategies_,
          .deployments = std::move(deployments),
          .fitness = stalls_.fitness(),
          .readers = readers_.report(),
          .allows_warm_up = allows_warm_up_,
          .revision = revision_,
          .settled_revision = settled_revision_};
}

// The coordinator's own host receives the same messages as all others, but not over the network.
bool Sharding::deliver_own(std::vector<Send>& sends, std::size_t first, std::int64_t now_ms) {
  bool has_delivered = false;
  for (std::size_t index = first; index < sends.size(); ++index) {
    if (std::erase(sends[index].to, member_list_.self()) == 0) continue;
    has_delivered = true;
    const Result<void> taken = receive(member_list_.self(), sends[index].message, now_ms);
    SHOAL_ASSERT(taken.has_value());
  }
  return has_delivered;
}

std::int64_t Sharding::wakeup_ms() const {
  return std::min({member_list_.wakeup_ms(), region_.wakeup_ms(), readers_.wakeup_ms(),
                   arbiter_ ? arbiter_->wakeup_ms() : never_ms,
                   coordinator_ ? coordinator_->wakeup_ms() : election_due_ms_, report_due_ms(),
                   wants_table_ ? next_table_request_ms_ : never_ms});
}

std::optional<Now> Sharding::lease_end() const {
  if (!arbiter_ || !member_list_.downs_by_journal()) return std::nullopt;
  return arbiter_->leases().end();
}

// While the table refers to this host, the next owners have not yet received its handovers.
bool Sharding::may_leave() const {
  if (!member_list_.is_leaving(member_list_.self()) || region_.has_running_shards()) return false;
  if (arbiter_ && arbiter_->delays_leave()) return false;
  if (region_.closes_all()) return true;
  return !table_.names(member_list_.self()) && (!coordinator_ || coordinator_->may_end());
}

bool Sharding::may_reopen(TypeNumber type, std::uint64_t definition) const {
  const HomeTable::Type* known = table_.find(type);
  const auto is_of_type = [type](const auto& each) { return each.first.type == type; };
  return (known == nullptr || known->spec.definition == definition) && !region_.has_running_shards(type) &&
         std::ranges::none_of(readers_.entries(), is_of_type);
}

void Sharding::add_issues_of_coordination(std::int64_t now_ms, std::vector<HealthIssue>& found) const {
  using Kind = HealthIssue::Kind;
  const std::optional<Now> lease = lease_end();
  // A member that is leaving or down is never assigned a shard again.
  const bool has_rival = std::ranges::any_of(member_list_.entries(), [](const auto& each) {
    return each.second.presence == Presence::unreachable && each.second.state < cluster::MemberState::leaving;
  });
  if (lease && has_rival && !member_list_.would_survive()) {
    found.push_back({Kind::minority, fmt::format("this host does not reach a majority of the members: {}",
                                                 arbiter_->blocker())});
  } else if (lease && has_rival && now_ms - election_.announced_ms() >= config_.silence_ms) {
    // Usually the journal is down for all, and the other members have crashed. So this host stays ready.
    found.push_back({Kind::no_coordinator,
                     fmt::format("members are unreachable, and may have taken over this host's shards: {}",
                                 arbiter_->blocker())});
  } else if (!lease && !member_list_.would_survive()) {
    found.push_back({Kind::minority,
                     "this host is on the losing side of a network partition, so no shard moves",
                     "restore the network"});
  } else if (!election_.has_holder(now_ms)) {
    found.push_back(
        {Kind::no_coordinator,
         log_issue_ ? fmt::format("no coordinator: this host has lost the coordinator's log: {}", *log_issue_)
                    : "no coordinator is known: shards do not move until one is elected"});
  } else if (table_.version().epoch < election_.epoch()) {
    found.push_back({Kind::no_table, fmt::format("coordinator {} has no table of homes yet: it is waiting "
                                                 "for every member to report or be removed",
                                                 member_list_.name_of(election_.holder()))});
  }
  const auto needs_lease = [this](const auto& each) {
    const HomeTable::Type* type = table_.find(each.first.type);
    return type != nullptr && !type->spec.has_log();
  };
  if (lease && now_ms >= lease->ms && std::ranges::any_of(region_.entries(), needs_lease)) {
    found.push_back(
        {Kind::lease_expired, "this host's lease has expired, so its non-durable shards are paused",
         "restore its connection to the coordinator, or the coordinator's connection to the journal"});
  }
}

std::vector<HealthIssue> Sharding::issues(std::int64_t now_ms) const {
  using Kind = HealthIssue::Kind;
  if (arbiter_ && !member_list_.has_joined()) {
    return {{Kind::not_joined,
             fmt::format("this host has not joined its cluster yet: {}{}", arbiter_->blocker(),
                         log_issue_ ? "; its claim on the coordinator's log failed: " + *log_issue_ : "")}};
  }
  std::vector<HealthIssue> found;
  add_issues_of_coordination(now_ms, found);
  if (!member_list_.is_join_known()) {
    found.push_back(
        {Kind::join_pending,
         "not all members have seen this host join, so its messages to other hosts are buffered"});
  }
  if (has_broken_journal_) {
    found.push_back({Kind::journal_broken,
                     "this host cannot write its journal, so other members take over its durable shards if "
                     "they can",
                     "check its disk and restart it"});
  }
  add_issues_of_links(member_list_, links_, found);
  add_issues_of_clocks(member_list_, clocks_, found);
  add_issues_of_stalls(table_, stalls_, found);
  add_issues_of_offers(table_, offers_, found);
  add_issues_of_homes(table_, member_list_, found);
  add_issues_of_region(table_, region_, now_ms - config_.handover_timeout_ms, found);
  return found;
}

std::vector<HealthIssue> Sharding::warnings(std::int64_t now_ms) const {
  std::vector<HealthIssue> found;
  add_issues_of_reopens(table_, found);
  add_issues_of_standbys(table_, member_list_, offers_, found);
  add_issues_of_readers(table_, member_list_, readers_, now_ms - config_.stall_timeout_ms(), found);
  return found;
}

}  // namespace shoal::sharding
