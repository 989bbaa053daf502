#include "host/api/modules.hpp"

#include "host/api/parameters.hpp"

namespace shoal::management {

void add_allowed(Fields& fields, std::vector<std::string>& allowed) {
  fields.add("allow", allowed, "The losses that the operator accepts.").one_of(loss_names).optional();
}

void add_promotion(Fields& fields, Promotion& promotion) {
  fields.add("steps", promotion.steps, "The ascending shares through which the cluster promotes a canary.")
      .range(1, 100)
      .optional();
  fields.add("hold_ms", promotion.hold_ms, "The minimum duration of each step; 2 minutes by default.")
      .range(1, Promotion::hold_ms_max)
      .optional();
}

Result<void> check_promotion(const Promotion& promotion, std::uint32_t share) {
  if (!promotion.is_valid())
    return error(ErrorCode::invalid_argument, "\"steps\" must ascend, such as [5, 25, 100]");
  if (!promotion.steps.empty() && share != 100)
    return error(ErrorCode::invalid_argument, "\"steps\" sets the share, so leave out \"share\"");
  return success();
}

void describe(Fields& fields, ModulePath& path) {
  fields.add("id", path.id, "The module's id.").identifies("module");
}

void describe(Fields& fields, LoadModule& request) {
  fields.add("sha256", request.sha256, "The hash of a file that was uploaded to this host.");
  fields.add("path", request.path, "A label for the file, such as its name.").range(1, 255).optional();
  fields.add("share", request.share, "The percentage of entities that run it.").range(1, 100).optional();
  add_promotion(fields, request.promotion);
  add_allowed(fields, request.allowed);
  add_author(fields, request.author);
}

void describe(Fields& fields, ShareModule& request) {
  describe(fields, static_cast<ModulePath&>(request));
  fields.add("share", request.share, "The new generation's percentage. 0 and 100 end the replacement.")
      .range(0, 100);
  add_allowed(fields, request.allowed);
  add_author(fields, request.author);
}

void describe(Fields& fields, RollBackModule& request) {
  describe(fields, static_cast<ModulePath&>(request));
  add_allowed(fields, request.allowed);
  add_author(fields, request.author);
}

void describe(Fields& fields, UnloadModule& request) {
  describe(fields, static_cast<ModulePath&>(request));
  add_author(fields, request.author);
}

void describe(Fields& fields, ModuleInfo& module) {
  fields.name("Module", "A loaded generation of a module.");
  fields.add("id", module.id, "The module's id.");
  fields.add("version", module.version, "The version that the module declares.");
  fields.add("built_with", module.built_with, "Its compiler and standard library.");
  fields.add("sha256", module.sha256, "The hash of its file.");
  fields.add("path", module.path, "The path of its file.");
  fields.add("generation", module.generation, "Its number among all generations that the host has loaded.");
  fields.add("types", module.types, "The entity types that it provides.");
  fields.add("strategies", module.strategies, "The allocation strategies that it provides.");
  fields.add("formats", module.formats, "The record formats that it provides.");
}

void describe(Fields& fields, ModuleList& list) {
  fields.add("modules", list.modules, "The loaded modules.");
}

void describe(Fields& fields, ModuleOverview::Generation& generation) {
  fields.add("version", generation.version, "The version that the module declares.");
  fields.add("sha256", generation.sha256, "The hash of its file.");
  fields.add("entities", generation.entities, "The active entities that run it.");
  fields.add("turns", generation.turns, "The turns that it has run.");
  fields.add("failed_turns", generation.failed_turns, "The turns that failed.");
}

void describe(Fields& fields, ModuleOverview::Stuck& stuck) {
  fields.add("type", stuck.type, "The entity type.");
  fields.add("id", stuck.id, "The id, percent-encoded. Empty for a shard that cannot write its checkpoint.")
      .percent_encoded();
  fields.add("reason", stuck.reason, "Why it cannot switch.");
}

void describe(Fields& fields, ModuleOverview::Member& member) {
  fields.add("name", member.name, "The member's name.");
  fields.add("sha256", member.sha256, "The hashes of the files that it has loaded.");
  fields.add("error", member.error, "Why it could not load a file.").null_if_empty();
  fields.add("replaced_mapped", member.replaced_mapped, "The replaced generations that are still mapped.");
}

void describe(Fields& fields, ModuleOverview& module) {
  fields.name("ModuleOverview", "A module's deployment across all members.");
  fields.add("id", module.id, "The module's id.");
  fields.add("phase", module.phase, "The deployment's phase.").one_of(ModuleOverview::phase_names);
  fields.add("share", module.share, "The new generation's percentage of entities.").range(0, 100);
  add_promotion(fields, module.promotion);
  fields.add("note", module.note, "Why it rolled back, what it waits for, or which configured files differ.")
      .null_if_empty();
  fields.add("generations", module.generations, "The running generations, the old one first.");
  fields.add("stuck_count", module.stuck_count, "The number of entities that cannot switch.");
  fields.add("stuck", module.stuck, "The first 20 of those entities.");
  fields.add("members", module.members, "The state of each member.");
  fields.add("unanswered", module.unanswered, "The names of the members that did not reply.");
}

void describe(Fields& fields, ModuleAnswer& answer) {
  describe(fields, answer.overview);
  fields.add("warning", answer.warning, "Set in the answer to a load that ends the running version's trial.")
      .optional()
      .null_if_empty();
}

}  // namespace shoal::management
