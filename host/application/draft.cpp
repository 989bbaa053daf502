#include "host/application/draft.hpp"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "host/application/elements.hpp"
#include "host/deployment/transitions.hpp"

namespace shoal::application {

namespace {

using config::Document;
using deployment::Deployment;
using deployment::File;
using deployment::full_share;
using deployment::Target;
using Kind = Document::Kind;
using Step = Deployment::Step;

deployment::Losses losses_in(const std::vector<std::string>& consents) {
  deployment::Losses losses;
  for (std::size_t index = 0; index < management::loss_names.size(); ++index)
    losses.bits[index] = std::ranges::count(consents, management::loss_names.at(index)) > 0;
  // That consent concerns only the revision, so no target stores it.
  losses.bits.reset(static_cast<std::size_t>(deployment::Loss::end_trial));
  return losses;
}

Error third_generation(const Deployment& current) {
  if (current.step == Step::loading) {
    return error(ErrorCode::already_exists, "module {0} is loading {1}: wait for `shoal module show {0}`",
                 current.module, current.new_file->text());
  }
  return error(
      ErrorCode::already_exists,
      "module {0} runs two generations, {1} and {2}: end that first, with `shoal module share {0} 100` "
      "or `shoal module rollback {0}`",
      current.module, current.old_file->text(), current.new_file->text());
}

// Makes the targets of one revision.
class Targets {
 public:
  Targets(const Basis& basis, const Change& change, const Revision& next,
          const std::map<std::string, Identity>& identities)
      : basis_(basis), change_(change), next_(next), identities_(identities) {}

  Result<Target> of(const Document::Element& module, const Plan& plan) const {
    const Target* before = target_of(basis_.newest(), module.name);
    const Deployment current = basis_.deployment(module.name);
    if (before != nullptr && !plan.replaced_modules.contains(module.name) && !repairs(module, *before)) {
      const bool is_waiting = change_.only_module == module.name && before->replaces &&
                              before->file != current.old_file && before->file != current.new_file;
      if (!is_waiting || !switching_file(current)) return steered(*before);
    }
    for (const Target& leaving : leaving_targets(basis_)) {
      if (leaving.module == module.name && has_settings_of(module.name, leaving.file)) return leaving;
    }
    Target target{.module = module.name, .file = new_file(module), .since = next_.number};
    if (before == nullptr || change_.care == Change::Care::cold ||
        basis_.missing_modules.contains(module.name))
      return target;
    // Under its earlier identity, the file is still loaded while its successor is on trial.
    if (change_.is_rollback && current.former_file && has_settings_of(module.name, *current.former_file))
      target.file = *current.former_file;
    if (before->replaces && has_settings_of(module.name, *before->replaces)) target.file = *before->replaces;
    target.file = switching_file(current).value_or(target.file);
    const bool is_in_progress = current.step != Step::steady;
    const bool is_loaded = target.file == current.old_file || target.file == current.new_file;
    if (is_in_progress && !is_loaded && change_.care == Change::Care::full) return third_generation(current);
    target.replaces = before->file;
    if (is_in_progress && is_loaded)
      target.replaces = target.file == current.old_file ? current.new_file : current.old_file;
    target.is_rollback = change_.is_rollback || (is_in_progress && target.file == current.old_file);
    target.share = target.is_rollback ? full_share : share_of(module.name).value_or(full_share);
    if (target.share != full_share) target.promotion = change_.promotion;
    target.allowed = losses_in(change_.consents);
    return target;
  }

 private:
  // A module that no member runs is deployed afresh if its path has other contents, or if it is stuck between
  // two files, even though the document stays the same.
  bool repairs(const Document::Element& module, const Target& before) const {
    return change_.care == Change::Care::full && basis_.missing_modules.contains(module.name) &&
           share_of(module.name) == full_share &&
           (basis_.deployment(module.name).step != Step::steady ||
            new_file(module).sha256 != before.file.sha256);
  }

  std::optional<std::uint32_t> share_of(const std::string& module) const {
    const bool is_meant = change_.only_module ? change_.only_module == module : true;
    return is_meant ? change_.share : std::nullopt;
  }

  // Only a replacement in progress has a share to change, and entities to retry.
  Target steered(Target target) const {
    const std::optional<std::uint32_t> share = share_of(target.module);
    const Deployment current = basis_.deployment(target.module);
    if (share && change_.care == Change::Care::automatic) {
      target.share = *share;
      return target;
    }
    if (!share || current.step == Step::steady || current.destination() != target.file) return target;
    Target next = target;
    next.allowed.bits |= losses_in(change_.consents).bits;
    // A repeated request does not send the promotion back to its first step.
    const bool is_repeated = !change_.promotion.steps.empty() && change_.promotion == target.promotion;
    if (is_repeated && next == target) return target;
    next.share = target.file != current.new_file ? full_share : is_repeated ? current.share : *share;
    next.promotion = change_.promotion;
    if (next != target || (change_.only_module && current.step == Step::switching)) next.since = next_.number;
    return next;
  }

  // Returns the file of a replacement in progress that is what the next document asks for.
  std::optional<File> switching_file(const Deployment& current) const {
    if (current.step == Step::steady) return std::nullopt;
    if (has_settings_of(current.module, *current.old_file)) return current.old_file;
    const bool is_usable =
        current.cause != Deployment::Cause::refused && has_settings_of(current.module, *current.new_file);
    return is_usable ? current.new_file : std::nullopt;
  }

  File new_file(const Document::Element& module) const {
    if (const auto found = identities_.find(module.name); found != identities_.end())
      return {found->second.sha256, found->second.version, next_.number};
    for (const Revision& revision : NewestFirst{basis_.history}) {
      const Document::Element* earlier = revision.document.find(Kind::module, module.name);
      const Target* target = target_of(revision, module.name);
      if (earlier != nullptr && target != nullptr && have_same_file(*earlier, module))
        return {target->file.sha256, target->file.version, next_.number};
    }
    return {};
  }

  bool has_settings_of(const std::string& module, const File& file) const {
    const Result<Document> earlier = with_file(basis_, module, file);
    if (!earlier) return false;
    const auto is_of_module = [&](const management::ApplicationChange& change) {
      if (change.kind == "module") return change.name == module;
      const auto type = basis_.types.find(change.name);
      return change.kind == "type" && type != basis_.types.end() && type->second.module == module &&
             std::ranges::any_of(change.keys, [](const auto& key) { return key.key.starts_with("config."); });
    };
    return std::ranges::none_of(differences(earlier.value(), next_.document), is_of_module);
  }

  const Basis& basis_;
  const Change& change_;
  const Revision& next_;
  const std::map<std::string, Identity>& identities_;
};

bool has_changed(const Revision& from, const Target& target) {
  const Target* before = target_of(from, target.module);
  return target.since > from.number || (before != nullptr && before->share != target.share);
}

// Shows a module's new file and share in its change.
void describe_target(const Target* before, const Target& target,
                     std::vector<management::ApplicationChange>& changes) {
  auto change = std::ranges::find_if(
      changes, [&](const auto& one) { return one.kind == "module" && one.name == target.module; });
  if (change == changes.end()) change = changes.insert(changes.begin(), {"change", "module", target.module});
  if (before == nullptr || before->file.sha256 != target.file.sha256) {
    // The path of an uploaded file is only a label.
    const bool is_upload =
        std::ranges::count(change->keys, "sha256", &management::ApplicationChange::Key::key) > 0;
    std::erase_if(change->keys,
                  [&](const auto& key) { return key.key == "sha256" || (is_upload && key.key == "path"); });
    change->keys.insert(change->keys.begin(),
                        {"version", before == nullptr ? "" : before->file.text(), target.file.text()});
  }
  const bool is_same_file = before != nullptr && before->file == target.file;
  if (is_same_file || target.share != full_share)
    change->keys.push_back(
        {"share", is_same_file ? std::to_string(before->share) : "", std::to_string(target.share)});
  if (!is_same_file && !target.promotion.steps.empty())
    change->keys.push_back({"steps", "", fmt::format("{}", fmt::join(target.promotion.steps, ","))});
}

// The last revision before the one that introduced the target's file, or null.
const Revision* revision_before(const History& history, const Target& target) {
  for (const Revision& revision : NewestFirst{history}) {
    const Target* earlier = target_of(revision, target.module);
    if (earlier == nullptr || earlier->file != target.file) return &revision;
  }
  return nullptr;
}

// Whether some member may lack the generation that the target asks for.
bool awaits_load(const Deployment& current, const Target& target) {
  const Deployment followed = deployment::in_effect(current, &target);
  if (followed.old_file == target.file) return false;
  if (followed.step == Step::loading || followed.cause == Deployment::Cause::refused) return true;
  return followed.new_file != target.file && !deployment::has_taken_up(followed, &target);
}

// A durable type may leave with its module's old file. If the new file still has the type, the members refuse
// to abandon its log.
RunningTypes staying_types(const Basis& basis, const Change& change, const Document& next) {
  RunningTypes types = basis.types;
  if (change.care != Change::Care::full) return types;
  const Document& newest = basis.newest().document;
  const std::set<std::string> declared = types_in(next);
  std::erase_if(types, [&](const auto& type) {
    const Document::Element* table = newest.find(Kind::type, type.first);
    const Document::Element* before = newest.find(Kind::module, type.second.module);
    const Document::Element* after = next.find(Kind::module, type.second.module);
    return table != nullptr && is_durable(*table) && !declared.contains(type.first) && before != nullptr &&
           after != nullptr && !have_same_file(*before, *after) &&
           change.share.value_or(full_share) == full_share;
  });
  return types;
}

// A type that no member reports may open before the commit, and a host may skip the revision that removes a
// module, and so keep its types open until the module is back.
void raise_definitions(const Basis& basis, const Plan& plan, Revision& next) {
  if (basis.history.empty()) return;
  for (const std::string& type : plan.reopened_types) next.definitions[type] = next.number;
  for (const auto& [name, type] : basis.types) {
    const bool leaves = target_of(basis.newest(), type.module) != nullptr &&
                        next.document.find(Kind::module, type.module) == nullptr;
    if (leaves) next.definitions[name] = next.number;
  }
}

// The hosts have not begun to run a revision whose module they have refused, so its rollback reopens only the
// types whose changes it cannot undo.
void restore_definitions(const Basis& basis, Revision& next) {
  const Wanted running = wanted_of(basis);
  if (running.revision == basis.newest().number) return;
  const Result<Plan> plan = plan_of(running.document, next.document, basis.types);
  if (!plan) return;
  next.definitions = running.definitions;
  raise_definitions(basis, plan.value(), next);
}

// The types of `before`, and the held ones, stay as they were. All others are as `newest` has them.
Wanted while_loading(const Revision& before, const Revision& newest, std::set<std::string> held_types) {
  held_types.merge(types_in(before.document));
  Wanted wanted{staged(before.document, newest.document, Stage::additions, held_types), before.number,
                before.definitions};
  for (const auto& [type, definition] : newest.definitions) {
    if (!held_types.contains(type)) wanted.definitions[type] = definition;
  }
  return wanted;
}

// Whether the type's table was removed together with a module that a later revision has added again.
bool has_returned_without_table(const History& history, const std::string& type) {
  const Revision* next = nullptr;
  std::set<std::string> later_modules;
  for (const Revision& revision : NewestFirst{history}) {
    if (revision.document.find(Kind::type, type) != nullptr) {
      return std::ranges::any_of(revision.targets, [&](const Target& target) {
        return later_modules.contains(target.module) && target_of(*next, target.module) == nullptr;
      });
    }
    next = &revision;
    for (const Target& target : revision.targets) later_modules.insert(target.module);
  }
  return false;
}

// A module that returns must not open a type with the table that was removed with it, because the end of
// another module's replacement would then change the open type. The tables of `switching_types` always stay.
Wanted while_switching(const History& history, Document running,
                       const std::set<std::string>& switching_types) {
  std::erase_if(running.elements, [&](const Document::Element& element) {
    return element.kind == Kind::type && !switching_types.contains(element.name) &&
           has_returned_without_table(history, element.name);
  });
  const Revision& newest = history.back();
  return {staged(running, newest.document, Stage::changes, types_in(running)), newest.number,
          newest.definitions};
}

}  // namespace

const Revision& Basis::newest() const {
  static const Revision none;
  return history.empty() ? none : history.back();
}

Deployment Basis::deployment(const std::string& module) const {
  const auto found = std::ranges::find(deployments, module, &Deployment::module);
  return found == deployments.end() ? Deployment{module} : *found;
}

const Target* target_of(const Revision& revision, const std::string& module) {
  const auto found = std::ranges::find(revision.targets, module, &Target::module);
  return found == revision.targets.end() ? nullptr : &*found;
}

const Revision* revision_of(const History& history, const std::string& module, const File& file) {
  for (const Revision& revision : NewestFirst{history}) {
    const Target* target = target_of(revision, module);
    if (target != nullptr && target->file == file) return &revision;
  }
  return nullptr;
}

bool is_uploaded(const Revision& revision, const std::string& module) {
  const Document::Element* element = revision.document.find(Kind::module, module);
  return element != nullptr && element->keys.contains("sha256");
}

bool have_same_file(const Document::Element& left, const Document::Element& right) {
  return value_of(left, "sha256") == value_of(right, "sha256") &&
         (left.keys.contains("sha256") || value_of(left, "path") == value_of(right, "path"));
}

std::set<std::string> types_in(const Document& document) {
  std::set<std::string> types;
  for (const Document::Element& element : document.elements) {
    if (std::string type = type_of(element); !type.empty()) types.insert(std::move(type));
  }
  return types;
}

std::vector<management::ApplicationChange> changes_between(const Revision& from, const Revision& to) {
  std::vector<management::ApplicationChange> changes = differences(from.document, to.document);
  for (const Target& target : to.targets) {
    if (has_changed(from, target)) describe_target(target_of(from, target.module), target, changes);
  }
  return changes;
}

Result<Document> with_file(const Basis& basis, const std::string& module, const File& file) {
  const Revision* earlier = revision_of(basis.history, module, file);
  if (earlier == nullptr) {
    return error(ErrorCode::not_found, "no stored revision has {} of module {}: load that file again",
                 file.text(), module);
  }
  const auto settings_in = [&](const Document& document) {
    Document settings;
    for (Document::Element element : document.elements) {
      const auto type = element.kind == Kind::type ? basis.types.find(element.name) : basis.types.end();
      if (type != basis.types.end() && type->second.module == module) {
        std::erase_if(element.keys, [](const auto& key) { return !key.first.starts_with("config."); });
      } else if (element.kind != Kind::module || element.name != module) {
        continue;
      }
      settings.elements.push_back(std::move(element));
    }
    return settings;
  };
  Document from = settings_in(basis.newest().document);
  Document to = settings_in(earlier->document);
  // A table that only the newest document has keeps its other keys.
  for (const Document::Element& element : from.elements) {
    if (to.find(element.kind, element.name) == nullptr) to.elements.push_back({element.kind, element.name});
  }
  return merged(basis.newest().document, from, to);
}

Result<Draft> draft_of(const Basis& basis, const Change& change, const Document& given,
                       const std::map<std::string, Identity>& identities, std::int64_t unix_ms) {
  const Revision& newest = basis.newest();
  SHOAL_TRY(document, change.edit(basis, given));
  // The path of an uploaded module is only a label.
  for (Document::Element& module : document.elements) {
    const Document::Element* before = newest.document.find(module.kind, module.name);
    if (module.kind == Kind::module && before != nullptr && have_same_file(*before, module))
      module.keys["path"] = value_of(*before, "path");
  }
  SHOAL_TRY(plan, plan_of(newest.document, document, staying_types(basis, change, document)));
  Revision next{newest.number + 1,
                unix_ms,
                change.author,
                change.note,
                std::move(document),
                {},
                newest.definitions,
                change.consents,
                newest.file,
                newest.cluster_version,
                newest.required_version};
  if (change.file_version) next.file = {*change.file_version, given};
  raise_definitions(basis, plan, next);
  if (change.care == Change::Care::automatic && change.is_rollback) restore_definitions(basis, next);
  const Targets targets(basis, change, next, identities);
  for (const Document::Element& module : next.document.elements) {
    if (module.kind != Kind::module) continue;
    SHOAL_TRY(target, targets.of(module, plan));
    if (has_changed(newest, target)) describe_target(target_of(newest, module.name), target, plan.changes);
    next.targets.push_back(std::move(target));
  }
  if (plan.changes.empty() && next.file == newest.file) return Draft{newest, {}};
  return Draft{std::move(next), std::move(plan.changes)};
}

std::vector<Target> leaving_targets(const Basis& basis) {
  const Revision& newest = basis.newest();
  const auto running = std::ranges::find(basis.history, wanted_of(basis).revision, &Revision::number);
  if (running == basis.history.end()) return {};
  const std::set<std::string> declared = types_in(newest.document);
  std::vector<Target> leaving = running->targets;
  std::erase_if(leaving, [&](const Target& target) {
    const auto passes_on = [&](const auto& type) {
      return type.second.module == target.module && declared.contains(type.first);
    };
    return target_of(newest, target.module) != nullptr ||
           basis.deployment(target.module).destination() != target.file ||
           std::ranges::any_of(basis.types, passes_on);
  });
  return leaving;
}

Wanted wanted_of(const Basis& basis) {
  const Revision& newest = basis.newest();
  const Revision* before_load = nullptr;
  const Revision* before_switch = nullptr;
  std::set<std::string> held_types;       // a type that runs need not have a table or a source
  std::set<std::string> switching_types;  // those that had a table when their module's replacement began
  for (const Target& target : newest.targets) {
    const Deployment followed = deployment::in_effect(basis.deployment(target.module), &target);
    const Revision* before = revision_before(basis.history, target);
    if (before == nullptr || (followed.step == Step::steady && followed.old_file == target.file)) continue;
    const bool is_loading = awaits_load(followed, target);
    const Revision*& oldest = is_loading ? before_load : before_switch;
    if (oldest == nullptr || before->number < oldest->number) oldest = before;
    for (const std::string& type : followed.types) {
      if (before->document.find(Kind::type, type) != nullptr) switching_types.insert(type);
    }
    if (!is_loading) continue;
    held_types.insert(followed.types.begin(), followed.types.end());
    for (const auto& [name, type] : basis.types) {
      if (type.module == target.module || target_of(newest, type.module) == nullptr) held_types.insert(name);
    }
  }
  if (before_load != nullptr) return while_loading(*before_load, newest, std::move(held_types));
  if (before_switch == nullptr) return {newest.document, newest.number, newest.definitions};
  return while_switching(basis.history, before_switch->document, switching_types);
}

}  // namespace shoal::application
