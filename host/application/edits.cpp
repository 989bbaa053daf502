#include "host/application/edits.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "host/application/defaults.hpp"
#include "host/application/elements.hpp"
#include "host/config/document_text.hpp"
#include "host/config/former_defaults.hpp"
#include "host/config/strategy_edit.hpp"
#include "host/config/toml_text.hpp"

namespace shoal::application {

namespace {

using config::Document;
using deployment::Deployment;
using Kind = Document::Kind;
using Step = Deployment::Step;
using management::ModuleCommand;

std::string toml_string(std::string text) { return config::write_toml({std::move(text), {}, {}, {}}); }

Change change_with(const management::ApplyOptions& options) {
  Change change;
  change.consents = options.allowed;
  change.if_revision = options.if_revision;
  change.is_dry_run = options.dry_run;
  change.author = options.author;
  return change;
}

void set_share(Change& change, std::uint32_t share, const deployment::Promotion& promotion) {
  change.share = promotion.steps.empty() ? share : promotion.steps.front();
  if (promotion.steps.size() > 1) change.promotion = promotion;
}

Result<const Revision*> rollback_revision(const History& history, std::optional<std::uint64_t> number) {
  for (const Revision& revision : NewestFirst{history}) {
    if (number ? revision.number == *number
               : !differences(revision.document, history.back().document).empty())
      return &revision;
  }
  if (number)
    return error(ErrorCode::not_found, "revision {} is not stored: see `shoal app history`", *number);
  return error(ErrorCode::already_exists, "there is no earlier application to roll back to");
}

// A rollback of a source's topics needs the same `renamed_topics` as the change did.
Document with_topic_consents(Document document, const Document& newest) {
  for (Document::Element& element : document.elements) {
    const Document::Element* table =
        element.kind == Kind::type ? newest.find(Kind::type, element.name) : nullptr;
    const auto has_other_topics = [&](const Document::Element& source) {
      if (source.kind != Kind::source || type_of(source) != element.name) return false;
      const Document::Element* now = newest.find(Kind::source, source.name);
      return now == nullptr || value_of(*now, "topics") != value_of(source, "topics");
    };
    if (table != nullptr && table->keys.contains("renamed_topics") &&
        std::ranges::any_of(document.elements, has_other_topics))
      element.keys["renamed_topics"] = table->keys.at("renamed_topics");
  }
  return document;
}

// The types stay as they are, because a table that only one revision has would differ in its durability.
Document with_former_stream_defaults(const Revision& revision, cluster::Version version) {
  Document document = config::with_former_defaults(revision.document, revision.cluster_version, version);
  for (Document::Element& element : document.elements) {
    if (element.kind == Kind::type) element = *revision.document.find(Kind::type, element.name);
  }
  return document;
}

Error conflict(const Deployment& current, const std::string& text) {
  return error(ErrorCode::already_exists, "module {} {}", current.module, text);
}

// Returns the file that should run after a `share` or a `rollback`.
Result<deployment::File> file_after(const ModuleCommand& command, const Deployment& current) {
  if (command.kind == ModuleCommand::Kind::share) {
    if (current.step == Step::steady || (current.cause == Deployment::Cause::refused && command.share != 0))
      return conflict(current, "has no new generation: load one with `shoal module load FILE --share N`");
    return command.share == 0 ? *current.old_file : *current.new_file;
  }
  if (current.step != Step::steady)
    return current.cause == Deployment::Cause::rollback ? *current.new_file : *current.old_file;
  if (current.former_file) return *current.former_file;
  return conflict(current, "has no previous version to roll back to: load the file that should run");
}

// A module keeps its settings and its role when it gets another file, even after an unload.
Document with_loaded(const Basis& basis, Document::Element loaded) {
  for (const Revision& revision : NewestFirst{basis.history}) {
    const Document::Element* earlier = revision.document.find(Kind::module, loaded.name);
    if (earlier == nullptr) continue;
    loaded.keys.insert(earlier->keys.begin(), earlier->keys.end());
    break;
  }
  Document document = basis.newest().document;
  const auto known = std::ranges::find_if(document.elements, [&](const auto& one) {
    return one.kind != Kind::module || one.name == loaded.name;
  });
  if (known == document.elements.end() || known->kind != Kind::module) {
    document.elements.insert(known, std::move(loaded));
  } else {
    *known = std::move(loaded);
  }
  return document;
}

Result<Document> after_command(const ModuleCommand& command, const Basis& basis, const Document& given) {
  if (command.kind == ModuleCommand::Kind::load) return with_loaded(basis, given.elements.at(0));
  Document document = basis.newest().document;
  if (document.find(Kind::module, command.module) == nullptr)
    return error(ErrorCode::not_found, "there is no module {}: see `shoal module list`", command.module);
  const Deployment current = basis.deployment(command.module);
  if (command.kind != ModuleCommand::Kind::unload) {
    SHOAL_TRY(file, file_after(command, current));
    return with_file(basis, command.module, file);
  }
  if (current.step != Step::steady && !basis.missing_modules.contains(command.module))
    return conflict(current, "runs two generations: complete that replacement first, or roll it back");
  std::erase_if(document.elements,
                [&](const auto& one) { return one.kind == Kind::module && one.name == command.module; });
  return document;
}

}  // namespace

Result<Change> change_of(const management::ApplyApplication& request) {
  SHOAL_TRY(document, config::read_document(request.document, "the application"));
  Change change = change_with(request);
  change.given = std::move(document);
  change.edit = [](const Basis&, const Document& given) -> Result<Document> { return given; };
  set_share(change, request.share, request.promotion);
  change.note = "apply";
  return change;
}

Change change_of(const management::RollBackApplication& request) {
  Change change = change_with(request);
  change.edit = [number = request.revision](const Basis& basis, const Document&) -> Result<Document> {
    SHOAL_TRY(revision, rollback_revision(basis.history, number));
    return with_topic_consents(with_former_defaults(basis, *revision, basis.newest().cluster_version),
                               basis.newest().document);
  };
  change.is_rollback = true;
  change.note = request.revision ? fmt::format("rollback to revision {}", *request.revision) : "rollback";
  return change;
}

Change change_of(const ModuleCommand& command) {
  using Command = ModuleCommand::Kind;
  Change change;
  change.edit = [command](const Basis& basis, const Document& given) {
    return after_command(command, basis, given);
  };
  for (std::size_t index = 0; index < management::loss_names.size(); ++index) {
    if (command.allowed.bits[index]) change.consents.emplace_back(management::loss_names.at(index));
  }
  change.author = command.author;
  change.only_module = command.module;
  change.is_rollback =
      command.kind == Command::rollback || (command.kind == Command::share && command.share == 0);
  set_share(change, change.is_rollback ? deployment::full_share : command.share, command.promotion);
  if (command.kind == Command::load) {
    const std::string label =
        command.path.empty() ? command.sha256 : std::filesystem::path(command.path).filename().string();
    change.given.elements.push_back(
        {Kind::module, label, {{"path", toml_string(label)}, {"sha256", toml_string(command.sha256)}}});
    change.note = "module load " + label;
  } else if (command.kind == Command::unload) {
    change.consents.push_back("remove=" + command.module);
    change.note = "module unload " + command.module;
  } else {
    change.note = command.kind == Command::share
                      ? fmt::format("module share {} {}", command.module, command.share)
                      : "module rollback " + command.module;
  }
  return change;
}

Change change_of(const StrategyUse& use) {
  Change change;
  change.edit = [use](const Basis& basis, const Document&) -> Result<Document> {
    return config::with_strategy(basis.newest().document, use.type, {use.strategy, use.settings});
  };
  change.author = use.author;
  change.note = fmt::format("strategy use {} {}", use.type, use.strategy);
  return change;
}

Change automatic_rollback(const Deployment& deployment, std::uint64_t revision) {
  Change change;
  change.edit = [deployment](const Basis& basis, const Document&) -> Result<Document> {
    // Without the running types, the plan could not tell whether a log would be abandoned.
    const bool is_known = std::ranges::any_of(
        deployment.types, [&](const std::string& type) { return basis.types.contains(type); });
    if (!is_known && !deployment.types.empty() && !basis.missing_modules.contains(deployment.module))
      return error(ErrorCode::unavailable, "no member runs module {} yet", deployment.module);
    const Document& newest = basis.newest().document;
    const deployment::File& failed = target_of(basis.newest(), deployment.module)->file;
    const Revision* introduced = nullptr;
    for (const Revision& earlier : NewestFirst{basis.history}) {
      const deployment::Target* target = target_of(earlier, deployment.module);
      if (target != nullptr && target->file == failed) {
        introduced = &earlier;
        continue;
      }
      if (target == nullptr || target->file != deployment.destination()) break;
      const cluster::Version version = basis.newest().cluster_version;
      Document undone = merged(newest, with_former_stream_defaults(*introduced, version),
                               with_former_stream_defaults(earlier, version));
      if (plan_of(newest, undone, basis.types)) return undone;
      break;
    }
    return with_file(basis, deployment.module, *deployment.destination());
  };
  change.if_revision = revision;
  change.care = Change::Care::automatic;
  change.is_rollback = true;
  change.author = automatic_author;
  change.note = fmt::format("module {} {}", deployment.module, deployment.note);
  return change;
}

Change automatic_step(const Deployment& deployment, std::uint64_t revision) {
  Change change;
  change.edit = [](const Basis& basis, const Document&) -> Result<Document> {
    return basis.newest().document;
  };
  change.share = deployment.share;
  change.only_module = deployment.module;
  change.if_revision = revision;
  change.care = Change::Care::automatic;
  change.author = automatic_author;
  change.note = fmt::format("module {} promoted to {} %", deployment.module, deployment.share);
  return change;
}

}  // namespace shoal::application
