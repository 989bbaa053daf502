// Stories: one course of events each. The seed chooses the delays, the lanes and the kind of log.

#include <algorithm>

#include "tests/sim/hosts/scenarios.hpp"

namespace shoal::sim::hosts {

namespace {

std::int64_t draw_ms(HostsWorld& hosts, std::uint64_t bound) {
  return static_cast<std::int64_t>(hosts.chance().below(bound));
}

// An entity whose id begins like this, and whose home is that node. There is one for the hosts of a story.
std::string entity_at(const HostsWorld& hosts, std::size_t node, const std::string& beginning) {
  std::uint32_t shard = 0;
  while (hosts.home_of(beginning + std::to_string(shard), node) != node) SHOAL_ASSERT(++shard < shard_count);
  return beginning + std::to_string(shard);
}

bool wait_for_outcome(Clients& clients, std::uint64_t ask, std::int64_t within_ms) {
  return clients.wait_until(within_ms, [&] {
    return clients.outcome(ask) ? "" : "ask " + std::to_string(ask) + " has no outcome";
  });
}

bool wait_for_reply(HostsWorld& hosts, Clients& clients, std::uint64_t ask, std::int64_t within_ms) {
  if (!wait_for_outcome(clients, ask, within_ms)) return false;
  const std::string outcome = clients.outcome(ask).value_or("");
  if (outcome.starts_with("not: ")) hosts.oracle().breach("an ask fails, " + outcome);
  return hosts.oracle().breaches().empty();
}

bool is_any_home(const HostsWorld& hosts, std::size_t node, std::size_t by) {
  for (std::uint32_t shard = 0; shard < shard_count; ++shard) {
    if (hosts.home_of("script/a" + std::to_string(shard), by) == node) return true;
  }
  return false;
}

bool let_leave(std::size_t node, HostsWorld& hosts, Clients& clients) {
  hosts.leave(node);
  return clients.wait_until(30'000, [&] { return hosts.disorder_of_shards(); });
}

// The others leave again: a cluster begins only when all its seeds have answered.
bool begin_with_two(HostsWorld& hosts, Clients& clients) {
  bool is_quiet = begin_with(hosts.plan().nodes, hosts, clients);
  for (std::size_t node = 2; is_quiet && node < hosts.plan().nodes; ++node)
    is_quiet = let_leave(node, hosts, clients);
  return is_quiet;
}

void delay_all_ways(HostsWorld& hosts, std::uint64_t bound_ms) {
  for (std::size_t from = 0; from < hosts.plan().nodes; ++from) {
    for (std::size_t to = 0; to < hosts.plan().nodes; ++to)
      hosts.delay_way(from, to, draw_ms(hosts, bound_ms));
  }
}

// Some wait in an entity, some for one that stops, some are on their way. The last one is sent at any moment
// of the move, and no later message may be needed to bring it home (akka.net#8501, akka-core#24191).
void messages_in_every_phase_then_silence(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  delay_all_ways(hosts, 60);
  const std::string gated = entity_at(hosts, 2, "script/g");
  const std::string stopping = entity_at(hosts, 2, "script/a");
  const std::string durable = entity_at(hosts, 2, "diary/a");
  clients.tell(0, stopping, {.after = ";slow;passivate"});
  const std::int64_t end_ms = hosts.world().now_ms() + 20 + draw_ms(hosts, 400);
  for (int round = 0; hosts.world().now_ms() < end_ms && hosts.oracle().breaches().empty(); ++round) {
    if (round == 2) hosts.leave(2);
    for (const std::size_t node : hosts.serving()) {
      clients.tell(node, gated, {.before = "gate;"});
      clients.ask(node, gated, {.before = "gate;"});
      clients.tell(node, stopping, {});
      clients.tell(node, durable, {});
    }
    clients.send_for(6);
  }
  clients.check_in_quiet();
}

// One sender hears of neither move before both are over.
void away_and_back_at_once(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(4, hosts, clients)) return;
  if (!let_leave(3, hosts, clients)) return;
  delay_all_ways(hosts, 100);
  hosts.world().start(3);
  const std::size_t coordinator = hosts.coordinator(0).value_or(0);
  const auto has_moved = [&] { return is_any_home(hosts, 3, coordinator); };
  for (int round = 0; round < 5'000 && !has_moved(); ++round) clients.send_for(2);
  if (!has_moved()) return hosts.oracle().breach("a host that has joined gets no shard");
  hosts.host((coordinator + 1) % 3)->stall(Host::Part::reconciler, draw_ms(hosts, 1'500));
  clients.send_for(draw_ms(hosts, 100));
  hosts.leave(3);
  if (clients.send_until(30'000, [&] { return hosts.disorder_of_shards(); })) clients.check_in_quiet();
}

// A sender has missed both moves. Its message waits for a lane that stands still, while the shard comes back
// to another one.
void back_to_another_lane(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  Host& home = *hosts.host(2);
  const std::size_t sender = hosts.coordinator(0) == 1 ? 0 : 1;
  Host& away = *hosts.host(1 - sender);
  const std::size_t type = hosts.plan().seed % type_names.size();
  std::uint32_t shard = 0;
  while (!home.has_on_lane(0, type, shard)) SHOAL_ASSERT(++shard < shard_count);
  const std::string entity = type_names[type] + ("/a" + std::to_string(shard));

  const std::int64_t noticed_ms = hosts.world().now_ms() + 2'500;
  hosts.host(sender)->stall(Host::Part::reconciler, 2'500);
  away.request(sharding::MoveRequest{type_names[type], shard, "node-" + std::to_string(1 - sender)});
  if (!clients.wait_until(1'100, [&] { return away.has(type, shard) ? "" : "a shard does not move"; }))
    return;
  home.stall(Host::Part::first_lane, noticed_ms + 300 - hosts.world().now_ms());
  home.burden_first_lane();
  clients.tell(sender, entity, {});
  hosts.run_for(100);
  away.request(sharding::MoveRequest{type_names[type], shard, "node-2"});
  const auto is_back = [&] {
    return home.has(type, shard) ? "" : "a shard does not open on a lane that runs";
  };
  if (!clients.wait_until(1'100, is_back)) return;
  clients.tell(sender, entity, {});
  hosts.run_for(noticed_ms + 100 - hosts.world().now_ms());
  if (wait_for_reply(hosts, clients, clients.ask(sender, entity, {}), 2'000)) clients.check_in_quiet();
}

// Both incarnations ask from the same lane, slot and number, and the first one's reply comes first.
void tokens_outlast_their_asker(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  const std::size_t home = hosts.home_of("script/a0", 0).value_or(0);
  const std::size_t asker = home == 1 ? 2 : 1;
  const std::uint64_t first = clients.ask(asker, "script/a0", {.before = "token;"});
  hosts.run_for(100);
  hosts.crash(asker);
  hosts.world().start(asker);
  const auto is_back = [&] { return hosts.home_of("script/a0", asker) ? "" : "the host gets no table"; };
  if (!clients.wait_until(30'000, is_back)) return;
  const std::uint64_t second = clients.ask(asker, "script/b0", {.before = "token;"});
  if (!clients.wait_until(1'000,
                          [&] { return hosts.oracle().has_run(second) ? "" : "the ask does not run"; }))
    return;
  if (hosts.oracle().host_of(first) != hosts.oracle().host_of(second)) return;  // a move has ended the token
  clients.tell(3 - home - asker, "script/a0", {.after = ";answer #" + std::to_string(first)});
  hosts.run_for(20);
  clients.tell(3 - home - asker, "script/b0", {.after = ";answer #" + std::to_string(second)});
  wait_for_reply(hosts, clients, second, 1'000);
}

// The host cannot retry what has reached an entity without a log. It retries the ask to the durable one.
void asks_end_when_their_home_dies(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  const std::string durable = entity_at(hosts, 2, "board/a");
  hosts.host(2)->stall(Host::Part::lane_logs, 60'000);
  const std::uint64_t stashed = clients.ask(0, entity_at(hosts, 2, "script/g"), {.before = "gate;"});
  const std::uint64_t uncounted = clients.ask(0, durable, {});
  const std::uint64_t forwarded = clients.forward(0, entity_at(hosts, 1, "script/a"), durable);
  hosts.run_for(100);
  hosts.crash(2);
  const auto is_noticed = [&] { return hosts.world().is_seen_gone(0, 2) ? "" : "nobody notices a crash"; };
  if (!clients.wait_until(30'000, is_noticed)) return;
  for (const std::uint64_t ask : {stashed, forwarded}) {
    if (!wait_for_outcome(clients, ask, 40)) return;
    if (clients.outcome(ask).value_or("").find("may have run") == std::string::npos)
      return hosts.oracle().breach("an asker is not told that its ask may have run");
  }
  if (wait_for_reply(hosts, clients, uncounted, 4'000)) clients.check_in_quiet();
}

// One tell has run. One waits in a stash, and the turn of one waits for the log: these two are lost.
void tells_are_in_doubt_when_their_home_dies(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  clients.check_in_quiet();
  const std::uint64_t before = hosts.dead_letters();
  const std::string well = entity_at(hosts, 2, "script/a");
  clients.tell(0, well, {});
  if (!wait_for_reply(hosts, clients, clients.ask(0, well, {}), 1'000)) return;
  clients.tell(0, entity_at(hosts, 2, "script/g"), {.before = "gate;"});
  hosts.run_for(50);
  hosts.host(2)->stall(Host::Part::lane_logs, 60'000);
  clients.tell(0, entity_at(hosts, 2, "board/a"), {});
  hosts.run_for(400);
  hosts.crash(2);
  if (!clients.wait_until(60'000, [&] { return hosts.disorder_of_shards(); })) return;
  clients.check_in_quiet();
  // Each of the sender's lanes that has tells in doubt adds one dead letter for them.
  const std::uint64_t reported = hosts.dead_letters() - before;
  if (reported < 3 || reported > 4)
    hosts.oracle().breach("two lost tells count as " + std::to_string(reported));
}

// The sender has tried for so long that its next try is 20 s away.
void reliable_tells_follow_at_once(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string target = entity_at(hosts, 2, "diary/a");
  hosts.host(2)->stall(Host::Part::lanes, 60'000);
  const std::uint64_t number = clients.tell_through(0, entity_at(hosts, 0, "diary/a"), target);
  hosts.run_for(40'000);
  hosts.crash(2);
  const auto has_moved = [&] { return hosts.home_of(target, 0).value_or(2) != 2 ? "" : "the shard stays"; };
  if (!clients.wait_until(10'000, has_moved)) return;
  hosts.run_for(2'000);
  const std::uint64_t read = clients.ask(0, target, {});
  if (!wait_for_reply(hosts, clients, read, 2'000)) return;
  if (std::ranges::count(numbers_of(clients.outcome(read).value_or("")), number) != 1)
    return hosts.oracle().breach("a reliable tell waits although its target has a new home");
  clients.check_in_quiet();
}

// The home is its own sender, so no credit is missed. It is back before it would be downed.
void tells_of_a_lost_log_are_in_doubt(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string entity = entity_at(hosts, 2, "board/a");
  if (!wait_for_reply(hosts, clients, clients.ask(2, entity, {}), 1'000)) return;
  hosts.host(2)->stall(Host::Part::lane_logs, 8'000);
  clients.tell(2, entity, {});
  hosts.run_for(50);
  hosts.world().cut_apart({2});
  const auto is_taken = [&] { return hosts.home_of(entity, 0).value_or(2) != 2 ? "" : "the shard stays"; };
  if (!clients.wait_until(7'000, is_taken)) return;
  if (!wait_for_reply(hosts, clients, clients.ask(0, entity, {}), 4'000)) return;
  hosts.heal();
  clients.check_in_quiet();
  if (hosts.host(2) == nullptr) return hosts.oracle().breach("the former home is downed");
  if (hosts.oracle().lost() != 1) hosts.oracle().breach("the tell is not lost");
}

// Its membership, its keeper and its logs go on.
void owner_without_turns_is_forced(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string entity = entity_at(hosts, 2, "diary/a");
  clients.send_for(500);
  if (!wait_for_reply(hosts, clients, clients.ask(0, entity, {}), 1'000)) return;
  hosts.host(2)->stall(Host::Part::lanes, 4 * handover_timeout_ms);
  const std::uint64_t stuck = clients.ask(0, entity, {});
  const std::uint64_t forwarded =
      clients.forward(0, entity_at(hosts, 1, "script/a"), entity_at(hosts, 2, "board/a"));
  hosts.run_for(50);
  hosts.leave(2);
  clients.send_for(1'000);
  const std::uint64_t next = clients.ask(0, entity, {});
  if (!wait_for_reply(hosts, clients, next, handover_timeout_ms + 1'000) ||
      !wait_for_reply(hosts, clients, stuck, 1'000) || !wait_for_outcome(clients, forwarded, 1'000))
    return;
  if (clients.send_until(30'000, [&] { return hosts.disorder_of_shards(); })) clients.check_in_quiet();
}

// The oracle allows no force here.
void moves_without_a_commit(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  const std::string entity = entity_at(hosts, 2, "board/a");
  hosts.topics().hold_commits();
  clients.add_record(entity);
  hosts.run_for(500);
  hosts.leave(2);
  hosts.run_for(400);
  if (!wait_for_reply(hosts, clients, clients.ask(0, entity, {}), handover_timeout_ms / 2)) return;
  hosts.topics().release_commits();
  clients.check_in_quiet();
}

// Only the handover knows that these have run.
void run_records_without_a_commit(HostsWorld& hosts, Clients& clients) {
  hosts.topics().hold_commits();
  for (std::uint32_t shard = 0; shard < shard_count; ++shard)
    clients.add_record("script/a" + std::to_string(shard));
  hosts.run_for(200);
}

// Shards go back to homes that have closed them, while no coordinator has heard of that.
void given_back_without_a_commit(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients) || !let_leave(2, hosts, clients)) return;
  run_records_without_a_commit(hosts, clients);
  hosts.world().start(2);
  const std::size_t coordinator = hosts.coordinator(0).value_or(0);
  if (!clients.wait_until(30'000, [&] { return is_any_home(hosts, 2, coordinator) ? "" : "no shard moves"; }))
    return;
  hosts.run_for(200);
  hosts.host(coordinator)->stall(Host::Part::reconciler, handover_timeout_ms / 3);
  clients.ask(0, "script/a5", {});
  if (!let_leave(2, hosts, clients)) return;
  hosts.topics().release_commits();
  clients.check_in_quiet();
}

// Its shards, its handovers and its tells reach a host that is not up yet, since a third one that leaves is
// slow.
void last_host_leaves_while_one_joins(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients) || !let_leave(1, hosts, clients)) return;
  run_records_without_a_commit(hosts, clients);
  hosts.leave(2);
  hosts.run_for(300);
  for (const std::size_t to : {0UL, 1UL}) hosts.world().slow(2, to, 200);
  hosts.world().start(1);
  hosts.host(1)->stall(Host::Part::reconciler, handover_timeout_ms);
  const auto joins = [&] {
    return hosts.world().membership(0).table().find(hosts.host(1)->uid()) != nullptr ? "" : "no host joins";
  };
  if (!clients.wait_until(30'000, joins)) return;
  hosts.leave(0);
  hosts.run_for(10);
  for (const char* entity : {"script/a0", "diary/a1"}) clients.tell(0, entity, {});
  if (!clients.wait_until(30'000, [&] { return hosts.disorder_of_shards(); })) return;
  clients.ask(1, "script/a0", {});
  hosts.topics().release_commits();
  clients.check_in_quiet();
}

// Host 2 has just joined. It is about to get a shard, does not hear of that, and leaves. The coordinator
// cannot take the shard back yet.
bool leave_with_an_unknown_shard(std::size_t coordinator, HostsWorld& hosts, Clients& clients) {
  if (!clients.wait_until(30'000, [&] { return hosts.home_of("script/a0", 2) ? "" : "no table comes"; }))
    return false;
  hosts.world().slow(coordinator, 2, 2'000);
  if (!clients.wait_until(30'000, [&] { return is_any_home(hosts, 2, coordinator) ? "" : "no shard moves"; }))
    return false;
  hosts.run_for(200);
  hosts.host(coordinator)->stall(Host::Part::coordinator_log, 1'500);
  hosts.leave(2);
  return true;
}

// Host 3 joins, and its first table names host 2.
void join_and_tell_all_shards(HostsWorld& hosts, Clients& clients) {
  hosts.delay_way(2, 3, 1'000);
  hosts.world().start(3);
  for (std::uint32_t shard = 0; shard < shard_count; ++shard)
    clients.tell(3, "script/a" + std::to_string(shard), {});
  if (!clients.wait_until(30'000, [&] { return hosts.disorder_of_shards(); })) return;
  hosts.heal();
  clients.ask(3, "script/a0", {});
  clients.check_in_quiet();
}

void joiner_sends_to_a_host_that_leaves(HostsWorld& hosts, Clients& clients) {
  if (!begin_with_two(hosts, clients)) return;
  hosts.world().start(2);
  if (!leave_with_an_unknown_shard(hosts.coordinator(0).value_or(0), hosts, clients)) return;
  const std::int64_t news_ms = hosts.plan().seed % 2 == 0 ? 0 : 600;
  for (const std::size_t to : {0UL, 1UL, 3UL}) hosts.world().slow(2, to, news_ms);
  hosts.run_for(draw_ms(hosts, 300));
  join_and_tell_all_shards(hosts, clients);
}

// Host 4 is exiting and hears nothing more. It lets the joiner in, and tells it that host 2 is up.
void joiner_has_a_seed_that_missed_a_leave(HostsWorld& hosts, Clients& clients) {
  if (!begin_with_two(hosts, clients)) return;
  World& world = hosts.world();
  const auto seed_sees = [&](std::size_t node, cluster::MemberState state) {
    const cluster::Member* member = world.membership(4).table().find(world.membership(node).self().uid);
    return member != nullptr && member->state == state;
  };
  world.start(2);
  world.start(4);
  const auto are_up = [&] { return seed_sees(2, cluster::MemberState::up) ? "" : "a host does not join"; };
  if (!clients.wait_until(30'000, are_up)) return;
  hosts.leave(4);
  for (int i = 0; i < 2'000 && !seed_sees(4, cluster::MemberState::exiting); ++i) hosts.run_for(5);
  for (const std::size_t from : {0UL, 1UL, 2UL}) world.cut(from, 4);
  const std::size_t coordinator = hosts.coordinator(0).value_or(0);
  if (!leave_with_an_unknown_shard(coordinator, hosts, clients)) return;
  for (const std::size_t to : {0UL, 1UL, 2UL}) world.slow(3, to, 20);  // so that host 4 answers first
  hosts.run_for(draw_ms(hosts, 1'000));
  join_and_tell_all_shards(hosts, clients);
}

// A turn counts while its lane stands still. The next home sends its emit and a later tell; then the former
// one wakes up, and sends the turn's own tell.
void forced_owner_sends_late(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string entity = entity_at(hosts, 2, "board/a");
  const std::string target = entity_at(hosts, 1, "script/a");
  const auto carry = [&] {
    const std::uint64_t carrier = hosts.oracle().sent() + 1;
    clients.tell(0, entity, {.after = ";send " + target + " emit " + std::to_string(carrier + 1)});
    hosts.oracle().will_send({.entity = target, .carrier = carrier});
  };
  hosts.host(2)->stall(Host::Part::lane_logs, 100);
  carry();
  hosts.run_for(50);
  hosts.host(2)->stall(Host::Part::lanes, handover_timeout_ms + 2'500);
  hosts.leave(2);
  hosts.run_for(1'000);
  carry();
  clients.ask(0, entity, {});
  if (clients.wait_until(30'000, [&] { return hosts.disorder_of_shards(); })) clients.check_in_quiet();
}

// A tell is on a way that stays broken. Its shard is given away, and its sender stops waiting for the echo
// before it hears that the former home has ended.
void home_ends_after_its_flush_timed_out(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  hosts.break_way(0, 2, 600'000);
  clients.tell(0, entity_at(hosts, 2, "script/a"), {});
  clients.ask(0, entity_at(hosts, 1, "script/a"), {});
  hosts.run_for(20);
  hosts.leave(2);
  hosts.run_for(100);
  hosts.host(0)->stall(Host::Part::reconciler, 3 * handover_timeout_ms);
  if (clients.wait_until(30'000, [&] { return hosts.disorder_of_shards(); })) clients.check_in_quiet();
}

// The asker has seen the second home leave in good order. The host that forwards has heard nothing of that.
void forwarded_to_a_host_that_has_left(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string first = entity_at(hosts, 1, "script/a");
  const std::string second = entity_at(hosts, 2, "script/a");
  hosts.host(1)->stall(Host::Part::reconciler, 2 * handover_timeout_ms);
  hosts.leave(2);
  if (!clients.wait_until(30'000, [&] { return hosts.host(2) == nullptr ? "" : "a host does not leave"; }))
    return;
  clients.forward(0, first, second);
  clients.ask(0, first, {});
  clients.check_in_quiet();
}

// The one lane of node 0 floods node 2, and asks node 1.
void full_host_costs_one_hold(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string full = entity_at(hosts, 2, "script/a");
  const std::string well = entity_at(hosts, 1, "script/a");
  hosts.host(2)->stall(Host::Part::lanes, 6 * tell_hold_ms);
  const std::string filling = ";note " + std::string(512 * 1024, 'x');
  std::int64_t delayed_ms = 0;
  for (int round = 0; round < 48; ++round) {
    clients.tell(0, full, {.after = filling});
    const std::int64_t asked_ms = hosts.world().now_ms();
    if (!wait_for_reply(hosts, clients, clients.ask(0, well, {}), 2 * tell_hold_ms)) return;
    delayed_ms += std::max<std::int64_t>(hosts.world().now_ms() - asked_ms - 60, 0);
  }
  if (delayed_ms > tell_hold_ms)
    return hosts.oracle().breach("asks to another host wait " + std::to_string(delayed_ms) + " ms");
  if (hosts.dead_letters() == 0) return hosts.oracle().breach("a queue takes more than its bound");
  clients.check_in_quiet();
  wait_for_reply(hosts, clients, clients.ask(0, full, {}), 100);
}

// An entity has sent twice what may be under way to a host that takes nothing.
void records_wait_one_hold_for_a_full_host(HostsWorld& hosts, Clients& clients) {
  if (!begin_with(3, hosts, clients)) return;
  hosts.oracle().expect_faults();
  const std::string sender = entity_at(hosts, 0, "script/a");
  const std::string full = entity_at(hosts, 2, "script/a");
  const std::string filling = ";tell " + full + " note " + std::string(512 * 1024, 'x');
  hosts.host(2)->stall(Host::Part::lanes, 3 * tell_hold_ms);
  for (int round = 0; round < 8; ++round) {
    clients.tell(0, sender, {.after = filling});
    hosts.run_for(10);
  }
  const std::uint64_t record = clients.add_record(sender);
  hosts.run_for(tell_hold_ms / 2);
  if (hosts.oracle().has_run(record))
    return hosts.oracle().breach("a record runs while its tells would pile up");
  hosts.run_for(tell_hold_ms);
  if (!hosts.oracle().has_run(record)) return hosts.oracle().breach("a record waits for more than one hold");
  wait_for_reply(hosts, clients, clients.ask(0, full, {}), 3 * tell_hold_ms);
  clients.check_in_quiet();
}

}  // namespace

const std::vector<Scenario>& stories() {
  static const std::vector<Scenario> all = {
      {"messages_in_every_phase_then_silence", messages_in_every_phase_then_silence, 12, 3},
      {"away_and_back_at_once", away_and_back_at_once, 8, 4},
      without_warm_ups({"back_to_another_lane", back_to_another_lane, 6, 3}),
      {"tokens_outlast_their_asker", tokens_outlast_their_asker, 4, 3},
      {"asks_end_when_their_home_dies", asks_end_when_their_home_dies, 4, 3},
      {"tells_are_in_doubt_when_their_home_dies", tells_are_in_doubt_when_their_home_dies, 4, 3},
      {"reliable_tells_follow_at_once", reliable_tells_follow_at_once, 2, 3},
      {"tells_of_a_lost_log_are_in_doubt", tells_of_a_lost_log_are_in_doubt, 4, 3},
      {"owner_without_turns_is_forced", owner_without_turns_is_forced, 4, 3},
      {"moves_without_a_commit", moves_without_a_commit, 2, 3},
      {"given_back_without_a_commit", given_back_without_a_commit, 4, 3},
      {"last_host_leaves_while_one_joins", last_host_leaves_while_one_joins, 2, 3},
      {"joiner_sends_to_a_host_that_leaves", joiner_sends_to_a_host_that_leaves, 12, 4},
      {"joiner_has_a_seed_that_missed_a_leave", joiner_has_a_seed_that_missed_a_leave, 12, 5},
      {"forced_owner_sends_late", forced_owner_sends_late, 2, 3},
      {"home_ends_after_its_flush_timed_out", home_ends_after_its_flush_timed_out, 2, 3},
      {"forwarded_to_a_host_that_has_left", forwarded_to_a_host_that_has_left, 2, 3},
      {"full_host_costs_one_hold", full_host_costs_one_hold, 2, 3},
      {"records_wait_one_hold_for_a_full_host", records_wait_one_hold_for_a_full_host, 2, 3},
  };
  return all;
}

}  // namespace shoal::sim::hosts
