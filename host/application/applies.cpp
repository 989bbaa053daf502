#include "host/application/applies.hpp"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "host/application/consents.hpp"
#include "host/application/defaults.hpp"
#include "host/application/versions.hpp"
#include "host/deployment/transitions.hpp"

namespace shoal::application {

namespace {

using config::Document;
using management::ApplicationChange;
using management::ApplicationPlan;

constexpr std::int64_t step_retry_ms = 20;
constexpr std::int64_t stall_timeout_ms = 10'000;
constexpr std::int64_t check_timeout_ms = 50'000;
constexpr std::int64_t commit_timeout_ms = 60'000;  // the coordinator may have to store large files
constexpr std::string_view end_trial_consent =
    management::loss_names[static_cast<std::size_t>(deployment::Loss::end_trial)];

bool is_passing(const Error& why) {
  return why.code == ErrorCode::unavailable || why.code == ErrorCode::unreachable ||
         why.code == ErrorCode::overloaded || why.code == ErrorCode::deadline;
}

// Returns the module of the document that names the same file, or null.
const Document::Element* find_file(const Document& document, const Document::Element& module) {
  const auto found = std::ranges::find_if(document.elements, [&](const Document::Element& other) {
    return other.kind == Document::Kind::module && have_same_file(other, module);
  });
  return found == document.elements.end() ? nullptr : &*found;
}

const Document::Element* find_file(const History& history, const Document::Element& module) {
  for (const Revision& revision : NewestFirst{history}) {
    if (const Document::Element* found = find_file(revision.document, module)) return found;
  }
  return nullptr;
}

Basis basis_of(const History& history, std::vector<deployment::Deployment> deployments,
               const Statuses& statuses) {
  Basis basis{history, std::move(deployments)};
  std::set<std::string> running;
  for (const StatusOf& one : statuses) {
    if (!one.status) continue;
    for (const auto& [name, type] : one.status->types) {
      RunningType& known = basis.types.try_emplace(name, type).first->second;
      if (known.shards == 0) known = type;
      known.entities_max = std::max(known.entities_max, type.entities_max);
      known.has_parked = known.has_parked || type.has_parked;
      known.is_suspended = known.is_suspended || type.is_suspended;
    }
    running.insert(one.status->running_modules.begin(), one.status->running_modules.end());
    basis.missing_modules.insert(one.status->failed_modules.begin(), one.status->failed_modules.end());
  }
  std::erase_if(basis.missing_modules, [&](const std::string& module) { return running.contains(module); });
  return basis;
}

void add_verdict(const Verdict& verdict, std::vector<ApplicationChange>& changes) {
  for (const auto& new_type : verdict.new_types) {
    auto change = std::ranges::find_if(changes, [&](const ApplicationChange& one) {
      return one.kind == "type" && one.name == new_type.first;
    });
    if (change == changes.end()) {
      const auto is_later = [](const ApplicationChange& one) {
        return one.kind == "source" || one.kind == "sink";
      };
      change = changes.insert(std::ranges::find_if(changes, is_later), {"add", "type", new_type.first});
    }
    change->effect = new_type.second;
  }
  for (ApplicationChange& change : changes) {
    const auto source = verdict.sources.find(change.name);
    if (change.kind == "source" && change.action == "add" && source != verdict.sources.end())
      change.effect = source->second;
    for (const Verdict::Loss& loss : verdict.losses) {
      if (change.kind != "module" || change.name != loss.module ||
          std::ranges::count(change.consents, loss.consent) > 0)
        continue;
      change.consents.push_back(loss.consent);
      change.losses.push_back(loss.reason);
    }
  }
}

void warn(const std::string& warning, ApplicationChange& change, Applies::Outcome& outcome) {
  for (std::string* text : {&change.effect, &outcome.warning}) *text += (text->empty() ? "" : "; ") + warning;
}

// Returns a member's evidence against the module's file on trial, or null.
const std::string* find_doubt(const Statuses& statuses, const std::string& module) {
  for (const StatusOf& one : statuses) {
    if (one.status && one.status->doubts.contains(module)) return &one.status->doubts.at(module);
  }
  return nullptr;
}

// Lanes hold two generations, so a new file takes the place of the running file's fallback. That needs a
// consent if there is evidence against the running file, and otherwise causes a warning.
void note_ended_trials(const deployment::Deployer& deployer, const Statuses& statuses, const Revision& next,
                       Applies::Outcome& outcome) {
  outcome.warning.clear();
  for (ApplicationChange& change : outcome.plan.changes) {
    const deployment::Target* target = change.kind == "module" ? target_of(next, change.name) : nullptr;
    if (target == nullptr || target->is_rollback || !target->replaces) continue;
    const deployment::Deployment current = deployer.deployment(change.name);
    if (current.new_file || !deployer.is_on_trial(current) || target->file == current.old_file ||
        target->file == current.former_file)
      continue;
    if (const std::string* doubt = find_doubt(statuses, change.name)) {
      change.consents.emplace_back(end_trial_consent);
      change.losses.push_back(
          fmt::format("{} is still on trial, and {}. Another version would end that trial, so run `shoal "
                      "module rollback {}` first, "
                      "or wait for node.module_trial",
                      current.old_file->text(), *doubt, change.name));
    }
    const std::string warning = fmt::format(
        "this ends the trial of {}, so input that fails on it becomes dead letters: if that version is "
        "suspect, roll back to {} first, and then load the new one",
        current.old_file->text(), current.former_file->text());
    warn(warning, change, outcome);
  }
}

}  // namespace

void Applies::add(Change change, Done done) {
  if (pending_.size() >= pending_max)
    return done(
        error(ErrorCode::overloaded, "too many changes to the application are in progress: retry later"));
  for (const std::string& consent : change.consents) {
    if (is_consent(consent)) continue;
    return done(error(ErrorCode::refused, "'{}' is no consent: allow {}, pause or remove=NAME", consent,
                      fmt::join(management::loss_names, ", ")));
  }
  pending_.push_back({std::move(change), std::move(done)});
}

void Applies::poll(deployment::Now now) {
  now_ = now;
  for (Pending& pending : pending_) {
    if (pending.done && !pending.is_calling && now.steady_ms >= pending.due_ms) run(pending);
  }
  pending_.remove_if([](const Pending& pending) { return !pending.done; });
}

void Applies::run(Pending& pending) {
  const bool lacks_own_step =
      pending.outcome.plan.committed && options_.keeper->head().number <= pending.outcome.plan.from_revision;
  if (pending.step != Step::commit && (!options_.keeper->is_current() || lacks_own_step)) {
    return retry(pending, error(ErrorCode::unavailable,
                                "this host has not received the cluster's application yet: see /healthz"));
  }
  if (options_.keeper->needs_migration() && !pending.change.cluster_version) {
    return retry(pending,
                 error(ErrorCode::unavailable, "the cluster version is being migrated: see `shoal why`"));
  }
  if (pending.step == Step::identify) return identify(pending);
  if (pending.step == Step::draft) return begin_draft(pending);
  pending.step == Step::check ? check(pending) : commit(pending);
}

void Applies::enter(Pending& pending, Step step) {
  pending.step = step;
  if (step != Step::draft) pending.stalled_ms.reset();
  run(pending);
}

void Applies::retry(Pending& pending, const Error& why) const {
  if (!pending.stalled_ms) pending.stalled_ms = now_.steady_ms;
  const std::int64_t stalled_for_ms = now_.steady_ms - *pending.stalled_ms;
  pending.due_ms = now_.steady_ms + step_retry_ms + stalled_for_ms / 10;
  if (stalled_for_ms < stall_timeout_ms) return;
  std::exchange(pending.done, {})(is_passing(why) ? error(ErrorCode::unavailable, why.message) : why);
}

// The content of an uploaded file never changes, so it is identified only once.
void Applies::identify(Pending& pending) {
  const std::vector<Document::Element>& elements = pending.change.given.elements;
  for (; pending.element < elements.size(); ++pending.element) {
    Document::Element element = elements[pending.element];
    if (element.kind == Document::Kind::module) {
      const Document::Element* known = find_file(options_.keeper->history(), element);
      if (known == nullptr || !element.keys.contains("sha256")) {
        pending.is_calling = true;
        return options_.environment->identify(element, [this, &pending](const Result<Identity>& identity) {
          take_identity(pending, identity);
        });
      }
      element.name = known->name;
    }
    pending.outcome.given.elements.push_back(std::move(element));
  }
  std::set<std::string> ids;
  for (const Document::Element& module : pending.outcome.given.elements) {
    if (module.kind != Document::Kind::module || ids.insert(module.name).second) continue;
    return std::exchange(pending.done, {})(
        error(ErrorCode::bad_config,
              "two [[modules]] have the id {}: remove one of them, or give it another id", module.name));
  }
  if (pending.change.only_module == "" && !ids.empty()) pending.change.only_module = *ids.begin();
  enter(pending, Step::draft);
}

void Applies::take_identity(Pending& pending, const Result<Identity>& identity) {
  pending.is_calling = false;
  Document::Element module = pending.change.given.elements[pending.element];
  std::vector<Document::Element>& identified = pending.outcome.given.elements;
  if (identity) {
    module.name = identity.value().id;
    pending.identities[module.name] = identity.value();
    identified.push_back(std::move(module));
  } else if (const Document::Element* known = find_file(options_.keeper->history(), module)) {
    module.name = known->name;
    identified.push_back(std::move(module));
  } else if (is_passing(identity.error())) {
    return pending.change.care == Change::Care::cold ? std::exchange(pending.done, {})(identity.error())
                                                     : retry(pending, identity.error());
  } else if (pending.change.care != Change::Care::cold) {
    return std::exchange(pending.done, {})(error(ErrorCode::refused, identity.error().message));
  } else {
    pending.outcome.skipped_modules.emplace(module.name, identity.error());
    const AcceptedFile accepted = options_.keeper->newest().file.value_or(AcceptedFile{});
    for (const Document::Element& earlier : accepted.document.elements) {
      if (earlier.kind == module.kind && earlier.keys.at("path") == module.keys.at("path"))
        identified.push_back(earlier);
    }
  }
  ++pending.element;
  identify(pending);
}

// Each module's deployment must name the file that runs before a revision replaces it. Otherwise the hosts
// would return to an earlier file, or take the replacement for a deployment that has been lost.
Result<void> Applies::check_settled(const Change& change) const {
  if (options_.keeper->needs_migration()) return success();  // nothing is deployed before the migration
  const deployment::Deployer& deployer = *options_.deployer;
  for (const deployment::Target& target : options_.keeper->newest().targets) {
    const deployment::Deployment current = deployer.deployment(target.module);
    if (!deployer.is_committed(target.module) || deployment::in_effect(current, &target) != current)
      return error(ErrorCode::unavailable, "the coordinator has not deployed module {} yet", target.module);
    const bool is_loading =
        !deployment::has_taken_up(current, &target) || current.step == deployment::Deployment::Step::loading;
    // The target may be waiting for a replacement that only a module command can end.
    const bool steers = change.only_module == target.module &&
                        current.step == deployment::Deployment::Step::switching &&
                        target.file != current.old_file && target.file != current.new_file;
    const bool may_interrupt = change.is_rollback || change.care == Change::Care::automatic || steers;
    if ((is_loading || current.destination() != target.file) && !may_interrupt) {
      return error(ErrorCode::already_exists, "module {0} is loading {1}: wait for `shoal module show {0}`",
                   target.module, target.file.text());
    }
  }
  return success();
}

void Applies::begin_draft(Pending& pending) {
  if (pending.change.care == Change::Care::cold) return discover(pending, {});
  if (const Result<void> settled = check_settled(pending.change); !settled)
    return retry(pending, settled.error());
  pending.is_calling = true;
  gather_statuses(
      *options_.peers, [this, &pending, head = options_.keeper->head()](const Statuses& statuses) {
        pending.is_calling = false;
        if (pending.change.cluster_version) return raise(pending, statuses);
        const auto silent = std::ranges::find_if(statuses, &StatusOf::is_silent);
        if (silent != statuses.end() && pending.change.care == Change::Care::full) {
          return retry(pending, error(ErrorCode::unavailable, "member {} does not answer: see `shoal why`",
                                      silent->member.name));
        }
        if (head == options_.keeper->head()) discover(pending, statuses);
      });
}

// An edit that fails is reported by the draft.
void Applies::discover(Pending& pending, const Statuses& statuses) {
  const Keeper& keeper = *options_.keeper;
  const Basis basis = basis_of(keeper.history(), options_.deployer->deployments(), statuses);
  const Result<Document> next = pending.change.edit(basis, pending.outcome.given);
  if (!next || !takes_defaults(pending.change, version_with(statuses))) return draft(pending, statuses);
  pending.is_calling = true;
  options_.environment->discover(next.value(), modules_to_discover(basis, next.value()),
                                 [this, &pending, statuses, head = keeper.head()](Discovery discovery) {
                                   pending.is_calling = false;
                                   pending.discovery = std::move(discovery);
                                   if (head == options_.keeper->head()) draft(pending, statuses);
                                 });
}

cluster::Version Applies::version_with(const Statuses& statuses) const {
  const Keeper& keeper = *options_.keeper;
  return next_version(keeper.history(), keeper.build(), statuses, keeper.first_version());
}

void Applies::draft(Pending& pending, const Statuses& statuses) {
  const Change& change = pending.change;
  const std::uint64_t newest = options_.keeper->head().number;
  const Basis basis = basis_of(options_.keeper->history(), options_.deployer->deployments(), statuses);
  Result<Draft> drafted = draft_with_defaults(basis, change, pending.outcome.given, pending.identities,
                                              pending.discovery, version_with(statuses), now_.unix_ms);
  // A request that is repeated after a lost answer finds its own revision.
  const bool is_repeated = drafted && drafted.value().revision.number == newest && !change.file_version &&
                           change.if_revision == newest - 1;
  if (change.if_revision && *change.if_revision != newest && !is_repeated) {
    return std::exchange(pending.done, {})(error(ErrorCode::already_exists,
                                                 "the newest revision is {}, not {}: see `shoal app history`",
                                                 newest, *change.if_revision));
  }
  if (!drafted) return std::exchange(pending.done, {})(drafted.error());
  pending.revision = std::move(drafted.value().revision);
  const Keeper& keeper = *options_.keeper;
  const Result<void> fits =
      fit_to_version(pending.revision, keeper.build(), statuses, keeper.first_version());
  if (!fits) return std::exchange(pending.done, {})(fits.error());
  pending.outcome.plan = {newest, pending.revision.number, false, std::move(drafted.value().changes)};
  note_ended_trials(*options_.deployer, statuses, pending.revision, pending.outcome);
  // A new file that has hung in the discovery would delay a start again, and could not be compared either.
  const auto is_undiscovered = [&](const deployment::Target& target) {
    return target.since > newest && takes_defaults(change, version_with(statuses)) &&
           !pending.discovery.contains(target.module);
  };
  const bool is_checked = change.care == Change::Care::full ||
                          (change.care == Change::Care::cold && newest > 0 && !change.is_dry_run &&
                           std::ranges::none_of(pending.revision.targets, is_undiscovered));
  if (change.file_version && !change.is_dry_run) {
    ApplicationPlan& plan = pending.outcome.plan;
    const std::string unaccepted = find_missing_consents(change, plan);
    if (!is_checked && !unaccepted.empty())
      return std::exchange(pending.done, {})(error(ErrorCode::refused, unaccepted));
    // A host that starts with a new image waits for the end of the trial, where a refusal would make it exit.
    if (plan.missing_consents == std::vector{std::string(end_trial_consent)})
      return std::exchange(pending.done, {})(error(ErrorCode::already_exists, unaccepted));
  }
  if (pending.revision.number == newest || (change.is_dry_run && !is_checked))
    return std::exchange(pending.done, {})(pending.outcome);
  enter(pending, is_checked ? Step::check : Step::commit);
}

void Applies::raise(Pending& pending, const Statuses& statuses) {
  const Keeper& keeper = *options_.keeper;
  Result<Draft> drafted = draft_raise(basis_of(keeper.history(), options_.deployer->deployments(), statuses),
                                      pending.change, options_.peers->members(), statuses, now_.unix_ms);
  if (!drafted && is_passing(drafted.error())) return retry(pending, drafted.error());
  if (!drafted) return std::exchange(pending.done, {})(drafted.error());
  pending.revision = std::move(drafted.value().revision);
  ApplicationPlan& plan = pending.outcome.plan;
  if (plan.from_revision == 0) plan.from_revision = keeper.head().number;
  plan.to_revision = pending.revision.number;
  if (plan.to_revision == keeper.head().number || pending.change.is_dry_run)
    return std::exchange(pending.done, {})(pending.outcome);
  enter(pending, Step::commit);
}

void Applies::check(Pending& pending) {
  if (options_.keeper->head().number + 1 != pending.revision.number) return enter(pending, Step::draft);
  const auto request = [&pending](bool is_self) {
    const bool is_file = pending.change.file_version.has_value();
    return request_of(Call::check, encode(Candidate{pending.revision, is_self, is_file && !is_self}));
  };
  pending.is_calling = true;
  if (pending.change.care == Change::Care::cold) {
    const auto take = [this, &pending](const Result<Verdict>& verdict) {
      const deployment::Member self{.name = pending.change.author};
      take_verdicts(pending,
                    {{self, verdict ? Result<std::string>(encode(verdict.value())) : verdict.error()}});
    };
    return options_.environment->check({.revision = pending.revision, .is_cold = true}, take);
  }
  call_all(*options_.peers, request, check_timeout_ms,
           [this, &pending](const std::vector<MemberAnswer>& answers) { take_verdicts(pending, answers); });
}

void Applies::take_verdicts(Pending& pending, const std::vector<MemberAnswer>& answers) {
  pending.is_calling = false;
  ApplicationPlan& plan = pending.outcome.plan;
  plan.unchecked_members.clear();
  std::map<std::string, std::vector<std::string>> members_by_problem;
  std::set<std::string> unchecked;
  std::map<std::string, std::string> shared_groups;
  std::optional<Error> silence;
  for (const auto& [member, bytes] : answers) {
    const Result<Verdict> verdict = bytes ? decode_verdict(bytes.value()) : bytes.error();
    if (!verdict && member.is_reachable && member.is_up)
      silence = error(ErrorCode::unavailable, "member {}: {}", member.name, verdict.error().message);
    if (!verdict) {
      plan.unchecked_members.push_back(member.name);
      continue;
    }
    for (const std::string& problem : verdict.value().problems)
      members_by_problem[problem].push_back(member.name);
    add_verdict(verdict.value(), plan.changes);
    unchecked.insert(verdict.value().unchecked_modules.begin(), verdict.value().unchecked_modules.end());
    shared_groups.insert(verdict.value().shared_groups.begin(), verdict.value().shared_groups.end());
  }
  std::string refusal;
  for (const auto& [problem, members] : members_by_problem) {
    refusal += fmt::format("{}member{} {}: {}", refusal.empty() ? "" : "\n", members.size() > 1 ? "s" : "",
                           fmt::join(members, ", "), problem);
  }
  if (!refusal.empty()) return std::exchange(pending.done, {})(error(ErrorCode::refused, refusal));
  if (silence) return retry(pending, *silence);
  for (ApplicationChange& change : plan.changes) {
    if (change.kind == "source" && shared_groups.contains(change.name))
      warn(shared_groups[change.name], change, pending.outcome);
    if (change.kind != "module" || !unchecked.contains(change.name)) continue;
    warn("its stored data is unchecked, because the file declares no shapes: rebuild it with this SDK",
         change, pending.outcome);
  }
  const std::string unaccepted = find_missing_consents(pending.change, plan);
  if (pending.change.is_dry_run) return std::exchange(pending.done, {})(pending.outcome);
  if (!unaccepted.empty()) return std::exchange(pending.done, {})(error(ErrorCode::refused, unaccepted));
  enter(pending, Step::commit);
}

// The coordinator recognizes a revision that it has already committed, so the call can be repeated.
void Applies::commit(Pending& pending) {
  const auto in_doubt = [](const Error& why) {
    return error(ErrorCode::unavailable,
                 "the coordinator has not confirmed the revision ({}): see `shoal app history`", why.message);
  };
  const std::optional<deployment::Member> coordinator = options_.peers->coordinator();
  if (!coordinator) return retry(pending, in_doubt(error(ErrorCode::unavailable, "it is not known")));
  pending.is_calling = true;
  options_.peers->call(*coordinator, request_of(Call::commit, encode(pending.revision)), commit_timeout_ms,
                       [this, &pending, in_doubt](const Result<std::string>& answer) {
                         pending.is_calling = false;
                         pending.outcome.plan.committed = pending.outcome.plan.committed || answer;
                         if (answer && pending.change.cluster_version > pending.revision.cluster_version)
                           return enter(pending, Step::draft);
                         if (answer) return std::exchange(pending.done, {})(pending.outcome);
                         if (is_passing(answer.error())) return retry(pending, in_doubt(answer.error()));
                         if (answer.error().code != ErrorCode::already_exists)
                           return std::exchange(pending.done, {})(answer.error());
                         pending.step = Step::draft;
                         retry(pending, answer.error());
                       });
}

}  // namespace shoal::application
