#pragma once
// Behaviour wraps the table of functions through which the host calls an entity type's code in a module. Only
// this class knows the table's layout; shoal/abi/entity.h specifies each function and when it may be called.
//
// A slot is the memory of one entity's object. A function that takes a slot must be called on the thread that
// owns the entity; any thread may call the other functions.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::modules {

class Behaviour {
 public:
  // `state` is the first argument of every function in the table.
  // Requires: the table has been validated; `table` and `state` outlive this object.
  Behaviour(const shoal_entity_type& table, void* state) : table_(table), state_(state) {}
  // Frees what the type's `configure` allocated. This must be the last call.
  void release() const {
    if (table_.configure != nullptr && table_.release != nullptr) table_.release(state_);
  }

  std::uint64_t slot_bytes() const { return table_.slot_size; }
  std::uint64_t slot_alignment() const { return table_.slot_alignment; }
  // True if the type's handlers may block, and therefore run on a separate thread pool.
  bool may_block() const { return table_.execution == SHOAL_EXECUTION_BLOCKING; }

  std::uint32_t message_count() const { return table_.message_count; }
  // Requires: `index` < `message_count()`.
  const shoal_message_type& message(std::uint32_t index) const;
  std::uint32_t event_count() const { return table_.event_count; }
  // Requires: `index` < `event_count()`.
  const shoal_event_type& event(std::uint32_t index) const;

  bool can_admit() const { return table_.admit != nullptr; }
  // Filters a Kafka record before it is routed to an entity. Returns OK, or writes to `reason` and returns
  // DEAD_LETTER. Requires: `can_admit()`.
  shoal_status admit(const shoal_record& record, const shoal_writer* reason) const {
    return table_.admit(state_, &record, reason);
  }

  // Whether the message with this index can supply the id of its entity.
  bool names_entity(std::uint32_t index) const {
    return table_.entity_id != nullptr && (message(index).flags & SHOAL_MESSAGE_TYPE_NAMES_ENTITY) != 0;
  }
  // Whether the message with this index can supply its event time.
  bool has_event_time(std::uint32_t index) const {
    return table_.event_time != nullptr && (message(index).flags & SHOAL_MESSAGE_TYPE_HAS_TIME) != 0;
  }
  // Decodes a message for its time, which is negative if it has none, and for its entity's id. Either output
  // may be null. Requires: the message can supply the others.
  shoal_status examine(std::uint32_t index, shoal_bytes body, std::int64_t* time_ms, const shoal_writer* id,
                       const shoal_writer* error, shoal_decoded* decoded) const {
    if (table_.examine != nullptr) return table_.examine(state_, index, body, time_ms, id, error, decoded);
    return time_ms == nullptr ? table_.entity_id(state_, index, body, id, error)
                              : table_.event_time(state_, index, body, time_ms, id, error);
  }

  shoal_status construct(void* slot, const shoal_turn* turn) const {
    return table_.construct(state_, slot, turn);
  }
  void destroy(void* slot) const { table_.destroy(state_, slot); }
  shoal_status receive(void* slot, const shoal_turn* turn, std::uint32_t message, shoal_bytes body) const {
    return table_.receive(state_, slot, turn, message, body);
  }

  // The table of a module that was built with an earlier SDK ends before these fields.
  bool takes_batches() const {
    return table_.size > offsetof(shoal_entity_type, receive_batch) && table_.receive_batch != nullptr;
  }
  // `size_max` is 0 unless the message with this index is batched.
  shoal_batch_limits batch_limits(std::uint32_t message) const {
    return takes_batches() ? table_.batch_limits[message] : shoal_batch_limits{};
  }
  shoal_status receive_batch(std::uint32_t message, std::vector<shoal_batch_item>& items) const {
    return table_.receive_batch(state_, message, items.data(), static_cast<std::uint32_t>(items.size()));
  }

  // These functions tell whether the type implements each optional callback. A callback below may be called
  // only if the type implements it.
  bool takes_replies() const { return table_.on_reply != nullptr; }
  bool takes_timers() const { return table_.on_timer != nullptr; }
  bool takes_receive_timeouts() const { return table_.on_receive_timeout != nullptr; }
  bool takes_reminders() const { return table_.on_reminder != nullptr; }
  bool takes_alarms() const { return table_.on_alarm != nullptr; }
  bool takes_stops() const { return table_.on_stop != nullptr; }
  bool describes() const { return table_.describe != nullptr; }
  bool judges_lateness() const { return (table_.flags & SHOAL_ENTITY_TYPE_JUDGES_LATENESS) != 0; }
  bool has_rows() const { return (table_.flags & SHOAL_ENTITY_TYPE_ROWS) != 0; }
  bool describes_rows() const { return table_.describe_row != nullptr; }
  // Whether the type has all that an operator's change of a state, or of a row, needs.
  bool parses() const { return table_.parse != nullptr && describes() && keeps_state(); }
  bool parses_rows() const {
    return has_rows() && describes_rows() && table_.parse_row_key != nullptr && table_.set_row != nullptr;
  }

  shoal_status on_reply(void* slot, const shoal_turn* turn, const shoal_reply& reply,
                        const shoal_continuation& continuation) const {
    return table_.on_reply(state_, slot, turn, &reply, &continuation);
  }
  shoal_status on_timer(void* slot, const shoal_turn* turn, shoal_bytes name,
                        const shoal_continuation& continuation) const {
    return table_.on_timer(state_, slot, turn, name, &continuation);
  }
  shoal_status on_receive_timeout(void* slot, const shoal_turn* turn) const {
    return table_.on_receive_timeout(state_, slot, turn);
  }
  shoal_status on_reminder(void* slot, const shoal_turn* turn, shoal_bytes name,
                           const shoal_continuation& continuation) const {
    return table_.on_reminder(state_, slot, turn, name, &continuation);
  }
  shoal_status on_alarm(void* slot, const shoal_turn* turn) const {
    return table_.on_alarm(state_, slot, turn);
  }
  shoal_status on_stop(void* slot, const shoal_turn* turn, shoal_stop_reason reason) const {
    return table_.on_stop(state_, slot, turn, reason);
  }
  shoal_status describe(const void* slot, const shoal_writer* text) const {
    return table_.describe(state_, slot, text);
  }
  shoal_status describe_row(const shoal_row& row, const shoal_writer* text) const {
    return table_.describe_row(state_, &row, text);
  }
  shoal_status parse(void* slot, const void* former, shoal_bytes json, const shoal_writer* error) const {
    return table_.parse(state_, slot, former, json, error);
  }
  shoal_status parse_row_key(shoal_bytes map, shoal_bytes json, const shoal_writer* key,
                             const shoal_writer* error) const {
    return table_.parse_row_key(state_, map, json, key, error);
  }
  shoal_status set_row(const shoal_turn* turn, shoal_bytes key, shoal_bytes json) const {
    return table_.set_row(state_, turn, key, json);
  }
  // Applies an event to the entity. Requires: `event` is the index of one of the type's events.
  shoal_status apply(void* slot, std::uint32_t event, std::uint32_t version, shoal_bytes bytes) const {
    return table_.apply(state_, slot, event, version, bytes);
  }

  // True if the type can serialize an entity's state with `save` and `load`.
  bool keeps_state() const { return table_.save != nullptr && table_.load != nullptr; }
  std::uint32_t state_version() const { return table_.state_version; }
  shoal_codec state_codec() const { return table_.state_codec; }
  // The oldest format version in which the type can write its state.
  std::uint32_t state_version_min() const {
    return table_.save_as != nullptr ? table_.state_version_min : table_.state_version;
  }
  shoal_status save(const void* slot, const shoal_writer& to) const { return table_.save(state_, slot, &to); }
  shoal_status load(void* slot, std::uint32_t version, const shoal_reader& from) const {
    return table_.load(state_, slot, version, &from);
  }
  // Appends the serialized state to `bytes`. Nothing is appended unless the status is OK. Returns TOO_LARGE
  // if the state exceeds `bytes_max` bytes. Requires: `keeps_state()`.
  shoal_status save(const void* slot, std::size_t bytes_max, std::vector<std::uint8_t>& bytes) const;
  // Like `save`, but writes the given format version and has no size limit. Returns UNSUPPORTED if the type
  // can't write that version.
  shoal_status save_as(const void* slot, std::uint32_t version, std::vector<std::uint8_t>& bytes) const;
  // Loads a state of that format version into a constructed slot. Returns UNSUPPORTED if the version is newer
  // than the type's own, because older code would drop the fields that it does not know.
  // Requires: `keeps_state()`.
  shoal_status load(void* slot, std::uint32_t version, shoal_bytes state) const;

 private:
  const shoal_entity_type& table_;
  void* const state_;
};

}  // namespace shoal::modules
