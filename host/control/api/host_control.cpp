#include "host/control/api/host_control.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <iterator>

#include "host/config/secrets.hpp"
#include "host/config/type_settings.hpp"
#include "host/control/api/blocking_status.hpp"
#include "host/control/api/entity_history.hpp"
#include "host/control/api/parked_entities.hpp"
#include "host/control/loading/type_policies.hpp"
#include "host/control/storage/shard_logs.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/management/api/body_codec.hpp"
#include "host/process/clock.hpp"
#include "host/sources/cluster_type.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::control {

namespace {

static_assert(management::body_bytes_max == lanes::body_bytes_max, "the lanes get what management takes");

Result<void> check_entity_id(const std::string& id) {
  if (id.empty() || id.size() > SHOAL_ENTITY_ID_BYTES_MAX) {
    return error(ErrorCode::invalid_argument, "an entity id must have 1 to 1024 bytes, but this one has {}",
                 id.size());
  }
  return success();
}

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
  differences_.poll(now);
  const auto& hosts = options_.lanes->lane(LaneIndex{0}).options().hosts;
  if (!hosts) return;
  knows_sinks_ = differences_.has_tried_all();  // read first, because a reply may arrive meanwhile
  hosts->set_sinks(differences_.sinks());
}

void HostControl::shut_down() {
  const std::lock_guard lock(mutex_);
  shutting_down_ = true;
}

// The checks are read in the order in which startup passes them: sources, lanes, journal. When one check
// stops reporting a wait, the next check already reports the following wait.
std::vector<management::Check> HostControl::readiness() {
  std::vector<management::Check> of_sources;
  if (options_.sources != nullptr) of_sources = options_.sources->checks();
  std::vector<management::Check> checks;
  std::string of_modules = options_.loading->issue();
  if (of_modules.empty()) of_modules = foreign_types_.issue();
  checks.push_back({"modules", of_modules.empty(), of_modules});
  {
    const std::lock_guard lock(mutex_);
    const std::string issue = shutting_down_ ? "the host is shutting down" : lane_issue();
    checks.push_back({"lanes", issue.empty(), issue});
  }
  if (needs_journal(*options_.config)) {
    // Shards that are still opening are excluded, because otherwise every handover would make the receiving
    // host unready. The check `sharding` reports overdue shards.
    const std::size_t coming = options_.sharding == nullptr ? 0 : options_.sharding->view()->coming();
    const std::string issue = journal_issue(
        *options_.lanes,
        options_.kafka_logs == nullptr ? std::nullopt : std::optional(options_.kafka_logs->issue()), coming);
    checks.push_back({"journal", issue.empty(), issue});
  }
  if (options_.stores != nullptr) {
    const std::string issue = options_.stores->issue(*options_.lanes);
    checks.push_back({"state_store", issue.empty(), issue});
  }
  if (options_.config->cluster.is_on()) {
    const std::string issue = cluster_issue();
    checks.push_back({"cluster", issue.empty(), issue});
  }
  if (options_.sharding != nullptr) {
    const std::string issue = sharding_issue();
    checks.push_back({"sharding", issue.empty(), issue});
  }
  std::move(of_sources.begin(), of_sources.end(), std::back_inserter(checks));
  return checks;
}

Result<management::ClusterApi*> HostControl::cluster() {
  if (node::ClusterNode* cluster = cluster_) return cluster;
  if (options_.config->cluster.is_on()) return error(ErrorCode::unavailable, std::string(joins_later));
  return management::runs_alone();
}

// Empty if this host is Up or WeaklyUp.
std::string HostControl::cluster_issue() const {
  if (cluster_ == nullptr) return std::string(joins_later);
  const auto view = cluster_.load()->view();
  if (view->is_up()) return "";
  if (view->self.status != "Joining")
    return fmt::format("this host is leaving the cluster: its status is {}", view->self.status);
  const auto& seeds = options_.config->cluster.seeds;
  if (!view->members.empty()) return "this host is joining: it is waiting for the members to converge";
  if (seeds.empty()) return "this host is not a member yet: run 'shoal cluster join HOST:PORT'";
  std::string asked;
  for (const std::string& seed : seeds) asked += (asked.empty() ? "" : ", ") + seed;
  return fmt::format(
      "this host is not a member yet: it is contacting the seeds {}, one of which must be running and "
      "reachable",
      asked);
}

// Empty if every shard has a home and this host has opened its initial shards. Shards that arrive later or
// wait for an unreachable member are ignored, because they would make all members unready at once.
std::string HostControl::sharding_issue() {
  const auto view = options_.sharding->view();
  std::string text;
  for (const sharding::HealthIssue& issue : view->issues) {
    using Kind = sharding::HealthIssue::Kind;
    if (issue.kind != Kind::home_unreachable && issue.kind != Kind::shards_stalled &&
        issue.kind != Kind::link_broken)
      text += (text.empty() ? "" : "; ") + issue.message;
  }
  if (!text.empty()) return text;
  if (!options_.loading->opens_types()) return "this host is waiting for the table of homes";
  for (const auto& type : options_.types->all()) {
    if (view->table->find(sharding::TypeNumber{type->number.value}) == nullptr)
      return fmt::format("type {} has no homes yet", type->name);
  }
  const std::size_t coming = has_opened_shards_ ? 0 : view->coming();
  if (coming == 0) has_opened_shards_ = true;
  return coming == 0 ? "" : fmt::format("{} shards of this host are not open yet", coming);
}

// Empty if every lane and every blocking type is making progress.
std::string HostControl::lane_issue() const {
  std::string text = options_.lanes->is_opening() ? "the shards of a type are being created" : "";
  for (std::uint32_t index = 0; index < options_.lanes->count(); ++index) {
    const auto turn = options_.watchdog->state(LaneIndex{index}, lanes::TurnWatchdog::Clock::now());
    if (turn.stuck) text += (text.empty() ? "" : "; ") + text_of(LaneIndex{index}, turn);
    const std::string stalled = options_.lanes->lane(LaneIndex{index}).counters().stalled_tells.text();
    if (!stalled.empty()) text += (text.empty() ? "" : "; ") + stalled;
  }
  for (const auto& type : options_.types->all()) {
    const std::string issue = blocking_issue(*type);
    if (!issue.empty()) text += (text.empty() ? "" : "; ") + issue;
  }
  return text;
}

std::vector<management::ModuleInfo> HostControl::modules() { return options_.loading->list(); }

management::DeadLetterPage HostControl::dead_letters(std::optional<std::uint64_t> after, std::size_t limit) {
  lanes::DeadLetterLog::Page page = options_.dead_letters->read(after, limit);
  management::DeadLetterPage shown{{}, page.last, page.missed};
  for (lanes::DeadLetterEntry& entry : page.entries) {
    management::DeadLetter letter;
    letter.number = entry.number;
    letter.time_ms = entry.time_ms;
    letter.kind = lanes::name_of(entry.kind);
    letter.reason = lanes::name_of(entry.reason);
    letter.detail = std::move(entry.detail);
    letter.type = std::move(entry.type);
    letter.id = std::move(entry.id);
    letter.message = std::move(entry.message);
    letter.body_bytes = entry.body_bytes;
    if (entry.sender) letter.sender = {entry.sender->type, entry.sender->id};
    if (entry.position)
      letter.position = {entry.position->topic, entry.position->partition, entry.position->offset};
    shown.dead_letters.push_back(std::move(letter));
  }
  return shown;
}

void HostControl::command_module(management::ModuleCommand command,
                                 management::Callback<management::ModuleAnswer> done) {
  const bool taken =
      options_.control->put([this, command, done] { options_.loading->command(command, done); });
  if (!taken) done(error(ErrorCode::overloaded, "the control queue is full: try again"));
}

Result<std::shared_ptr<const lanes::OpenType>> HostControl::find_type(const std::string& name) const {
  if (auto open = options_.types->find(name); open && !options_.lanes->has_closed(*open)) return open;
  return shards_.why_not_open(name);
}

Result<HostControl::Addressed> HostControl::address(const std::string& type, const std::string& id) const {
  SHOAL_TRY(open, find_type(type));
  SHOAL_TRYV(check_entity_id(id));
  const ShardId shard = open->placement->home(to_bytes(id));
  return Addressed{std::move(open), shard};
}

Result<HostControl::TypedMessage> HostControl::make_message(const management::EntityMessage& message) const {
  if (refuses_messages_) return error(ErrorCode::unavailable, "the host is shutting down");
  auto entry = options_.types->known(message.type);
  if (!entry) {
    const std::string learns = foreign_types_.issue(message.type);
    return learns.empty() ? shards_.why_not_open(message.type)
                          : error(ErrorCode::unavailable, learns + ": try again");
  }
  SHOAL_TRYV(shards_.check_runs(message.type));
  SHOAL_TRYV(check_entity_id(message.id));
  const modules::KnownType& type = *entry->type;
  const modules::MessageType* known = type.find_message(message.message);
  if (known == nullptr) {
    const std::string advice =
        options_.config->cluster.is_on() ? ": " + sources::module_advice(*options_.config, message.type) : "";
    return error(ErrorCode::not_found, "type {} has no message '{}'{}", message.type, message.message,
                 advice);
  }
  SHOAL_TRY(body, management::transcode(message.body, known->codec));
  lanes::Message made;
  made.type = type.number;
  made.shard = entry->placement->place(to_bytes(message.id));
  made.id = message.id;
  made.message = known->number;
  made.body = std::move(body);
  made.traceparent = message.traceparent;
  made.request_id = message.idempotency_key;
  return TypedMessage{std::move(*entry), std::move(made)};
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
  asked.on_reply = [done](Result<lanes::Reply> reply) {
    if (!reply) return done(reply.error());
    lanes::Reply& turn = reply.value();
    if (turn.status == SHOAL_STATUS_OK)
      return done(management::Reply{turn.status, turn.codec, turn.body, ""});
    done(management::Reply{turn.status, turn.codec, "", turn.body});
  };
  if (!options_.lanes->put(*made.value().type.placement, asked))
    done(error(ErrorCode::overloaded, "the inbox of the entity's lane is full: try again later"));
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

void HostControl::describe_entity(std::string type, std::string id, management::Callback<std::string> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  entities_.describe(*to.type, to.shard, std::move(id), std::move(done));
}

void HostControl::entity_history(std::string type, std::string id, management::HistoryQuery query,
                                 management::Callback<management::EntityHistory> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  read_history(*options_.config, *options_.lanes, *to.type, to.shard, std::move(id), query, done);
}

void HostControl::list_parked(std::string type, std::size_t limit,
                              management::Callback<std::vector<management::ParkedEntity>> done) {
  const auto open = find_type(type);
  if (!open) return done(open.error());
  control::list_parked(*options_.lanes, *open.value(), limit, std::move(done));
}

void HostControl::unpark_entity(std::string type, std::string id, management::Callback<void> done) {
  const auto addressed = address(type, id);
  if (!addressed) return done(addressed.error());
  const Addressed& to = addressed.value();
  control::unpark_entity(*options_.lanes, *to.type, to.shard, std::move(id), done);
}

void HostControl::change_type(std::string type, management::TypeChange change,
                              management::Callback<management::TypeChange> done) {
  const auto open = find_type(type);
  if (!open) return done(open.error());
  open.value()->active_max->store(change.active_entities_max, std::memory_order_relaxed);
  spdlog::info("type {}: active_entities_max is now {}, until the host restarts", type,
               change.active_entities_max == 0 ? "unlimited" : std::to_string(change.active_entities_max));
  done(change);
}

}  // namespace shoal::control
