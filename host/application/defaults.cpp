#include "host/application/defaults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "host/application/elements.hpp"
#include "host/config/document_elements.hpp"
#include "host/config/former_defaults.hpp"
#include "host/config/needed_logs.hpp"

namespace shoal::application {
namespace {

using config::Document;
using Element = Document::Element;
using Kind = Document::Kind;

const Element* durable_table(const Document& document, const std::string& type) {
  const Element* table = document.find(Kind::type, type);
  return table != nullptr && is_durable(*table) ? table : nullptr;
}

const DefaultDurability* find_default(const Discovery& discovery, const std::string& type) {
  for (const auto& [module, types] : discovery) {
    if (const auto found = types.find(type); found != types.end()) return &found->second;
  }
  return nullptr;
}

// Whether a module of `next` that could not be initialized may provide the type.
bool may_be_provided(const Basis& basis, const Document& next, const Discovery& discovery,
                     const std::string& type) {
  const auto running = basis.types.find(type);
  return std::ranges::any_of(next.elements, [&](const Element& module) {
    return module.kind == Kind::module && !discovery.contains(module.name) &&
           (running == basis.types.end() || running->second.module == module.name);
  });
}

// Refuses to make a type durable if a source is ahead of its new log. The source's `start` does not help,
// because a reopened source resumes where it has stopped.
Result<void> check_no_source_is_ahead(const Basis& basis, const Document& next, const std::string& type) {
  const Document& newest = basis.newest().document;
  if (durable_table(newest, type) != nullptr) return success();
  const auto feeds_type = [&](const Element& one) {
    return one.kind == Kind::source && type_of(one) == type;
  };
  const auto ahead = std::ranges::find_if(next.elements, [&](const Element& source) {
    if (!feeds_type(source) || text_of(source, "lost_journal") != "hold") return false;
    return std::ranges::any_of(newest.elements, [&](const Element& before) {
      if (!feeds_type(before)) return false;
      // Any source may be the successor of one that is removed.
      if (before.name != source.name && next.find(Kind::source, before.name) != nullptr) return false;
      // Without a group, only the running hosts know where the source has stopped.
      if (text_of(source, "offsets") != "group")
        return before.name == source.name && basis.types.contains(type);
      return value_of(source, "group") == value_of(before, "group");
    });
  });
  if (ahead == next.elements.end()) return success();
  return error(ErrorCode::refused,
               R"(type {0} becomes durable, but its states would lack the records that source '{1}' has )"
               R"(read: set durability = "none" in [types.{0}], or give that source lost_journal = )"
               R"("continue" to go on with empty states. To rebuild them afterwards, pause the source, )"
               "run 'shoal source seek {1} --to earliest --reset-state --yes', and resume it",
               type, ahead->name);
}

// Returns the durability of a type for which `next` sets none, as TOML, or an empty string. A durable type
// stays durable, whatever its code becomes, and only a file changes "state" to "events". `needed` is `next`
// with the logs that its keys need.
Result<std::string> durability_for(const Basis& basis, const Document& needed, const Discovery& discovery,
                                   const std::string& type) {
  const Document& newest = basis.newest().document;
  const DefaultDurability* const implied = find_default(discovery, type);
  if (const Element* before = durable_table(newest, type);
      before != nullptr &&
      (implied == nullptr || implied->durability.empty() || text_of(*before, "durability") == "state")) {
    const bool stays = implied != nullptr || types_in(needed).contains(type) ||
                       may_be_provided(basis, needed, discovery, type);
    return stays ? value_of(*before, "durability") : "";
  }
  if (implied == nullptr) return std::string(durable_table(needed, type) != nullptr ? R"("state")" : "");
  if (!implied->refusal.empty()) return error(ErrorCode::refused, implied->refusal);
  if (implied->durability.empty()) return std::string();
  if (implied->has_state) SHOAL_TRYV(check_no_source_is_ahead(basis, needed, type));
  return '"' + implied->durability + '"';
}

// A type that does not run has nothing to resume: its sources begin at their `start`, or hold.
Result<void> check_chosen_durability(const Basis& basis, const Document& next, const Discovery& discovery,
                                     const std::string& type) {
  const DefaultDurability* const implied = find_default(discovery, type);
  if (implied == nullptr || !implied->has_state) return success();
  if (!basis.types.contains(type) || durable_table(next, type) == nullptr) return success();
  return check_no_source_is_ahead(basis, next, type);
}

Result<Document> with_durabilities(const Basis& basis, Document next, const Discovery& discovery) {
  const Document needed = config::with_needed_logs(next);
  std::set<std::string> types = types_in(needed);
  types.merge(types_in(basis.newest().document));
  for (const auto& [module, provided] : discovery) {
    for (const auto& [type, implied] : provided) types.insert(type);
  }
  std::vector<std::string> refusals;
  for (const std::string& type : types) {
    if (const Element* table = next.find(Kind::type, type); table != nullptr && has_durability(*table)) {
      const Result<void> checked = check_chosen_durability(basis, needed, discovery, type);
      if (!checked) refusals.push_back(checked.error().message);
      continue;
    }
    const Result<std::string> durability = durability_for(basis, needed, discovery, type);
    if (durability) config::set_type_key(next, type, "durability", durability.value());
    if (!durability) refusals.push_back(durability.error().message);
  }
  if (refusals.empty()) return next;
  return error(ErrorCode::refused, "{}", fmt::join(refusals, "\n"));
}

Result<void> check_no_log_is_implied(const Document& next, cluster::Version version) {
  const std::vector<Difference> implied = compare(next, config::with_needed_logs(next));
  if (implied.empty()) return success();
  return error(ErrorCode::refused,
               R"(the settings of type {0} need a log, but no type is durable by default at cluster )"
               R"(version {1}: add durability = "state" or "events" to [types.{0}])",
               implied.front().name(), version);
}

// A raise names every type that runs, so a type that it lacks has come with a later build.
bool is_added_after_raise(const History& history, const Revision& revision, const std::string& type) {
  const auto raised = std::ranges::find_if(
      history, [&](const Revision& later) { return later.cluster_version > revision.cluster_version; });
  return raised != history.end() && raised->document.find(Kind::type, type) == nullptr;
}

}  // namespace

bool takes_defaults(const Change& change, cluster::Version version) {
  const bool only_steers = change.only_module && change.given.elements.empty();
  return version >= config::default_durability_version && change.care != Change::Care::automatic &&
         !only_steers;
}

std::set<std::string> modules_to_discover(const Basis& basis, const Document& next) {
  std::set<std::string> modules;
  for (const Element& module : next.elements) {
    const Element* const before = basis.newest().document.find(Kind::module, module.name);
    const bool stays_missing =
        before != nullptr && *before == module && basis.missing_modules.contains(module.name);
    if (module.kind == Kind::module && !stays_missing) modules.insert(module.name);
  }
  return modules;
}

// The accepted file gets the same defaults as the revision, so that the next file chooses them again.
Result<Draft> draft_with_defaults(const Basis& basis, Change change, const Document& given,
                                  const std::map<std::string, Identity>& identities,
                                  const Discovery& discovery, cluster::Version version,
                                  std::int64_t unix_ms) {
  SHOAL_TRY(edited, change.edit(basis, given));
  Document next = config::with_defaults(edited, version);
  if (version < config::default_durability_version) SHOAL_TRYV(check_no_log_is_implied(edited, version));
  if (takes_defaults(change, version)) {
    SHOAL_TRY(decided, with_durabilities(basis, next, discovery));
    next = std::move(decided);
  }
  change.edit = [&next](const Basis&, const Document&) -> Result<Document> { return next; };
  return draft_of(basis, change, merged(given, edited, next), identities, unix_ms);
}

Document with_former_defaults(const Basis& basis, const Revision& revision, cluster::Version version) {
  Document document = revision.document;
  std::set<std::string> types;
  for (const auto& [name, type] : basis.types) {
    if (target_of(revision, type.module) != nullptr) types.insert(name);
  }
  for (const deployment::Target& target : revision.targets) {
    const std::vector<std::string> deployed = basis.deployment(target.module).types;
    types.insert(deployed.begin(), deployed.end());
  }
  std::erase_if(types, [&](const std::string& type) {
    return durable_table(basis.newest().document, type) != nullptr &&
           is_added_after_raise(basis.history, revision, type);
  });
  types.merge(types_in(document));
  for (const std::string& type : types) config::add_table(document, type);
  return config::with_former_defaults(std::move(document), revision.cluster_version, version);
}

Document with_accepted_defaults(Document file, const Revision& newest) {
  if (!newest.file) return file;
  const Document spelled = config::with_defaults_of(file, newest.file->document);
  for (Element& element : file.elements) {
    if (element.kind != Kind::source && element.kind != Kind::sink) continue;
    const auto& keys = spelled.find(element.kind, element.name)->keys;
    element.keys.insert(keys.begin(), keys.end());
  }
  return file;
}

bool decides_durability(const Document& file, const Basis& basis) {
  const Revision& newest = basis.newest();
  if (!newest.file || newest.cluster_version < config::default_durability_version) return false;
  const auto is_unloaded = [&](const Element& one) {
    return one.kind == Kind::module && target_of(newest, one.name) == nullptr;
  };
  // The type may have left with that module.
  if (std::ranges::any_of(newest.file->document.elements, is_unloaded)) return false;
  return std::ranges::any_of(file.elements, [&](const Element& type) {
    const auto is_decided_in = [&](const Document& document) {
      const Element* table = document.find(Kind::type, type.name);
      return table != nullptr && has_durability(*table);
    };
    return type.kind == Kind::type && has_durability(type) && !is_decided_in(newest.file->document) &&
           std::ranges::none_of(basis.history, [&](const Revision& revision) {
             return revision.file == newest.file && is_decided_in(revision.document);
           });
  });
}

std::vector<std::string> newly_durable_types(const History& history, const Wanted& wanted) {
  std::vector<std::string> types;
  for (const auto& [type, definition] : wanted.definitions) {
    const auto before = std::ranges::find(history, definition - 1, &Revision::number);
    if (before != history.end() && durable_table(wanted.document, type) != nullptr &&
        durable_table(before->document, type) == nullptr && has_source(before->document, type))
      types.push_back(type);
  }
  return types;
}

}  // namespace shoal::application
