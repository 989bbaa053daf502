#pragma once
// Outputs: the effects of one input to Membership, which its owner carries out. The owner clears and reuses
// it.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/message.hpp"

namespace shoal::cluster {

struct Send {
  std::string address;
  Message message;
};

// A change of a member. Events are in chronological order, so those of one member follow the order of its
// states.
struct MemberEvent {
  enum class Kind : std::uint8_t { state, unreachable, reachable };

  std::shared_ptr<const Profile> profile;
  Kind kind = Kind::state;
  MemberState state = MemberState::joining;
};

enum class StopReason : std::uint8_t { left, downed, removed, join_refused, join_timed_out };

const char* name_of(StopReason reason);

struct Stop {
  StopReason reason;
  std::string text;  // the reason for a refusal, and what to do
};

struct Outputs {
  std::vector<Send> sends;
  std::vector<MemberEvent> events;
  std::vector<NodeMetrics> metrics;  // newly received
  std::optional<Stop> stop;          // this incarnation has ended, and the node must terminate

  void clear() {
    sends.clear();
    events.clear();
    metrics.clear();
    stop.reset();
  }
};

}  // namespace shoal::cluster
