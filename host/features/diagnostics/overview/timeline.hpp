#pragma once
// This file turns moves, deployments, membership events and dead letters into the events of one timeline. It
// does no I/O.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "host/api/cluster.hpp"
#include "host/api/dead_letters.hpp"
#include "host/api/overview.hpp"
#include "host/api/status.hpp"
#include "host/features/diagnostics/overview/gathering.hpp"

namespace shoal::management {

// The limit applies to each kind, so that a flood of dead letters does not hide a deployment.
inline constexpr std::size_t timeline_events_max = 100;

struct ShardMove {
  std::int64_t time_ms = 0;
  std::string type;
  std::string from;  // empty if the shard had no home
  std::string to;    // empty if it has none now
  std::string cause;
  std::uint32_t shard = 0;
};

// The moves and deployments that one host has seen. It is not thread-safe.
class ChangeLog {
 public:
  // Moves between the same hosts that follow each other within this time become one event.
  static constexpr std::int64_t grouping_ms = 10'000;

  void add(const ShardMove& move);
  // Notes how the deployments differ from those of the previous call.
  void follow(const std::vector<DeploymentStatus>& deployments, std::int64_t now_ms);
  std::vector<TimelineEvent> events() const;

 private:
  struct Moves {
    ShardMove last;
    std::size_t count = 1;
  };

  std::deque<Moves> moves_;
  std::deque<TimelineEvent> deployments_;
  std::map<std::string, std::string> last_message_;  // by module
};

std::vector<TimelineEvent> member_events(const std::vector<ClusterEvent>& events);
// Makes one event of the dead letters that have the same type and reason within a minute.
std::vector<TimelineEvent> dead_letter_events(const std::vector<DeadLetter>& letters,
                                              const std::string& host);
// Each reply holds a Timeline in JSON.
Timeline merge_timeline(std::vector<TimelineEvent> own, const MemberReplies& replies);

}  // namespace shoal::management
