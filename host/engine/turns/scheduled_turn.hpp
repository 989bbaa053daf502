#pragma once
// A ScheduledTurn describes a turn that no message causes, so that it can wait in its entity's mailbox.

#include <cstdint>
#include <string>

#include "shoal/abi/entity.h"

namespace shoal::engine {

struct ScheduledTurn {
  // Whether it is an entry of the shard's Reminders.
  bool is_durable() const { return phase == SHOAL_PHASE_REMINDER || phase == SHOAL_PHASE_ALARM; }

  // TIMER, RECEIVE_TIMEOUT, REMINDER or ALARM; or CONSTRUCT for a turn that only starts the entity.
  shoal_phase phase = SHOAL_PHASE_CONSTRUCT;
  std::string name{};
  std::uint32_t continuation_id = 0;
  std::string payload{};
  // The schedule of a reminder or an alarm.
  std::int64_t due_ms = 0;
  std::uint64_t interval_ms = 0;
};

}  // namespace shoal::engine
