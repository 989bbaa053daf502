#include "tests/sim/hosts/hosts_world.hpp"

#include <algorithm>

namespace shoal::sim::hosts {

namespace {

// The first seed must not begin a second cluster because a member is paused, or its answers are lost.
WorldConfig config_of(const Plan& plan) {
  WorldConfig config;
  config.nodes = plan.nodes;
  config.seed = plan.seed;
  config.seeds = plan.nodes;
  config.membership.holds_leave = true;
  config.membership.join.seed_timeout_ms = 60'000;
  config.membership.downing.stable_after_ms = 8'000;
  config.membership.leave_deadline_ms = 4'000;
  config.oracle = Oracle::none;
  return config;
}

// One dead letter stands for all tells that were on their way to a lost host.
std::uint64_t dead_letters_of(const engine::LaneCounters& lane) {
  return lane.message_dead_letters + lane.remote.in_doubt;
}

std::uint64_t signature_of(const host_sharding::ShardingView& view) {
  std::uint64_t signature = view.table->version().number;
  for (const auto& [key, shard] : view.shards)
    signature = cluster::mix(signature) + static_cast<std::uint64_t>(shard.phase);
  return signature;
}

// For each shard: its owner, and behind '<' its former one.
std::string text_of_table(const sharding::HomeTable& table, const std::map<Uid, std::size_t>& nodes) {
  const auto name = [&](const sharding::Owner& owner) {
    return owner.exists() ? std::to_string(nodes.at(owner.member)) : "-";
  };
  std::string text = std::to_string(table.version().number);
  for (const auto& [number, type] : table.types()) {
    text += " " + type.spec.name;
    for (const sharding::Home& home : type.homes)
      text += " " + name(home.owner) + (home.former.exists() ? "<" + name(home.former) : "");
  }
  return text;
}

const sharding::HomeTable::Type* type_in(const sharding::HomeTable& table, std::string_view name) {
  for (const auto& [number, type] : table.types()) {
    if (type.spec.name == name) return &type;
  }
  return nullptr;
}

}  // namespace

HostsWorld::HostsWorld(const Plan& plan)
    : plan_(plan),
      world_(config_of(plan), this),
      around_{plan_,
              world_,
              chance_,
              journal_,
              topics_,
              oracle_,
              [this](Uid from, Uid to) { return way(from, to); }},
      signatures_(plan.nodes),
      hosts_(plan.nodes) {
  for (std::size_t node = 0; node < plan.nodes && plan.is_large; ++node) {
    const auto fails = [this, node](std::uint64_t) { return around_.failing_stores.erase(node) > 0; };
    around_.stores.try_emplace(node, MachineStates::Options{plan.seed + node, fails});
  }
  if (plan.replaces_module)
    around_.replacements = &replacements_.emplace(types_of(plan), chance_, tests::BuildBug::none);
  if (!plan.has_pipelines()) return;
  around_.pipelines = &pipelines_.emplace(pipelines::Pipelines::Options{
      .chance = &chance_,
      .topics = &topics_.unwatched(),
      .topic_suffix = "",
      .shard_count = shard_count,
      .oracle = {true, [this](const std::string& what) { oracle_.breach(what); }},
      .trace = [this](const std::string& what) {
        if (plan_.trace != nullptr) *plan_.trace << world_.now_ms() << " " << what << "\n";
      }});
  if (plan.workload == Workload::retries) pipelines_->draw_retrying_asks();
  if (plan.workload == Workload::growth) pipelines_->grow_topics(grown_partition_count);
}

pipelines::Gateway HostsWorld::gateway(std::size_t node) {
  using State = pipelines::Gateway::State;
  Host& host = *hosts_[node];
  return {
      [&host](engine::Message& message, std::int64_t timeout_ms) { return host.put(message, timeout_ms); },
      [this, uid = host.uid()] {
        return !node_of(uid) ? State::gone : leaving_.contains(uid) ? State::leaving : State::steady;
      }};
}

std::shared_ptr<Way> HostsWorld::way(Uid from, Uid to) {
  std::shared_ptr<Way>& found = ways_[to][from];
  if (found) return found;
  const std::pair nodes{nodes_.at(from), nodes_.at(to)};
  const auto delay_ms = [this, nodes] {
    return static_cast<std::int64_t>(chance_.below(static_cast<std::uint64_t>(3 + delays_ms_[nodes])));
  };
  const auto answer_successor = [this, from, to, node = nodes.second](const Entry& reply) {
    Host* host = hosts_[node].get();
    if (host != nullptr && host->uid() != to) host->receive_user(from, readdressed(reply, host->uid()));
  };
  const auto send_back = [this, from, to](const std::string& section) { way(to, from)->send(section); };
  found = std::make_shared<Way>(Way::Options{&world_, nodes.first, nodes.second, plan_.link_bytes_max,
                                             delay_ms, plan_.bug, answer_successor, send_back});
  if (!node_of(to)) found->break_until(INT64_MAX);
  return found;
}

void HostsWorld::start(std::size_t node) {
  trace(node, "starts");
  nodes_[world_.membership(node).self().uid] = node;
  hosts_[node] = std::make_unique<Host>(around_, node);
}

void HostsWorld::receive(std::size_t node, Uid from, const std::string& bytes) {
  hosts_[node]->receive_sharding(from, bytes);
}

void HostsWorld::deliver(std::size_t node, Uid from, const std::string& section) {
  if (plan_.trace != nullptr)
    trace(node, "gets of node-" + std::to_string(nodes_[from]) + text_of_section(section));
  if (plan_.bug == HostsBug::returned_behind_held) {
    const Entry entry = entries_of(section).front();
    const bool is_put = entry.is(engine::EnvelopeKind::returned) && !entry.is_awaited &&
                        hosts_[node]->put(entry.entity, entry.body, 0, {});
    if (is_put) return;
  }
  const bool spoils = plan_.bug == HostsBug::pull_answered_early || plan_.bug == HostsBug::erasure_missed;
  hosts_[node]->receive_user(from, spoils ? with_spoiled_pull_answer(section, from, node) : section);
}

std::string HostsWorld::with_spoiled_pull_answer(const std::string& section, Uid from,
                                                 std::size_t node) const {
  const Entry entry = entries_of(section).front();
  auto answer = entry.is(engine::EnvelopeKind::reply) ? engine::decode_pull_answer(entry.body) : std::nullopt;
  if (!answer || answer->changes.empty()) return section;
  if (plan_.bug == HostsBug::erasure_missed) {
    std::erase_if(answer->changes,
                  [](const auto& change) { return change.state == engine::FeedState::erased; });
  } else if (const auto home = node_of(from)) {
    if (const engine::ChangeFeed* feed =
            hosts_[*home]->find_feed(ShardId{shard_of(answer->changes.front().id)}))
      answer = feed->answer({});
  }
  return with_body(entry, engine::encode_pull_answer(*answer), hosts_[node]->uid());
}

void HostsWorld::step(std::size_t node, std::span<const cluster::MemberEvent> events) {
  Host& host = *hosts_[node];
  for (const cluster::MemberEvent& event : events) {
    if (plan_.trace == nullptr) break;
    using EventKind = cluster::MemberEvent::Kind;
    const char* how = event.kind == EventKind::unreachable ? "unreachable" : "reachable";
    trace(node, "sees " + event.profile->name + " " +
                    (event.kind == EventKind::state ? name_of(event.state) : how));
  }
  for (const auto& [from, incoming] : ways_[host.uid()]) {
    while (const auto section = incoming->take()) deliver(node, from, *section);
  }
  host.step(events);
  check_doubts(host);
  const auto view = host.reconciler().view();
  if (const std::uint64_t now = signature_of(*view); std::exchange(signatures_[node], now) != now) {
    ++changes_;
    if (plan_.trace != nullptr) trace(node, "has table " + text_of_table(*view->table, nodes_));
  }
  if (host.reconciler().may_leave() && released_.insert(host.uid()).second) world_.release_leave(node);
}

std::int64_t HostsWorld::wakeup_ms(std::size_t node) const {
  const Host* host = hosts_[node].get();
  if (host == nullptr) return sharding::never_ms;
  std::int64_t due_ms = world_.now_ms() + 1'000;
  if (const auto ways = ways_.find(host->uid()); ways != ways_.end()) {
    for (const auto& [from, incoming] : ways->second) due_ms = std::min(due_ms, incoming->due_ms());
  }
  return std::min(host->wakeup_ms(), due_ms - world_.now_ms() + world_.clock_ms(node));
}

// A host whose membership has ended is taken down. One that was downed had no say in that, as in a crash.
void HostsWorld::run_for(std::int64_t length_ms) {
  for (; length_ms > 0; length_ms -= 5) {
    world_.run_for(std::min<std::int64_t>(length_ms, 5));
    if (chance_.once_in(20)) journal_.land_a_stray(chance_);
    if (replacements_ && chance_.once_in(8)) step_replacements();
    for (std::size_t node = 0; node < hosts_.size(); ++node) {
      if (!hosts_[node] || world_.is_running(node)) continue;
      if (world_.stop_reason(node) == cluster::StopReason::left) {
        trace(node, "has left");
        if (!hosts_[node]->has_parted()) oracle_.has_forgotten(hosts_[node]->uid());
        hosts_[node]->drain();
        remove(node);
      } else {
        if (oracle_.is_gentle()) oracle_.breach("a host is downed without a fault");
        crash(node);
      }
    }
  }
}

void HostsWorld::step_replacements() {
  if (replacements_->is_final() && is_replacement_finished()) {
    replacements_->end();
  } else if (chance_.once_in(replacements_->is_final() ? 100 : 15)) {
    replacements_->command();
  } else {
    return;
  }
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (!hosts_[node]) continue;
    trace(node, replacements_->describe());
    hosts_[node]->roll_out();
  }
}

bool HostsWorld::is_replacement_finished() const {
  for (std::size_t type = 0; type < plan_.type_count(); ++type) {
    std::set<ShardId> finished;
    for (const auto& host : hosts_) {
      if (!host) continue;
      for (const ShardId shard : host->progress_of(type).finished_shards) finished.insert(shard);
    }
    if (replacements_->is_replaced(type) && finished.size() < shard_count) return false;
  }
  return have_workers_switched();
}

// Each host has to finish its own shards of a local type.
bool HostsWorld::have_workers_switched() const {
  const std::vector<WorkerType> types = worker_types_of(plan_);
  for (std::size_t type = 0; type < types.size(); ++type) {
    std::set<ShardId> finished;
    for (const auto& host : hosts_) {
      if (!host) continue;
      const std::vector<ShardId> own = host->progress_of(plan_.type_count() + type).finished_shards;
      if (types[type].is_local && own.size() < worker_count) return false;
      finished.insert(own.begin(), own.end());
    }
    if (finished.size() < worker_count) return false;
  }
  return true;
}

// An ask that a move cuts off is in doubt as well, but it is no dead letter.
void HostsWorld::check_doubts(const Host& host) {
  const auto lost = [](const engine::LaneCounters& lane) {
    return lane.message_dead_letters_by_reason[static_cast<std::size_t>(engine::DeadLetterReason::home_lost)]
        .load();
  };
  if (oracle_.is_gentle() && host.sum(lost) > 0) oracle_.breach("messages are in doubt without a fault");
  const auto rebuilds = [](const engine::LaneCounters& lane) { return lane.store_rebuilds.load(); };
  if (oracle_.is_gentle() && host.sum(rebuilds) > 0) oracle_.breach("a store is rebuilt without a fault");
}

void HostsWorld::remove(std::size_t node) {
  for (const auto& [from, incoming] : ways_[hosts_[node]->uid()]) incoming->break_until(INT64_MAX);
  check_doubts(*hosts_[node]);
  oracle_.has_ended(hosts_[node]->uid());
  former_dead_letters_ += hosts_[node]->sum(dead_letters_of);
  hosts_[node]->logs().die();
  hosts_[node].reset();
}

void HostsWorld::crash(std::size_t node) {
  trace(node, "dies");
  const Uid uid = hosts_[node]->uid();
  oracle_.expect_faults();
  if (pipelines_) pipelines_->oracle().host_crashed();
  oracle_.has_forgotten(uid);
  world_.crash(node);
  remove(node);
  if (plan_.is_large && chance_.once_in(4)) around_.stores.at(node).power_failure();
  for (auto& [to, ways] : ways_) {
    if (const auto outgoing = ways.find(uid); outgoing != ways.end())
      outgoing->second->keep_only(chance_.below(4));
  }
  if (chance_.once_in(4)) return;  // its machine is gone, and closes no connection
  for (std::size_t other = 0; other < hosts_.size(); ++other) {
    if (world_.is_running(other) && !world_.is_paused(other) && !world_.is_cut(node, other))
      world_.lose_connection(other, node);
  }
}

void HostsWorld::leave(std::size_t node) {
  trace(node, "leaves");
  leaving_.insert(hosts_[node]->uid());
  world_.leave(node);
}

void HostsWorld::pause(std::size_t node, std::int64_t length_ms, ClockWhile clock) {
  trace(node, "pauses for " + std::to_string(length_ms) + " ms");
  world_.pause(node, length_ms, clock);
  if (pipelines_) pipelines_->oracle().host_paused();
}

void HostsWorld::break_way(std::size_t from, std::size_t to, std::int64_t length_ms) {
  if (!hosts_[from] || !hosts_[to]) return;
  trace(from,
        "has no connection to node-" + std::to_string(to) + " for " + std::to_string(length_ms) + " ms");
  way(hosts_[from]->uid(), hosts_[to]->uid())->break_until(world_.now_ms() + length_ms);
}

void HostsWorld::heal() {
  world_.heal();
  delays_ms_.clear();
  around_.failing_stores.clear();
  for (std::size_t from = 0; from < hosts_.size(); ++from) {
    if (hosts_[from]) hosts_[from]->logs().heal();
    for (std::size_t to = 0; to < hosts_.size(); ++to) world_.slow(from, to, 0);
  }
}

std::vector<std::size_t> HostsWorld::serving() const {
  std::vector<std::size_t> nodes;
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (world_.is_running(node) && !world_.is_paused(node) && world_.membership(node).is_member() &&
        !leaving_.contains(hosts_[node]->uid()))
      nodes.push_back(node);
  }
  return nodes;
}

std::optional<std::size_t> HostsWorld::node_of(Uid uid) const {
  const auto found = nodes_.find(uid);
  if (found == nodes_.end() || !hosts_[found->second] || hosts_[found->second]->uid() != uid)
    return std::nullopt;
  return found->second;
}

std::optional<std::size_t> HostsWorld::home_of(const std::string& entity, std::size_t by) const {
  const auto* type = type_in(hosts_[by]->reconciler().sharding().table(), entity.substr(0, entity.find('/')));
  return type == nullptr ? std::nullopt : node_of(type->homes[shard_of(entity)].owner.member);
}

std::optional<std::size_t> HostsWorld::coordinator(std::size_t by) const {
  return node_of(hosts_[by]->reconciler().sharding().coordinator());
}

std::string HostsWorld::disorder_of_readers(const host_sharding::ShardingView& view) const {
  const std::size_t wanted = std::min<std::size_t>(plan_.standbys, world_.running() - 1);
  std::size_t listed = 0;
  for (const auto& [number, type] : view.table->types()) {
    const bool has_standbys = type.spec.name == type_names[1] || type.spec.name == type_names[2];
    for (const sharding::Home& home : type.homes) {
      if (home.warm_up.exists()) return "a move is warming up";
      if (home.standbys.size() != (has_standbys ? wanted : 0))
        return "a shard has too few or too many standbys";
      if (home.has_standby(view.self)) ++listed;
    }
  }
  for (const auto& [key, reader] : view.readers) {
    if (reader.state != sharding::ReaderState::caught_up)
      return "a standby has not caught up. " + reader.problem;
  }
  return view.readers.size() == listed ? "" : "its readers differ from the table";
}

std::string HostsWorld::disorder_of_shards() {
  const std::vector<std::size_t> nodes = serving();
  if (!world_.is_settled() || nodes.size() != world_.running()) return "the members do not agree";
  for (const std::size_t node : nodes) {
    const auto view = hosts_[node]->reconciler().view();
    const std::string host = "node-" + std::to_string(node);
    if (view->table->version() != hosts_[nodes.front()]->reconciler().view()->table->version())
      return "the tables have different versions";
    if (hosts_[node]->is_stalled()) return "a part of " + host + " stands still";
    if (!view->issues.empty()) return host + ": " + view->issues.front().message;
    if (view->count(sharding::Phase::open) != view->shards.size())
      return host + " has a shard that is not open";
    if (const std::string found = disorder_of_readers(*view); !found.empty()) return host + ": " + found;
    for (std::size_t type = 0; type < plan_.type_count(); ++type) {
      for (std::uint32_t shard = 0; shard < shard_count; ++shard) {
        const std::string name = type_names[type] + ("/" + std::to_string(shard));
        const std::optional<std::size_t> home = home_of(name, node);
        if (!home) return name + " has no home";
        if (hosts_[node]->has(type, shard) != (home == node)) return name + " is not at its home alone";
      }
    }
  }
  return "";
}

std::string HostsWorld::disorder_of_messages() {
  using Counters = engine::LaneCounters;
  for (const std::size_t node : serving()) {
    const Host& host = *hosts_[node];
    const std::string name = "node-" + std::to_string(node);
    if (host.sum([](const Counters& lane) { return lane.waiting.tells.load(); }) > 0)
      return name + " has reliable tells that are not acknowledged";
    if (host.sum([](const Counters& lane) { return lane.waiting.outgoing_bytes + lane.remote.held_bytes; }) >
        0)
      return name + " holds messages";
    if (pipelines_ && host.sum([](const Counters& lane) { return lane.waiting.asks.load(); }) > 0)
      return name + " has open asks";
    if (host.retains()) return "messages wait for entities of " + name;
    if (host.sum([](const Counters& lane) { return lane.shards_closed.load(); }) > 0)
      return name + " has a shard without its log";
    for (const auto& [from, incoming] : ways_[host.uid()]) {
      if (!incoming->is_empty() || incoming->is_broken()) return "a way to " + name + " is not clear";
    }
  }
  return topics_.disorder(plan_.type_count());
}

// A rebalance may still be pending, so the window is repeated until no shard has moved during it.
void HostsWorld::check_workers() {
  for (std::uint64_t before = changes_ - 1; std::exchange(before, changes_) != changes_;) {
    around_.workers.begin_window();
    run_for(WorkerOracle::window_ms);
  }
  const std::vector<std::size_t> nodes = serving();
  for (const WorkerType& type : worker_types) {
    for (std::uint32_t number = 0; number < worker_count; ++number) {
      const std::string worker = type.name + ("/" + std::to_string(number));
      std::set<Uid> homes;
      for (const std::size_t node : nodes) {
        if (type.is_local || home_of(worker, nodes.front()) == node) homes.insert(hosts_[node]->uid());
      }
      if (homes.empty()) oracle_.breach("workers: " + worker + " has no home");
      around_.workers.check_window(worker, homes);
    }
  }
}

StoreCoverage HostsWorld::coverage() const {
  StoreCoverage coverage = around_.resumes.coverage;
  for (const auto& [node, store] : around_.stores) coverage.row_hits += store.row_hits();
  return coverage;
}

std::uint64_t HostsWorld::dead_letters() const {
  std::uint64_t all = former_dead_letters_;
  for (const auto& host : hosts_) all += host ? host->sum(dead_letters_of) : 0;
  return all;
}

}  // namespace shoal::sim::hosts
