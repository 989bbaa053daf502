#include "host/deployment/transitions.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "host/deployment/trial.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::deployment {

namespace {

using Cause = Deployment::Cause;
using Step = Deployment::Step;

bool is_follower(const Answer& answer) { return answer.report && answer.report->is_follower; }

bool have_all_settled(const Deployment& current, const Answers& answers) {
  return std::ranges::all_of(answers,
                             [&](const Answer& answer) { return answer.has_settled(current.number); });
}

// Returns the report of a member that runs both generations of the deployment, or null if no member does.
const Report* report_of_both(const Deployment& current, const Answers& answers) {
  for (const Answer& answer : answers) {
    if (answer.report && answer.report->number == current.number && answer.report->differences)
      return &*answer.report;
  }
  return nullptr;
}

// Returns the reported types for which `is_wanted` is true.
template <class Predicate>
std::vector<std::string> reported_types(const Answers& answers, const Predicate& is_wanted) {
  std::set<std::string> names;
  for (const Answer& answer : answers) {
    if (!is_follower(answer)) continue;
    for (const TypeProgress& type : answer.report->progress.types) {
      if (is_wanted(*answer.report, type)) names.insert(type.name);
    }
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> all_types(const Answers& answers) {
  return reported_types(answers, [](const Report&, const TypeProgress&) { return true; });
}

Next successor(Deployment next) {
  ++next.number;
  trim(next);
  return next;
}

Losses allowed_in_rollback(Losses given) {
  for (const Loss loss : {Loss::one_way, Loss::dead_letters, Loss::drop_type}) given.add(loss);
  return given;
}

void begin_replacement(Deployment& next, File file, Cause cause) {
  next.step = Step::loading;
  next.cause = cause;
  next.new_file = std::move(file);
  next.share = full_share;
  next.note.clear();
  next.failed_ms = 0;
}

// Keeps the old generation if the share is 0, and the new generation otherwise.
void end_replacement(Deployment& next) {
  const Losses allowed = std::exchange(next.allowed, {});
  for (const Loss loss : {Loss::one_way, Loss::failures}) {
    if (next.share != 0 && next.cause == Cause::load && allowed.has(loss)) next.allowed.add(loss);
  }
  if (next.share != 0) {
    next.former_file = next.cause == Cause::load ? next.old_file : std::nullopt;
    next.old_file = next.new_file;
  } else if (next.cause == Cause::load) {
    next.former_file.reset();  // so that a repeated rollback goes no further back
  }
  next.step = Step::steady;
  next.new_file.reset();
  next.share = full_share;
  next.promotion = {};
}

// Aborts the load. A member that has loaded the new file may already have switched an entity to it in order
// to handle a message.
void give_up(Deployment& next, std::string reason, bool may_have_switched) {
  next.step = Step::switching;
  next.cause = Cause::refused;
  next.share = 0;
  next.note = std::move(reason);
  if (!may_have_switched) end_replacement(next);
}

// --- Targets

// Whether the target's file takes over without moving entities from the deployment's file.
bool is_direct(const Deployment& current, const Target& target) {
  return current.is_empty() || !target.replaces;
}

// A canary keeps its two generations, even if the deployment has been lost.
Deployment direct(const Deployment& current, const Target& target) {
  Deployment next{target.module, current.number};
  next.revision = target.since;
  next.old_file = target.file;
  next.types = current.types;
  if (!current.is_empty() || !target.replaces || target.share == full_share) return next;
  next.step = Step::switching;
  next.old_file = target.replaces;
  next.new_file = target.file;
  next.share = target.share;
  next.allowed = target.allowed;
  next.promotion = target.promotion;
  return next;
}

// Requires: the target's file is one of the deployment's two.
void steer(Deployment& next, const Target& target) {
  const bool goes_back = target.file == next.old_file;
  next.allowed = target.is_rollback ? allowed_in_rollback(target.allowed) : target.allowed;
  if (goes_back && next.step == Step::loading)
    return give_up(next, fmt::format("{} was rolled back while it was loading", next.new_file->text()), true);
  if (next.cause == Cause::load && (!goes_back || next.share != 0)) {
    next.note.clear();
    next.failed_ms = 0;
  }
  next.share = goes_back ? 0 : target.share;
  next.promotion = target.promotion;
  if (goes_back && next.note.empty()) next.note = fmt::format("rolled back from {}", next.new_file->text());
}

// A third file has to wait for the replacement in progress, which is reverted if it would not end by itself.
Next make_way(const Deployment& current, const Answers& answers) {
  if (current.step != Step::switching || current.cause != Cause::load || current.share == 0)
    return std::nullopt;
  const bool is_stuck = std::ranges::any_of(answers, [&](const Answer& answer) {
    return answer.has_settled(current.number) && answer.report->progress.stuck_count > 0;
  });
  if (current.share == full_share && !is_stuck) return std::nullopt;
  Deployment next = current;
  next.share = 0;
  next.allowed = allowed_in_rollback(current.allowed);
  next.note = fmt::format("rolled back from {}", current.new_file->text());
  return successor(std::move(next));
}

// --- Reports

// Returns an empty string if no member has refused the new file.
std::string first_refusal(const Deployment& current, const Answers& answers) {
  for (const Answer& answer : answers) {
    if (!answer.report || answer.report->number != current.number) continue;
    if (const Failure* failure = answer.failure_of(current.new_file))
      return fmt::format("member {}: {}", answer.member.name, failure->reason);
  }
  return "";
}

// True if the member has loaded the new file, even if its lanes have not received it yet.
bool has_loaded_new_file(const Deployment& current, const Answer& answer) {
  return answer.report && answer.report->number == current.number && !answer.report->is_loading &&
         answer.report->generation_of(current.new_file) != nullptr;
}

// `late` is null if no member has the new file.
std::string timeout_reason(const Deployment& current, const Answer* late, Age age) {
  const std::string limit =
      fmt::format("within {} s (node.module_load_timeout)", age.load_timeout_ms / 1'000);
  if (late == nullptr || !has_loaded_new_file(current, *late)) {
    return fmt::format(
        "{} loaded it {}: see its log, and what the module's init waits for",
        late == nullptr ? "no member has" : fmt::format("member {} has not", late->member.name), limit);
  }
  return fmt::format("it has not become ready on member {} {}: {}", late->member.name, limit,
                     late->report->progress.new_not_ready);
}

Next after_loading(const Deployment& current, const Answers& answers, Age age) {
  Deployment next = current;
  const std::string refused = fmt::format("{} was refused: ", current.new_file->text());
  if (const std::string refusal = first_refusal(current, answers); !refusal.empty()) {
    const bool is_loaded_nowhere = have_all_settled(current, answers) && !report_of_both(current, answers);
    give_up(next, refused + refusal, !is_loaded_nowhere);
    return successor(std::move(next));
  }
  const bool skips_lanes = age.of_number_ms >= std::min(lanes_timeout_ms, age.load_timeout_ms);
  const auto is_ready = [&](const Answer& answer) {
    if (answer.report && !answer.report->progress.new_not_ready.empty()) return false;
    return answer.has_settled(current.number) || (skips_lanes && has_loaded_new_file(current, answer));
  };
  const auto late = std::ranges::find_if(
      answers, [&](const Answer& answer) { return answer.member.is_reachable && !is_ready(answer); });
  const bool is_loaded =
      std::ranges::none_of(answers, is_follower) || std::ranges::any_of(answers, [&](const Answer& answer) {
        return is_ready(answer) && has_loaded_new_file(current, answer);
      });
  if (late != answers.end() || !is_loaded) {
    if (age.of_number_ms < age.load_timeout_ms) return std::nullopt;
    give_up(next, refused + timeout_reason(current, late == answers.end() ? nullptr : &*late, age), true);
    return successor(std::move(next));
  }
  next.types = all_types(answers);
  if (!fits(next.types)) {
    next.types = current.types;
    give_up(next, fmt::format("{}the names of its types exceed 8 KiB: split the module", refused), true);
    return successor(std::move(next));
  }
  next.baseline = baseline_of(current, answers);
  next.suspicion = {};
  next.step = Step::switching;
  return successor(std::move(next));
}

// No entity can switch unless a member runs both generations. Without such a member, the replacement ends
// only if it is being reverted, if a state reset is allowed, or if no member follows the deployment.
bool ends_without_switch(const Deployment& current, const Answers& answers) {
  if (!have_all_settled(current, answers)) return false;
  return current.share == 0 || current.cause == Cause::rollback || current.allowed.has(Loss::reset) ||
         std::ranges::none_of(answers, is_follower);
}

// While the old generation is ready on no member, its shards are closed, and cannot finish. After a refused
// load they need not, because they have never switched.
bool is_refused_before_serving(const Deployment& current, const Answers& answers) {
  return current.cause == Cause::refused && have_all_settled(current, answers) &&
         std::ranges::all_of(answers, [](const Answer& answer) {
           return !is_follower(answer) || !answer.report->progress.old_not_ready.empty();
         });
}

void note_removed_messages(Deployment& next, const Differences& differences) {
  const bool new_stays = next.share != 0;
  for (const MessageName& name : new_stays ? differences.added_messages : differences.dropped_messages)
    std::erase(next.removed_messages, name);
  for (const MessageName& name : new_stays ? differences.dropped_messages : differences.added_messages) {
    std::erase(next.removed_messages, name);
    next.removed_messages.push_back(name);
  }
}

Next after_switching(const Deployment& current, const Answers& answers, Age age) {
  if (current.share != 0 && current.share != full_share) return std::nullopt;
  const Report* both = report_of_both(current, answers);
  const bool has_ended =
      both ? unfinished_shards(current, answers).empty() : ends_without_switch(current, answers);
  if (!has_ended && !is_refused_before_serving(current, answers)) return std::nullopt;
  Deployment next = current;
  if (both) {
    note_removed_messages(next, *both->differences);
    auto types = reported_types(answers, [&](const Report& report, const TypeProgress& type) {
      return &report == both && (current.share == 0 ? type.is_in_old : type.is_in_new);
    });
    if (fits(types)) next.types = std::move(types);
  }
  if (current.share != 0) {
    next.ended_ms = age.unix_ms;
    next.baseline = final_baseline_of(current, answers);
  }
  end_replacement(next);
  return successor(std::move(next));
}

Next after_failed_trial(const Deployment& current, const std::string& predicate, Age age) {
  Deployment next = current;
  const std::string file = current.destination()->text();
  if (current.allowed.has(Loss::one_way)) {
    next.note =
        fmt::format("{} is one-way, so it is neither rolled back nor promoted, but it {}", file, predicate);
  } else {
    next.share = 0;
    if (current.step == Step::steady) begin_replacement(next, *current.former_file, Cause::rollback);
    next.allowed = allowed_in_rollback(current.allowed);
    next.note = fmt::format("rolled back from {}, which {}", file, predicate);
  }
  next.failed_ms = age.unix_ms;
  return successor(std::move(next));
}

// Each new number makes the members report again, so a suspicion is stored only a few times, and not while
// the replacement is about to end.
Next after_suspicion(const Deployment& current, const Comparison& comparison) {
  const bool is_new = comparison.finding() == Comparison::Finding::suspect &&
                      current.suspicion.failures < std::min(comparison.regressions, failing_turns_min);
  if (!is_new || (current.step != Step::steady && !current.is_canary())) return std::nullopt;
  Deployment next = current;
  next.suspicion = {comparison.regressions, comparison.turns};
  return successor(std::move(next));
}

struct TypeTotals {
  bool is_in_both = false;
  bool is_durable = false;
  bool is_busy = false;
  std::uint32_t shard_count = 0;
  std::set<std::uint32_t> finished;
};

std::map<std::string, TypeTotals> totals_of(const Deployment& current, const Answers& answers) {
  std::map<std::string, TypeTotals> all;
  for (const Answer& answer : answers) {
    if (!answer.report || answer.report->number != current.number) continue;
    const Progress& progress = answer.report->progress;
    for (const TypeProgress& type : progress.types) {
      TypeTotals& totals = all[type.name];
      totals.is_in_both = totals.is_in_both || (type.is_in_old && type.is_in_new);
      totals.is_durable = totals.is_durable || type.is_durable;
      totals.is_busy = totals.is_busy || type.switching_shards > 0 || progress.stuck_count > 0;
      totals.shard_count = std::max(totals.shard_count, type.shard_count);
      if (answer.has_settled(current.number))
        totals.finished.insert(type.finished_shards.begin(), type.finished_shards.end());
    }
  }
  return all;
}

}  // namespace

// Without a journal, two coordinators may commit different revisions with one number. A file of the revision
// that has lost shows that the deployment has taken up another target.
bool has_taken_up(const Deployment& current, const Target* target) {
  if (target == nullptr) return current.is_empty();
  if (current.is_empty() || current.revision != target->since) return false;
  if (current.old_file == target->file || current.new_file == target->file) return true;
  return current.destination()->revision != target->since;
}

bool needs_reports(const Deployment& current, const Target* target) {
  return target != nullptr && !is_direct(current, *target);
}

Deployment in_effect(const Deployment& current, const Target* target) {
  if (target == nullptr) return {current.module, current.number};
  return !has_taken_up(current, target) && is_direct(current, *target) ? direct(current, *target) : current;
}

Next after_target(const Deployment& current, const Target* target, const Answers& answers, Age age) {
  if (has_taken_up(current, target)) return std::nullopt;
  if (!needs_reports(current, target)) return successor(in_effect(current, target));
  Deployment next = current;
  next.revision = target->since;
  const bool is_there = current.step == Step::steady && current.old_file == target->file;
  if (is_there) return successor(std::move(next));
  if (is_missing(current, answers)) return successor(direct(current, *target));
  if (current.step != Step::steady) {
    const bool is_known = target->file == current.old_file ||
                          (target->file == current.new_file && current.cause != Cause::refused);
    if (!is_known) return make_way(current, answers);
    steer(next, *target);
    return successor(std::move(next));
  }
  // Only the members' reports can tell whether the old file is missing.
  const auto is_catching_up = [&](const Answer& answer) {
    return answer.member.is_reachable &&
           (!answer.report || answer.report->number < current.number || answer.report->is_loading);
  };
  if (age.of_number_ms < catch_up_timeout_ms && std::ranges::any_of(answers, is_catching_up))
    return std::nullopt;
  // If this load is refused, the running file's trial resumes. It must not do so without its consents.
  if (current.allowed.has(Loss::one_way) || current.allowed.has(Loss::failures)) next.ended_ms = 0;
  begin_replacement(next, target->file, target->is_rollback ? Cause::rollback : Cause::load);
  next.share = target->share;
  next.promotion = target->promotion;
  next.allowed = target->is_rollback ? allowed_in_rollback(target->allowed) : target->allowed;
  if (target->is_rollback) next.note = fmt::format("rolled back from {}", current.old_file->text());
  if (auto types = all_types(answers); !types.empty() && fits(types)) next.types = std::move(types);
  return successor(std::move(next));
}

Next after_reports(const Deployment& current, const Answers& answers, Age age) {
  if (current.step == Step::loading) return after_loading(current, answers, age);
  if (current.step == Step::switching) return after_switching(current, answers, age);
  return std::nullopt;
}

Next after_evidence(const Deployment& current, const Answers& answers, Age age, std::int64_t trial_ms) {
  if (is_judged(current, age.unix_ms, trial_ms)) {
    // Once the trial is over, each regression is a dead letter, so in its last tenth a suspicion is enough.
    const bool is_ending = !is_judged(current, age.unix_ms + trial_ms / 10, trial_ms);
    const Comparison comparison = comparison_of(current, answers);
    if (comparison.finding() >= (is_ending ? Comparison::Finding::suspect : Comparison::Finding::failing))
      return after_failed_trial(current, comparison.text(), age);
    const std::vector<Symptom> symptoms = symptoms_of(current, answers);
    if (!symptoms.empty() && symptoms.front().effect == Symptom::Effect::fails_trial)
      return after_failed_trial(current, symptoms.front().text, age);
    if (Next next = after_suspicion(current, comparison)) return next;
  }
  const bool is_due =
      current.is_canary() && current.next_share() && age.of_number_ms >= current.promotion.hold_ms;
  if (!is_due || !promotion_obstacle(current, answers).empty()) return std::nullopt;
  Deployment next = current;
  next.share = *current.next_share();
  return successor(std::move(next));
}

Crash crash_in(std::string_view label, std::int64_t unix_ms) {
  const std::size_t at = label.find('@');
  Crash crash{std::string(label.substr(0, at)), unix_ms};
  if (at != label.npos) crash.revision = parse_number<std::uint64_t>(label.substr(at + 1)).value_or(0);
  return crash;
}

Remedy remedy_for(const Crash& crash, const Deployment& followed, std::int64_t trial_ms) {
  if (crash.unix_ms == followed.crashed_ms) return Remedy::none;
  if (followed.step == Step::steady) {
    // After a one-way load, the healthy members might be unable to run the former file.
    const bool is_on_trial = followed.former_file && !followed.allowed.has(Loss::one_way) &&
                             crash.unix_ms < followed.ended_ms + trial_ms;
    return is_on_trial && crash.is_in(followed.old_file) ? Remedy::roll_back : Remedy::none;
  }
  // Under load, several hosts meet one fault, and most of them die after the rollback has begun. That is no
  // reason to give up the code that reverts the states.
  const Remedy in_rollback = crash.precedes_deployment ? Remedy::roll_back : Remedy::abandon;
  if (followed.cause == Cause::rollback) {
    if (!crash.is_in(followed.old_file)) return Remedy::none;
    return followed.step == Step::loading ? Remedy::roll_back : in_rollback;
  }
  if (!crash.is_in(followed.new_file)) return Remedy::none;
  return followed.share == 0 ? in_rollback : Remedy::roll_back;
}

Next after_crash(const Deployment& current, const Crash& crash, Remedy remedy, const std::string& member) {
  const bool goes_forward = current.step != Step::steady && current.cause != Cause::rollback;
  const std::optional<File>& suspect = goes_forward ? current.new_file : current.old_file;
  const bool is_handled = remedy == Remedy::none || current.crashed_ms == crash.unix_ms;
  if (is_handled || !crash.is_in(suspect)) return std::nullopt;
  Deployment next = current;
  if (current.step == Step::steady) {
    if (!current.former_file) return std::nullopt;
    begin_replacement(next, *current.former_file, Cause::rollback);
  }
  next.crashed_ms = crash.unix_ms;
  next.note = fmt::format("rolled back from {}, which crashed member {}", suspect->text(), member);
  if (goes_forward && current.step == Step::loading) {
    give_up(next, next.note, true);
    return successor(std::move(next));
  }
  // The step `loading` is skipped, because the crashed file would keep running turns during that step.
  const std::uint32_t share = goes_forward ? 0 : full_share;
  const bool is_on_its_way_back = current.step == Step::switching && current.share == share;
  if (is_on_its_way_back && remedy == Remedy::roll_back) return std::nullopt;
  next.step = Step::switching;
  next.share = share;
  next.allowed = allowed_in_rollback(next.allowed);
  if (is_on_its_way_back) end_replacement(next);
  return successor(std::move(next));
}

bool is_missing(const Deployment& current, const Answers& answers) {
  if (std::ranges::none_of(answers, is_follower)) return false;
  return std::ranges::all_of(answers, [&](const Answer& answer) {
    if (!answer.report) return false;
    return !is_follower(answer) || (answer.report->number == current.number && answer.report->files.empty() &&
                                    !answer.report->failures.empty());
  });
}

// An unassigned shard has no entities. However, a durable shard has a log that may need either generation, so
// the replacement waits for that shard. With `--allow reset`, it does not wait for a durable type that runs
// on no member.
std::string unfinished_shards(const Deployment& current, const Answers& answers) {
  const bool have_settled = have_all_settled(current, answers);
  for (const auto& [name, totals] : totals_of(current, answers)) {
    if (!totals.is_in_both) continue;
    const auto finished = static_cast<std::uint32_t>(
        std::distance(totals.finished.begin(), totals.finished.lower_bound(totals.shard_count)));
    if (finished > 0 && finished == totals.shard_count) continue;
    const bool is_idle = have_settled && !totals.is_busy;
    if (is_idle && (!totals.is_durable || (finished == 0 && current.allowed.has(Loss::reset)))) continue;
    if (is_idle && finished == 0) {
      return fmt::format(
          "the durable type {} runs on no member, so its logs can't be checked: see /healthz, or accept that "
          "with --allow reset",
          name);
    }
    return fmt::format("{} of {} shards of type {} have not finished", totals.shard_count - finished,
                       totals.shard_count, name);
  }
  return "";
}

}  // namespace shoal::deployment
