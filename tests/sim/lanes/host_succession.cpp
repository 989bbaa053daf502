#include "tests/sim/lanes/host_succession.hpp"

#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/features/lane_parts.hpp"
#include "tests/sim/lanes/sleeping_shards.hpp"

namespace shoal::sim {

shoal_entity_type notes_table(const char* name, const shoal_message_type& message) {
  static constexpr shoal_event_type event{sizeof event, 1, "noted", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table{};
  table.name = name;
  table.slot_size = sizeof(std::string);
  table.slot_alignment = alignof(std::string);
  table.state_version = table.message_count = table.event_count = 1;
  table.messages = &message;
  table.events = &event;
  table.construct = [](void*, void* slot, const shoal_turn*) -> shoal_status {
    new (slot) std::string;
    return SHOAL_STATUS_OK;
  };
  table.destroy = [](void*, void* slot) { std::destroy_at(&notes_at(slot)); };
  table.apply = [](void*, void* slot, std::uint32_t, std::uint32_t, shoal_bytes note) -> shoal_status {
    notes_at(slot) += to_view(note);
    return SHOAL_STATUS_OK;
  };
  table.save = [](void*, const void* slot, const shoal_writer* to) {
    return to->write(to->state, to_bytes(*static_cast<const std::string*>(slot)));
  };
  table.load = [](void*, void* slot, std::uint32_t, const shoal_reader* from) {
    shoal_bytes state{};
    const shoal_status status = from->read(from->state, 1'000'000, &state);
    notes_at(slot) = to_view(state);
    return status;
  };
  return table;
}

HostSuccession::HostSuccession(std::uint64_t seed) : chance_(seed) { spdlog::set_level(spdlog::level::off); }

void HostSuccession::make_lane(engine::Lane::Options options) {
  active_ns_ = now_ns_;
  is_dead_ = false;
  sender_.emplace(
      MemorySender::Options{&topics_, &chance_, false,
                            [this](std::span<const kafka::DeliveryReport> reports) { lane_->put(reports); }});
  options.producer = &*sender_;
  options.make_reader = [this](const engine::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
    return std::unique_ptr<kafka::PartitionReader>(std::make_unique<MemoryReader>(topics_, chance_));
  };
  options.host_number = ++process_;
  let_shards_sleep(options, process_);
  options.lease = std::chrono::milliseconds(5);
  options.clock.context = this;
  options.clock.wall =
      options.clock.steady = [](void* state) { return static_cast<HostSuccession*>(state)->now_ns_; };
  options.clock.wait = [](void* state, std::chrono::milliseconds) {
    HostSuccession& world = *static_cast<HostSuccession*>(state);
    world.now_ns_ += (world.now_ns_ - world.active_ns_ < 10 * engine::ns_per_ms ? 1 : 50) * engine::ns_per_ms;
    world.sender_->go_on();
  };
  lane_ = engine::make_lane(std::move(options));
  lane_->use_log(std::make_unique<engine::MemoryLog>(journal_, [] {}));
  lane_->connect({lane_.get()});
}

void HostSuccession::run_round() {
  lane_->run_once();
  EXPECT_EQ(sleeper_with_work(*lane_), "");
}

void HostSuccession::end_host() {
  journal_.fails_next = false;
  lane_->drain();
  while (lane_->run_once()) continue;
  lane_.reset();
}

void HostSuccession::kill() {
  Logs committed = journal_.logs;
  journal_.holds = true;
  run_rounds(chance_.below(4));
  Logs kept = journal_.logs;
  for (auto& [shard, log] : kept) {
    const std::size_t sure =
        std::max<std::size_t>(committed[shard].records.size(), log.epochs.back().first.value - 1);
    log.records.resize(sure + chance_.below(log.records.size() - sure + 1));
  }
  is_dead_ = true;
  journal_.holds = false;
  restart(std::move(kept));
}

void HostSuccession::restart(std::optional<Logs> backup) {
  end_host();
  if (backup) journal_.logs = std::move(*backup);
  start_host();
}

bool HostSuccession::put(engine::Message& message) {
  auto batch = std::make_unique<engine::MessageBatch>();
  add(*batch, message);
  return lane_->put(batch);
}

engine::Clock::time_point HostSuccession::deadline() const {
  return engine::Clock::time_point(std::chrono::nanoseconds(now_ns_ + 10'000 * engine::ns_per_ms));
}

std::string HostSuccession::ask(engine::Message message) {
  std::optional<std::string> answer;
  message.deadline = deadline();
  message.on_reply = [&](Result<engine::Reply> reply) {
    answer = reply ? reply.value().body : reply.error().message;
  };
  SHOAL_ASSERT(put(message));
  while (!answer) run_rounds(1);
  return *answer;
}

}  // namespace shoal::sim
