#include "host/sharding/shard_reconciler.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "cluster/sharding/coordinator/health_issues.hpp"
#include "cluster/sharding/protocol/wire.hpp"
#include "host/sharding/conversion.hpp"

namespace shoal::host_sharding {

namespace {

// A periodic step is needed, because health issues can arise from timeouts alone and failed links must be
// retried.
constexpr std::int64_t check_interval_ms = 500;
constexpr std::int64_t drain_interval_ms = 10;  // see Region::Drain
constexpr std::int64_t parting_interval_ms = 10;

engine::ShardHome home_for_lanes(const sharding::HomeTable::Type& type, const sharding::Home& home,
                                 const sharding::MemberList& member_list) {
  engine::ShardHome made{home.owner.member.value,
                         home.owner.decision.number,
                         !home.former.exists() && !type.barrier.exists(),
                         {},
                         home.is_overdue};
  made.has_stalled = home.cause == sharding::Cause::stalled;
  if (!home.owner.exists() || home.is_overdue) {
    made.why = home.text.empty() ? "it has no home yet" : home.text;
  } else if (type.barrier.exists()) {
    made.is_overdue = type.barrier.is_overdue;
    made.why = sharding::reopen_text(type);
  } else if (home.former.member == home.owner.member) {
    made.why = fmt::format("it is returning to {}, which is still closing it",
                           member_list.name_of(home.owner.member));
  } else if (home.former.exists()) {
    made.why = fmt::format("it is moving from {} to {}", member_list.name_of(home.former.member),
                           member_list.name_of(home.owner.member));
  }
  return made;
}

// Logs each stall, broken link and skewed clock when it appears.
void warn_of_new(const std::vector<sharding::HealthIssue>& issues,
                 const std::vector<sharding::HealthIssue>& before) {
  using Kind = sharding::HealthIssue::Kind;
  for (const sharding::HealthIssue& issue : issues) {
    const bool is_logged = issue.kind == Kind::shards_stalled || issue.kind == Kind::host_stalled ||
                           issue.kind == Kind::link_broken || issue.kind == Kind::sidelined ||
                           issue.kind == Kind::clock_skew;
    if (is_logged && std::ranges::count(before, issue) == 0)
      spdlog::warn("sharding: {}: {}", issue.message, issue.next_step);
  }
}

}  // namespace

ShardReconciler::ShardReconciler(Options options)
    : options_(std::move(options)),
      sharding_(options_.self, options_.config),
      // The other half of the timeout is reserved for the commit, the last turns and the log, before the
      // shard is reassigned by force.
      shards_(*options_.lanes, std::chrono::milliseconds(options_.config.handover_timeout_ms / 2),
              options_.wake) {
  if (options_.log) log_.emplace(std::move(options_.log), std::move(options_.observer));
  options_.lanes->on_type_opened(options_.wake);
}

void ShardReconciler::follow(const sharding::MembersView& members, std::int64_t now_ms) {
  downed_.follow(members.events);
  sharding_.follow(members, now_ms);
  std::map<cluster::Uid, Peer> peers;
  for (const cluster::Member& member : members.table.members()) {
    if (member.uid() == options_.self) continue;
    const bool is_reachable = !member.health.is_unreachable() && member.state != cluster::MemberState::down;
    const auto known = peers_.find(member.uid());
    peers[member.uid()] = {member.profile, is_reachable,
                           known == peers_.end() ? nullptr : known->second.link};
  }
  peers_ = std::move(peers);
  owes_homes_ = true;
}

Result<void> ShardReconciler::follow(Application application) {
  types_.set_settings(std::move(application.types));
  sharding_.set_durable_types(std::move(application.durable_types));
  return sharding_.set_revision(application.revision, std::move(application.choices));
}

Result<void> ShardReconciler::receive(cluster::Uid from, std::string_view bytes, std::int64_t now_ms) {
  const Result<sharding::Message> message = sharding::decode(bytes);
  Result<void> taken =
      message ? sharding_.receive(from, message.value(), now_ms) : Result<void>(message.error());
  if (!taken) ++refused_messages_;
  return taken;
}

Result<void> ShardReconciler::receive_section(cluster::Uid from, std::string_view bytes) {
  if (!downed_.contains(from)) return options_.lanes->receive(from.value, bytes);
  ++refused_messages_;
  return error(ErrorCode::refused, "the sender has been downed: restart its process");
}

void ShardReconciler::step(sharding::Now now) {
  if (types_.offer(*options_.lanes, sharding_)) owes_homes_ = true;
  const std::uint64_t revision = sharding_.region().revision();
  shards_.answer(sharding_.region(), now.ms);
  // A shard that has just opened is observed before it can close, or a move would not wait for its pool.
  if (sharding_.region().revision() != revision) next_observation_ms_ = now.ms;
  if (shards_.has_broken_journal()) sharding_.journal_broke();
  if (log_) log_->poll(sharding_, now.ms);
  sharding_.readers().sample(now.ms, [this](sharding::ShardKey key) { return readers_.progress_of(key); });
  measure(now.ms);
  observe(now.ms);
  strategies_.poll(sharding_);
  do {
    outputs_.clear();
    sharding_.step(now, outputs_);
    for (const sharding::Send& each : outputs_.sends) send(each);
    strategies_.carry_out(outputs_);
    for (sharding::Replied& each : outputs_.replies) replies_.push_back(std::move(each));
    part(now.ms);
    publish_lease();
    publish_homes();
  } while (carry_out(now.ms));
  if (sharding_.region().is_draining())
    next_observation_ms_ = std::min(next_observation_ms_, now.ms + drain_interval_ms);
  types_.allow_reopens(*options_.lanes, sharding_);
  publish(now);
  next_check_ms_ = now.ms + (sharding_.may_leave() && !has_parted_ ? parting_interval_ms : check_interval_ms);
}

std::int64_t ShardReconciler::wakeup_ms() const {
  return std::min({sharding_.wakeup_ms(), next_check_ms_, next_observation_ms_});
}

void ShardReconciler::send(const sharding::Send& send) {
  const std::string bytes = sharding::encode(send.message);
  for (const cluster::Uid to : send.to) {
    if (const auto peer = peers_.find(to); peer != peers_.end()) options_.send(*peer->second.profile, bytes);
  }
}

// Measuring needs no timer, because `step` runs at least every `check_interval_ms`.
void ShardReconciler::measure(std::int64_t now_ms) {
  if (measured_ms_ && now_ms - *measured_ms_ < sharding::measure_interval_ms) return;
  if (measured_ms_) options_.lanes->weigh(now_ms - *measured_ms_);
  measured_ms_ = now_ms;
  sharding_.measure({options_.resident_bytes(), options_.memory_bytes_max, shards_.measures()}, now_ms);
}

void ShardReconciler::observe(std::int64_t now_ms) {
  if (now_ms < next_observation_ms_) return;
  next_observation_ms_ = now_ms + sharding::observe_interval_ms;
  sharding::Waits waits = waits_.sample(sharding_.region(), now_ms);
  if (options_.journal_silence_ms) waits.journal_ms = options_.journal_silence_ms();
  if (options_.source_silence_ms) waits.source_ms = options_.source_silence_ms();
  sharding_.observe(waits, now_ms);
}

// Waits until the lanes of a leaving host have flushed their messages. If all shards close without a
// handover, the messages have no destination, so there is no wait.
void ShardReconciler::part(std::int64_t now_ms) {
  if (has_parted_ || is_parting_delayed_ || !sharding_.may_leave()) return;
  if (!parts_until_ms_) {
    parts_until_ms_ = now_ms + options_.config.handover_timeout_ms;
    owes_homes_ = true;
  }
  has_parted_ = sharding_.region().closes_all() || options_.lanes->has_parted();
  if (has_parted_ || now_ms < *parts_until_ms_) return;
  spdlog::warn(
      "sharding: exiting although a member has not acknowledged this host's leave or its final messages");
  has_parted_ = true;
}

void ShardReconciler::publish_lease() {
  using std::chrono::milliseconds;
  const std::optional<sharding::Now> end = sharding_.lease_end();
  if (!end || std::exchange(lease_end_, end) == end) return;
  options_.lanes->set_lease(
      std::chrono::steady_clock::time_point(milliseconds(end->ms)),
      std::chrono::system_clock::time_point(milliseconds(static_cast<std::int64_t>(end->wall_ms))));
}

void ShardReconciler::publish_homes() {
  for (auto& [uid, peer] : peers_) {
    if (peer.link) continue;
    peer.link = options_.link_to(*peer.profile);
    if (peer.link) owes_homes_ = true;
  }
  const sharding::Decision version = sharding_.table().version();
  if (std::exchange(homes_version_, version) != version) owes_homes_ = true;
  const std::set<cluster::Uid>& broken = sharding_.links().broken();
  if (std::exchange(broken_links_, broken) != broken) owes_homes_ = true;
  if (!std::exchange(owes_homes_, false)) return;
  auto homes = std::make_shared<engine::Homes>();
  homes->version = version.number;
  homes->is_join_known = sharding_.member_list().is_join_known();
  homes->is_leaving = parts_until_ms_.has_value();
  homes->is_leave_known = sharding_.member_list().is_leave_known();
  homes->goes_on = sharding_.member_list().has_majority() || sharding_.member_list().downs_by_journal();
  for (const auto& [uid, peer] : peers_) {
    if (!peer.link) continue;
    homes->members.push_back({uid.value, peer.profile->name, peer.is_reachable && !broken.contains(uid),
                              peer.link, sharding_.member_list().left_during_join(uid)});
  }
  for (const auto& [number, type] : sharding_.table().types()) {
    if (types_.differs(number, type.spec)) continue;
    std::vector<engine::ShardHome>& of_type = homes->types[to_lanes(number)];
    of_type.reserve(type.homes.size());
    for (const sharding::Home& home : type.homes)
      of_type.push_back(home_for_lanes(type, home, sharding_.member_list()));
  }
  for (const auto& type : options_.lanes->types()) {
    if (type->is_local)
      homes->types[type->number].assign(type->shard_count, {options_.self.value, 0, true, {}});
  }
  options_.lanes->set_paused_sources(sharding_.table().paused_sources());  // before any shard opens
  options_.lanes->follow(std::move(homes));
}

// Returns true if a command has already been answered, so that another step is needed.
bool ShardReconciler::carry_out(std::int64_t now_ms) {
  bool is_answered = false;
  std::size_t closed = 0;
  std::size_t opened = 0;
  for (const sharding::ReaderCommand& command : outputs_.readers) readers_.carry_out(command);
  for (const sharding::ShardCommand& command : outputs_.shards) {
    if (command.kind == sharding::ShardCommand::Kind::close) {
      shards_.close(command.key);
      ++closed;
    } else if (open(command)) {
      ++opened;
    } else {
      sharding_.region().lost(command.key, now_ms);
      is_answered = true;
    }
  }
  if (opened + closed > 0)
    spdlog::info("sharding: opening {} shards on this host, closing {}", opened, closed);
  for (const sharding::LogCommand& command : outputs_.log) {
    if (log_) {
      log_->carry_out(command);
    } else if (command.kind != sharding::LogCommand::Kind::release) {
      sharding_.log_lost(command.attempt, "this host has no journal");
      is_answered = true;
    }
  }
  if (outputs_.reads_log) log_->read();
  if (!outputs_.ruling.is_empty()) options_.on_ruling(outputs_.ruling);
  return (log_ && log_->poll(sharding_, now_ms)) || is_answered;
}

// Returns false if this host has not offered the shard's type with the table's spec, or has withdrawn the
// type.
bool ShardReconciler::open(const sharding::ShardCommand& command) {
  const sharding::HomeTable& table = sharding_.table();
  auto type = types_.find(command.key.type, table.find(command.key.type)->spec);
  if (!type || !shards_.open(std::move(type), command)) return false;
  const auto cause = static_cast<std::size_t>(table.find(command.key)->cause);
  const bool is_new = std::exchange(opened_with_[command.key], command.decision) != command.decision;
  if (is_new && cause < moves_.size()) ++moves_[cause];
  return true;
}

// The view is rebuilt only if its contents have changed. `moves_` needs no check, because it changes only
// with the region's revision.
void ShardReconciler::publish(sharding::Now now) {
  std::vector<sharding::HealthIssue> issues;
  for (const std::string& refusal : types_.refusals())
    issues.push_back({sharding::HealthIssue::Kind::type_rejected, refusal});
  for (sharding::HealthIssue& issue : sharding_.issues(now.ms)) issues.push_back(std::move(issue));
  std::vector<sharding::HealthIssue> warnings = sharding_.warnings(now.ms);
  const sharding::HomeTable& table = sharding_.table();
  const Revisions revisions{table.version(),
                            sharding_.coordinator(),
                            sharding_.member_list().revision(),
                            sharding_.region().revision(),
                            sharding_.readers().changes(),
                            refused_messages_.load()};
  const bool awaits_planned_shards = sharding_.awaits_planned_shards(now.ms);
  if (std::exchange(published_, revisions) == revisions && issues == view_->issues &&
      warnings == view_->warnings && strategies_.failures() == view_->strategy_failures &&
      awaits_planned_shards == view_->awaits_planned_shards && sharding_.is_settled() == view_->is_settled)
    return;
  auto view = std::make_shared<ShardingView>();
  view->self = options_.self;
  view->coordinator = sharding_.coordinator();
  if (view->coordinator != view_->coordinator)
    spdlog::info("sharding: {} is the coordinator", sharding_.member_list().name_of(view->coordinator));
  const bool is_same = table.version() == view_->table->version();
  view->table = is_same ? view_->table : std::make_shared<const sharding::HomeTable>(table);
  for (const auto& [uid, entry] : sharding_.member_list().entries()) {
    view->members.push_back({uid, entry.profile->name, entry.profile->address, entry.state, entry.presence});
  }
  for (const auto& [key, entry] : sharding_.region().entries()) {
    const auto before = view_->shards.find(key);
    const bool stays = before != view_->shards.end() && before->second.phase == entry.shard.phase;
    view->shards[key] = stays ? before->second : ShardingView::Shard{entry.shard.phase, now.wall_ms};
  }
  warn_of_new(issues, view_->issues);
  view->issues = std::move(issues);
  view->warnings = std::move(warnings);
  for (const auto& [key, entry] : sharding_.readers().entries()) {
    const sharding::LocalReader& reader = entry.reader;
    view->readers[key] = {"", reader.state, reader.lag_bytes, reader.lag_ms, entry.problem};
  }
  view->awaits_planned_shards = awaits_planned_shards;
  view->is_settled = sharding_.is_settled();
  view->moves = moves_;
  view->strategy_failures = strategies_.failures();
  view->refused_messages = refused_messages_;
  view_ = std::move(view);
}

}  // namespace shoal::host_sharding
