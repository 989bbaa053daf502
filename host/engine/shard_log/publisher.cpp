#include "host/engine/shard_log/publisher.hpp"

#include <fmt/format.h>

#include <array>

#include "host/engine/shard_log/state_recorder.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

shoal_header published_header(std::string_view name, std::string_view value) {
  return {to_bytes(name), to_bytes(value)};
}

shoal_header published_header(std::string_view name, const fmt::format_int& value) {
  return published_header(name, std::string_view(value.data(), value.size()));
}

}  // namespace

shoal_status Publisher::publish_events(Turn& turn, const DurableState& state) const {
  const DurableTurn& recorded = *turn.durable();
  std::uint64_t revision = state.revision;
  for (const DurableTurn::Event& event : recorded.events()) {
    const shoal_event_type& type = turn.entity().type->behaviour.event(event.index);
    const fmt::format_int version(type.version);
    const fmt::format_int number(++revision);
    const std::array headers{published_header("shoal-event", type.name),
                             published_header("shoal-version", version),
                             published_header("shoal-revision", number)};
    const shoal_status status = emit(turn, to_bytes(recorded.bytes_of(event)), type.codec, headers);
    if (status != SHOAL_STATUS_OK) return status;
  }
  return SHOAL_STATUS_OK;
}

shoal_status Publisher::publish_state(Turn& turn, const void* slot, const DurableState& state,
                                      Stream stream) {
  const modules::Behaviour& behaviour = turn.entity().type->behaviour;
  state_.clear();
  // The recorder saves the state next, and explains a failure.
  if (behaviour.save(slot, turn.durable()->bytes_max(), state_) != SHOAL_STATUS_OK) return SHOAL_STATUS_OK;
  const std::string_view saved(reinterpret_cast<const char*>(state_.data()), state_.size());
  if (!state.differs_from(state_hash(saved, behaviour.state_version()))) return SHOAL_STATUS_OK;
  return emit_state(turn, stream, state.revision + 1);
}

shoal_status Publisher::publish_existing(Turn& turn, const void* slot, const DurableState& state,
                                         Stream stream) {
  state_.clear();
  if (turn.entity().type->behaviour.save(slot, SIZE_MAX, state_) != SHOAL_STATUS_OK) {
    turn.set_error("`save` failed");
    return SHOAL_STATUS_FAILED;
  }
  const shoal_header mark = published_header("shoal-existing", "true");
  return emit_state(turn, stream, state.revision, &mark);
}

// Emits `state_`.
shoal_status Publisher::emit_state(Turn& turn, Stream stream, std::uint64_t revision,
                                   const shoal_header* mark) const {
  const modules::Behaviour& behaviour = turn.entity().type->behaviour;
  const fmt::format_int version(behaviour.state_version());
  const fmt::format_int number(revision);
  std::array<shoal_header, 4> headers{};
  std::size_t count = 0;
  if (stream == Stream::events) headers[count++] = published_header("shoal-event", "$state");
  headers[count++] = published_header("shoal-version", version);
  if (stream == Stream::events) headers[count++] = published_header("shoal-revision", number);
  if (mark != nullptr) headers[count++] = *mark;
  // An empty vector's null pointer would make the record a tombstone.
  const std::string_view saved =
      state_.empty() ? "" : std::string_view(reinterpret_cast<const char*>(state_.data()), state_.size());
  return emit(turn, to_bytes(saved), behaviour.state_codec(), std::span(headers).first(count));
}

shoal_status Publisher::publish_erasure(Turn& turn) const {
  return emit(turn, null_bytes, SHOAL_CODEC_BYTES, {});
}

shoal_status Publisher::emit(Turn& turn, shoal_bytes value, shoal_codec codec,
                             std::span<const shoal_header> headers) const {
  const shoal_turn& abi = *turn.abi();
  const shoal_emit record{sizeof(shoal_emit),
                          static_cast<std::uint32_t>(headers.size()),
                          to_bytes(std::string_view(sink_)),
                          abi.entity_id,
                          value,
                          headers.data(),
                          -1,
                          codec,
                          0};
  // A state is also saved after a constructor, whose phase allows no emits.
  const shoal_phase phase = abi.phase;
  turn.enter(SHOAL_PHASE_RECEIVE);
  const shoal_status status = abi.effects->emit(&abi, &record);
  turn.enter(phase);
  if (status == SHOAL_STATUS_TOO_LARGE) {
    turn.set_error(fmt::format(
        "the change of entity {} has {} bytes, which is too large to publish to sink {}: make it smaller",
        to_view(abi.entity_id), value.size, sink_));
  } else if (status == SHOAL_STATUS_INVALID_ARGUMENT || status == SHOAL_STATUS_UNAVAILABLE) {
    turn.set_error(fmt::format("the change of entity {} cannot be published to sink {}: {}",
                               to_view(abi.entity_id), sink_, turn.error()));
  } else if (status != SHOAL_STATUS_OK) {
    turn.set_error(fmt::format(
        "the change of entity {} cannot be published, because too many outputs are waiting for Kafka: check "
        "sink {} in 'shoal status', and try again",
        to_view(abi.entity_id), sink_));
  }
  return status;
}

}  // namespace shoal::engine
