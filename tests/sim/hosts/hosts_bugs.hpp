#pragma once
// Mistakes planted around the production objects, which have no switch for any of them. Most of them
// spoil the entries that one lane sends to another host.

#include <array>
#include <cstdint>

namespace shoal::sim::hosts {

enum class HostsBug : std::uint8_t {
  none,
  flush_overtakes,          // a flush overtakes the messages before it
  flush_ack_overtakes,      // a flush ack overtakes the returned messages
  returned_behind_held,     // a tell that comes back is sent like a new one
  waiting_forgotten,        // what has waited in an entity does not come back
  former_self_answered,     // a reply for a former incarnation is taken by its successor
  credit_lost,              // room is not given back
  acknowledgement_dropped,  // nobody hears that a reliable tell has arrived
  refused_tells_given_up,   // a reliable tell says that all before it are acknowledged
  acknowledged_when_sent,   // the tell of a record without a log is acknowledged as soon as it has left
  doubt_called_refusal,     // a client is told that a request in doubt has not run
  worker_not_restarted,     // a shard starts its worker only at its first home
  pull_answered_early,      // the answer to a pull includes changes that are not committed
  erasure_missed,           // an answer omits the erasures, as if their tombstones had expired
  turn_before_replica,      // a host treats its empty replica as complete
  reply_before_commit,      // an urgent commit is reported when it is submitted
  paced_commit_overtaken,   // a shard's next commit takes another connection, although one is in flight
  paced_turns_left_behind,  // a shard closes its log without the turns of its paced commits
};

inline constexpr std::array all_hosts_bugs = {HostsBug::flush_overtakes,        HostsBug::flush_ack_overtakes,
                                              HostsBug::returned_behind_held,   HostsBug::waiting_forgotten,
                                              HostsBug::former_self_answered,   HostsBug::credit_lost,
                                              HostsBug::acknowledgement_dropped};

inline const char* name_of(HostsBug bug) {
  constexpr std::array names = {"none",
                                "flush_overtakes",
                                "flush_ack_overtakes",
                                "returned_behind_held",
                                "waiting_forgotten",
                                "former_self_answered",
                                "credit_lost",
                                "acknowledgement_dropped",
                                "refused_tells_given_up",
                                "acknowledged_when_sent",
                                "doubt_called_refusal",
                                "worker_not_restarted",
                                "pull_answered_early",
                                "erasure_missed",
                                "turn_before_replica",
                                "reply_before_commit",
                                "paced_commit_overtaken",
                                "paced_turns_left_behind"};
  return names[static_cast<std::size_t>(bug)];
}

}  // namespace shoal::sim::hosts
