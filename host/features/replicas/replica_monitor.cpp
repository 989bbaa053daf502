#include "host/features/replicas/replica_monitor.hpp"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "host/api/entities.hpp"
#include "host/api/replicas.hpp"
#include "host/api/types.hpp"
#include "host/config/type_settings.hpp"
#include "host/services/host_parts.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/replicas.hpp"

namespace shoal::control {

namespace {

constexpr double stale_after_seconds = 10;

template <class Value>
std::string replica_json(const Value& value) {
  Buffer text;
  detail::write_json(detail::ValueView::of(value), text, detail::Unwritable::replace);
  return std::string(text.view());
}

std::string load_json(const management::MemberLoad& load) {
  return replica_json(
      MemberLoad{load.cpu_percent, load.lanes_percent, load.resident_memory_bytes, load.shards, load.lag});
}

}  // namespace

ReplicaMonitor::ReplicaMonitor(Options options)
    : options_(std::move(options)), board_({}, options_.wake_lanes) {}

void ReplicaMonitor::follow(const config::Config& next) {
  std::vector<Read> former = std::exchange(reads_, {});
  for (const config::EntityType& reader : next.types) {
    if (!may_be_home(next, reader)) continue;
    const engine::TypeNumber number = journal::type_number(log_name_of(next, reader.name));
    for (const std::string& type : reader.reads) {
      reads_.push_back({reader.name, number, type, next.definition_of(reader.name)});
      std::erase_if(former,
                    [&](const Read& read) { return read.reader == reader.name && read.type == type; });
    }
  }
  for (Read& read : former) {
    read.is_configured = false;
    if (!has_ended(read)) reads_.push_back(std::move(read));
  }
  update_board(next);
}

void ReplicaMonitor::poll() {
  if (std::erase_if(reads_, [this](const Read& read) { return has_ended(read); }) > 0)
    update_board(*options_.config->get());
}

bool ReplicaMonitor::has_ended(const Read& read) const {
  if (read.is_configured) return false;
  const std::optional<std::uint64_t> running = options_.running_definition(read.reader);
  return !running || *running > read.definition;
}

void ReplicaMonitor::update_board(const config::Config& config) {
  engine::Replicas replicas;
  for (const Read& read : reads_) {
    auto replica = std::ranges::find(replicas, read.type, &engine::Replica::type);
    if (replica == replicas.end())
      replica = replicas.insert(replica, {read.type, {}, replica_bytes_max(settings_of(config, read.type))});
    replica->number = journal::type_number(log_name_of(config, read.type));
    replica->readers.push_back(read.reader_number);
  }
  board_.follow(replicas);
  view_ = nullptr;  // a new reader of the members must not wait for the next view
  options_.tell_lanes();
}

void ReplicaMonitor::follow(const std::shared_ptr<const management::ClusterView>& view) {
  if (std::exchange(view_, view) == view || view->members.empty() || !has_readers()) return;
  Documents members;
  Documents loads;
  for (const management::ClusterMember& one : view->members) {
    // A downed incarnation shares its address with its successor until it is removed.
    if (one.status == "Down" && members.contains(one.address)) continue;
    members[one.address] = replica_json(Member{one.name, one.address, one.uid, one.status, one.roles,
                                               one.is_reachable, one.uid == view->self.uid,
                                               one.address == view->leader, one.address == view->oldest});
    if (one.load) loads[one.address] = load_json(*one.load);
  }
  publish(member_type, members);
  publish(load_type, loads);
}

void ReplicaMonitor::follow_standalone(std::uint64_t uid, const management::MemberLoad& load) {
  const auto config = options_.config->get();
  const std::string& name = config->node.name;
  publish(member_type,
          {{name, replica_json(Member{name, "", uid, "Up", config->cluster.roles, true, true, true, true})}});
  publish(load_type, {{name, load_json(load)}});
}

void ReplicaMonitor::publish(std::string_view type, const Documents& entities) {
  const auto replicas = board_.snapshot();
  const auto replica = std::ranges::find(*replicas, type, &engine::Replica::type);
  if (replica == replicas->end() || !replica->is_read()) return;
  std::vector<engine::ReplicaTable::Update> updates;
  replica->table.for_each([&](const engine::SharedEntry& entry) {
    if (!entities.contains(entry->id)) updates.push_back({entry, true});
  });
  for (const auto& [id, json] : entities)
    updates.push_back({std::make_shared<const engine::ReplicaEntry>(id, json, ShardId{})});
  board_.publish(static_cast<std::size_t>(replica - replicas->begin()),
                 replica->table.with(std::move(updates)));
}

std::vector<management::ReplicaStatus> ReplicaMonitor::statuses() const {
  std::vector<management::ReplicaStatus> all;
  const auto replicas = board_.snapshot();
  for (std::size_t index = 0; index < replicas->size(); ++index) {
    const engine::Replica& replica = (*replicas)[index];
    if (!replica.is_read()) continue;
    engine::ReplicaProgress progress = board_.progress(index);
    management::ReplicaStatus& status = all.emplace_back(management::ReplicaStatus{
        replica.type, replica.is_complete, replica.table.size(), replica.table.bytes()});
    status.obstacle = std::move(progress.obstacle);
    if (replica.is_complete) status.age_seconds = 0;
    if (!progress.answered_ns) continue;
    const std::chrono::steady_clock::time_point answered{std::chrono::nanoseconds(*progress.answered_ns)};
    status.age_seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - answered).count();
  }
  return all;
}

void ReplicaMonitor::add_check(std::vector<management::Check>& checks) const {
  management::Check check{"replicas"};
  const auto config = options_.config->get();
  for (const management::ReplicaStatus& replica : statuses()) {
    if (replica.is_complete) continue;
    std::vector<std::string_view> readers;
    for (const config::EntityType& type : config->types) {
      if (std::ranges::count(type.reads, replica.type) > 0) readers.push_back(type.name);
    }
    check.add(management::Severity::starting,
              {.code = "replica_incomplete",
               .message = fmt::format("the shards of {} are waiting for the replica of {}",
                                      fmt::join(readers, ", "), replica.type),
               .cause = replica.obstacle});
  }
  if (!check.ok) checks.push_back(std::move(check));
}

void ReplicaMonitor::add_warnings(std::vector<management::HealthIssue>& issues) const {
  for (const management::ReplicaStatus& replica : statuses()) {
    if (replica.age_seconds.value_or(0) < stale_after_seconds) continue;
    issues.push_back(
        {.code = "replica_stale",
         .message = fmt::format("the replica of {} is {:.0f} s old, and its readers continue with it",
                                replica.type, *replica.age_seconds),
         .cause = replica.obstacle,
         .type = replica.type});
  }
}

void add_replicas(HostParts& host, const ReplicaMonitor& replicas) {
  using management::ReplicaList;
  host.health.add_checks(std::bind_front(&ReplicaMonitor::add_check, &replicas));
  host.health.add_warnings(std::bind_front(&ReplicaMonitor::add_warnings, &replicas));
  host.health.add_status([&replicas](management::Status& status) { status.replicas = replicas.statuses(); });
  host.routes.begin_section(management::Section::types);
  host.routes.add(management::endpoints::list_replicas,
                  [&](const management::ListQuery& query) -> Result<ReplicaList> {
                    for (const management::ReplicaStatus& replica : replicas.statuses()) {
                      if (replica.type == query.type)
                        return ReplicaList{query.type, {{replica, host.config.get()->node.name}}};
                    }
                    return error(ErrorCode::not_found,
                                 "no type reads a replica of {}: add it to types.NAME.reads", query.type);
                  });
}

}  // namespace shoal::control
