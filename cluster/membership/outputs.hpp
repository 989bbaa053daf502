#pragma once
// Outputs collects the effects of one input to Membership. The owner of the Membership carries out these
// effects, and then clears and reuses the Outputs.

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

// A change of a member. Events are in chronological order, so the events of one member follow the order of
// its states.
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
  std::vector<NodeMetrics> metrics;  // the metrics that were newly received
  std::optional<Stop> stop;          // if set, this node is out of the cluster and must terminate

  void clear() {
    sends.clear();
    events.clear();
    metrics.clear();
    stop.reset();
  }
};

}  // namespace shoal::cluster
