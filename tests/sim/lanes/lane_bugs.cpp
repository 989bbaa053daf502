#include "tests/sim/lanes/lane_bugs.hpp"

#include <cstddef>

namespace shoal::sim {

const char* name_of(LaneBug bug) {
  constexpr std::array names = {"none",
                                "answers_before_counting",
                                "leases_after_commit",
                                "answers_during_lease",
                                "waits_for_own_lease",
                                "forgets_emits",
                                "marks_emits_early",
                                "forgets_positions",
                                "believes_new_topics",
                                "recovers_uncounted",
                                "stores_uncounted",
                                "tells_before_counting",
                                "leases_by_steady_clock",
                                "applies_half_turns",
                                "emits_before_last_fragment",
                                "forgets_open_asks",
                                "forgets_outcomes",
                                "forgets_letter_bodies",
                                "forgets_ask_order",
                                "ends_before_checkpoint",
                                "keeps_erased_states",
                                "trusts_old_store",
                                "skips_fence",
                                "reads_mark_before_fence",
                                "splits_turns",
                                "forgets_producer_id",
                                "trusts_lost_marks",
                                "trusts_commits",
                                "trusts_aborted_marks",
                                "takes_foreign_marks",
                                "overtakes_retries",
                                "ignores_stalled_outputs",
                                "forgets_retry_for",
                                "changes_request_ids",
                                "reads_ahead_uncommitted",
                                "reads_ahead_voided",
                                "reads_ahead_no_erasures",
                                "drops_held_records",
                                "evicts_without_holes",
                                "closes_holes_early",
                                "keeps_deleted_rows",
                                "deletes_after_puts",
                                "loses_rewritten_rows",
                                "keeps_erased_entity_rows",
                                "hides_failed_reads",
                                "stores_uncommitted_rows",
                                "marks_before_rows",
                                "checkpoints_stored_rows",
                                "deletes_log_at_light",
                                "recovers_cold_from_light",
                                "ignores_resume_point",
                                "hides_stored_alarms",
                                "keeps_fired_alarms"};
  return names[static_cast<std::size_t>(bug)];
}

}  // namespace shoal::sim
