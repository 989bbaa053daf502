#include "host/features/diagnostics/lag_cause.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/api/issue_text.hpp"

namespace shoal::control {

namespace {

using engine::Bottleneck;
using management::duration_text;
using management::HealthIssue;

constexpr std::int64_t long_wait_ms = 1'000;

Bottleneck main_bottleneck(const LagEvidence& evidence) {
  return static_cast<Bottleneck>(std::ranges::max_element(evidence.bottlenecks) -
                                 evidence.bottlenecks.begin());
}

bool is_mostly_in_store(const LagEvidence& evidence) { return evidence.store_share >= 0.5; }

// A turn is stuck if it accounts for most of the lag, or of the evidence's window. A long turn in a pool does
// not matter to a partition that waits for something else.
bool has_stuck_turn(const LagEvidence& evidence) {
  const bool matters =
      evidence.shard == LagEvidence::ShardState::moving || main_bottleneck(evidence) == Bottleneck::turns;
  return matters && evidence.running && !is_mostly_in_store(evidence) &&
         evidence.running_ms >= std::min(evidence.lag_ms, evidence_window_ms) * 4 / 5;
}

// If turns are short, a lane spends much of its time between them. An entity is therefore compared with the
// other entities, provided that its turns take a noticeable part of the time.
bool has_hot_entity(const LagEvidence& evidence) {
  return evidence.hottest && evidence.hottest_share > std::max(0.2, std::min(evidence.busy_share, 1.0) / 2);
}

HealthIssue busy_cause(const LagEvidence& evidence) {
  if (is_mostly_in_store(evidence)) {
    return {.code = "slow_store",
            .cause = fmt::format("{} spends {:.0f} % of its time reading the state store, at {} µs per read",
                                 evidence.thread, evidence.store_share * 100, evidence.store_read_us)};
  }
  if (has_hot_entity(evidence)) {
    return {.code = "hot_entity",
            .cause = fmt::format("{} takes {:.0f} % of the time of {}", evidence.hottest->name,
                                 evidence.hottest_share * 100, evidence.thread),
            .command = management::why_command(evidence.hottest->subject)};
  }
  return {.code = "overloaded",
          .cause = fmt::format("{} is fully busy: {:.0f} records arrive per second, and {:.0f} are finished",
                               evidence.thread, evidence.arrivals_per_second, evidence.finished_per_second)};
}

HealthIssue receiver_cause(const LagEvidence& evidence) {
  HealthIssue issue{.code = "slow_receiver",
                    .cause = "it is waiting for the receivers of its tells, asks or forwarded records"};
  if (evidence.forwards_gated > 0) {
    issue.cause =
        fmt::format("{} of its forwarded records wait until the older records of other partitions have run",
                    evidence.forwards_gated);
    issue.next_step =
        "look for another partition of the type that is stopped or late, or has an open transaction";
    issue.command = management::why_command(evidence.type);
  } else if (evidence.forwards_pending > 0) {
    issue.cause += fmt::format(
        "; {} forwarded records are unacknowledged, for example because an entity has "
        "stashed one",
        evidence.forwards_pending);
    issue.next_step =
        "list the type's stashes and retried turns; if it has none, look for the receivers among "
        "the busy threads";
    issue.command = "shoal skip " + evidence.type;
  }
  return issue;
}

HealthIssue cause_of(Bottleneck bottleneck, const LagEvidence& evidence) {
  switch (bottleneck) {
    case Bottleneck::recovery:
      return {.code = "shard_moving", .cause = "its shard has had to be opened on this host"};
    case Bottleneck::broker:
      return {.code = "slow_broker", .cause = "its lane is waiting for the broker to deliver the records"};
    case Bottleneck::store_reads:
      return {.code = "slow_store", .cause = "its records are waiting for states from the state store"};
    case Bottleneck::store_writes:
      if (evidence.journal_delay_ms < long_wait_ms)
        return {.code = "slow_store", .cause = evidence.thread + " is waiting for the state store's writes"};
      [[fallthrough]];  // only committed data may be written
    case Bottleneck::journal:
      return {.code = "slow_journal",
              .cause = evidence.journal_delay_ms == 0
                           ? "its records are waiting for the journal"
                           : "its records are waiting for the journal, whose oldest write has taken " +
                                 duration_text(evidence.journal_delay_ms)};
    case Bottleneck::sink:
      return {
          .code = "slow_sink",
          .cause = "its lane is waiting for Kafka to acknowledge emitted records" +
                   (evidence.fullest_output.empty() ? "" : ", mostly of topic " + evidence.fullest_output)};
    case Bottleneck::receiver:
      return receiver_cause(evidence);
    case Bottleneck::stash:
      return {.code = "records_stashed", .cause = "an entity has stashed one of its records"};
    case Bottleneck::join:
      return {.code = "join_waiting", .cause = "it is waiting for older records of a joined partition"};
    case Bottleneck::retry:
      return {.code = "turns_retried",
              .cause = "its records are waiting behind a turn that is being retried"};
    case Bottleneck::unreadable:
      return {.code = "unreadable_states",
              .cause = "its records are waiting for a state that cannot be read"};
    case Bottleneck::tracing:
      return {.code = "crash_tracing",
              .cause = "its shard has lost two hosts within a minute, so it commits a note before each turn"};
    case Bottleneck::turns:
      break;
  }
  return busy_cause(evidence);
}

// A cause that stops the partition outranks one that slows it down. A stuck turn also holds up the move of
// its shard. Among the rest, the main cause is what the partition has waited for most often.
HealthIssue main_cause(const LagEvidence& evidence) {
  using ShardState = LagEvidence::ShardState;
  if (evidence.shard == ShardState::unassigned)
    return {.code = "shard_unassigned", .cause = "its shard " + evidence.shard_detail};
  if (evidence.store_wait_ms >= long_wait_ms) {
    return {.code = "store_stuck",
            .cause = fmt::format("{} has been waiting for one read of the state store for {}",
                                 evidence.thread, duration_text(evidence.store_wait_ms))};
  }
  if (has_stuck_turn(evidence)) {
    return {.code = "turn_stuck",
            .cause = fmt::format("a turn of {} has been running for {} on {}", evidence.running->name,
                                 duration_text(evidence.running_ms), evidence.thread),
            .command = management::why_command(evidence.running->subject)};
  }
  if (evidence.shard == ShardState::moving)
    return {.code = "shard_moving", .cause = "its shard " + evidence.shard_detail};
  return cause_of(main_bottleneck(evidence), evidence);
}

// The rates are noisy, so a small surplus promises nothing.
std::optional<std::int64_t> catch_up_ms(const LagEvidence& evidence) {
  if (evidence.finished_per_second <= evidence.arrivals_per_second * 1.05) return std::nullopt;
  const double surplus = evidence.finished_per_second - evidence.arrivals_per_second;
  return static_cast<std::int64_t>(static_cast<double>(evidence.lag_records) / surplus * 1'000);
}

}  // namespace

HealthIssue explain_lag(const LagEvidence& evidence) {
  HealthIssue issue = main_cause(evidence);
  issue.about = evidence.partition;
  issue.message = fmt::format("{} is {}{} late", evidence.partition,
                              evidence.is_lag_lower_bound ? "at least " : "", duration_text(evidence.lag_ms));
  issue.lag_ms = evidence.lag_ms;
  const bool is_stopped = evidence.shard != LagEvidence::ShardState::settled || has_stuck_turn(evidence) ||
                          evidence.store_wait_ms >= long_wait_ms;
  if (!is_stopped) issue.catch_up_ms = catch_up_ms(evidence);
  return issue;
}

}  // namespace shoal::control
