#pragma once
// Behaviour: the functions of an entity type, as its module has configured them. Only this class knows their
// table; shoal/abi/entity.h says of each what it does and when it may be called.
//
// A slot is the memory of one entity's object: a call that gets one is for the thread that may touch it. The
// others are for any thread.

#include <cstdint>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::modules {

class Behaviour {
 public:
  // `state`: the first argument of all functions. Requires: the table has been checked; both outlive this.
  Behaviour(const shoal_entity_type& table, void* state) : table_(table), state_(state) {}
  // The last call: frees what the type's `configure` has made.
  void release() const {
    if (table_.configure != nullptr && table_.release != nullptr) table_.release(state_);
  }

  std::uint64_t slot_bytes() const { return table_.slot_size; }
  std::uint64_t slot_alignment() const { return table_.slot_alignment; }
  // Its turns may block: they have threads of their own.
  bool may_block() const { return table_.execution == SHOAL_EXECUTION_BLOCKING; }

  std::uint32_t message_count() const { return table_.message_count; }
  // Requires: `index` < `message_count()`.
  const shoal_message_type& message(std::uint32_t index) const;
  std::uint32_t event_count() const { return table_.event_count; }
  // Requires: `index` < `event_count()`.
  const shoal_event_type& event(std::uint32_t index) const;

  bool can_admit() const { return table_.admit != nullptr; }
  // Requires: `can_admit()`.
  shoal_status admit(const shoal_record& record, const shoal_writer* reason) const {
    return table_.admit(state_, &record, reason);
  }

  shoal_status construct(void* slot, const shoal_turn* turn) const {
    return table_.construct(state_, slot, turn);
  }
  void destroy(void* slot) const { table_.destroy(state_, slot); }
  shoal_status receive(void* slot, const shoal_turn* turn, std::uint32_t message, shoal_bytes body) const {
    return table_.receive(state_, slot, turn, message, body);
  }

  // Whether the type takes such calls; each of them requires it.
  bool takes_replies() const { return table_.on_reply != nullptr; }
  bool takes_timers() const { return table_.on_timer != nullptr; }
  bool takes_receive_timeouts() const { return table_.on_receive_timeout != nullptr; }
  bool takes_reminders() const { return table_.on_reminder != nullptr; }
  bool takes_stops() const { return table_.on_stop != nullptr; }
  bool describes() const { return table_.describe != nullptr; }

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
  shoal_status on_stop(void* slot, const shoal_turn* turn, shoal_stop_reason reason) const {
    return table_.on_stop(state_, slot, turn, reason);
  }
  shoal_status describe(const void* slot, const shoal_writer* text) const {
    return table_.describe(state_, slot, text);
  }
  // Requires: there are events, and `event` is one of them.
  shoal_status apply(void* slot, std::uint32_t event, std::uint32_t version, shoal_bytes bytes) const {
    return table_.apply(state_, slot, event, version, bytes);
  }

  // The state of an entity as bytes: `save` writes and `load` reads it.
  bool keeps_state() const { return table_.save != nullptr && table_.load != nullptr; }
  std::uint32_t state_version() const { return table_.state_version; }
  // The oldest version in which the type can write its state.
  std::uint32_t state_version_min() const {
    const bool has_save_as = table_.size >= sizeof(shoal_entity_type) && table_.save_as != nullptr;
    return has_save_as ? table_.state_version_min : table_.state_version;
  }
  shoal_status save(const void* slot, const shoal_writer& to) const { return table_.save(state_, slot, &to); }
  shoal_status load(void* slot, std::uint32_t version, const shoal_reader& from) const {
    return table_.load(state_, slot, version, &from);
  }
  // Appends the state to `bytes`. TOO_LARGE beyond `bytes_max` bytes; of another status than OK nothing is
  // appended. Requires: `keeps_state()`.
  shoal_status save(const void* slot, std::size_t bytes_max, std::vector<std::uint8_t>& bytes) const;
  // The same in that version, without a limit. UNSUPPORTED where the type can't write the version.
  shoal_status save_as(const void* slot, std::uint32_t version, std::vector<std::uint8_t>& bytes) const;
  // Gives a constructed slot the state of that version. UNSUPPORTED where that is newer than the type's:
  // older code would take away what it does not know. Requires: `keeps_state()`.
  shoal_status load(void* slot, std::uint32_t version, shoal_bytes state) const;

 private:
  const shoal_entity_type& table_;
  void* const state_;
};

}  // namespace shoal::modules
