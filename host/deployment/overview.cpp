#include "host/deployment/overview.hpp"

#include <algorithm>

#include "host/deployment/transitions.hpp"

namespace shoal::deployment {

namespace {

using management::ModuleOverview;

void add_sentence(std::string& text, const std::string& sentence) {
  if (!sentence.empty()) text += (text.empty() ? "" : "; ") + sentence;
}

void add_generation(ModuleOverview& overview, const ModuleOverview::Generation& more) {
  const auto same = std::ranges::find(overview.generations, more.sha256, &ModuleOverview::Generation::sha256);
  if (same == overview.generations.end()) return overview.generations.push_back(more);
  same->entities += more.entities;
  same->turns += more.turns;
  same->failed_turns += more.failed_turns;
}

void add_member(ModuleOverview& overview, const Deployment& current, const std::string& name,
                const Report& report) {
  ModuleOverview::Member member{name, {}, {}};
  for (const Failure& failure : report.failures) add_sentence(member.error, failure.reason);
  for (const ModuleOverview::Generation& generation : report.progress.generations) {
    member.sha256.push_back(generation.sha256);
    // A member that lags may still run a generation that has ended.
    if (report.number == current.number) add_generation(overview, generation);
  }
  overview.members.push_back(std::move(member));
  if (report.number != current.number || !report.progress.is_applied) return;
  overview.stuck_count += report.progress.stuck_count;
  for (const ModuleOverview::Stuck& stuck : report.progress.stuck) {
    if (overview.stuck.size() < ModuleOverview::stuck_listed_max) overview.stuck.push_back(stuck);
  }
}

bool is_switching(const Deployment& current, const Answer& answer) {
  if (!answer.report) return false;
  return !answer.has_settled(current.number) ||
         std::ranges::any_of(answer.report->progress.types,
                             [](const TypeProgress& type) { return type.switching_shards > 0; });
}

ModuleOverview::Phase phase_of(const Deployment& current, const Answers& answers, std::uint64_t stuck_count) {
  using Phase = ModuleOverview::Phase;
  if (current.step == Deployment::Step::loading) return Phase::loading;
  const bool is_ending = current.step == Deployment::Step::switching && current.share % full_share == 0;
  if (is_missing(current, answers) && !after_reports(current, answers, {})) return Phase::missing;
  if (std::ranges::any_of(answers, [&](const Answer& answer) { return is_switching(current, answer); }))
    return Phase::switching;
  if (current.step == Deployment::Step::steady) return Phase::steady;
  if (stuck_count > 0) return Phase::stuck;
  return is_ending ? Phase::switching : Phase::canary;
}

// Names the first member whose own file is not what the deployment or the other members run.
std::string differing_files(const Deployment& current, const Answers& answers) {
  std::optional<File> expected = current.old_file;
  for (const Answer& answer : answers) {
    if (!answer.report || answer.report->role != Report::Role::own_file || !answer.report->running) continue;
    if (!expected && current.is_empty()) expected = answer.report->running;
    if (answer.report->running != expected) {
      return "the configured files differ: member " + answer.member.name + " runs its own file " +
             answer.report->running->text();
    }
  }
  for (const Answer& answer : answers) {
    if (!answer.report || answer.report->role != Report::Role::follower) continue;
    const std::optional<File>& configured = answer.report->configured;
    if (!configured || configured == current.old_file || configured == current.new_file) continue;
    return "the configured files differ from the deployment, which holds: member " + answer.member.name +
           " has " + configured->text() + "; `shoal module load` runs it, `shoal module forget " +
           current.module + "` drops the deployment";
  }
  return "";
}

}  // namespace

ModuleOverview overview_of(const Deployment& current, const Answers& answers) {
  ModuleOverview overview{current.module};
  overview.share = current.share;
  for (const auto& file : {current.old_file, current.new_file}) {
    if (file) overview.generations.push_back({file->version, file->sha256});
  }
  for (const Answer& answer : answers) {
    if (answer.report) {
      add_member(overview, current, answer.member.name, *answer.report);
    } else {
      overview.unanswered.push_back(answer.member.name);
    }
  }
  overview.phase = phase_of(current, answers, overview.stuck_count);
  overview.note = current.note;
  if (overview.phase == ModuleOverview::Phase::missing) {
    add_sentence(overview.note,
                 "no member can run the deployment: load a file with `shoal module load`, or drop "
                 "the deployment with `shoal module forget " +
                     current.module + "`");
  } else if (overview.phase == ModuleOverview::Phase::switching && current.new_file) {
    const std::string unfinished = unfinished_shards(current, answers);
    add_sentence(overview.note, unfinished);
    const auto absent =
        std::ranges::find_if(answers, [](const Answer& one) { return !one.member.is_reachable; });
    if (!unfinished.empty() && absent != answers.end()) {
      add_sentence(overview.note, "member " + absent->member.name + " is unreachable: wait for it, or " +
                                      "`shoal cluster down " + absent->member.name + "`");
    }
  }
  add_sentence(overview.note, differing_files(current, answers));
  return overview;
}

}  // namespace shoal::deployment
