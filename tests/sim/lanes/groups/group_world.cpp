#include "tests/sim/lanes/groups/group_world.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/features/lane_parts.hpp"

namespace shoal::sim::groups {

namespace {

using engine::ns_per_ms;

constexpr std::uint32_t partition_count = 3;
constexpr int rounds_with_rebalances = 1'500;
constexpr int rounds_to_finish_max = 50'000;

std::uint32_t shard_of(shoal_bytes id, std::uint32_t shards) { return id.data[0] % shards; }
GroupWorld& world_at(void* state) { return *static_cast<GroupWorld*>(state); }
kafka::GroupAssignment::Keys keys_of(std::int32_t number) { return {{"in", Partition{number}}}; }

}  // namespace

shoal_entity_type GroupWorld::make_table() {
  static constexpr shoal_message_type message{sizeof message, 0, "do", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table{};
  table.name = "echo";
  table.slot_size = table.slot_alignment = table.state_version = table.message_count = 1;
  table.messages = &message;
  table.construct = [](void*, void*, const shoal_turn*) -> shoal_status { return SHOAL_STATUS_OK; };
  table.destroy = [](void*, void*) {};
  table.receive = [](void* state, void*, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
    return world_at(state).receive(*turn, body);
  };
  table.save = [](void*, const void*, const shoal_writer* to) { return to->write(to->state, to_bytes("-")); };
  table.load = [](void*, void*, std::uint32_t, const shoal_reader* from) {
    shoal_bytes state{};
    return from->read(from->state, 1, &state);
  };
  return table;
}

shoal_status GroupWorld::receive(const shoal_turn& turn, shoal_bytes body) {
  Record& record = at(turn.record->partition).records.at(static_cast<std::size_t>(turn.record->offset));
  if (++record.turns > 1 && options_.is_durable) breach("a durable entity has got a record twice");
  const shoal_emit emit{sizeof emit,       0, to_bytes("out"), turn.entity_id, body, nullptr, -1,
                        SHOAL_CODEC_BYTES, 0};
  return turn.effects->emit(&turn, &emit);
}

GroupWorld::GroupWorld(const Options& options) : options_(options) {
  spdlog::set_level(spdlog::level::off);
  topics_.on_sunk = [this](const SunkRecord& sunk) {
    at(sunk.value.front() - '0').records.at(std::stoul(sunk.value.substr(1))).is_emitted = true;
  };
  start_host();
}

// The final commit would wait for the member, which shares this thread.
GroupWorld::~GroupWorld() {
  assignment_->lose(assignment_->assigned());
  lane_->drain();
  while (lane_->run_once()) sender_->go_on();
}

void GroupWorld::start_host() {
  sender_.emplace(
      MemorySender::Options{&topics_, &chance_, false,
                            [this](std::span<const kafka::DeliveryReport> reports) { lane_->put(reports); }});
  engine::Lane::Options options;
  options.sinks = {"out"};
  options.outputs = {{"out", {}}};
  options.producer = &*sender_;
  options.make_reader = [this](const engine::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
    return std::unique_ptr<kafka::PartitionReader>(std::make_unique<MemoryReader>(topics_, chance_));
  };
  options.on_issue = [this](const engine::PartitionEvent& issue) { on_issue(issue); };
  options.host_number = 101;
  options.lease = std::chrono::milliseconds(50);
  options.clock.context = this;
  options.clock.wall = options.clock.steady = [](void* state) { return world_at(state).now_ns_; };
  options.clock.wait = [](void* state, std::chrono::milliseconds) {
    world_at(state).now_ns_ += ns_per_ms;
    world_at(state).sender_->go_on();
  };
  lane_ = engine::make_lane(std::move(options));
  lane_->use_log(std::make_unique<engine::MemoryLog>(journal_, [] {}));
  lane_->connect({lane_.get()});
  engine::TypePlan type;
  type.placement = std::make_shared<engine::Placement>(partition_count, shard_of);
  type.type = std::make_shared<modules::EntityType>(nullptr, table_, this);
  if (options_.is_durable) type.policy.durability = engine::Durability::state;
  lane_->open_type(std::move(type));
  engine::SourcePlan source;
  source.type = journal::type_number("echo");
  source.message = modules::message_number("do");
  source.assignment = assignment_;
  source.commit_interval = std::chrono::milliseconds(chance_.once_in(2) ? 100 : 5'000);
  for (std::uint32_t number = 0; number < partition_count; ++number) {
    source.partitions.push_back({"in", Partition{static_cast<std::int32_t>(number)}, Offset{0}, std::nullopt,
                                 std::make_shared<engine::PartitionCounters>()});
  }
  SHOAL_ASSERT(lane_->open_source(source).has_value());
}

void GroupWorld::on_issue(const engine::PartitionEvent& issue) {
  using Kind = engine::PartitionEvent::Kind;
  const Offset committed{at(issue.partition.value).committed};
  if (issue.kind == Kind::start_wanted) {
    starts_.push_back({issue.source, issue.assignment_id, committed, "",
                       options_.bug == Bug::ignores_group_offset ? Offset{0} : committed});
  }
  if (issue.kind == Kind::stopped || issue.kind == Kind::blocked)
    breach("a partition has stopped: " + issue.reason);
  revoked_ += issue.kind == Kind::left ? 1 : 0;
  lost_ += issue.kind == Kind::lost ? 1 : 0;
}

void GroupWorld::breach(const std::string& what) {
  if (breach_.empty()) breach_ = what;
}

// A key's first character selects the shard, and a value names its partition and offset.
void GroupWorld::produce(std::int32_t number) {
  std::vector<Record>& records = at(number).records;
  topics_.partition("in", number)
      .records.push_back(
          {fmt::format("{}{}", number, chance_.below(4)), fmt::format("{}{}", number, records.size()), 0});
  records.emplace_back();
}

void GroupWorld::rebalance(std::int32_t number) {
  PartitionState& partition = at(number);
  if (evicted_until_ns_ || partition.revoke_until_ns) return;
  if (partition.is_of_host) {
    assignment_->revoke(keys_of(number));
    partition.revoke_until_ns =
        options_.loses_partitions && chance_.once_in(3) ? now_ns_ + 150 * ns_per_ms : INT64_MAX;
  } else {
    assignment_->assign(keys_of(number));
    partition.is_of_host = true;
  }
}

void GroupWorld::finish_revoke(std::int32_t number) {
  PartitionState& partition = at(number);
  if (!partition.revoke_until_ns) return;
  const bool is_released = std::ranges::count(assignment_->revoked(), keys_of(number).front()) == 0;
  if (!is_released && now_ns_ < *partition.revoke_until_ns && options_.bug != Bug::answers_revoke_early)
    return;
  assignment_->lose(keys_of(number));
  partition.revoke_until_ns.reset();
  partition.is_of_host = false;
}

void GroupWorld::read_as_other(PartitionState& partition) {
  if (partition.is_of_host || partition.committed == std::ssize(partition.records)) return;
  partition.records.at(static_cast<std::size_t>(partition.committed++)).is_read_by_other = true;
}

void GroupWorld::evict() {
  evicted_until_ns_ = now_ns_ + static_cast<std::int64_t>(chance_.below(400)) * ns_per_ms;
  for (PartitionState& partition : partitions_) {
    partition.is_of_host = false;
    partition.revoke_until_ns.reset();
  }
}

void GroupWorld::send_commits() {
  for (const auto& commit : assignment_->take_commits()) {
    if (evicted_until_ns_ || chance_.once_in(20)) {
      assignment_->finish(*commit, "refused");
    } else if (chance_.once_in(10)) {
      assignment_->retry(*commit);
    } else {
      check_commit(*commit);
      at(commit->key.second.value).committed = commit->next.value;
      assignment_->finish(*commit, "");
    }
  }
}

void GroupWorld::check_commit(const Assignment::Commit& commit) {
  const PartitionState& partition = at(commit.key.second.value);
  if (!partition.is_of_host) return breach("a commit for a lost partition");
  if (commit.next.value < partition.committed) return breach("a commit has moved the group's offset back");
  for (std::int64_t offset = partition.committed; offset < commit.next.value; ++offset) {
    const Record& record = partition.records.at(static_cast<std::size_t>(offset));
    // A durable shard's log keeps an emit until it is acknowledged.
    if (options_.is_durable ? record.turns == 0 : !record.is_emitted)
      breach("a commit has passed an unfinished record");
  }
}

void GroupWorld::round() {
  now_ns_ += static_cast<std::int64_t>(1 + chance_.below(20)) * ns_per_ms;
  lane_->run_once();
  for (std::uint64_t steps = chance_.below(4); steps > 0; --steps) sender_->go_on();
  if (!starts_.empty() && chance_.once_in(4)) {
    lane_->put([found = starts_.front()](engine::Lane& lane) { lane.begin_partition(found); });
    starts_.erase(starts_.begin());
  }
  if (evicted_until_ns_ && now_ns_ >= *evicted_until_ns_) {
    const Assignment::Keys all = assignment_->assigned();
    options_.bug == Bug::commits_when_lost ? assignment_->revoke(all) : assignment_->lose(all);
    evicted_until_ns_.reset();
  }
  if (chance_.once_in(3)) send_commits();
  const auto number = static_cast<std::int32_t>(chance_.below(partition_count));
  finish_revoke(number);
  read_as_other(at(number));
}

void GroupWorld::check_records() {
  for (const PartitionState& partition : partitions_) {
    for (const Record& record : partition.records) {
      if (!options_.loses_partitions && record.turns + (record.is_read_by_other ? 1U : 0U) > 1)
        breach("a record was read twice although no partition was lost");
    }
  }
}

std::string GroupWorld::run() {
  for (int i = 0; i < rounds_with_rebalances && breach_.empty(); ++i) {
    const auto number = static_cast<std::int32_t>(chance_.below(partition_count));
    if (chance_.once_in(3)) produce(number);
    if (chance_.once_in(25)) rebalance(number);
    if (options_.loses_partitions && !evicted_until_ns_ && chance_.once_in(200)) evict();
    round();
  }
  const auto is_finished = [](const PartitionState& partition) {
    return !partition.revoke_until_ns && partition.committed == std::ssize(partition.records) &&
           std::ranges::all_of(partition.records,
                               [](const Record& one) { return one.is_emitted || one.is_read_by_other; });
  };
  for (int i = 0; breach_.empty() && !std::ranges::all_of(partitions_, is_finished); ++i) {
    if (i == rounds_to_finish_max) breach("the group does not finish the topic");
    round();
  }
  check_records();
  return breach_;
}

}  // namespace shoal::sim::groups
