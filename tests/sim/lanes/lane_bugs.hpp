#pragma once
// Mistakes planted around a lane: in what it is told of its log, what it does with it, and what its producer
// says. The production objects have no switch for any of them.

#include <array>
#include <cstdint>

namespace shoal::sim {

enum class LaneBug : std::uint8_t {
  none,
  answers_before_counting,  // whatever was committed is taken for what counts
  leases_after_commit,      // the lease begins with a look at the clock after the commit was handed over
  answers_during_lease,     // a new owner does not wait until its predecessor's lease is over
  waits_for_own_lease,      // it takes its predecessor's for as long as its own
  forgets_emits,            // what counted and was not acknowledged is not sent again
  marks_emits_early,        // they are acknowledged before they have arrived
  forgets_positions,        // what the log says of its sources is not read
  believes_new_topics,      // a topic made anew is taken for the one that was read
  recovers_uncounted,       // what an earlier owner appended, and never counted, is read as well
  stores_uncounted,         // a state is in the state store before its record counts
  tells_before_counting,    // a tell to another shard leaves before its record counts
  leases_by_steady_clock,   // a lease ends by the steady clock alone, which misses a suspension
  applies_half_turns,       // a turn whose last fragment is missing changes its entity, without its effects
  emits_before_last_fragment,  // a turn is taken for committed as soon as its first fragment is
  forgets_open_asks,           // the asks in a log are not read
  forgets_outcomes,            // the outcomes of requests in a log are not read
  forgets_letter_bodies,       // a dead letter that is read from a log has no body
  forgets_ask_order,           // an ordered ask that is read from a log becomes an ordinary one
  ends_before_checkpoint,      // a generation ends when no entity is on it any more
  keeps_erased_states,         // the state store ignores tombstones
  trusts_old_store,            // a state store that is older than the log is not emptied
  skips_fence,                 // the former owner's transactional producer is not fenced
  reads_mark_before_fence,     // a shard's mark is read while that producer can still commit
  splits_turns,                // a transaction is committed between two emits of a turn
  forgets_producer_id,         // a checkpoint loses the transactional id
  trusts_lost_marks,           // a missing mark is taken to mean that a commit has failed
  trusts_commits,              // emits that were aborted after their commit are not sent again
  trusts_aborted_marks,        // readable emits are sent again if their mark was aborted
  takes_foreign_marks,         // the marks of another journal are used
  overtakes_retries,           // an entity's later input runs while its retried turn waits
  ignores_stalled_outputs,     // a shard runs asks although it is at its limit of stalled outputs
  forgets_retry_for,           // a retrying ask that is read from a log becomes an ordinary one
  changes_request_ids,         // the log's identity, of which request ids are made, changes when it is read
  reads_ahead_uncommitted,     // a reader gets a record as soon as its owner has appended it
  reads_ahead_voided,          // a reader keeps a record of an epoch that the next claim has ended before it
  reads_ahead_no_erasures,     // a reader misses erasures
  drops_held_records,        // the rest of a batch is not fetched again after the circuit breaker has opened
  evicts_without_holes,      // a scan finds no evicted row
  closes_holes_early,        // a scan that stops at its limit claims to have reached the end
  keeps_deleted_rows,        // a deleted row is read from the store again
  deletes_after_puts,        // a row that is deleted and put again within one write stays deleted
  loses_rewritten_rows,      // a stored row that has changed is evicted without a write
  keeps_erased_entity_rows,  // the rows of a large erased entity pass to its successor
  hides_failed_reads,        // a failed read counts as a missing row
  stores_uncommitted_rows,   // a row is in the store before its record is committed
  marks_before_rows,         // a power failure loses rows that the mark covers
  checkpoints_stored_rows,   // a checkpoint has stored values instead of those in memory
  deletes_log_at_light,      // the log takes a light checkpoint for a full one
  recovers_cold_from_light,  // a recovery without a store starts at a light checkpoint
  ignores_resume_point,      // a recovery or a reload reads the whole log
  hides_stored_alarms,       // an evicted alarm neither holds the watermark nor fires
  keeps_fired_alarms,        // an alarm that has fired stays in the store and in its index
};

inline constexpr std::array all_lane_bugs = {
    LaneBug::answers_before_counting, LaneBug::leases_after_commit,   LaneBug::answers_during_lease,
    LaneBug::waits_for_own_lease,     LaneBug::forgets_emits,         LaneBug::marks_emits_early,
    LaneBug::forgets_positions,       LaneBug::believes_new_topics,   LaneBug::recovers_uncounted,
    LaneBug::stores_uncounted,        LaneBug::tells_before_counting, LaneBug::leases_by_steady_clock,
};

const char* name_of(LaneBug bug);

}  // namespace shoal::sim
