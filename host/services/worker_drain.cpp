#include "host/services/worker_drain.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

namespace shoal::control {

namespace {

constexpr std::string_view drain_message = "shoal.drain";

// Returns null unless the type takes part. A worker that has not started has accepted nothing.
const modules::MessageType* drain_message_of(const engine::OpenType& type,
                                             const engine::Catalogue::Entry& known) {
  if (!type.is_local || type.sum(&engine::TypeCounters::entities) == 0) return nullptr;
  return known.type->find_message(modules::message_number(drain_message));
}

}  // namespace

bool WorkerDrain::has_workers() const {
  return std::ranges::any_of(
      types_.all(), [](const auto& type) { return drain_message_of(*type, type->known()) != nullptr; });
}

// The body is an empty object in the message's codec.
void WorkerDrain::begin(engine::Clock::time_point deadline) {
  round_ = std::make_shared<Round>();
  for (const auto& type : types_.all()) {
    const engine::Catalogue::Entry known = type->known();
    const modules::MessageType* message = drain_message_of(*type, known);
    for (ShardId shard{0}; message != nullptr && shard.value < type->shard_count; ++shard.value) {
      engine::Message ask;
      ask.type = type->number;
      ask.shard = shard;
      ask.id = std::to_string(shard.value);
      ask.message = message->number;
      ask.body = message->codec == SHOAL_CODEC_MSGPACK ? "\x80" : "{}";
      ask.deadline = deadline;
      const std::string worker = fmt::format("worker {} of type {}", ask.id, type->name);
      ask.on_reply = [round = round_, worker](const Result<engine::Reply>& reply) {
        const std::lock_guard lock(round->mutex);
        --round->open;
        if (reply && reply.value().status == SHOAL_STATUS_OK) round->unconfirmed.erase(worker);
      };
      std::unique_lock lock(round_->mutex);
      ++round_->open;
      round_->unconfirmed.insert(worker);
      lock.unlock();
      if (!lanes_.put(*type->placement, ask))
        ask.on_reply(error(ErrorCode::overloaded, "the lane's inbox is full"));
    }
  }
}

bool WorkerDrain::has_ended() const {
  const std::lock_guard lock(round_->mutex);
  return round_->open == 0;
}

std::string WorkerDrain::unconfirmed() const {
  const std::lock_guard lock(round_->mutex);
  return round_->unconfirmed.empty() ? "" : *round_->unconfirmed.begin();
}

}  // namespace shoal::control
