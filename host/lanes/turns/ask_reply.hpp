// AskReply: the reply to an ask of an entity, or the reason why there is none, on its way to `on_reply`.
// It consists of views.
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
