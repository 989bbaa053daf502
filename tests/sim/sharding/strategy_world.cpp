#include "tests/sim/sharding/strategy_world.hpp"

#include <algorithm>
#include <utility>

#include "cluster/sharding/allocation/least_shards.hpp"
#include "shoal/base/assert.hpp"
#include "tests/sim/sharding/work_model.hpp"

namespace shoal::sim::shards {

using sharding::Reply;
using sharding::Sharding;

namespace {

constexpr std::int64_t drift_interval_ms = 20'000;
// Longer than any pause of a host, so that the coordinator has given up by then.
constexpr std::int64_t late_answer_ms = 30'000;

RequestOracle::Table changed(const HomeTable& table, const sharding::Update& update) {
  auto next = std::make_shared<HomeTable>(table);
  return next->apply(update) == HomeTable::Applied::changed ? next : nullptr;
}

bool has_colocated(const HomeTable& table) {
  return std::ranges::any_of(table.policies(), [](const auto& each) { return each.second.choice.follows(); });
}

RequestOracle::Table table_of(const std::vector<std::string>& records) {
  auto table = std::make_shared<HomeTable>();
  for (const std::string& record : records) table->apply(update_of(record));
  return table;
}

}  // namespace

StrategyWorld::StrategyWorld(Setup setup)
    : hosts_(std::move(setup), this),
      random_(cluster::mix(hosts_.setup().world.seed + 1)),
      equipment_(world().nodes()),
      coordinations_(world().nodes()) {}

void StrategyWorld::start(std::size_t node) {
  facts_.start(node);
  coordinations_[node] = {};
  load(node);
  follow(node, 0);
  keep_measuring(hosts_, node, [this](ShardKey key) { return work_us(key); });
}

void StrategyWorld::equip(std::size_t node, Equipment equipment) {
  equipment_[node] = equipment;
  if (world().is_running(node)) load(node);
}

void StrategyWorld::set_conduct(Conduct conduct) {
  for (Equipment& equipment : equipment_) equipment.conduct = conduct;
}

void StrategyWorld::load(std::size_t node) {
  const Equipment& equipment = equipment_[node];
  std::vector<sharding::StrategyOffer> strategies;
  for (const char* name : model_names) {
    if (equipment.module_version > 0) strategies.push_back({name, std::to_string(equipment.module_version)});
  }
  hosts_.after(node, 0, [this, strategies](Sharding& sharding) {
    request_oracle_.module_loaded();
    move_oracle_.module_loaded();
    sharding.offer_strategies(strategies);
  });
}

void StrategyWorld::choose(TypeNumber type, Choice choice) {
  facts_.choose(type, std::move(choice));
  for (std::size_t node = 0; node < world().nodes(); ++node) {
    if (world().is_running(node)) follow(node, equipment_[node].follow_ms);
  }
}

void StrategyWorld::follow(std::size_t node, std::int64_t delay_ms) {
  hosts_.after(node, delay_ms, [this](Sharding& sharding) {
    std::vector<sharding::TypeChoice> choices;
    for (std::uint32_t type = 0; type < hosts_.setup().types.size(); ++type)
      choices.push_back({TypeNumber{type}, facts_.chosen(TypeNumber{type})});
    const Result<void> set = sharding.set_revision(facts_.revision(), std::move(choices));
    SHOAL_ASSERT(set.has_value());
    sharding.set_settled_revision(facts_.revision());
  });
}

std::uint32_t StrategyWorld::least_work_us(ShardKey key) const {
  const std::uint64_t hash =
      cluster::mix(hosts_.setup().world.seed << 20U ^ key.type.value << 10U ^ key.shard.value);
  return 100'000 / static_cast<std::uint32_t>(1 + hash % 40);
}

// It stays below twice the least, so that work which is counted twice shows.
std::uint32_t StrategyWorld::work_us(ShardKey key) {
  const auto period =
      static_cast<std::uint64_t>(std::min(world().now_ms(), drift_until_ms_) / drift_interval_ms);
  const std::uint32_t least_us = least_work_us(key);
  return least_us + static_cast<std::uint32_t>(cluster::mix(period << 32U ^ least_us) % (least_us * 9 / 10));
}

// A shard has its own work, or that of an average one where nobody has measured it.
void StrategyWorld::check_work(const AllocationView& view) {
  const TypeNumber type = facts_.number_of(view.type);
  std::optional<std::uint32_t> average_us;
  std::uint64_t most_us = 0;
  for (std::uint32_t shard = 0; shard < view.shards.size(); ++shard) {
    const std::uint32_t least_us = least_work_us({type, ShardId{shard}});
    const std::uint32_t given_us = view.shards[shard].work_us;
    most_us = std::max<std::uint64_t>(most_us, least_us * 19 / 10);
    if (given_us + 2 >= least_us && given_us <= least_us * 19 / 10) continue;
    if (average_us.value_or(given_us) != given_us) {
      return hosts_.oracle().breach("a view gives " + text_of({type, ShardId{shard}}) + " " +
                                    std::to_string(given_us) + " of work, for " + std::to_string(least_us));
    }
    average_us = given_us;
  }
  if (average_us > most_us) hosts_.oracle().breach("a view gives a shard more work than any has");
}

void StrategyWorld::request(std::size_t node, sharding::Request request,
                            std::function<void(const Result<Reply>&)> take) {
  const sharding::RequestId id{++last_request_};
  takers_[id] = [this, node, changes = !only_reads(request),
                 take = std::move(take)](const Result<Reply>& reply) {
    const auto* plan = reply ? std::get_if<sharding::Plan>(&reply.value()) : nullptr;
    if (changes && plan != nullptr && !plan->is_applied) {
      choose(facts_.number_of(plan->view.type), plan->choice);
      this->request(node, sharding::AwaitRequest{plan->number}, take);
    } else if (take) {
      take(reply);
    }
  };
  hosts_.after(node, 0, [this, node, id, request = std::move(request)](Sharding& sharding) mutable {
    const bool has_log = facts_.config().has_journal;
    request_oracle_.requested(node, id, request, has_log ? logged_ : coordinations_[node].table);
    auto* pause = std::get_if<sharding::PauseRequest>(&request);
    if (pause != nullptr && pause->for_ms > 0 && hosts_.setup().bug == ShardingBug::pause_without_end) {
      pause->for_ms = sharding::pause_for_ms_max;
    }
    sharding.request(id, std::move(request));
  });
}

Result<Reply> StrategyWorld::await(sharding::Request request) {
  const auto reply = std::make_shared<std::optional<Result<Reply>>>();
  this->request(hosts_.coordinator(), std::move(request),
                [reply](const Result<Reply>& got) { *reply = got; });
  for (int waited_ms = 0; !*reply && waited_ms < 60'000; waited_ms += 10) world().run_for(10);
  return reply->value_or(error(ErrorCode::unreachable, "there is no reply"));
}

void StrategyWorld::carry_out(std::size_t node, sharding::Outputs& outputs) {
  move_oracle_.check_shards(node);
  // A coordinator without a log tells its first table whole, and one that is alone tells nothing.
  const Sharding& sharding = hosts_.sharding(node);
  RequestOracle::Table& table = coordinations_[node].table;
  if (!facts_.config().has_journal && sharding.coordinator() == hosts_.uid(node) &&
      sharding.table().version() != table->version()) {
    facts_.forget(node);
    table = std::make_shared<const HomeTable>(sharding.table());
    request_oracle_.on_committed(node, table);
  }
  // An ask may be older than an update of the same step, or than one that the log has yet to confirm.
  const HomeTable& own = sharding.table();
  const RequestOracle::Table earlier = std::exchange(coordinations_[node].at_last_step, table);
  for (const sharding::StrategyAsk& ask : outputs.asks) {
    const bool is_sure = earlier->policies() == own.policies() && earlier->pins() == own.pins();
    serve(node, ask, is_sure ? &own : nullptr);
  }
  for (const sharding::StrategyFailure& failure : outputs.failures)
    move_oracle_.failed(node, failures_.emplace_back(failure));
  for (const sharding::Replied& replied : outputs.replies) {
    world().trace(replied.request.value << 1U ^ (replied.reply ? 1U : 0U));
    request_oracle_.replied(node, replied);
    if (const auto taker = takers_.extract(replied.request)) taker.mapped()(replied.reply);
  }
}

void StrategyWorld::serve(std::size_t node, const sharding::StrategyAsk& ask, const HomeTable* table) {
  asks_.push_back({world().now_ms(), node, ask});
  // A leader's shards have the work of their followers, too.
  if (table != nullptr && !has_colocated(*table)) check_work(ask.view);
  MoveOracle::DesiredMove desired = move_oracle_.asked(node, ask, table);
  const Equipment& equipment = equipment_[node];
  const Conduct conduct = equipment.conduct;
  AllocationAnswer answer = AllocationAnswer::dropped(AllocationFault::missing, "this host lacks it");
  if (equipment.module_version > 0) answer = ask_model(ask.choice, equipment.module_version, ask.view);
  for (const std::uint32_t home : answer.homes) {
    if (!fails(conduct)) desired.homes.push_back(home == no_member ? "" : ask.view.members[home].name);
  }
  const std::int64_t timeout_ms = facts_.config().plan_timeout_ms;
  auto delay_ms = static_cast<std::int64_t>(
      random_.below(conduct == Conduct::slow ? static_cast<std::uint64_t>(timeout_ms) : 10));
  if (conduct == Conduct::hangs) delay_ms = timeout_ms;
  if (conduct == Conduct::late) delay_ms = late_answer_ms;
  if (conduct == Conduct::silent) return;
  hosts_.after(node, delay_ms,
               [this, node, conduct, id = ask.id, desired = std::move(desired),
                given = spoiled(node, ask, std::move(answer))](Sharding& sharding) {
                 if (conduct != Conduct::late) move_oracle_.answered(node, desired);
                 sharding.answered(id, given);
               });
}

// What comes out of the process, by its conduct and the planted bug.
AllocationAnswer StrategyWorld::spoiled(std::size_t node, const sharding::StrategyAsk& ask,
                                        AllocationAnswer answer) {
  const ShardingBug bug = hosts_.setup().bug;
  const Conduct conduct = equipment_[node].conduct;
  Coordination& coordination = coordinations_[node];
  if (bug == ShardingBug::old_view_carried_out) {
    const AllocationView old = std::exchange(coordination.views[ask.view.type], ask.view);
    if (answer.ok() && old.members.size() == ask.view.members.size()) {
      answer = ask_model(ask.choice, equipment_[node].module_version, old);
    }
  }
  if (bug == ShardingBug::killed_answer_taken) {
    if (conduct == Conduct::hangs) coordination.left_in_pipe = answer;
    if (!fails(conduct)) answer = std::exchange(coordination.left_in_pipe, std::nullopt).value_or(answer);
  }
  answer = as_given(conduct, ask.view, std::move(answer));
  if (bug == ShardingBug::fallback_evens_out && !answer.ok()) return sharding::least_shards(ask.view);
  return answer;
}

void StrategyWorld::claimed(std::size_t node, const std::vector<std::string>& records) {
  coordinations_[node].table = table_of(records);
}

// An update that the log refuses has done no harm, so its breach waits until it counts.
void StrategyWorld::decided(std::size_t node, const sharding::Update& update) {
  Coordination& coordination = coordinations_[node];
  move_oracle_.check_shards(node);
  const bool has_log = facts_.config().has_journal;
  if (!has_log && update.base != coordination.table->version()) return;
  const RequestOracle::Table after = changed(*coordination.table, update);
  if (after == nullptr) return hosts_.oracle().breach("an update does not fit the table of its log");
  const Change change{node, update, *coordination.table, *after};
  coordination.decided = facts_.now(node);
  coordination.breach = request_oracle_.judge(change);
  if (coordination.breach.empty()) coordination.breach = move_oracle_.judge(change);
  if (!has_log) count(node, update);
}

void StrategyWorld::written(std::size_t node, const sharding::LogCommand& command) {
  if (command.kind == sharding::LogCommand::Kind::append)
    return count(node, update_of(command.records.front()));
  const RequestOracle::Table retained = table_of(command.records);
  if (retained->types() != logged_->types() || retained->pins() != logged_->pins() ||
      retained->policies() != logged_->policies()) {
    hosts_.oracle().breach("a checkpoint changes the table");
  }
}

void StrategyWorld::count(std::size_t node, const sharding::Update& update) {
  Coordination& coordination = coordinations_[node];
  if (!coordination.breach.empty()) hosts_.oracle().breach(coordination.breach);
  const RequestOracle::Table after = changed(*coordination.table, update);
  if (after == nullptr) return;
  move_oracle_.on_committed({node, update, *coordination.table, *after}, coordination.decided);
  request_oracle_.on_committed(node, after);
  for (const auto& [key, home] : update.homes) {
    const sharding::Home* before = coordination.table->find(key);
    if (before != nullptr && before->owner.member != home.owner.member) ++moves_[home.cause];
  }
  logged_ = coordination.table = after;
}

std::uint64_t StrategyWorld::moves(sharding::Cause cause) const {
  const auto found = moves_.find(cause);
  return found == moves_.end() ? 0 : found->second;
}

std::string StrategyWorld::misplaced() {
  if (std::string found = hosts_.disorder(); !found.empty()) return found;
  const Result<Reply> list = await(sharding::ListRequest{});
  if (!list) return list.error().message;
  for (std::uint32_t type = 0; type < hosts_.setup().types.size(); ++type) {
    const std::string found = misplaced(TypeNumber{type}, std::get<sharding::Strategies>(list.value()));
    if (!found.empty()) return "type " + std::to_string(type) + ": " + found;
  }
  return hosts_.disorder();
}

// The coordinator's plan gives the measured work. The rest is compared with the real shards, and the strategy
// is asked here.
std::string StrategyWorld::misplaced(TypeNumber type, const sharding::Strategies& list) {
  const std::string& name = hosts_.setup().types[type.value].name;
  const auto listed = std::ranges::find(list.types, name, &sharding::Strategies::Type::name);
  if (listed == list.types.end()) return "it is not listed";
  if (listed->policy.paused_until_ms != 0) return "its pause has not ended";
  if (listed->failure) return "its strategy has failed: " + listed->failure->text;
  const Choice choice = listed->policy.choice;
  if (choice != facts_.chosen(type)) return "its strategy is not that of the newest revision";
  const auto owner_of = [&](TypeNumber of, std::uint32_t shard) {
    const sharding::Home* home = table().find({of, ShardId{shard}});
    return home == nullptr ? "" : facts_.name_of(home->owner.member);
  };
  const Result<Reply> reply = await(sharding::PlanRequest{.type = name});
  if (!reply) return reply.error().message;
  const auto& plan = std::get<sharding::Plan>(reply.value());
  if (!plan.moves.empty()) return "its plan has moves left: " + listed->waits_for;
  if (plan.view.members.size() != world().running()) return "its view lacks a member";
  AllocationView view = plan.view;
  const auto is_in_view = [&](const std::string& host) {
    return std::ranges::count(view.members, host, &AllocationView::Member::name) > 0;
  };
  for (std::uint32_t shard = 0; shard < view.shards.size(); ++shard) {
    std::string wanted;

    if (choice.follows()) {
      wanted = owner_of(facts_.number_of(choice.strategy.substr(sharding::with_prefix.size())), shard);
    }
    const auto pin = table().pins().find({type, ShardId{shard}});
    if (pin != table().pins().end() && is_in_view(pin->second)) wanted = pin->second;
    const auto home = std::ranges::find(view.members, owner_of(type, shard), &AllocationView::Member::name);
    const bool is_fixed = !wanted.empty();
    if (home == view.members.end() || (is_fixed && home->name != wanted)) {
      return "shard " + std::to_string(shard) + " is not at " + wanted;
    }
    view.shards[shard].home = static_cast<std::uint32_t>(home - view.members.begin());
    view.shards[shard].is_fixed = is_fixed;
  }
  if (choice.follows()) return "";
  std::map<Uid, std::string> zones;
  for (const auto& [node, roles] : hosts().setup().world.roles) {
    if (roles.front().starts_with(cluster::zone_role_prefix)) zones[hosts().uid(node)] = roles.front();
  }
  if (!are_standbys_even(*table().find(type), zones)) return "its standbys are spread unevenly";
  const auto threshold =
      choice.is_built_in() && !choice.settings.empty() ? std::stoul(choice.settings.front().value) : 1;
  const AllocationAnswer answer =
      choice.is_built_in() ? sharding::least_shards(view, static_cast<std::uint32_t>(threshold))
                           : ask_model(choice, equipment_[hosts_.coordinator()].module_version, view);
  const bool stays = std::ranges::equal(answer.homes, view.shards, {}, {}, &AllocationView::Shard::home);
  return stays ? "" : choice.strategy + " wants other homes: " + listed->waits_for;
}

void StrategyWorld::expect_planned(std::int64_t within_ms, const std::string& when) {
  const std::int64_t end_ms = world().now_ms() + within_ms;
  std::string found = misplaced();
  while (!found.empty() && world().now_ms() < end_ms && hosts_.outcome().breaches.empty()) {
    world().run_for(3'000);
    found = misplaced();
  }
  if (!found.empty()) hosts_.oracle().breach(when + ": " + found);
}

Outcome StrategyWorld::outcome() {
  request_oracle_.expect_replies();
  return hosts_.outcome();
}

}  // namespace shoal::sim::shards
