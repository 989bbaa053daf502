#include "host/services/shard_directory.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "cluster/sharding/coordinator/health_issues.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/turns/id_format.hpp"
#include "host/loading/revision_check.hpp"
#include "host/loading/type_policies.hpp"
#include "host/process/clock.hpp"
#include "host/sharding/request_queue.hpp"
#include "host/sources/cluster_type.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::control {

namespace {

using host_sharding::ShardingView;
using management::ShardHere;

// Indexed by `sharding::Phase`.
constexpr std::array phase_names{"opening", "open", "closing", "closed", "waiting", "refused"};

management::ShardHome shown_home(const ShardingView& view, const sharding::HomeTable::Type& type,
                                 std::uint32_t shard) {
  const sharding::Home& home = type.homes[shard];
  const auto cause = static_cast<std::size_t>(home.cause);
  management::ShardHome shown{type.spec.name, shard};
  if (home.owner.exists()) shown.home = name_in(view, home.owner.member);
  if (home.former.exists()) shown.former = name_in(view, home.former.member);
  shown.since_ms = home.decided_at_ms;
  if (cause < sharding::cause_names.size()) shown.cause = sharding::cause_names.at(cause);
  shown.reason = type.barrier.exists() && !home.is_overdue ? sharding::reopen_text(type) : home.text;
  for (const cluster::Uid member : home.standbys) shown.standby_hosts.push_back(name_in(view, member));
  if (home.warm_up.exists() && type.spec.has_log()) shown.warming_host = name_in(view, home.warm_up.member);
  return shown;
}

// Adds a zero for every counter, because Prometheus detects the first failure as an increase only if it has
// scraped a 0 before.
auto failures_from_zero(const ShardingView& view) {
  auto failures = view.strategy_failures;
  for (const auto& [number, type] : view.table->types()) {
    const std::string& strategy = view.table->policy(number).choice.strategy;
    for (std::size_t fault = 1; fault < std::size(allocation_fault_names); ++fault)
      failures.try_emplace({type.spec.name, strategy, static_cast<AllocationFault>(fault)}, 0);
  }
  return failures;
}

// Every durable type has an entry, so that its metrics exist before it has a standby on this host.
std::vector<management::TypeStandbys> standbys_here(const ShardingView& view) {
  std::vector<management::TypeStandbys> all;
  for (const auto& [number, type] : view.table->types()) {
    if (!type.spec.has_log()) continue;
    management::TypeStandbys& standbys = all.emplace_back(management::TypeStandbys{type.spec.name});
    for (const char* state : sharding::reader_state_names) standbys.shards[state] = 0;
    for (auto next = view.readers.lower_bound({number, ShardId{0}});
         next != view.readers.end() && next->first.type == number; ++next) {
      const auto& [key, reader] = *next;
      if (!type.homes[key.shard.value].has_standby(view.self)) continue;
      ++standbys.shards[sharding::reader_state_names.at(static_cast<std::size_t>(reader.state))];
      standbys.lag_bytes += reader.lag_bytes;
    }
  }
  return all;
}

Result<std::uint32_t> shard_with(const sharding::TypeSpec& type, const std::string& id) {
  const engine::IdFormat ids(detail::ShardFunction::parse(type.partitioner));
  if (!ids.accepts(id, type.shards)) return ids.refusal(type.name, type.shards);
  if (const auto shard = detail::shard_of(id, type.shards, type.partitioner)) return *shard;
  return error(ErrorCode::unavailable, "this host does not know partitioner {} of type {}: ask another host",
               type.partitioner, type.name);
}

// In a cluster, the phases come from the sharding view, and the lanes supply only the entity counts. The view
// does not have the shards of local types.
std::vector<ShardHere> with_phases(const ShardingView& view, const config::Config& config,
                                   const std::string& type, const std::vector<ShardHere>& on_lanes) {
  std::map<std::pair<std::string, std::uint32_t>, std::uint64_t> entities;
  for (const ShardHere& shard : on_lanes) entities[{shard.type, shard.shard}] = shard.entities;
  std::vector<ShardHere> all;
  std::ranges::copy_if(on_lanes, std::back_inserter(all),
                       [&config](const ShardHere& shard) { return settings_of(config, shard.type).local; });
  for (const auto& [key, shard] : view.shards) {
    const sharding::HomeTable::Type* of = view.table->find(key.type);
    if (of == nullptr || (!type.empty() && of->spec.name != type)) continue;
    all.push_back({of->spec.name, key.shard.value, phase_names.at(static_cast<std::size_t>(shard.phase)),
                   shard.since_ms, entities[{of->spec.name, key.shard.value}]});
  }
  return all;
}

template <class Shard>
void sort_shards(std::vector<Shard>& shards) {
  std::sort(shards.begin(), shards.end(), [](const Shard& left, const Shard& right) {
    return std::tie(left.type, left.shard) < std::tie(right.type, right.shard);
  });
}

}  // namespace

Result<void> check_entity_id(const std::string& id, const std::string& type,
                             const engine::Placement& placement) {
  if (id.empty() || id.size() > SHOAL_ENTITY_ID_BYTES_MAX) {
    return error(ErrorCode::invalid_argument, "an entity id must have 1 to 1024 bytes, but this one has {}",
                 id.size());
  }
  if (!placement.accepts(id)) return placement.refusal(type);
  return success();
}

management::HealthIssue api_issue(const sharding::HealthIssue& issue) {
  using Level = management::HealthIssue::Level;
  return {.code = std::string(issue.code()),
          .message = issue.message,
          .next_step = issue.next_step,
          .severity = issue.is_warning() ? Level::warning : Level::error,
          .type = issue.type,
          .shards = issue.shards};
}

std::shared_ptr<const ShardingView> ShardDirectory::view() const {
  const OtherMembers* others = others_;
  return others == nullptr ? nullptr : others->view();
}

Result<management::ClusterApi*> ShardDirectory::cluster() const {
  if (node::ClusterNode* joined = node_) return joined;
  if (options_.config->get()->cluster.is_on()) return error(ErrorCode::unavailable, std::string(joins_later));
  return management::runs_alone();
}

Result<std::shared_ptr<const engine::OpenType>> ShardDirectory::find_open(const std::string& type) const {
  if (auto open = options_.types->find(type); open && !options_.lanes->has_closed(*open)) return open;
  return why_not_open(type);
}

Result<ShardDirectory::Located> ShardDirectory::locate(const management::EntityPath& entity) const {
  SHOAL_TRY(open, find_open(entity.type));
  SHOAL_TRYV(check_entity_id(entity.id, entity.type, *open->placement));
  const ShardId shard = open->placement->home(to_bytes(entity.id));
  return Located{std::move(open), shard};
}

bool ShardDirectory::is_withdrawn(const std::string& type) const {
  const auto open = options_.types->find(type);
  return open != nullptr && options_.lanes->is_withdrawn(*open);
}

bool ShardDirectory::is_local(const std::string& type) const {
  return settings_of(*options_.config->get(), type).local;
}

// Without the module, this host knows a type only from the application or the allocation table.
bool ShardDirectory::waits_for_role(const std::string& type) const {
  const auto config = options_.config->get();
  const auto now = view();
  const std::optional<std::string> no_homes = now ? sources::why_no_homes(*now, type) : "";
  if (no_homes == "") return false;
  if (options_.loading->registry().find_type(type)) return !may_be_home(*config, settings_of(*config, type));
  const bool is_known = no_homes || has_source(*config, type) ||
                        std::ranges::count(config->types, type, &config::EntityType::name) > 0;
  return is_known && std::ranges::any_of(config->modules, [&](const config::Module& module) {
           return !has_role_of(*config, module);
         });
}

// Clients retry after 503 and give up after 404, so a restart, a rollback or the outage of a role must not
// look like an unknown type.
Error ShardDirectory::runs_nowhere(const std::string& type, std::string reason) const {
  if (waits_for_role(type))
    return error(ErrorCode::unavailable, "{}, or start the hosts that run it", reason);
  if (options_.loading->status().state_of(type) == application::TypeState::unknown)
    return error(ErrorCode::not_found, std::move(reason) + "; `shoal status` lists the types");
  return error(ErrorCode::unavailable, "type {} is waiting for its module: see /healthz", type);
}

Error ShardDirectory::why_not_open(const std::string& type) const {
  for (const management::ModuleInfo& info : options_.loading->runtime().list()) {
    if (std::find(info.types.begin(), info.types.end(), type) == info.types.end()) continue;
    if (const auto loaded = options_.loading->registry().find_type(type);
        loaded && is_unused(*options_.config->get(), *loaded)) {
      return error(ErrorCode::not_found,
                   "type {0} has rows or alarms, and so needs a log: give it a durability in "
                   "[types.{0}] of the application",
                   type);
    }
    if (is_withdrawn(type) ||
        (options_.loading->types().opens_types() && !has_source(*options_.config->get(), type)))
      break;
    if (options_.loading->types().opens_types())
      return error(ErrorCode::unavailable, "type {} is not open: 'shoal why' names the cause", type);
    return error(ErrorCode::unavailable, "type {} is waiting for the other modules: see /healthz", type);
  }
  if (!options_.config->get()->cluster.is_on())
    return runs_nowhere(type, "no loaded module has a type '" + type + "': load the module that has it");
  if (options_.loading->status().phase() == application::HostPhase::joining)
    return error(ErrorCode::unavailable, "type {} is waiting for this host to join its cluster: see /healthz",
                 type);
  if (const auto now = view(); !now || now->table->version() == sharding::Decision{})
    return error(ErrorCode::unavailable,
                 "this host has not received the shard allocation table yet: see /healthz");
  return runs_nowhere(type, sources::no_member_can_run(*options_.config->get(), type));
}

Error ShardDirectory::why_not_in_table(const std::string& type) const {
  if (options_.types->find(type) == nullptr || is_withdrawn(type)) return why_not_open(type);
  if (is_local(type)) {
    return error(ErrorCode::not_found,
                 "type {} is local, so its shards are not allocated: every host runs all of them", type);
  }
  return error(ErrorCode::unavailable, "the shards of type {} have not been allocated yet: see /healthz",
               type);
}

// For each shard that no member can run, the coordinator records the reason in `Home::text`.
Result<void> ShardDirectory::check_runs(const std::string& type) const {
  const auto now = view();
  if (now && is_local(type) && settings_of(*options_.config->get(), type).workers) {
    const ShardingView::Member* self = now->find(now->self);
    if (self == nullptr || self->state == cluster::MemberState::joining)
      return error(ErrorCode::unavailable, "the workers of type {} start when this host is up: see /healthz",
                   type);
  }
  const sharding::HomeTable::Type* of = now ? sources::find_in_table(*now, type) : nullptr;
  // This host still knows the messages of a removed type that only other members have run.
  if (of == nullptr && (is_withdrawn(type) || !options_.types->find(type))) return why_not_open(type);
  const auto is_hopeless = [](const sharding::Home& home) {
    return !home.owner.exists() && !home.former.exists() && !home.text.empty();
  };
  if (of == nullptr || !std::ranges::all_of(of->homes, is_hopeless)) return success();
  // Callers do not retry after `not_found`, but the hosts that ran the type may just be restarting.
  if (const auto known = options_.types->known(type); known && !known->is_loaded)
    return error(ErrorCode::unavailable, of->homes.front().text);
  // The coordinator may not have received this host's offer yet.
  const auto config = options_.config->get();
  if (options_.types->find(type) && !is_withdrawn(type) && may_be_home(*config, settings_of(*config, type)))
    return error(ErrorCode::unavailable, of->homes.front().text);
  return runs_nowhere(type, of->homes.front().text);
}

std::vector<std::shared_ptr<const engine::OpenType>> ShardDirectory::open_types(
    const std::string& type) const {
  auto types = options_.types->all();
  std::erase_if(types, [&](const auto& open) {
    return (!type.empty() && open->name != type) || options_.lanes->has_closed(*open);
  });
  return types;
}

std::uint32_t ShardDirectory::open_here(const engine::OpenType& type) const {
  if (!options_.config->get()->cluster.is_on() || type.is_local) return type.shard_count;
  const auto now = view();
  if (!now) return 0;
  return static_cast<std::uint32_t>(std::ranges::count_if(now->shards, [&](const auto& shard) {
    return shard.first.type.value == type.number.value && shard.second.phase == sharding::Phase::open;
  }));
}

std::optional<management::ShardingStatus> ShardDirectory::status() const {
  const OtherMembers* others = others_;
  if (others == nullptr) return std::nullopt;
  const auto now = others->view();
  management::ShardingStatus status;
  if (now->coordinator != cluster::Uid{}) status.coordinator = name_in(*now, now->coordinator).name;
  for (std::size_t phase = 0; phase < phase_names.size(); ++phase)
    status.shards_here[phase_names.at(phase)] = now->count(static_cast<sharding::Phase>(phase));
  for (std::size_t cause = 0; cause < now->moves.size(); ++cause)
    status.moves[sharding::cause_names.at(cause)] = now->moves.at(cause);
  status.standbys = standbys_here(*now);
  for (const auto& [key, count] : failures_from_zero(*now)) {
    const auto& [type, strategy, fault] = key;
    status.strategy_failures.push_back(
        {type, strategy, allocation_fault_names[static_cast<std::size_t>(fault)], count});
  }
  for (const auto& [number, type] : now->table->types()) {
    const sharding::Policy& policy = now->table->policy(number);
    const bool is_paused = policy.paused_until_ms > static_cast<std::uint64_t>(process::unix_ms());
    status.strategies.push_back({type.spec.name, policy.choice.strategy, is_paused});
    for (const sharding::Home& home : type.homes) {
      if (!home.owner.exists()) ++status.shards_homeless;
      if (home.owner.exists() && home.former.exists()) ++status.shards_moving;
    }
  }
  for (std::uint32_t lane = 0; lane < options_.lanes->count(); ++lane) {
    const engine::RemoteCounters& remote = options_.lanes->lane(LaneIndex{lane}).counters().remote;
    status.sent_total += remote.sent.load(std::memory_order_relaxed);
    status.received_total += remote.received.load(std::memory_order_relaxed);
    status.held_total += remote.held.load(std::memory_order_relaxed);
    status.held_bytes += remote.held_bytes.load(std::memory_order_relaxed);
    status.returned_total += remote.returned.load(std::memory_order_relaxed);
    status.refused_total += remote.refused.load(std::memory_order_relaxed);
    status.in_doubt_total += remote.in_doubt.load(std::memory_order_relaxed);
  }
  status.bad_frames_total = options_.lanes->bad_frames() + now->refused_messages + others->unreadable_total();
  return status;
}

Result<management::ShardTable> ShardDirectory::table(const std::string& type) {
  management::ShardTable shown;
  if (const auto now = view()) {
    if (now->coordinator != cluster::Uid{}) shown.coordinator = name_in(*now, now->coordinator);
    for (const sharding::HealthIssue& issue : now->issues) shown.issues.push_back(api_issue(issue));
    for (const sharding::HealthIssue& issue : now->warnings) shown.issues.push_back(api_issue(issue));
    options_.issues->complete(shown.issues, process::unix_ms());
    for (const auto& [number, of] : now->table->types()) {
      if (!type.empty() && of.spec.name != type) continue;
      const std::size_t first = shown.shards.size();
      for (std::uint32_t shard = 0; shard < of.homes.size(); ++shard)
        shown.shards.push_back(shown_home(*now, of, shard));
      for (const auto& [key, host] : now->table->pins(number)) {
        if (key.shard.value < of.homes.size()) shown.shards[first + key.shard.value].pin = host;
      }
    }
  } else if (options_.config->get()->cluster.is_on()) {
    return error(ErrorCode::unavailable, joins_later);
  } else {
    const management::MemberName self{0, options_.config->get()->node.name, ""};
    for (const auto& open : open_types(type)) {
      for (std::uint32_t shard = 0; shard < open->shard_count; ++shard)
        shown.shards.push_back({open->name, shard, self});
    }
  }
  if (!type.empty() && shown.shards.empty()) return why_not_in_table(type);
  sort_shards(shown.shards);
  return shown;
}

void ShardDirectory::shards_here(const std::string& type, management::Callback<std::vector<ShardHere>> done) {
  const auto read = [types = open_types(type)](engine::Lane& lane) {
    std::vector<ShardHere> found;
    for (const auto& open : types) {
      lane.for_each_shard(open->number, [&](const engine::Shard& shard) {
        found.push_back(
            {open->name, shard.id().value, shard.is_open() ? "open" : "opening", 0, shard.entity_count()});
      });
    }
    return found;
  };
  options_.lanes->gather<ShardHere>(read, [now = view(), config = options_.config->get(), type,
                                           done = std::move(done)](std::vector<ShardHere> all) {
    if (now) all = with_phases(*now, *config, type, all);
    sort_shards(all);
    done(std::move(all));
  });
}

std::vector<management::ReaderHere> ShardDirectory::readers_here(const std::string& type) {
  std::vector<management::ReaderHere> all;
  const auto now = view();
  if (!now) return all;
  for (const auto& [key, reader] : now->readers) {
    const sharding::HomeTable::Type* of = now->table->find(key.type);
    if (of != nullptr && (type.empty() || of->spec.name == type))
      all.push_back({of->spec.name, key.shard.value, reader});
  }
  return all;
}

Result<std::vector<management::MessageInfo>> ShardDirectory::messages(const std::string& type) {
  const auto known = options_.types->known(type);
  if (!known) return why_not_open(type);
  std::vector<management::MessageInfo> all;
  for (const modules::MessageType& message : known->type->messages())
    all.push_back({message.name, message.codec, message.flags});
  return all;
}

Result<std::vector<management::MemberName>> ShardDirectory::members() {
  std::vector<management::MemberName> all;
  if (!options_.config->get()->cluster.is_on()) return all;
  const auto now = view();
  if (!now || now->find(now->self) == nullptr)
    return error(ErrorCode::unavailable,
                 "this host does not know the members of its cluster yet: see /healthz");
  for (const ShardingView::Member& member : now->members) {
    if (member.uid == now->self || member.is_up_or_leaving())
      all.push_back({member.uid.value, member.name, member.address});
  }
  return all;
}

Result<std::optional<management::MemberName>> ShardDirectory::other_home(const std::string& type,
                                                                         const std::string& id) {
  using Other = std::optional<management::MemberName>;
  if (!options_.config->get()->cluster.is_on() || is_local(type)) return Other();
  const auto now = view();
  const sharding::HomeTable::Type* of = now ? sources::find_in_table(*now, type) : nullptr;
  if (of == nullptr) return why_not_in_table(type);
  SHOAL_TRYV(check_runs(type));
  SHOAL_TRY(number, shard_with(of->spec, id));
  return other_home_of_shard(type, number);
}

Result<std::optional<management::MemberName>> ShardDirectory::other_home_of_shard(const std::string& type,
                                                                                  std::uint32_t number) {
  using Other = std::optional<management::MemberName>;
  if (!options_.config->get()->cluster.is_on() || is_local(type)) return Other();
  const auto now = view();
  const sharding::HomeTable::Type* of = now ? sources::find_in_table(*now, type) : nullptr;
  if (of == nullptr) return why_not_in_table(type);
  SHOAL_TRYV(check_runs(type));
  if (number >= of->homes.size())
    return error(ErrorCode::not_found, "type {} has no shard {}: see 'shoal shard list'", type, number);
  const management::ShardHome home = shown_home(*now, *of, number);
  const std::string shard = "shard " + std::to_string(home.shard) + " of type " + type;
  if (!home.home) return error(ErrorCode::unavailable, "{} has no home: {}", shard, home.reason);
  if (home.former) {
    return error(ErrorCode::unavailable, "{} is moving from {} to {}: try again", shard, home.former->text(),
                 home.home->text());
  }
  return home.home->uid == now->self.value ? Other() : home.home;
}

void ShardDirectory::call(const management::MemberName& member, management::MemberRequest request,
                          std::chrono::milliseconds timeout,
                          management::Callback<management::MemberAnswer> done) {
  others_.load()->calls().call(member, std::move(request), timeout, std::move(done));
}

Result<std::optional<management::MemberName>> ShardDirectory::other_coordinator() {
  const auto now = view();
  if (!now) return error(ErrorCode::unavailable, joins_later);
  if (now->coordinator == cluster::Uid{})
    return error(ErrorCode::unavailable, "this host has not discovered the coordinator yet: see /healthz");
  if (now->coordinator == now->self) return std::optional<management::MemberName>();
  const management::MemberName name = name_in(*now, now->coordinator);
  const ShardingView::Member* member = now->find(now->coordinator);
  if (member != nullptr && member->presence == sharding::Presence::reachable) return std::optional(name);
  return error(ErrorCode::unavailable,
               "the coordinator, {}, is unreachable or has left, and no other has taken over yet: try again, "
               "or see 'shoal cluster members'",
               name.name);
}

Result<std::uint32_t> ShardDirectory::shard_of(const std::string& type, const std::string& id) {
  const auto now = view();
  const sharding::HomeTable::Type* of = now ? sources::find_in_table(*now, type) : nullptr;
  if (of == nullptr) return why_not_in_table(type);
  return shard_with(of->spec, id);
}

void ShardDirectory::request(sharding::Request request, management::Callback<sharding::Reply> done) {
  options_.sharding->requests().add(std::move(request), std::move(done));
}

}  // namespace shoal::control
