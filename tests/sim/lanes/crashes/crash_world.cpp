#include "tests/sim/lanes/crashes/crash_world.hpp"

#include <spdlog/spdlog.h>

#include <cstdint>

#include "host/engine/messages/message.hpp"
#include "host/engine/messages/stored_message.hpp"
#include "host/engine/turns/turn_identity.hpp"
#include "host/features/lane_parts.hpp"
#include "tests/sim/lanes/sleeping_shards.hpp"

namespace shoal::sim::crashes {

namespace {

using engine::ns_per_ms;

constexpr std::uint64_t deaths_max = 50;  // ends a crash loop

std::uint32_t shard_of(shoal_bytes id, std::uint32_t shards) { return id.data[id.size - 1] % shards; }
engine::TypeNumber mine() { return journal::type_number("mine"); }
CrashWorld& world_at(void* state) { return *static_cast<CrashWorld*>(state); }

}  // namespace

shoal_entity_type CrashWorld::make_table() {
  static constexpr shoal_message_type message{sizeof message, 0, "do", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table{};
  table.name = "mine";
  table.slot_size = table.slot_alignment = sizeof(std::uint64_t);
  table.state_version = table.message_count = 1;
  table.messages = &message;
  table.construct = [](void*, void* slot, const shoal_turn*) -> shoal_status {
    new (slot) std::uint64_t{0};
    return SHOAL_STATUS_OK;
  };
  table.destroy = [](void*, void*) {};
  table.receive = [](void* state, void* slot, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
    return world_at(state).receive(*static_cast<std::uint64_t*>(slot), turn, to_view(body));
  };
  table.on_reply = [](void* state, void*, auto, auto, const shoal_continuation* asked) -> shoal_status {
    return to_view(asked->payload) == "reply" ? world_at(state).crash() : shoal_status{SHOAL_STATUS_OK};
  };
  table.on_reminder = [](void* state, void*, auto, auto, auto) { return world_at(state).crash(); };
  table.on_timer = [](void* state, void* slot, const shoal_turn* turn, auto, auto) {
    return world_at(state).receive(*static_cast<std::uint64_t*>(slot), turn, "add");
  };
  table.save = [](void*, const void* slot, const shoal_writer* to) {
    return to->write(to->state, to_bytes(std::to_string(*static_cast<const std::uint64_t*>(slot))));
  };
  table.load = [](void*, void* slot, std::uint32_t, const shoal_reader* from) {
    shoal_bytes state{};
    const shoal_status status = from->read(from->state, 20, &state);
    *static_cast<std::uint64_t*>(slot) = std::stoull(std::string(to_view(state)));
    return status;
  };
  return table;
}

shoal_status CrashWorld::receive(std::uint64_t& count, const shoal_turn* turn, std::string_view body) {
  active_ns_ = now_ns_;
  const shoal_effects& effects = *turn->effects;
  shoal_message message{sizeof message,    0, to_bytes("mine"),  to_bytes("victim1"), to_bytes("do"),
                        SHOAL_CODEC_BYTES, 0, to_bytes("crash"), null_bytes};
  const shoal_continuation continuation{7, 0, to_bytes(body)};
  const shoal_timer timer{sizeof timer, 0, to_bytes(body), 10, 0, {}};
  const shoal_reminder reminder{sizeof reminder, 0, to_bytes(body), turn->now_ns / ns_per_ms + 10, 0, {}};
  if (body == "crash") return crash();
  if (body == "tell") return effects.tell(turn, &message);
  if (body == "timer") return effects.set_timer(turn, &timer);
  if (body == "remind") return effects.set_reminder(turn, &reminder);
  message.timeout_ms = 60'000;
  if (body == "reply") message.body = to_bytes("read");
  if (body == "ask" || body == "reply") return effects.ask(turn, &message, &continuation);
  if (body == "add") ++count;
  if (turn->expects_reply == 0) return SHOAL_STATUS_OK;
  const std::string text = std::to_string(count);
  const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, to_bytes(text)};
  return effects.reply(turn, &reply);
}

shoal_status CrashWorld::crash() {
  if (frozen_ || ++deaths_ > deaths_max) return SHOAL_STATUS_OK;
  freeze();
  if (!options_.sends_notices) return SHOAL_STATUS_OK;
  engine::CrashView running = engine::running_code(lane_->turn_watch()).value();
  running.process = process_;
  running.member = board_->member();
  running.unix_ms = now_ns_ / ns_per_ms;
  engine::FieldAppender fields(notice_);
  engine::put_crash(fields, running);
  return SHOAL_STATUS_OK;
}

void CrashWorld::freeze() { frozen_ = journal_.logs; }

CrashWorld::CrashWorld(const Options& options) : options_(options) {
  spdlog::set_level(spdlog::level::off);
  topics_.on_sunk = [this](const SunkRecord& record) {
    if (!frozen_) letters_.insert(record.id);
  };
  start_host();
}

CrashWorld::~CrashWorld() { end_host(); }

void CrashWorld::start_host() {
  active_ns_ = now_ns_;
  board_.emplace("host");
  board_->merge_encoded(std::exchange(notice_, {}));
  sender_.emplace(
      MemorySender::Options{&topics_, &chance_, false,
                            [this](std::span<const kafka::DeliveryReport> reports) { lane_->put(reports); }});
  engine::Lane::Options options;
  options.outputs = {{"letters", {}}};
  options.producer = &*sender_;
  options.make_reader = [this](const engine::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
    return std::unique_ptr<kafka::PartitionReader>(std::make_unique<MemoryReader>(topics_, chance_));
  };
  options.on_issue = [](const engine::PartitionEvent&) {};
  options.host_number = ++process_;
  let_shards_sleep(options, process_);
  options.crashes = &*board_;
  options.lease = std::chrono::milliseconds(50);
  options.clock.context = this;
  options.clock.wall = options.clock.steady = [](void* state) { return world_at(state).now_ns_; };
  options.clock.wait = [](void* state, std::chrono::milliseconds) {
    CrashWorld& world = world_at(state);
    world.now_ns_ += (world.now_ns_ - world.active_ns_ < 10 * ns_per_ms ? 1 : 25) * ns_per_ms;
    world.sender_->go_on();
  };
  lane_ = engine::make_lane(std::move(options));
  lane_->use_log(std::make_unique<engine::MemoryLog>(journal_, [] {}));
  lane_->connect({lane_.get()});
  engine::TypePlan type;
  type.placement = std::make_shared<engine::Placement>(2, shard_of);
  type.type = std::make_shared<modules::EntityType>(nullptr, table_, this);
  type.policy.durability = engine::Durability::state;
  lane_->open_type(std::move(type));
  engine::SourcePlan source;
  source.type = mine();
  source.message = modules::message_number("do");
  source.commits = false;
  for (const std::int32_t partition : {0, 1}) {
    source.partitions.push_back({"in", Partition{partition}, Offset{0}, engine::OutputIndex{0},
                                 std::make_shared<engine::PartitionCounters>()});
  }
  SHOAL_ASSERT(lane_->open_source(source).has_value());
}

void CrashWorld::end_host() {
  lane_->drain();
  while (lane_->run_once()) continue;
  lane_.reset();
  if (frozen_) journal_.logs = *std::exchange(frozen_, std::nullopt);
}

void CrashWorld::kill() {
  if (!frozen_) freeze();
  end_host();
  start_host();
}

void CrashWorld::move() {
  end_host();
  for (auto& [shard, log] : journal_.logs) {
    journal_.forget_before_last_end(shard);
    for (std::string& record : log.records) {
      if (options_.loses_counts && !record.empty() &&
          journal::header_of(record)->kind == journal::RecordKind::crashes)
        record.clear();
    }
  }
  start_host();
}

void CrashWorld::produce(const std::string& id, const std::string& body) {
  topics_.partition("in", static_cast<std::int32_t>(shard_of(to_bytes(id), 2)))
      .records.push_back({id, body, 0});
}

void CrashWorld::run_rounds(std::uint64_t rounds) {
  for (; rounds > 0; --rounds) {
    now_ns_ += static_cast<std::int64_t>(1 + chance_.below(400)) * 1'000;
    lane_->run_once();
    SHOAL_ASSERT(sleeper_with_work(*lane_).empty());
    if (frozen_) kill();
    if (!chance_.once_in(8)) continue;
    // The control thread finds that the module is not on trial.
    const auto known = board_->list();
    for (engine::Crash decided : known->all()) {
      if (std::exchange(decided.verdict, engine::CrashVerdict::counted) == engine::CrashVerdict::pending)
        board_->merge(decided);
    }
  }
}

void CrashWorld::settle() {
  active_ns_ = now_ns_;
  while (now_ns_ - active_ns_ < 4'000 * ns_per_ms) run_rounds(1);
}

std::string CrashWorld::ask(const std::string& id, const std::string& body, const std::string& key) {
  std::optional<std::string> answer;
  engine::Message message;
  message.type = mine();
  message.shard = ShardId{shard_of(to_bytes(id), 2)};
  message.id = id;
  message.message = modules::message_number("do");
  message.body = body;
  message.request_id = key;
  message.deadline = engine::Clock::time_point(std::chrono::nanoseconds(now_ns_ + 10'000 * ns_per_ms));
  message.on_reply = [&](Result<engine::Reply> reply) {
    answer = frozen_ ? "" : reply ? reply.value().body : reply.error().message;
  };
  auto batch = std::make_unique<engine::MessageBatch>();
  add(*batch, message);
  SHOAL_ASSERT(lane_->put(batch));
  while (!answer) run_rounds(1);
  return *answer;
}

bool CrashWorld::is_tracing() const {
  return lane_->find_shard(mine(), ShardId{0})->journal()->crashes().trace().is_tracing();
}

}  // namespace shoal::sim::crashes
