#pragma once
// A ScheduledTurn describes a turn that no message causes, so that it can wait in its entity's mailbox.

#include <cstdint>
#include <string>

#include "host/engine/shard_tables/stored_timers.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

struct ScheduledTurn {
  // Whether it is an entry of the shard's Reminders.
  bool is_durable() const { return phase == SHOAL_PHASE_REMINDER || phase == SHOAL_PHASE_ALARM || is_stored; }
  // The name of that entry.
  std::string reminder_name() const { return is_stored ? reminder_of_timer(name) : name; }

  // TIMER, RECEIVE_TIMEOUT, REMINDER or ALARM; or CONSTRUCT for a turn that only starts the entity.
  shoal_phase phase = SHOAL_PHASE_CONSTRUCT;
  std::string name{};
  std::uint32_t continuation_id = 0;
  std::string payload{};
  // The schedule. A timer has a due time only if it is stored.
  std::int64_t due_ms = 0;
  std::uint64_t interval_ms = 0;
  bool is_stored = false;  // set only for a timer
};

}  // namespace shoal::engine
