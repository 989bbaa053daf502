#pragma once
// This file has the table that decides whether a shard may run a kind of work. Code that schedules work asks
// `Shard::blockers`, and diagnostics report the same blockers. Back-pressure on a whole lane is in Capacity.

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

namespace shoal::engine {

enum class Work : std::uint8_t {
  record,            // consuming Kafka records
  consumed_record,   // starting one that is already in a batch or a mailbox, instead of setting it aside
  forwarded_record,  // starting one that another shard has consumed
  message,           // accepting a plain tell or an ask
  reliable_tell,     // accepting a reliable tell
  reply,             // accepting a reply in a durable shard, whose log keeps the ask meanwhile
  turn,              // running a record, message or reply that has been accepted
  timer,
  reminder,    // also a change message of a replica
  activation,  // starting a worker or a remembered entity
  passivation,
  stop_message,  // sent when the shard closes
  last_turn,
  rollout,  // switching entities to another version of their module
  reset,    // an operator's reset of the shard's entities
  upkeep,   // what runs no handler: retransmissions, answers to replicas, seeks
};

// A reason why work has to wait. Diagnostics name the first one that applies.
enum class Blocker : std::uint8_t {
  source_paused,       // by an operator, or until the possible receivers are open
  partition_failed,    // see PartitionEvent
  partition_leaving,   // the partition is about to be released
  crash_hold,          // the type is suspended after crashes, or may be about to be rolled back
  breaker_open,        // too many consecutive inputs have become dead letters (see CircuitBreaker)
  recovering,          // the shard does not own its log, or has not replayed it yet
  outputs_stalled,     // too many of the shard's emits wait for Kafka to accept them
  letters_full,        // the shard's log is at its limit of dead letters without a topic
  letters_overfull,    // the letters of replies have far exceeded that limit
  format_waiting,      // the source's format cannot convert the partition's next record yet
  crash_tracing,       // each turn is logged before it runs, so CrashRun runs it
  solo_turn,           // a traced turn is running alone
  turns_deferred,      // a durable shard has turns that wait for CrashRun
  crash_verdict,       // the verdict on a crash decides which version of the module stays
  store_reads_full,    // many of the partition's records wait for states from the state store
  unassigned,          // the partition's start offset is not known, or its consumer group has revoked it
  lease_expired,       // a non-durable shard may be about to run on another host (see TurnLease)
  preparing,           // a non-durable shard waits for a replica, a sink, or its module to get ready
  leaving,             // a durable shard is about to release its log
  closing,             // the shard's entities are having their last turns
  retries_full,        // much input waits for retried turns or unreadable states (see TurnRetries)
  tell_backlog_full,   // the shard is at its limit of unacknowledged tells
  tell_cycle,          // likewise, and its receivers are waiting for it in turn
  tell_deadlock,       // likewise, and nothing has moved for a while
  retrying_asks_full,  // the shard is at its limit of retrying asks
  messages_deferred,   // earlier messages wait, and must not be overtaken
  tell_window_full,    // a receiver has many unacknowledged tells
  lane_congested,      // the shard sends plain tells, and those are backing up
  ask_window_full,     // the shard makes asks, and the lane has many open ones
  open_asks_full,      // the shard's log has many open asks
  ordered_asks_full,   // the shard's ordered asks are at their parallelism, or keep too many records
  outstanding_full,    // the shard's tells and asks have used up the partition's share of memory
  in_flight_full,      // the partition is at its limit of in-flight records
  retained_full,       // too many bytes of the partition's records are queued at their entities
  aligned,             // the partition is too far ahead of its pipeline's watermark
  none,
};

// What a partition's records are waiting for, if it has any that are unfinished.
enum class Bottleneck : std::uint8_t {
  turns,         // the lane, or the pool of a blocking type, is busy with other turns
  recovery,      // the partition's shard is not open yet
  broker,        // the consumer has no records for the lane
  journal,       // the shard's log
  store_reads,   // states that the state store's thread is reading
  store_writes,  // the state store has to write states or rows first (see StoreBacklog)
  sink,          // acknowledgements of emitted records
  receiver,      // the entities to which the shard has sent tells or asks
  stash,         // an entity has stashed a record
  join,          // another partition of the shard
  tracing,       // the commit that precedes each turn while the shard looks for the cause of crashes
  retry,         // a handler has thrown `shoal::Retry`
  unreadable,    // an entity's state cannot be read
};
inline constexpr std::size_t bottleneck_count = 13;

// A set of at most 64 enumerators.
template <class Enum>
class EnumSet {
 public:
  constexpr EnumSet() = default;
  constexpr EnumSet(std::initializer_list<Enum> members) {
    for (const Enum member : members) add(member);
  }

  constexpr void add(Enum member) { bits_ |= bit_of(member); }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr bool has(Enum member) const { return (bits_ & bit_of(member)) != 0; }
  constexpr bool has_any(EnumSet others) const { return (bits_ & others.bits_) != 0; }
  constexpr EnumSet operator|(EnumSet others) const { return of_bits(bits_ | others.bits_); }
  constexpr EnumSet without(EnumSet others) const { return of_bits(bits_ & ~others.bits_); }
  // Returns the smallest member, or `Enum::none`.
  constexpr Enum first() const { return empty() ? Enum::none : static_cast<Enum>(std::countr_zero(bits_)); }
  constexpr bool operator==(const EnumSet&) const = default;

 private:
  static constexpr std::uint64_t bit_of(Enum member) {
    return std::uint64_t{1} << static_cast<unsigned>(member);
  }
  static constexpr EnumSet of_bits(std::uint64_t bits) {
    EnumSet set;
    set.bits_ = bits;
    return set;
  }

  std::uint64_t bits_ = 0;
};

using Blockers = EnumSet<Blocker>;

struct BlockerRule {
  Blocker blocker;
  EnumSet<Work> stops;
  Bottleneck bottleneck = Bottleneck::turns;  // `turns` if the blocker does not explain a partition's lag
};

// One row for each blocker, in the order of the enum.
inline constexpr auto blocker_rules = [] {
  using enum Work;
  // What needs the shard to be in service.
  constexpr EnumSet<Work> service{forwarded_record, message, reliable_tell, reminder,
                                  activation,       rollout, reset,         upkeep};
  // What adds to the shard's backlog. Replies and accepted turns must run to reduce it.
  constexpr EnumSet<Work> new_work{record, forwarded_record, message, timer, reminder, activation};
  // A suspended shard queues replies, like all accepted turns.
  constexpr EnumSet<Work> suspended =
      service | new_work | EnumSet<Work>{turn, passivation, stop_message, last_turn};
  return std::to_array<BlockerRule>({
      {Blocker::source_paused, {record}},
      {Blocker::partition_failed, {record}},
      {Blocker::partition_leaving, {record}},
      // Messages are accepted, so that an ask to a suspended type is refused at once.
      {Blocker::crash_hold,
       {record, forwarded_record, turn, timer, reminder, activation, passivation, stop_message, reset}},
      // It ends with time, and waits for no shard, so refusing reliable tells cannot cause a deadlock.
      {Blocker::breaker_open, {record, forwarded_record, consumed_record, reliable_tell}},
      // Entities are passivated during a replay, or a large shard would not fit into memory.
      {Blocker::recovering, service | new_work | EnumSet<Work>{reply, stop_message}, Bottleneck::recovery},
      // Any turn may emit, and Kafka waits for no shard.
      {Blocker::outputs_stalled, new_work | EnumSet<Work>{reliable_tell}, Bottleneck::sink},
      // These wait for an operator, and for no shard.
      {Blocker::letters_full, {reliable_tell}},
      {Blocker::letters_overfull, new_work | EnumSet<Work>{reliable_tell}},
      {Blocker::format_waiting, {record}},
      {Blocker::crash_tracing, {turn, timer, reminder}, Bottleneck::tracing},
      {Blocker::solo_turn, {activation, passivation, reset}},
      {Blocker::turns_deferred, {record, forwarded_record}},
      {Blocker::crash_verdict, {rollout}},
      {Blocker::store_reads_full, {record}, Bottleneck::store_reads},
      {Blocker::unassigned, {record}},
      {Blocker::lease_expired, suspended},
      {Blocker::preparing, suspended},
      // The records in flight may still need messages and timers in order to finish.
      {Blocker::leaving, {forwarded_record, reminder, activation}},
      {Blocker::closing, service | EnumSet<Work>{reply}},
      // The retried turns must still run.
      {Blocker::retries_full, {record, forwarded_record, message, reliable_tell}},
      // TellWindows::admits decides on reliable tells, because that depends on their sender.
      {Blocker::tell_backlog_full, new_work, Bottleneck::receiver},
      // A timer may unstash the tell that the cycle is waiting for.
      {Blocker::tell_cycle, new_work.without({timer}), Bottleneck::receiver},
      // So may a message, or it may make room for dead letters. A cycle that moves keeps its back-pressure.
      {Blocker::tell_deadlock, new_work.without({timer, message}), Bottleneck::receiver},
      // A service waits for no shard, so refusing reliable tells cannot cause a deadlock.
      {Blocker::retrying_asks_full, new_work | EnumSet<Work>{reliable_tell}, Bottleneck::receiver},
      {Blocker::messages_deferred, {message}},
      {Blocker::tell_window_full, {record}, Bottleneck::receiver},
      {Blocker::lane_congested, {record, forwarded_record}, Bottleneck::receiver},
      {Blocker::ask_window_full, {record, forwarded_record}, Bottleneck::receiver},
      {Blocker::open_asks_full, {record, forwarded_record}, Bottleneck::receiver},
      {Blocker::ordered_asks_full, {record, forwarded_record}, Bottleneck::receiver},
      {Blocker::outstanding_full, {record}, Bottleneck::receiver},
      {Blocker::in_flight_full, {record}},
      {Blocker::retained_full, {record}},
      {Blocker::aligned, {record}},
      {Blocker::none, {}},
  });
}();
static_assert(std::ranges::is_sorted(blocker_rules, {}, &BlockerRule::blocker) &&
              blocker_rules.size() == static_cast<std::size_t>(Blocker::none) + 1);

constexpr const BlockerRule& rule_for(Blocker blocker) {
  return blocker_rules[static_cast<std::size_t>(blocker)];
}

// The blockers that stop this kind of work: a column of the table.
constexpr Blockers blockers_of(Work work) {
  Blockers column;
  for (const BlockerRule& rule : blocker_rules) {
    if (rule.stops.has(work)) column.add(rule.blocker);
  }
  return column;
}

// The work that these blockers stop waits in ShardSharedState, or in the mailboxes.
inline constexpr Blockers suspension{Blocker::lease_expired, Blocker::preparing};
// The work that these stop waits in DeferredTurns.
inline constexpr Blockers crash_gate{Blocker::crash_hold, Blocker::crash_tracing};
// These end when the shard's receivers catch up.
inline constexpr Blockers backlog_limits{Blocker::tell_backlog_full, Blocker::tell_cycle,
                                         Blocker::tell_deadlock, Blocker::retrying_asks_full};
// These end when the partition's records in flight finish.
inline constexpr Blockers partition_limits{Blocker::in_flight_full, Blocker::retained_full};
// These are intended, or have a health issue of their own, so their partition is not stalled.
inline constexpr Blockers partition_pauses =
    suspension | Blockers{Blocker::source_paused,   Blocker::partition_failed, Blocker::partition_leaving,
                          Blocker::crash_hold,      Blocker::breaker_open,     Blocker::unassigned,
                          Blocker::retries_full,    Blocker::format_waiting,   Blocker::aligned,
                          Blocker::letters_overfull};

}  // namespace shoal::engine
