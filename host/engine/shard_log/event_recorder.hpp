#pragma once
// EventRecorder writes the log records for event-sourced entity types (durability `events`). It appends one
// log record for each turn (the handling of one message), as soon as the turn has ended.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "host/engine/shard_log/next_record.hpp"
#include "host/engine/shard_log/recorder.hpp"

namespace shoal::engine {

class EventRecorder final : public Recorder {
 public:
  // `next` must outlive this object.
  explicit EventRecorder(NextRecord& next) : next_(next) {}

  Outcome record(Turn& turn, std::string_view id, const void* slot, DurableState& state) override;
  void append_staged() override;
  std::optional<journal::StoredState> staged_state(const DurableState&) const override {
    return std::nullopt;
  }
  void drop_states_of(std::string_view) override {}
  void drop_staged_states() override {}

 private:
  void replace_with_state(journal::RecordBody& body, const modules::EntityType& type, const void* slot);

  NextRecord& next_;
  std::vector<journal::Event> events_;  // this buffer is reused for each log record
  std::vector<std::uint8_t> state_bytes_;
  journal::StoredState state_;
};

}  // namespace shoal::engine
