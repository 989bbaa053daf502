// AskReply carries the reply to an entity's ask, or the error that replaces the reply, to the entity's
// `on_reply`. It does not own the bytes that it points to.
#pragma once

#include <cstdint>
#include <string_view>

#include "shoal/abi/entity.h"

namespace shoal::lanes {

struct AskReply {
  shoal_reply reply;
  shoal_continuation continuation;
  std::string_view asker_id;
  std::uint64_t cause = 0;  // see AskStart::cause
};

}  // namespace shoal::lanes
