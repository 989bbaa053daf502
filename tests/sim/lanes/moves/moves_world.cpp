#include "tests/sim/lanes/moves/moves_world.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <functional>

#include "host/features/lane_parts.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/sim/lanes/diary_module.hpp"
#include "tests/sim/lanes/lane_oracle.hpp"

namespace shoal::sim::moves {

namespace {

constexpr std::int64_t ms = 1'000'000;
constexpr std::size_t steps = 3'000;
constexpr std::size_t quiet_steps_max = 200'000;
constexpr std::uint64_t records_max = 120;
constexpr std::array<const char*, 3> type_names = {"script", "diary", "board"};  // none, `events`, `state`
constexpr std::uint64_t told_from = 1'000'000;  // numbers that entities tell each other, or are reminded of

std::uint32_t partition_of_id(shoal_bytes key, std::uint32_t shards) {
  return static_cast<std::uint32_t>(key.data[key.size - 1] - '0') % shards;
}

std::shared_ptr<const modules::EntityType> find_type(const std::string& name,
                                                     const modules::Registry& diary) {
  static const TestModule script("script");
  return (name == type_names[0] ? script.registry : diary).find_type(name);
}

std::string text_of(const std::vector<std::uint64_t>& numbers) {
  std::string text;
  for (const std::uint64_t number : numbers) text += std::to_string(number) + " ";
  return text;
}

std::vector<engine::TimerQueue::Due> timers_of(engine::Lane& lane) {
  std::vector<engine::TimerQueue::Due> all;
  engine::TimerQueue copy = lane.shared_state().timers;
  while (const auto due = copy.pop_due(INT64_MAX)) {
    if (due->payload.owner.incarnation != 0) all.push_back(*due);
  }
  return all;
}

}  // namespace

const char* name_of(MoveBug bug) {
  constexpr std::array names = {"none",         "opens_early",  "reads_on",   "commits_late",
                                "forgets_asks", "forgets_list", "keeps_timer"};
  return names[static_cast<std::size_t>(bug)];
}

// What a lane reads with. A commit that is out reaches the group, whatever becomes of its partition.
class MovesWorld::GroupReader final : public kafka::PartitionReader {
 public:
  explicit GroupReader(MovesWorld& world) : world_(world) {}
  ~GroupReader() override { apply_late(); }

  Result<std::vector<kafka::PartitionSlot>> assign(std::span<const kafka::PartitionStart> starts) override {
    std::vector<kafka::PartitionSlot> slots;
    for (const kafka::PartitionStart& start : starts) {
      slots.emplace_back(static_cast<std::uint32_t>(slots_.size()));
      slots_.push_back(start);
      is_assigned_.push_back(true);
    }
    return slots;
  }
  Result<void> unassign(std::span<const kafka::PartitionSlot> slots) override {
    for (const kafka::PartitionSlot slot : slots) is_assigned_[slot.value] = false;
    return success();
  }
  std::size_t take(kafka::PartitionSlot slot, std::span<shoal_record> records) override {
    kafka::PartitionStart& at = slots_[slot.value];
    const auto& log = world_.topics_.partition(at.topic, at.partition.value).records;
    std::size_t count = 0;
    const std::size_t wanted = world_.chance_.below(4);
    while (count < wanted && at.offset.value < static_cast<std::int64_t>(log.size())) {
      const SourceRecord& from = log[static_cast<std::size_t>(at.offset.value)];
      records[count++] = record_of(at.topic, at.partition.value, at.offset.value++, from);
    }
    return count;
  }
  void release() override {}
  kafka::CommitStart commit(std::span<const kafka::CommitPosition> positions) override {
    if (!out_.empty()) return kafka::CommitStart::busy;
    out_.assign(positions.begin(), positions.end());
    return kafka::CommitStart::started;
  }
  Result<void> commit_now(std::span<const kafka::CommitPosition> positions,
                          std::chrono::milliseconds) override {
    out_.clear();
    for (const kafka::CommitPosition& position : positions) apply(position);
    return success();
  }
  void poll(std::vector<kafka::ConsumerEvent>& events) override {
    using Kind = kafka::ConsumerEvent::Kind;
    if (world_.chance_.once_in(4)) apply_late();
    if (out_.empty() || world_.chance_.once_in(2)) return;
    const bool fails = world_.chance_.once_in(8);
    for (const kafka::CommitPosition& position : out_) {
      if (!fails && world_.bug_ == MoveBug::commits_late) late_.push_back(position);
      if (!fails && world_.bug_ != MoveBug::commits_late) apply(position);
      if (is_assigned_[position.slot.value])
        events.push_back({fails ? Kind::commit_failed : Kind::committed, position.slot, position.next, ""});
    }
    out_.clear();
  }
  std::optional<std::int64_t> high_watermark(kafka::PartitionSlot) const override { return std::nullopt; }

 private:
  void apply(const kafka::CommitPosition& position) {
    const kafka::PartitionStart& at = slots_[position.slot.value];
    world_.committed(at.topic, at.partition.value, position.next.value);
  }
  void apply_late() {
    for (const kafka::CommitPosition& position : std::exchange(late_, {})) apply(position);
  }

  MovesWorld& world_;
  std::vector<kafka::PartitionStart> slots_;
  std::vector<bool> is_assigned_;
  std::vector<kafka::CommitPosition> out_;
  std::vector<kafka::CommitPosition> late_;
};

MovesWorld::MovesWorld(Chance& chance, MoveBug bug)
    : chance_(chance), bug_(bug), gives_time_(chance.once_in(2) || bug != MoveBug::none) {
  topics_.on_sunk = [this](const SunkRecord& record) { sunk(record); };
  if (bug == MoveBug::none && chance.once_in(2))
    store_.emplace(MachineStates::Options{chance.below(UINT32_MAX)});
  group_.emplace(make_lanes(), engine::PolicyOf{}, limits_);
  group_->on_source_failed([this](const engine::SourcePlan& plan, const Error& why) {
    breach("source " + plan.name + ": " + why.message);
  });
  open_types();
}

MovesWorld::~MovesWorld() {
  group_->drain();
  while (!group_->ended()) {
    for (std::uint32_t lane = 0; lane < lanes_made; ++lane) {
      if (!group_->lane(LaneIndex{lane}).ended()) run_lane(lane);
    }
  }
}

std::vector<std::unique_ptr<engine::Lane>> MovesWorld::make_lanes() {
  std::vector<std::unique_ptr<engine::Lane>> made;
  for (std::uint32_t index = 0; index < lanes_made; ++index) {
    senders_.push_back(std::make_unique<MemorySender>(MemorySender::Options{
        &topics_, &chance_, false, [this, index](std::span<const kafka::DeliveryReport> reports) {
          group_->lane(LaneIndex{index}).put(reports);
        }}));
    engine::Lane::Options options;
    options.index = LaneIndex{index};
    options.lane_count = lanes_made;
    options.sinks = {"out"};
    options.outputs = {{"out", {}}};
    options.producer = senders_.back().get();
    options.make_reader =
        [this](const engine::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
      return std::unique_ptr<kafka::PartitionReader>(std::make_unique<GroupReader>(*this));
    };
    options.random_seed = chance_.below(UINT32_MAX);
    options.on_issue = [this](const engine::PartitionEvent& issue) {
      if (issue.kind == engine::PartitionEvent::Kind::stopped ||
          issue.kind == engine::PartitionEvent::Kind::blocked)
        breach(issue.topic + ": " + issue.reason);
    };
    options.lease = std::chrono::milliseconds(50);
    options.clock = {
        [](void* world) { return static_cast<MovesWorld*>(world)->now_ns_; },
        [](void* world) { return static_cast<MovesWorld*>(world)->now_ns_; },
        [](void* world, std::chrono::milliseconds) { static_cast<MovesWorld*>(world)->now_ns_ += ms; }, this};
    if (store_) shrink_memory(options);
    made.push_back(engine::make_lane(std::move(options)));
    std::unique_ptr<journal::LaneLog> log = std::make_unique<engine::MemoryLog>(journal_, [] {});
    if (store_) log = std::make_unique<ResumeWatch>(std::move(log), *store_, resumes_);
    if (store_) made.back()->use_store(store_->connect());
    made.back()->use_log(std::move(log));
  }
  return made;
}

void MovesWorld::open_types() {
  const auto budget = store_ ? budget_of_ten_rows() : nullptr;
  for (std::uint32_t type = 0; type < type_names.size(); ++type) {
    const std::string name = type_names[type];
    engine::TypePolicy policy;
    if (type > 0) policy.durability = type == 1 ? engine::Durability::events : engine::Durability::state;
    if (type > 0 && store_) policy.passivate_after = std::chrono::milliseconds(50);
    policy.row_budget = budget;
    const engine::TypeLayout layout{std::make_shared<engine::Placement>(shards_made, partition_of_id)};
    types_.push_back(
        group_->open_type({find_type(name, store_ ? diary_with_rows() : plain_diary())}, layout, policy));
    engine::SourcePlan source;
    source.source = engine::SourceIndex{type};
    source.name = source.group = name;
    source.type = types_.back()->number;
    source.message = modules::message_number("do");
    source.commit_interval = std::chrono::milliseconds(20);
    for (std::uint32_t shard = 0; shard < shards_made; ++shard) {
      source.partitions.push_back({name, Partition{static_cast<std::int32_t>(shard)}, Offset{0}, std::nullopt,
                                   std::make_shared<engine::PartitionCounters>()});
    }
    sources_.push_back(source);
    group_->open_source(*types_.back(), source);
  }
}

void MovesWorld::run_lane(std::uint32_t lane) {
  now_ns_ += static_cast<std::int64_t>(1 + chance_.below(400)) * 1'000;
  group_->lane(LaneIndex{lane}).run_once();
  if (std::exchange(has_closed_, false)) check_remains(group_->lane(LaneIndex{lane}));
  if (chance_.once_in(2)) senders_[lane]->go_on();
  if (store_) store_->work();
}

void MovesWorld::step() {
  run_lane(static_cast<std::uint32_t>(chance_.below(lanes_made)));
  if (run_.records < records_max && chance_.once_in(12)) add_record();
  if (chance_.once_in(20)) ask(draw_entity(chance_.below(type_names.size())), "");
  if (chance_.once_in(40)) move_something();
}

std::string MovesWorld::draw_entity(std::size_t type) {
  const std::string letter(1, static_cast<char>('a' + chance_.below(2)));
  return std::string(type_names[type]) + "/" + letter + std::to_string(chance_.below(shards_made));
}

// The entity notes the number and says so in the sink; some set timers or reminders, ask or tell others.
void MovesWorld::add_record() {
  const std::size_t type = chance_.below(type_names.size());
  const std::string entity = draw_entity(type);
  const std::string number = std::to_string(next_number_);
  const std::string id = entity.substr(entity.find('/') + 1);
  std::string commands = "note " + number;
  if (type == 0) {
    commands += ";emit " + entity + " " + number;
    if (chance_.once_in(3)) commands += ";every t 5";
    if (chance_.once_in(3)) commands += ";ask 50 " + draw_entity(0) + " reply x";
  } else {
    commands += ";emit";
    if (chance_.once_in(3)) {
      const std::string other = draw_entity(1 + chance_.below(2));
      commands += ";tell " + other + " " + std::to_string(told_from + next_number_);
      entities_[other].wants.push_back(told_from + next_number_);
    } else if (chance_.once_in(3)) {
      commands += ";remind " + std::to_string(told_from + next_number_);
      entities_[entity].wants.push_back(told_from + next_number_);
    }
  }
  entities_[entity].wants.push_back(next_number_++);
  topics_.partition(type_names[type], static_cast<std::int32_t>(id.back() - '0'))
      .records.push_back({id, commands, 0});
  ++run_.records;
}

void MovesWorld::ask(const std::string& entity, const std::string& body) {
  const std::string id = entity.substr(entity.find('/') + 1);
  const auto type = static_cast<std::size_t>(
      std::ranges::find(type_names, entity.substr(0, entity.find('/'))) - type_names.begin());
  engine::Message message;
  message.type = types_[type]->number;
  message.shard = ShardId{static_cast<std::uint32_t>(id.back() - '0')};
  message.id = id;
  message.message = sources_[type].message;
  message.body = type == 0 ? "read" : body;
  message.deadline = engine::Clock::time_point(std::chrono::nanoseconds(now_ns_ + 20'000 * ms));
  message.on_reply = [this, entity](Result<engine::Reply> reply) {
    --waiting_;
    ++run_.answers;
    answers_[entity] = reply ? reply.value().body : "not: " + reply.error().message;
  };
  ++waiting_;
  if (bug_ == MoveBug::forgets_asks && away_.contains({type, message.shard.value})) return;
  if (!group_->put(*types_[type]->placement, message)) --waiting_;
}

void MovesWorld::move_something() {
  const auto shard = static_cast<std::uint32_t>(chance_.below(shards_made));
  const ShardKey key(chance_.below(type_names.size()), shard);
  const auto away = away_.find(key);
  if (away == away_.end()) {
    close(key);
  } else if (away->second) {
    open(key);
  }
}

void MovesWorld::close(const ShardKey& key) {
  const ShardId shard{key.second};
  if (bug_ == MoveBug::reads_on) return open_beside(key);
  ++run_.moves;
  away_[key] = false;
  const std::chrono::milliseconds limit(gives_time_ ? 60'000 : chance_.below(10));
  group_->close_shard(*types_[key.first], shard, limit,
                      [this, key](const std::string&) { away_[key] = has_closed_ = true; });
  plant_remains(key);
  if (bug_ == MoveBug::opens_early) open_beside(key);
}

void MovesWorld::plant_remains(const ShardKey& key) {
  engine::Lane& lane = group_->lane(*types_[key.first], ShardId{key.second});
  engine::Shard* shard = lane.find_shard(types_[key.first]->number, ShardId{key.second});
  if (shard == nullptr) return;
  if (bug_ == MoveBug::forgets_list)
    remains_[key] = [&lane, shard] {
      lane.shared_state().lists[engine::ShardList::resending].push_back(shard);
    };
  if (bug_ != MoveBug::keeps_timer) return;
  for (const engine::TimerQueue::Due& due : timers_of(lane)) {
    if (lane.find_shard(due.payload.owner.type, due.payload.owner.shard) == shard)
      remains_[key] = [&lane, due] { lane.shared_state().timers.add(due.due_ns, due.payload); };
  }
}

// All that stands in the lane's lists is of shards that it has. Anything else is taken out, so that the run
// can end.
void MovesWorld::check_remains(engine::Lane& lane) {
  for (const auto& [key, has_closed] : away_) {
    if (has_closed && remains_.contains(key)) remains_.extract(key).mapped()();
  }
  std::vector<const engine::Shard*> here;
  for (const auto& type : types_)
    lane.for_each_shard(type->number, [&](engine::Shard& one) { here.push_back(&one); });
  const auto is_gone = [&](const engine::Shard* shard) { return std::ranges::count(here, shard) == 0; };
  const auto is_of_gone = [&](const engine::EntityRef& entity) {
    return is_gone(lane.find_shard(entity.type, entity.shard));
  };
  engine::ShardSharedState& around = lane.shared_state();
  std::size_t listed = std::erase_if(around.ready, is_of_gone);
  for (std::size_t list = 0; list < engine::shard_list_count; ++list)
    listed += std::erase_if(around.lists[static_cast<engine::ShardList>(list)], is_gone);
  if (listed > 0) breach("a shard that has closed stands in a list");
  for (const engine::TimerQueue::Due& due : timers_of(lane)) {
    if (is_of_gone(due.payload.owner) && around.timers.cancel(due.id))
      breach("a shard that has closed has a timer");
  }
}

void MovesWorld::open(const ShardKey& key) {
  if (bug_ == MoveBug::opens_early) return;  // it is open already
  away_.erase(key);
  group_->open_shard(*types_[key.first], ShardId{key.second});
}

// On another lane, from where the group has come.
void MovesWorld::open_beside(const ShardKey& key) {
  const ShardId shard{key.second};
  const std::uint32_t lane = (types_[key.first]->placement->lane_of(shard).value + 1) % lanes_made;
  engine::SourcePlan source = sources_[key.first];
  source.partitions = {source.partitions[key.second]};
  source.partitions.front().start =
      Offset{topics_.partition(source.name, source.partitions.front().partition.value).committed};
  group_->lane(LaneIndex{lane}).put([source, shard](engine::Lane& self) {
    if (self.find_shard(source.type, shard) != nullptr) return;
    self.open_shard(source.type, shard);
    SHOAL_ASSERT(self.open_source(source).has_value());
  });
}

// Entities without a log say one number, the others all that they have.
void MovesWorld::sunk(const SunkRecord& record) {
  const std::size_t space = record.value.find(' ');
  const std::string name = record.value.substr(0, space);
  const Numbers numbers = numbers_of(std::string_view(record.value).substr(space + 1));
  Entity& entity = entities_[name];
  if (!record.id.empty()) {
    const std::size_t both = std::min(entity.sunk.size(), numbers.size());
    if (!std::equal(numbers.begin(), numbers.begin() + static_cast<std::ptrdiff_t>(both),
                    entity.sunk.begin()))
      breach(name + " says something else than before: " + record.value);
    if (numbers.size() > entity.sunk.size()) entity.sunk = numbers;
    return;
  }
  const bool is_next = entity.sunk.empty() || entity.sunk.back() < numbers.front();
  if (gives_time_ && !is_next) breach(name + " has record " + std::to_string(numbers.front()) + " again");
  if (std::ranges::count(entity.sunk, numbers.front()) == 0) entity.sunk.push_back(numbers.front());
}

void MovesWorld::committed(const std::string& topic, std::int32_t partition, std::int64_t next) {
  std::int64_t& known = topics_.partition(topic, partition).committed;
  if (next < known) breach("the offset of " + topic + " goes back");
  known = next;
}

bool MovesWorld::all_is_committed() const {
  return std::ranges::all_of(topics_.partitions(), [](const auto& entry) {
    return entry.second.committed == static_cast<std::int64_t>(entry.second.records.size());
  });
}

bool MovesWorld::run_until(const char* what, const std::function<bool()>& is_done) {
  for (std::size_t i = 0; i < quiet_steps_max && run_.breaches.empty(); ++i) {
    if (is_done()) return true;
    run_lane(static_cast<std::uint32_t>(i % lanes_made));
  }
  if (run_.breaches.empty()) breach(std::string("in quiet it does not come to that: ") + what);
  return false;
}

void MovesWorld::end_in_quiet() {
  const auto has_closed = [](const auto& entry) { return entry.second; };
  if (!run_until("the end of shards that close", [&] { return std::ranges::all_of(away_, has_closed); }))
    return;
  for (const auto& [key, is_ready] : std::map(away_)) open(key);
  const auto are_idle = [this] {
    return std::ranges::all_of(senders_, [](const auto& one) { return one->is_idle(); });
  };
  if (!run_until("offsets of all records", [&] { return all_is_committed() && are_idle(); })) return;
  if (!run_until("answers to all asks", [this] { return waiting_ == 0; })) return;
  const std::int64_t from_ns = now_ns_ + 300 * ms;  // some ticks
  const auto are_told = [&] {
    for (std::uint32_t lane = 0; lane < lanes_made; ++lane) {
      if (group_->lane(LaneIndex{lane}).counters().waiting.tells > 0) return false;
    }
    const auto has_reminders = [](const auto& type) {
      return type->sum(&engine::TypeCounters::reminders) > 0;
    };
    return now_ns_ > from_ns && std::ranges::none_of(types_, has_reminders);
  };
  if (!run_until("the end of all tells and reminders", are_told)) return;
  check_numbers();
  if (run_.breaches.empty()) check_that_nothing_is_left();
}

void MovesWorld::check_numbers() {
  for (const auto& [name, entity] : entities_) ask(name, "");
  if (!run_until("answers of all entities", [this] { return waiting_ == 0; })) return;
  for (const auto& [name, entity] : entities_) {
    const bool is_durable = !name.starts_with(type_names[0]);
    Numbers has = is_durable ? numbers_of(answers_[name]) : entity.sunk;
    Numbers records;
    std::ranges::copy_if(has, std::back_inserter(records), [](std::uint64_t one) { return one < told_from; });
    if (!std::ranges::is_sorted(records) && (is_durable || gives_time_))
      breach(name + " has records in another order");
    Numbers wants = entity.wants;
    std::ranges::sort(has);
    std::ranges::sort(wants);
    if (has != wants)
      breach(name + " has not each record, tell and reminder once: " + text_of(has) + "instead of " +
             text_of(wants));
  }
}

// Of shards that have closed: no timer, no ask, no partition.
void MovesWorld::check_that_nothing_is_left() {
  for (std::size_t type = 0; type < type_names.size(); ++type) {
    for (std::uint32_t shard = 0; shard < shards_made; ++shard) close({type, shard});
  }
  if (!run_until("the end of all shards", [this] {
        return std::ranges::all_of(away_, [](const auto& entry) { return entry.second; });
      }))
    return;
  const std::int64_t until_ns = now_ns_ + 300 * ms;  // some ticks
  if (!run_until("ticks", [&] { return now_ns_ > until_ns; })) return;
  for (std::uint32_t index = 0; index < lanes_made; ++index) {
    engine::Lane& lane = group_->lane(LaneIndex{index});
    if (lane.counters().waiting.timers != 0) breach("a lane without shards has timers");
    if (lane.counters().waiting.asks != 0) breach("a lane without shards has asks");
    for (std::uint32_t type = 0; type < type_names.size(); ++type) {
      lane.for_each_shard(types_[type]->number,
                          [&](engine::Shard&) { breach("a shard that has closed is there"); });
      lane.with_source(engine::SourceIndex{type}, [&](engine::SourceReader& reader) {
        if (!reader.partitions().empty()) breach("a partition that was given back is read");
      });
    }
  }
}

MovesRun MovesWorld::run() {
  for (std::size_t i = 0; i < steps && run_.breaches.empty(); ++i) step();
  if (run_.breaches.empty()) end_in_quiet();
  run_.coverage = resumes_.coverage;
  if (store_) run_.coverage.row_hits = store_->row_hits();
  return run_;
}

MovesRun run_moves(std::uint64_t seed, MoveBug bug) {
  spdlog::set_level(spdlog::level::off);
  SeededChance chance(seed);
  MovesWorld world(chance, bug);
  return world.run();
}

}  // namespace shoal::sim::moves
