#pragma once
// InputExchange fetches the sources::InputTimes of the other members, so that no entity expires while another
// host has yet to forward a record to it. It makes no calls unless a type with `erase_after` may forward.
// [control]

#include <chrono>

#include "host/services/other_members.hpp"
#include "host/sources/source_controller.hpp"

namespace shoal::control {

class InputExchange {
 public:
  // `sources` must outlive `others`.
  InputExchange(OtherMembers& others, const sources::SourceController& sources);

  void poll(std::chrono::steady_clock::time_point now);

 private:
  OtherMembers& others_;
  const sources::SourceController& sources_;
  std::chrono::steady_clock::time_point due_;
};

struct HostParts;
void add_expiry(HostParts& host);

}  // namespace shoal::control
