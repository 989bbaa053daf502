#include "host/deployment/commands.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <utility>

#include "host/deployment/overview.hpp"

namespace shoal::deployment {

namespace {

using Kind = management::ModuleCommand::Kind;
using Outcome = management::ModuleAnswer::Outcome;

constexpr std::int64_t commit_timeout_ms = 10'000;
constexpr std::int64_t settle_timeout_ms = loading_timeout_ms + 5'000;
constexpr std::int64_t answer_timeout_ms = commit_timeout_ms + settle_timeout_ms;
constexpr std::int64_t catch_up_timeout_ms = 5'000;
constexpr std::int64_t check_interval_ms = 20;
constexpr std::int64_t conflict_retry_ms = 100;

Outcome outcome_of(Kind kind, const Deployment& next, const Report& asker) {
  if (kind == Kind::show) return Outcome::unchanged;
  if (kind != Kind::load) return Outcome::accepted;
  if (next.new_file) return next.old_file ? Outcome::accepted : Outcome::created;
  return asker.running ? Outcome::unchanged : Outcome::created;
}

// True if the files that the member runs are about to change, or are unknown although the member is
// reachable.
bool is_catching_up(const Answer& answer, const Deployment& current) {
  if (!answer.report) return answer.member.is_reachable;
  return answer.report->number < current.number || answer.report->is_loading;
}

bool may_succeed_later(const Error& cause) {
  return cause.code == ErrorCode::already_exists || cause.code == ErrorCode::unavailable ||
         cause.code == ErrorCode::unreachable;
}

}  // namespace

void Commands::add(management::ModuleCommand command, std::optional<File> file, Done done) {
  if (pending_.size() >= pending_max)
    return done(error(ErrorCode::overloaded, "too many module commands are in progress: retry later"));
  pending_.push_back({std::move(command), std::move(file), std::move(done)});
}

void Commands::poll(std::int64_t now_ms) {
  now_ms_ = now_ms;
  for (Pending& pending : pending_) {
    if (!pending.since_ms) pending.since_ms = now_ms;
    if (pending.done && !pending.is_calling && now_ms >= pending.due_ms) step(pending);
  }
  pending_.remove_if([](const Pending& pending) { return !pending.done; });
}

void Commands::step(Pending& pending) {
  const std::string& module = pending.command.module;
  const std::int64_t age_ms = now_ms_ - pending.since_ms.value_or(now_ms_);
  if (age_ms >= (pending.number ? answer_timeout_ms : commit_timeout_ms)) {
    const std::string advice = fmt::format(": check /healthz and `shoal module show {}`", module);
    return std::exchange(pending.done, {})(
        pending.number
            ? error(ErrorCode::deadline, "the command is still in progress{}", advice)
            : error(ErrorCode::unavailable, "the coordinator has not confirmed the command{}", advice));
  }
  const bool is_current = pending.number
                              ? deployer_.deployment(module).number >= *pending.number
                              : pending.command.kind == Kind::show || deployer_.is_committed(module);
  if (!is_current) return;
  pending.is_calling = true;
  peers_.gather(module, [this, &pending](const std::vector<MemberReport>& reports) {
    pending.is_calling = false;
    const Answers answers = decode_answers(reports);
    pending.number ? conclude(pending, answers) : decide(pending, answers);
  });
}

void Commands::decide(Pending& pending, const Answers& answers) {
  const Deployment current = deployer_.deployment(pending.command.module);
  const bool waits_for_members = current.step == Deployment::Step::steady &&
                                 pending.command.kind != Kind::show &&
                                 now_ms_ - pending.since_ms.value_or(now_ms_) < catch_up_timeout_ms;
  if (waits_for_members &&
      std::ranges::any_of(answers, [&](const Answer& one) { return is_catching_up(one, current); })) {
    pending.due_ms = now_ms_ + check_interval_ms;
    return;
  }
  const Report asker = deployer_.report(current.module);
  const Result<Next> decided = after_command(current, pending.command, pending.file, asker, answers);
  if (!decided) return std::exchange(pending.done, {})(decided.error());
  const Deployment next = decided.value().value_or(current);
  const bool waits_for_load = next.step == Deployment::Step::loading && pending.command.kind != Kind::show;
  pending.attempt = waits_for_load ? next.attempt : 0;
  pending.outcome = outcome_of(pending.command.kind, next, asker);
  if (!decided.value()) {
    pending.number = current.number;
    return conclude(pending, answers);
  }
  if (pending.outcome == Outcome::created) deployer_.follower(current.module).invite();
  pending.is_calling = true;
  peers_.propose(to_entry(next), current.number,
                 [this, &pending, number = next.number](const Result<void>& proposed) {
                   pending.is_calling = false;
                   if (proposed) {
                     pending.number = number;
                   } else if (may_succeed_later(proposed.error())) {
                     pending.due_ms = now_ms_ + conflict_retry_ms;
                   } else {
                     std::exchange(pending.done, {})(proposed.error());
                   }
                 });
}

// The reply to a refused load is delayed until the deployment is steady again, and the reply for a new module
// until its types exist. The caller's next command can then rely on that state.
void Commands::conclude(Pending& pending, const Answers& answers) const {
  const Deployment current = deployer_.deployment(pending.command.module);
  pending.due_ms = now_ms_ + check_interval_ms;
  if (pending.attempt != 0 && current.attempt != pending.attempt) {
    return std::exchange(pending.done, {})(
        error(ErrorCode::already_exists,
              "a later command has superseded this one: see `shoal module show {}`", current.module));
  }
  if (pending.attempt != 0 && current.step == Deployment::Step::loading) return;
  management::ModuleOverview overview = overview_of(current, answers);
  const bool is_refused = pending.attempt != 0 && current.cause == Deployment::Cause::refused;
  const bool is_settling = overview.phase == management::ModuleOverview::Phase::switching &&
                           now_ms_ - pending.since_ms.value_or(now_ms_) < settle_timeout_ms;
  if (is_settling && (is_refused || pending.outcome == Outcome::created)) return;
  const Done done = std::exchange(pending.done, {});
  if (is_refused) return done(error(ErrorCode::refused, "module {} {}", current.module, current.note));
  const Report here = deployer_.report(current.module);
  if (pending.outcome == Outcome::created && !here.failures.empty())
    return done(error(ErrorCode::refused, here.failures.front().reason));
  done(management::ModuleAnswer{pending.outcome, std::move(overview)});
}

}  // namespace shoal::deployment
