// AskReply: views of the reply to an entity's ask, or of the error in its place, on the way to `on_reply`.
#pragma once

#include <cstdint>
#include <string_view>

#include "shoal/abi/entity.h"

namespace shoal::lanes {

struct AskReply {
  shoal_reply reply;
  shoal_continuation continuation;
  std::string_view asker_id;
  std::uint64_t cause = 0;  // as in AskStart
};

}  // namespace shoal::lanes
