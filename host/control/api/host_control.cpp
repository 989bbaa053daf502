#include "host/control/api/host_control.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <iterator>

#include "host/config/secrets.hpp"
#include "host/config/type_settings.hpp"
#include "host/control/api/blockages.hpp"
#include "host/control/api/blocking_status.hpp"
#include "host/control/api/crash_monitor.hpp"
#include "host/control/api/entity_history.hpp"
#include "host/control/api/entity_listing.hpp"
#include "host/control/api/entity_routing.hpp"
#include "host/control/api/host_issues.hpp"
#include "host/control/api/parked_entities.hpp"
#include "host/control/letters/recent_letters.hpp"
#include "host/control/letters/retained_letters.hpp"
#include "host/control/loading/type_policies.hpp"
#include "host/control/storage/shard_logs.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/lanes/lane.hpp"
#include "host/management/api/body_codec.hpp"
#include "host/process/clock.hpp"
#include "host/sources/cluster_type.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::control {

namespace {

using management::Check;
using management::Severity;

// An issue's start time is known to within this interval, even if nobody asks.
constexpr std::chrono::seconds issues_interval{1};

static_assert(management::body_bytes_max == lanes::body_bytes_max, "the lanes get what management takes");

}  // namespace

void HostControl::reload_applied(const config::Reload& reload) {
  const std::lock_guard lock(mutex_);
  last_reload_ = {process::unix_ms(), management::ReloadStatus::Outcome::applied, "", reload.changed,
                  reload.needs_restart};
}

void HostControl::reload_refused(const std::string& reason) {
  const std::lock_guard lock(mutex_);
  last_reload_ = {
      process::unix_ms(), management::ReloadStatus::Outcome::refused, config::mask_urls(reason), {}, {}};
}

void HostControl::poll(ForeignTypes::Clock::time_point now) {
  foreign_types_.poll(now);
  activity_.poll();
  if (!has_been_ready_) health();  // notices the end of startup even if nobody probes the host
  lag_.poll(shards_.view().get(), process::steady_ms(), process::unix_ms());
  watermarks_.poll(shards_.view().get(), process::steady_ms());
  for (std::uint32_t index = 0; index < options_.lanes->count(); ++index) {
    const lanes::LaneCounters& counters = options_.lanes->lane(LaneIndex{index}).counters();
    slow_commits_.add({LaneIndex{index}, static_cast<std::int64_t>(counters.log_delay_ms.load()),
                       process::steady_ms(), static_cast<std::int64_t>(counters.log_queued_ms.load())});
  }
  explainer_.poll(process::steady_ms());
  if (now >= issues_due_) {
    issues_due_ = now + issues_interval;
    issues(health());
  }
}

void HostControl::set_shutdown_step(std::string step) {
  const std::lock_guard lock(mutex_);
  shutdown_step_ = std::move(step);
}

// The checks are read in the order in which startup passes them: sources, lanes, journal. When one check
// stops reporting a wait, the next check already reports the following wait.
std::vector<Check> HostControl::health() {
  std::vector<Check> of_sources;
  if (options_.sources != nullptr) of_sources = options_.sources->checks();
  std::vector<Check> checks;
  checks.push_back(options_.loading->check().add(Severity::starting,
                                                 {.code = "type_loading", .cause = foreign_types_.issue()}));
  checks.push_back(check_lanes());
  if (needs_journal(*options_.config->get())) {
    const ClosedShards closed = options_.sharding == nullptr ? ClosedShards::all : ClosedShards::failed;
    // A host joins only when it has reached the journal, so until then this check explains why it is not
    // ready.
    const Severity in_cluster = cluster_ == nullptr ? Severity::starting : Severity::unhealthy;
    const Severity severity = options_.sharding == nullptr
                                  ? standalone_journal_severity(*options_.lanes, *options_.types)
                                  : in_cluster;
    const std::string issue = journal_issue(
        *options_.lanes,
        options_.kafka_logs == nullptr ? std::nullopt : std::optional(options_.kafka_logs->issue()), closed);
    const std::string loss = options_.journal_claim == nullptr ? "" : options_.journal_claim->loss();
    const bool is_refused = options_.kafka_logs != nullptr && options_.kafka_logs->has_refusal();
    checks.push_back(Check{"journal"}
                         .add(Severity::fatal, {.code = "journal_lost", .cause = loss})
                         .add(severity, {.code = "journal_refused", .cause = is_refused ? issue : ""})
                         .add(severity, {.code = "journal_unavailable", .cause = is_refused ? "" : issue}));
  }
  if (options_.stores != nullptr) {
    checks.push_back(Check{"state_store"}.add(
        Severity::unready, {.code = "state_store_failed", .cause = options_.stores->issue(*options_.lanes)}));
  }
  if (options_.config->get()->cluster.is_on())
    checks.push_back(Check{"cluster"}.add(Severity::unready, cluster_issue()));
  if (options_.sharding != nullptr) checks.push_back(check_sharding());
  if (Check types = check_suspensions(*options_.crashes, *options_.types); !types.ok)
    checks.push_back(std::move(types));
  if (Check breakers = rejections_.check_breakers(); !breakers.ok) checks.push_back(std::move(breakers));
  if (Check watermarks = watermarks_.check(); !watermarks.ok) checks.push_back(std::move(watermarks));
  options_.replicas->add_check(checks);
  options_.ports->add_check(checks);
  if (options_.credentials != nullptr) checks.push_back(options_.credentials->check());
  std::move(of_sources.begin(), of_sources.end(), std::back_inserter(checks));
  if (management::is_ready(checks)) has_been_ready_ = true;
  for (Check& check : checks) {
    if (check.severity == Severity::starting && has_been_ready_) check.severity = Severity::unhealthy;
    // A module or a value that all hosts lack must not take them all out of a load balancer.
    check.spares_ingress = has_been_ready_ && check.name == "modules";
  }
  return checks;
}

std::vector<management::HealthIssue> HostControl::issues(const std::vector<Check>& checks) {
  std::vector<management::HealthIssue> all = lag_.issues();
  for (const Check& check : checks) all.insert(all.end(), check.issues.begin(), check.issues.end());
  for (const auto& type : options_.types->all()) add_type_warnings(*type, all);
  rejections_.add_warnings(all);
  watermarks_.add_warnings(all);
  add_crash_warnings(*options_.crashes->list(), *options_.types, process::unix_ms(), all);
  if (const auto delay = slow_commits_.recent(process::steady_ms()))
    add_slow_journal_warnings(*options_.types, *delay, all);
  add_checkpoint_warning(*options_.lanes, all);
  if (const auto memory = options_.shedder->status(); memory.used_bytes > memory.limit_bytes) {
    all.push_back({.code = "memory_over_limit",
                   .cause = fmt::format("{} MiB are in use, and the limit is {} MiB",
                                        memory.used_bytes >> 20U, memory.limit_bytes >> 20U)});
  }
  if (options_.sharding == nullptr) {
    add_standalone_warnings(*options_.config->get(), all);
  } else {
    const auto view = options_.sharding->view();
    for (const sharding::HealthIssue& warning : view->warnings) all.push_back(api_issue(warning));
  }
  options_.replicas->add_warnings(all);
  options_.loading->add_warnings(all);
  options_.ports->add_warnings(all);
  if (options_.traces != nullptr) options_.traces->add_warnings(all);
  if (options_.credentials != nullptr) options_.credentials->add_warnings(all);
  if (options_.sources != nullptr) options_.sources->add_warnings(all);
  return issue_log_.update(std::move(all), process::unix_ms());
}

void HostControl::why(const std::string& about, management::Callback<management::Why> done) {
  explainer_.explain(about, status(), std::move(done));
}

Result<management::ClusterApi*> HostControl::cluster() {
  if (node::ClusterNode* cluster = cluster_) return cluster;
  if (options_.config->get()->cluster.is_on()) return error(ErrorCode::unavailable, std::string(joins_later));
  return management::runs_alone();
}

// The issue has no text if this host is Up or WeaklyUp.
management::HealthIssue HostControl::cluster_issue() const {
  if (cluster_ == nullptr) return {.code = "not_joined", .cause = joins_later};
  const auto view = cluster_.load()->view();
  if (view->is_up()) return {};
  if (view->self.status != "Joining") {
    return {.code = "shutting_down",
            .message = fmt::format("this host is leaving the cluster: its status is {}", view->self.status)};
  }
  if (view->members.empty())
    return {.code = "not_joined",
            .message = "this host is not a member yet",
            .cause = cluster_.load()->join_status()};
  return {.code = "not_joined",
          .message = "this host is joining",
          .cause =
              "it is waiting for the members to converge and, in a new cluster, for cluster.members_min and "
              "cluster.role_members_min"};
}

// A starting host waits for its initial shards, but not for those that are overdue or held by an unreachable
// member. One such shard would otherwise keep the host out of service.
Check HostControl::check_sharding() const {
  const auto view = options_.sharding->view();
  Check check{"sharding"};
  bool awaits_shards = !has_been_ready_;
  for (const sharding::HealthIssue& issue : view->issues) {
    using Kind = sharding::HealthIssue::Kind;
    check.add(severity_of(issue.kind), api_issue(issue));
    if (issue.kind == Kind::handover_overdue || issue.kind == Kind::home_unreachable) awaits_shards = false;
  }
  if (check.fails(Severity::starting)) return check;
  if (!options_.loading->opens_types())
    return check.add(Severity::starting,
                     {.code = "no_table", .message = "this host is waiting for the table of homes"});
  for (const auto& type : options_.types->all()) {
    if (type->is_local || options_.lanes->is_withdrawn(*type)) continue;
    if (view->table->find(sharding::TypeNumber{type->number.value}) == nullptr)
      return check.add(Severity::starting, {.code = "no_home",
                                            .message = fmt::format("type {} has no homes yet", type->name),
                                            .type = type->name});
  }
  if (!view->is_settled)
    return check.add(Severity::starting,
                     {.code = "shards_opening", .message = "this host has not opened all its types yet"});
  if (const std::size_t coming = awaits_shards ? view->coming() : 0; coming > 0)
    check.add(Severity::starting,
              {.code = "shards_opening",
               .message = fmt::format("{} shards of this host are not open yet", coming)});
  else if (awaits_shards && view->awaits_planned_shards)
    check.add(Severity::starting,
              {.code = "shards_opening",
               .message = "this host is waiting for the shards that the coordinator plans for it"});
  return check;
}

// A turn cannot be aborted, so only a restart frees a lane that stays blocked. The threads of a blocking type
// usually wait for a service that all hosts share.
Check HostControl::check_lanes() const {
  Check check{"lanes"};
  const bool is_shutting_down = options_.loading->phase() > application::HostPhase::serving;
  const std::lock_guard lock(mutex_);
  if (is_shutting_down) {
    check.add(Severity::unready,
              {.code = "shutting_down",
               .message = "this host is shutting down",
               .cause = shutdown_step_.empty() ? "" : "it is waiting for " + shutdown_step_});
  }
  if (options_.lanes->is_opening() && !is_shutting_down)
    check.add(Severity::starting,
              {.code = "shards_opening", .message = "the shards of a type are being created"});
  // The turn's timeout comes first, because a restart from outside would not record the cause.
  const auto config = options_.config->get();
  const std::chrono::milliseconds hung_after(config->node.turn_timeout_ms + config->node.progress_warning_ms);
  for (std::uint32_t index = 0; index < options_.lanes->count(); ++index) {
    const LaneIndex lane{index};
    const auto turn = options_.watchdog->state(lane, lanes::TurnWatchdog::Clock::now());
    // A restart must not cut a shutdown short, which has its own time limit.
    const bool is_hung = !is_shutting_down && std::chrono::duration<double>(turn.seconds) >= hung_after;
    if (turn.stuck) check.add(is_hung ? Severity::fatal : Severity::unready, stuck_lane_issue(lane, turn));
    check.add(Severity::unhealthy,
              {.code = "slow_receiver", .cause = options_.lanes->lane(lane).counters().stalled_tells.text()});
  }
  for (const auto& type : options_.types->all()) check.add(Severity::unhealthy, blocking_issue(*type));
  return check;
}

std::vector<management::ModuleInfo> HostControl::modules() { return options_.loading->list(); }

void HostControl::attach(OtherMembers& others) {
  shards_.attach(others);
  foreign_types_.attach(others);
  others.serve(retained_letters_method, [this](const auto& request, const management::Deliver& deliver) {
    serve_retained(letters_.parts(), request.target, std::bind_front(&OtherMembers::answer, deliver));
  });
}

management::DeadLetterPage HostControl::dead_letters(std::optional<std::uint64_t> after, std::size_t limit) {
  return recent_letters(letters_.parts(), options_.dead_letters->read(after, limit));
}

void HostControl::command_module(management::ModuleCommand command,
                                 management::Callback<management::ModuleAnswer> done) {
  options_.application->command_module(std::move(command), std::move(done));
}

Result<std::shared_ptr<const lanes::OpenType>> HostControl::find_type(const std::string& name) const {
  if (auto open = options_.types->find(name); open && !options_.lanes->has_closed(*open)) return open;
  return shards_.why_not_open(name);
}

Result<HostControl::Addressed> HostControl::address(const std::string& type, const std::string& id) const {
  SHOAL_TRY(open, find_type(type));
  SHOAL_TRYV(check_entity_id(id, type, *open->placement));
  const ShardId shard = open->placement->home(to_bytes(id));
  return Addressed{std::move(open), shard};
}

Result<lanes::Catalogue::Entry> HostControl::find_receiver(const std::string& type) const {
  if (refuses_messages_) return error(ErrorCode::unavailable, "the host is shutting down");
  auto entry = options_.types->known(type);
  if (!entry) {
    const std::string learns = foreign_types_.issue(type);
    return learns.empty() ? shards_.why_not_open(type)
                          : error(ErrorCode::unavailable, learns + ": try again");
  }
  SHOAL_TRYV(shards_.check_runs(type));
  return std::move(*entry);
}

Result<HostControl::TypedMessage> HostControl::make_message(const management::EntityMessage& message) const {
  SHOAL_TRY(entry, find_receiver(message.type));
  SHOAL_TRYV(check_entity_id(message.id, message.type, *entry.placement));
  const modules::KnownType& type = *entry.type;
  const modules::MessageType* known = type.find_message(message.message);
  if (known == nullptr) {
    if (foreign_types_.is_outdated(message.type))
      return error(ErrorCode::unavailable, "this host is fetching the messages of type {}: try again",
                   message.type);
    const std::string advice = options_.config->get()->cluster.is_on()
                                   ? ": " + sources::module_advice(*options_.config->get(), message.type)
                                   : "";
    return error(ErrorCode::not_found, "type {} has no message '{}'{}", message.type, message.message,
                 advice);
  }
  SHOAL_TRY(body, management::transcode(message.body, known->codec));
  lanes::Message made;
  made.type = type.number;
  made.shard = entry.placement->place(to_bytes(message.id));
  made.id = message.id;
  made.message = known->number;
  made.body = std::move(body);
  made.traceparent = message.traceparent;
  made.request_id = message.idempotency_key;
  return TypedMessage{std::move(entry), std::move(made)};
}

void HostControl::ask(management::EntityMessage message, management::Callback<management::Reply> done) {
  auto made = make_message(message);
  if (!made) return done(made.error());
  if (message.receipt == "persisted" && !made.value().type.is_durable) {
    return done(management::Reply{SHOAL_STATUS_UNSUPPORTED, SHOAL_CODEC_JSON, "",
                                  fmt::format("the receipt \"persisted\" needs a durable type, but the "
                                              "durability of type {} is none: use \"processed\"",
                                              message.type)});
  }
  lanes::Message& asked = made.value().message;
  if (!message.receipt.empty()) {
    asked.receipt = message.receipt == "accepted" ? lanes::Receipt::accepted : lanes::Receipt::processed;
  }
  asked.deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(message.timeout_ms);
  asked.on_reply = [done = std::move(done)](Result<lanes::Reply> reply) {
    if (!reply) return done(reply.error());
    lanes::Reply& turn = reply.value();
    if (turn.status == SHOAL_STATUS_OK)
      return done(management::Reply{turn.status, turn.codec, std::move(turn.body), ""});
    done(management::Reply{turn.status, turn.codec, "", std::move(turn.body)});
  };
  if (!options_.lanes->put(*made.value().type.placement, asked))
    asked.on_reply(error(ErrorCode::overloaded, "the inbox of the entity's lane is full: try again later"));
}

void HostControl::tell(management::EntityMessage message, management::Callback<void> done) {
  auto made = make_message(message);
  if (!made) return done(made.error());
  if (!options_.lanes->put(*made.value().type.placement, made.value().message)) {
    return done(error(ErrorCode::overloaded, "the inbox of the entity's lane is full: try again later"));
  }
  done(success());
}

void HostControl::list_entities(std::string type, std::size_t limit,
                                management::Callback<std::vector<std::string>> done) {
  const auto open = find_type(type);
  if (!open) return done(open.error());
  entities_.list(*open.value(), limit, std::move(done));
}

void HostControl::scan_entities(const management::ListingRequest& request,
                                const management::ListingCursor& cursor,
                                management::Callback<std::string> done) {
  const auto open = find_type(request.type);
  if (!open) return done(open.error());
  list_page(entities_, *open.value(), request, cursor, std::move(done));
}

void HostControl::describe_entity(std::string type, std::string id,
                                  management::Callback<management::EntityState> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  entities_.describe(*to.type, to.shard, std::move(id), std::move(done));
}

void HostControl::list_rows(management::RowsRequest request,
                            management::Callback<management::RowsPage> done) {
  const auto addressed = address(request.type, request.id);
  if (!addressed) return done(addressed.error());
  entities_.list_rows(*addressed.value().type, addressed.value().shard, request, done);
}

void HostControl::entity_history(std::string type, std::string id, management::HistoryQuery query,
                                 management::Callback<management::EntityHistory> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  read_history(*options_.config->get(), *options_.lanes, *to.type, to.shard, std::move(id), query, done);
}

void HostControl::watch_entity(management::TurnsQuery query,
                               management::Callback<management::CapturedTurns> done) {
  const auto to = address(query.type, query.id);
  if (!to) return done(to.error());
  entities_.watch(*to.value().type, to.value().shard, query, options_.config->get()->node.name, done);
}

void HostControl::list_parked(std::string type, std::size_t limit,
                              management::Callback<std::vector<management::ParkedEntity>> done) {
  const auto open = find_type(type);
  if (!open) return done(open.error());
  control::list_parked(*options_.lanes, *open.value(), limit, std::move(done));
}

void HostControl::park_entity(std::string type, std::string id, management::Callback<void> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  control::park_entity(*options_.lanes, *to.type, to.shard, std::move(id), done);
}

void HostControl::unpark_entity(std::string type, std::string id, management::Callback<void> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  control::unpark_entity(*options_.lanes, *to.type, to.shard, std::move(id), done);
}

void HostControl::edit_entities(management::EditBatch batch,
                                management::Callback<management::EditOutcomes> done) {
  const auto open = find_type(batch.type);
  if (!open) return done(open.error());
  route_edits(*options_.lanes, *open.value(), std::move(batch), std::move(done));
}

void HostControl::erase_entity(std::string type, std::string id, management::Callback<void> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  options_.lanes->lane(*to.type, to.shard)
      .put([number = to.type->number, shard = to.shard, id = std::move(id),
            done = std::move(done)](lanes::Lane& lane) { lane.erase_entity(number, shard, id, done); });
}

Result<management::TypeDescription> HostControl::describe_type(const std::string& type) {
  SHOAL_TRYV(shards_.check_runs(type));
  return foreign_types_.description(type);
}

void HostControl::blockages(const management::Skip& request,
                            management::Callback<std::vector<management::Blockage>> done) {
  const auto open = find_type(request.type);
  if (!open) return done(open.error());
  serve_blockages(letters_.parts(), *open.value(), request, std::move(done));
}

void HostControl::pause_turns(std::chrono::milliseconds duration, management::Callback<void> done) {
  turn_pause_.set(duration);
  done(success());
}

void HostControl::resume_type(const management::ResumeType& request, management::Callback<void> done) {
  using Resume = lanes::CircuitBreaker::Resume;
  const auto known = options_.types->known(request.type);
  if (!known) return done(shards_.why_not_open(request.type));
  const lanes::TypeNumber type = known->type->number;
  options_.crashes->change([type](lanes::CrashList& crashes) { crashes.resume(type); });
  const Resume how = request.keep_rejecting ? Resume::keep_rejecting : Resume::armed;
  for (std::uint32_t index = 0; index < options_.lanes->count(); ++index) {
    options_.lanes->lane(LaneIndex{index}).put([type, how](lanes::Lane& lane) {
      lane.for_each_shard(type, [how](const lanes::Shard& shard) { shard.breaker().resume(how); });
    });
  }
  spdlog::info("type {} is resumed: its circuit breakers are closed, and its crashes no longer suspend it",
               request.type);
  done(success());
}

}  // namespace shoal::control
