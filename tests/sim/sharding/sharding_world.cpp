#include "tests/sim/sharding/sharding_world.hpp"

#include <algorithm>
#include <utility>

#include "cluster/sharding/arbitration/log_watch.hpp"
#include "cluster/sharding/protocol/wire.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::sim::shards {

using sharding::LogCommand;
using sharding::ShardCommand;
using sharding::TypeNumber;

ShardingWorld::ShardingWorld(Setup setup, Companion* companion)
    : setup_(std::move(setup)),
      companion_(companion),
      world_(holding_leave(setup_.world), this),
      random_(cluster::mix(setup_.world.seed)),
      hosts_(setup_.world.nodes) {}

void ShardingWorld::start(std::size_t node) {
  Host& host = hosts_[node];
  const Machine machine = host.machine;
  host = {};
  host.machine = machine;
  host.lanes = machine.lanes;
  host.state_version = machine.state_version;
  host.spoiler = Spoiler(setup_.bug);
  sharding::Config config = host.spoiler.spoil(setup_.sharding);
  config.lanes = host.lanes;
  const cluster::Profile& self = world_.membership(node).self();
  if (world_.membership(node).downs_by_journal())
    config.identity = {"simulated", "", self.name, self.address};
  host.sharding = std::make_unique<sharding::Sharding>(uid(node), config);
  offer(node, setup_.types.size());
  if (setup_.observes) observe(node);
  if (companion_ != nullptr) companion_->start(node);
}

void ShardingWorld::observe(std::size_t node) {
  Host& host = hosts_[node];
  const std::int64_t now_ms = world_.clock_ms(node);
  host.sharding->observe(host.symptoms.of(host.machine.ailments, host.shards, now_ms), now_ms);
  host.tasks.emplace(now_ms + sharding::observe_interval_ms, [this, node] { observe(node); });
}

void ShardingWorld::offer(std::size_t node, std::size_t types) {
  Host& host = hosts_[node];
  host.has_input = true;
  host.types = types;
  if (types < setup_.types.size()) oracle_.withdraws_types(uid(node));
  std::vector<sharding::Offer> offers;
  for (std::uint32_t type = 0; type < std::min(types, setup_.types.size()); ++type) {
    offers.push_back({TypeNumber{type}, setup_.types[type], setup_.role, host.state_version});
    if (setup_.types[type].has_log()) offers.back().standbys = setup_.standbys;
    offers.back().is_suspended = host.machine.ailments.crashes;
    if (companion_ != nullptr) companion_->amend(node, offers.back());
  }
  const Result<void> offered = host.sharding->offer(std::move(offers));
  SHOAL_ASSERT(offered.has_value());
}

void ShardingWorld::receive(std::size_t node, Uid from, const std::string& bytes) {
  Host& host = hosts_[node];
  host.has_input = true;
  counts_.time([&] {
    auto message = sharding::decode(bytes);
    SHOAL_ASSERT(message.has_value());
    if (setup_.standbys > 0) reader_oracle_.received(uid(node), from, message.value());
    host.spoiler.spoil_received(message.value(), host.sharding->table());
    const Result<void> taken = host.sharding->receive(from, message.value(), world_.clock_ms(node));
    if (!taken) oracle_.breach(taken.error().message);
  });
}

void ShardingWorld::step(std::size_t node, std::span<const cluster::MemberEvent> events) {
  Host& host = hosts_[node];
  const cluster::Membership& membership = world_.membership(node);
  const std::int64_t now_ms = world_.clock_ms(node);
  const std::tuple view{membership.table().content(), membership.agreement().is_acknowledged(),
                        membership.may_form_cluster()};
  if (std::exchange(host.view, view) != view || !events.empty()) {
    oracle_.inspect(events);
    counts_.time([&] { host.sharding->follow(host.spoiler.view_of(membership, events), now_ms); });
    host.has_input = true;
  }
  while (!host.tasks.empty() && host.tasks.begin()->first <= now_ms) {
    host.tasks.extract(host.tasks.begin()).mapped()();
    host.has_input = true;
  }
  if (!std::exchange(host.has_input, false) && now_ms < host.wakeup_ms) return;
  host.sharding->readers().sample(
      now_ms, [&](ShardKey key) { return host.readers.progress_of(key, host.machine.reading, now_ms); });
  sharding::Outputs outputs;
  const std::uint64_t wall_ms =
      companion_ == nullptr ? static_cast<std::uint64_t>(world_.now_ms() + host.machine.clock_ahead_ms)
                            : companion_->wall_ms(node);
  counts_.time([&] { host.sharding->step({now_ms, wall_ms}, outputs); });
  host.spoiler.spoil_outputs(outputs);
  if (outputs.reads_log) read_log(node);
  for (sharding::Send& each : outputs.sends) send(node, each);
  for (const LogCommand& command : outputs.log) obey(node, command);
  for (const auto& command : outputs.readers) check(host.readers.obey(command, host.shards, now_ms));
  for (const ShardCommand& command : outputs.shards) {
    world_.trace(command.key.shard.value ^ command.decision.number << 20);
    command.kind == ShardCommand::Kind::open ? open(node, command) : close(node, command.key);
  }
  if (companion_ != nullptr) companion_->carry_out(node, outputs);
  host.wakeup_ms = host.has_input ? now_ms : host.sharding->wakeup_ms();
  if (!host.has_input && host.wakeup_ms <= now_ms) oracle_.breach("a host asks to be woken in the past");
  if (membership.downs_by_journal()) check_leases(node);
  if (!outputs.ruling.is_empty()) world_.obey(node, outputs.ruling);
  if (!world_.is_running(node)) return;
  const cluster::Member* self = membership.table().find(uid(node));
  const bool is_leaving = self != nullptr && self->state == cluster::MemberState::leaving;
  if (host.has_released || !is_leaving) return;
  host.has_released = has_parted(node) || has(ShardingBug::leaves_with_its_shards);
  if (host.has_released) world_.release_leave(node);
}

// Like ShardReconciler::part, waits for a limited time until the members have acknowledged the leave.
bool ShardingWorld::has_parted(std::size_t node) {
  Host& host = hosts_[node];
  if (!host.sharding->may_leave()) return false;
  if (host.sharding->region().closes_all() || host.sharding->member_list().is_leave_known()) return true;
  if (!std::exchange(host.is_parting, true))
    after(node, setup_.sharding.handover_timeout_ms, [&host](auto&) { host.is_parting_overdue = true; });
  return host.is_parting_overdue;
}

std::int64_t ShardingWorld::wakeup_ms(std::size_t node) const {
  const Host& host = hosts_[node];
  return host.tasks.empty() ? host.wakeup_ms : std::min(host.wakeup_ms, host.tasks.begin()->first);
}

void ShardingWorld::after(std::size_t node, std::int64_t delay_ms,
                          std::function<void(sharding::Sharding&)> task) {
  Host& host = hosts_[node];
  host.tasks.emplace(world_.clock_ms(node) + delay_ms,
                     [&host, task = std::move(task)] { task(*host.sharding); });
  // A host that starts has no membership to ask yet, and is woken anyway.
  if (host.wakeup_ms != 0) world_.plan_wake(node);
}

void ShardingWorld::later(std::size_t node, std::int64_t about_ms, std::function<void()> task) {
  const auto more_ms = static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(about_ms) + 1));
  hosts_[node].tasks.emplace(world_.clock_ms(node) + about_ms + more_ms, std::move(task));
}

void ShardingWorld::later_for(std::size_t node, ShardKey key, std::int64_t about_ms,
                              std::function<void()> task) {
  const RunningShards& shards = hosts_[node].shards;
  later(node, about_ms, [&shards, key, opening = shards.at(key).opening, task = std::move(task)] {
    const auto found = shards.find(key);
    if (found != shards.end() && found->second.opening == opening) task();
  });
}

void ShardingWorld::send(std::size_t node, sharding::Send& send) {
  if (!hosts_[node].spoiler.spoil_sent(send.message)) return;
  const auto* update = std::get_if<sharding::Update>(&send.message);
  if (update != nullptr && !update->is_whole() && !setup_.sharding.has_journal) decided(node, *update);
  oracle_.sent(send.message, hosts_[node].shards);
  std::shared_ptr<const std::string> bytes;
  counts_.time([&] { bytes = std::make_shared<const std::string>(sharding::encode(send.message)); });
  for (const Uid to : send.to) {
    if (++counts_.messages != lost_message_) world_.send(node, to, bytes);
  }
}

void ShardingWorld::decided(std::size_t node, const sharding::Update& update) {
  oracle_.decided(node, update);
  // A host that observes may be unhealthy in ways that only the coordinator knows.
  if (!setup_.observes) check(reader_oracle_.judge(world_.membership(node), sharding(node).table(), update));
  if (companion_ != nullptr) companion_->decided(node, update);
}

void ShardingWorld::at_journal(std::size_t node, std::function<void()> task) {
  const Machine& machine = hosts_[node].machine;
  later(node, machine.reaches_journal ? machine.log_ms : 300, [this, &machine, node, run = std::move(task)] {
    machine.reaches_journal ? run() : at_journal(node, run);
  });
}

void ShardingWorld::read_log(std::size_t node) {
  at_journal(node, [this, node] {
    sharding::LogContents log{{log_epoch_, log_sequence_}, log_owner_, log_};
    hosts_[node].spoiler.spoil_observed(log, world_.membership(node));
    hosts_[node].sharding->log_read(log, world_.clock_ms(node));
  });
}

// A claim that finds only an unexpected write still fences the writer.
void ShardingWorld::claim_log(std::size_t node, const LogCommand& command) {
  Host& host = hosts_[node];
  const sharding::Attempt attempt = command.attempt;
  const auto expected = command.expected.value_or(sharding::LogPosition{log_epoch_, log_sequence_});
  if (expected.claim != log_epoch_) return host.sharding->log_lost(attempt, "a newer claim stands");
  host.log_epoch = ++log_epoch_;
  log_owner_ = uid(node);
  if (expected.sequence != log_sequence_) return host.sharding->log_lost(attempt, "the claim was renewed");
  later(node, 5, [this, &host, node, attempt, epoch = log_epoch_, records = log_] {
    if (companion_ != nullptr && attempt == host.attempt) companion_->claimed(node, records);
    host.sharding->log_claimed(attempt, epoch, host.spoiler.spoil_read(records));
  });
}

bool ShardingWorld::has_lease(std::size_t node) const {
  const std::optional<sharding::Now> end = sharding(node).lease_end();
  return !end || has(ShardingBug::lease_never_expires) ||
         (world_.clock_ms(node) < end->ms &&
          static_cast<std::uint64_t>(world_.now_ms() + hosts_[node].machine.clock_ahead_ms) < end->wall_ms);
}

// When a lease is renewed after it had expired, the host's shards must not be running elsewhere.
void ShardingWorld::check_leases(std::size_t node) {
  if (std::exchange(hosts_[node].lease_end, sharding(node).lease_end()) == sharding(node).lease_end() ||
      !has_lease(node))
    return;
  for (std::size_t other = 0; other < hosts_.size(); ++other) {
    if (other == node || !world_.is_running(other) || !has_lease(other)) continue;
    for (const auto& [key, shard] : shards(node)) {
      if (!setup_.types[key.type.value].has_log() && shards(other).contains(key))
        oracle_.breach(text_of(key) + " has no log and resumes while it runs elsewhere");
    }
  }
}

// An order takes effect after some time, and its answer comes after some more.
void ShardingWorld::obey(std::size_t node, const LogCommand& command) {
  Host& host = hosts_[node];
  if (command.kind == LogCommand::Kind::release) {
    host.appending.reset();
    return;
  }
  const sharding::Attempt attempt = command.attempt;
  if (command.kind == LogCommand::Kind::claim) {
    host.attempt = attempt;
    return at_journal(node, [this, node, command] { claim_log(node, command); });
  }
  if (command.kind == LogCommand::Kind::append && is_update(command.records.back())) {
    const sharding::Update update = update_of(command.records.back());
    decided(node, update);
    if (!update.homes.empty()) ++counts_.updates;
  }
  host.appending = command;
  const bool is_early = has(ShardingBug::told_before_commit);
  if (is_early) later(node, 0, [&host, attempt] { host.sharding->log_committed(attempt); });
  // The write times out, but may still reach the log.
  if (!host.machine.reaches_journal) {
    later(node, 15'000, [&host, attempt] {
      if (!host.machine.reaches_journal) host.sharding->log_lost(attempt, "the write timed out");
    });
  }
  at_journal(node, [this, &host, node, command, is_early, epoch = host.log_epoch] {
    const bool counts = epoch == host.log_epoch && write(node, command);
    later(node, 2, [&host, attempt = command.attempt, counts, is_early] {
      if (!counts) return host.sharding->log_lost(attempt, "a newer claim stands");
      if (!is_early) host.sharding->log_committed(attempt);
    });
  });
}

bool ShardingWorld::write(std::size_t node, const LogCommand& command) {
  Host& host = hosts_[node];
  host.appending.reset();
  const bool counts = host.log_epoch == log_epoch_;
  if (!counts) {
    ++counts_.void_appends;
    return has(ShardingBug::log_does_not_fence);
  }
  if (command.kind == LogCommand::Kind::checkpoint) {
    ++counts_.checkpoints;
    log_.clear();
  }
  log_.insert(log_.end(), command.records.begin(), command.records.end());
  for (const Uid member : sharding::last_cluster_record(command.records).downed) oracle_.downed(member);
  log_sequence_ += command.records.size();
  if (is_update(command.records.back())) oracle_.on_committed(update_of(command.records.back()));
  if (companion_ != nullptr) companion_->written(node, command);
  return true;
}

void ShardingWorld::crash(std::size_t node) {
  const auto command = hosts_[node].appending;
  if (command && world_.is_running(node) && random_.below(2) == 0) write(node, *command);
  world_.crash(node);
}

void ShardingWorld::open(std::size_t node, const ShardCommand& command) {
  Host& host = hosts_[node];
  const ShardKey key = command.key;
  if (companion_ != nullptr && !companion_->can_open(node, key.type)) {
    host.has_input = true;
    return lose(node, key);
  }
  const sharding::TypeSpec& spec = setup_.types[key.type.value];
  for (std::size_t other = 0; other < hosts_.size(); ++other) {
    const auto there = hosts_[other].shards.find(key);
    if (there == hosts_[other].shards.end() || !world_.is_running(other)) continue;
    if (other == node) return oracle_.breach(text_of(key) + " opens on a host that still has it");
    const Decision claimed = shard_logs_[key].decision;
    const bool is_fenced = there->second.decision < claimed || command.decision < there->second.decision;
    // Without a lease, the shard opens suspended, and `check_leases` checks it when it resumes.
    if (spec.has_log() ? !is_fenced : has_lease(node) && has_lease(other))
      oracle_.opens_beside(command, spec, uid(other));
  }
  oracle_.opens(uid(node), command);
  ++counts_.opens;
  if (!host.readers.take_over(key) && spec.has_log()) ++counts_.cold_opens;
  if (!command.handover.empty()) ++counts_.handovers;
  host.shards[key] = {.decision = command.decision, .opening = ++openings_, .handover = command.handover};
  if (has(ShardingBug::open_before_it_is_read)) {
    later_for(node, key, 0, [&host, key] { host.sharding->region().opened(key); });
  }
  later_for(node, key, host.machine.log_ms,
            [this, node, key, known = command.state_version] { claim(node, key, known); });
}

void ShardingWorld::claim(std::size_t node, ShardKey key, std::uint32_t known_version) {
  Host& host = hosts_[node];
  sharding::Region& region = host.sharding->region();
  if (host.shards.at(key).is_closing) return;
  if (random_.unit() < host.machine.failing || host.machine.ailments.unopenable == key)
    return lose(node, key);
  if (setup_.types[key.type.value].has_log()) {
    if (!host.machine.reaches_journal) return lose(node, key);
    ShardLog& log = shard_logs_[key];
    const Decision decision = host.shards.at(key).decision;
    if (decision < log.decision || (decision == log.decision && log.owner != uid(node))) {
      if (has(ShardingBug::refusal_not_reported)) return lose(node, key);
      host.shards.erase(key);
      return region.refused(key, log.decision);
    }
    if (log.owner != uid(node)) fence(key);
    log = {decision, uid(node), node, std::max(log.state_version, host.state_version)};
    region.found_state_version(key, log.state_version);
    if (log.state_version > std::max(host.state_version, known_version)) return lose(node, key);
  }
  later_for(node, key, 20, [&host, &region, key] {
    if (host.shards.at(key).is_closing) return;
    host.shards.at(key).is_open = true;
    region.opened(key);
  });
}

// The owner of the last claim finds out at its next append.
void ShardingWorld::fence(ShardKey key) {
  const ShardLog& log = shard_logs_[key];
  const std::size_t node = log.node;
  if (log.owner == Uid{} || !world_.is_running(node) || log.owner != uid(node)) return;
  const auto there = hosts_[node].shards.find(key);
  if (there == hosts_[node].shards.end() || there->second.is_closing) return;
  later_for(node, key, 100, [this, node, key] {
    if (!hosts_[node].shards.at(key).is_closing) lose(node, key);
  });
  world_.plan_wake(node);
}

void ShardingWorld::claim_from_outside(ShardKey key) {
  fence(key);
  ShardLog& log = shard_logs_[key];
  log.decision.number += 1 + random_.below(1'000);
  log.owner = Uid{};
}

void ShardingWorld::lose(std::size_t node, ShardKey key) {
  hosts_[node].shards.erase(key);
  hosts_[node].sharding->region().lost(key, world_.clock_ms(node));
}

void ShardingWorld::close(std::size_t node, ShardKey key) {
  Host& host = hosts_[node];
  if (!host.shards.contains(key)) return;
  ++counts_.closes;
  host.shards.at(key).is_closing = true;
  if (has(ShardingBug::closed_before_it_has)) {
    host.sharding->region().closed(key, "");
    host.has_input = true;
  }
  later_for(node, key, host.machine.close_ms, [this, node, key] { finish_closing(node, key); });
}

void ShardingWorld::finish_closing(std::size_t node, ShardKey key) {
  Host& host = hosts_[node];
  if (host.machine.is_stuck) {
    return later_for(node, key, 200, [this, node, key] { finish_closing(node, key); });
  }
  const RunningShard shard = std::move(host.shards.extract(key).mapped());
  if (has(ShardingBug::closed_before_it_has)) return;
  std::string handover;
  if (!setup_.types[key.type.value].has_log()) handover = "after " + std::to_string(shard.opening);
  if (!handover.empty()) oracle_.closed(key, handover);
  host.sharding->region().closed(
      key, has(ShardingBug::first_handover_retained) && !shard.handover.empty() ? shard.handover : handover);
}

std::size_t ShardingWorld::coordinator() const {
  std::size_t first = 0;
  while (!world_.is_running(first)) ++first;
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (world_.is_running(node) && uid(node) == sharding(first).coordinator()) return node;
  }
  return first;
}

bool ShardingWorld::is_named(Uid member) const {
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (world_.is_running(node) && sharding(node).table().names(member)) return true;
  }
  return false;
}

bool ShardingWorld::may_have(std::size_t node, ShardKey key) const {
  const auto runs_type = [this](std::size_t each) {
    return world_.is_running(each) &&
           (setup_.role.empty() || world_.membership(each).self().has_role(setup_.role));
  };
  if (!runs_type(node)) return false;
  const auto log = shard_logs_.find(key);
  if (log == shard_logs_.end() || log->second.state_version <= hosts_[node].state_version) return true;
  for (std::size_t other = 0; other < hosts_.size(); ++other) {
    if (runs_type(other) && hosts_[other].state_version > hosts_[node].state_version) return false;
  }
  return true;
}

std::string ShardingWorld::disorder() const {
  if (!world_.is_settled()) return "the members do not agree";
  const sharding::HomeTable& table = sharding(coordinator()).table();
  std::size_t running = 0;
  std::map<Uid, const ReaderModel*> readers;
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (!world_.is_running(node)) continue;
    if (sharding(node).table().version() != table.version()) return "the tables have different versions";
    running += shards(node).size();
    readers[uid(node)] = &hosts_[node].readers;
  }
  if (table.types().size() != setup_.types.size()) return "the table lacks a type";
  for (const auto& [number, type] : table.types()) {
    if (std::string found = disorder_of(number, type); !found.empty()) return found;
  }
  if (running != table.shard_count()) return "a host has a shard that is not its own";
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (!world_.is_running(node)) continue;
    const sharding::HomeTable& own = sharding(node).table();
    if (own.types() != table.types() || own.policies() != table.policies() || own.pins() != table.pins() ||
        own.deployments() != table.deployments()) {
      return "tables of one version differ";
    }
    const auto issues = sharding(node).issues(world_.clock_ms(node));
    if (!issues.empty()) return issues.front().message;
  }
  return disorder_of_readers(table, readers, setup_.standbys);
}

std::string ShardingWorld::disorder_of(TypeNumber number, const sharding::HomeTable::Type& type) const {
  std::map<Uid, std::size_t> nodes;
  for (std::size_t node = 0; node < hosts_.size(); ++node) {
    if (world_.is_running(node)) nodes[uid(node)] = node;
  }
  std::vector<std::uint64_t> counts(hosts_.size());
  bool is_restricted = false;
  for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
    const ShardKey key{number, ShardId{shard}};
    const sharding::Home& home = type.homes[shard];
    const auto owner = nodes.find(home.owner.member);
    if (owner == nodes.end() || home.former.exists()) return text_of(key) + " has no home: " + home.text;
    const std::size_t node = owner->second;
    const auto there = shards(node).find(key);
    if (there == shards(node).end() || !there->second.is_open || there->second.is_closing) {
      return text_of(key) + " is not open at its home";
    }
    if (!may_have(node, key)) return text_of(key) + " is at a home that may not have it";
    if (type.spec.has_log() && shard_logs_.at(key).owner != uid(node)) return text_of(key) + " is fenced";
    is_restricted = is_restricted || home.state_version > 1;
    ++counts[node];
  }
  for (const auto& [unused, to] : nodes) {
    if (companion_ != nullptr || is_restricted || !may_have(to, {number, ShardId{0}})) continue;
    for (const auto& [other, from] : nodes) {
      if ((counts[to] + 1) * hosts_[from].lanes < counts[from] * hosts_[to].lanes) {
        return "type " + type.spec.name + " is out of balance";
      }
    }
  }
  return companion_ != nullptr || are_standbys_even(type) ? "" : "the standbys are spread unevenly";
}

void ShardingWorld::expect_settled(std::int64_t within_ms, const std::string& when) {
  if (world_.run_until(within_ms, [&] { return disorder().empty(); })) return;
  oracle_.breach(when + ": " + disorder());
}

}  // namespace shoal::sim::shards
