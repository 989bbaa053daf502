#include "host/api/rehearsal.hpp"

#include <algorithm>
#include <tuple>

namespace shoal::management {
namespace {

using FindingKind = RehearsalFinding::Kind;

void add_new_lines(std::vector<std::string>& lines, const std::vector<std::string>& more) {
  for (const std::string& line : more) {
    if (std::ranges::count(lines, line) == 0) lines.push_back(line);
  }
}

bool masks(const RehearsalFinding& unstable, const RehearsalFinding& other) {
  return unstable.kind == FindingKind::unstable && other.kind == FindingKind::difference &&
         unstable.type == other.type && is_within_field(other.field, unstable.field);
}

// The findings are sorted, the most serious kind first.
void add_finding(std::vector<RehearsalFinding>& findings, const RehearsalFinding& added) {
  if (std::ranges::any_of(findings, [&](const auto& known) { return masks(known, added); })) return;
  std::erase_if(findings, [&](const auto& known) { return masks(added, known); });
  const auto key = [](const RehearsalFinding& one) { return std::tie(one.kind, one.type, one.field); };
  const auto at = std::ranges::lower_bound(findings, key(added), {}, key);
  if (at != findings.end() && key(*at) == key(added)) {
    at->entities += added.entities;
  } else {
    findings.insert(at, added);
  }
}

}  // namespace

bool is_within_field(std::string_view field, std::string_view outer) {
  return field.starts_with(outer) &&
         (field.size() == outer.size() || field[outer.size()] == '.' || field[outer.size()] == '[');
}

Rehearsal::Verdict Rehearsal::verdict() const {
  if (is_running) return Verdict::running;
  if (std::ranges::any_of(findings, [](const auto& one) { return one.kind != FindingKind::unstable; }))
    return Verdict::differs;
  if (!errors.empty() || is_truncated) return Verdict::incomplete;
  const auto is_compared = [](const RehearsedType& one) {
    return one.states > 0 || one.records > one.rejected;
  };
  return std::ranges::any_of(types, is_compared) ? Verdict::same : Verdict::nothing_compared;
}

void Rehearsal::merge(const Rehearsal& other) {
  is_running = is_running || other.is_running;
  for (const auto text : {&Rehearsal::module, &Rehearsal::old_version, &Rehearsal::new_version}) {
    if ((this->*text).empty()) this->*text = other.*text;
  }
  for (const RehearsedType& added : other.types) {
    auto type = std::ranges::find(types, added.name, &RehearsedType::name);
    if (type == types.end()) type = types.insert(type, RehearsedType{added.name});
    type->sampled += added.sampled;
    type->entities += added.entities;
    type->states += added.states;
    type->records += added.records;
    type->rejected += added.rejected;
  }
  for (const RehearsalFinding& finding : other.findings) add_finding(findings, finding);
  is_truncated = is_truncated || other.is_truncated || findings.size() > rehearsal_findings_max;
  findings.resize(std::min(findings.size(), rehearsal_findings_max));
  add_new_lines(notes, other.notes);
  add_new_lines(errors, other.errors);
}

void describe(Fields& fields, RehearseModule& request) {
  fields.add("id", request.id, "A unique text. Equal requests refer to the same rehearsal.").range(1, 64);
  fields.add("sha256", request.sha256, "The hash of a file that was uploaded to any member.");
  fields.add("path", request.path, "A label for the file, such as its name.").range(1, 255).optional();
  fields.add("entities", request.entities, "The sample size for each type; at least one per shard is taken.")
      .range(1, rehearsed_entities_max)
      .optional();
  fields.add("records", request.records, "The most records for each entity.")
      .range(0, rehearsed_records_max)
      .optional();
  fields.add("turn_timeout_ms", request.turn_timeout_ms, "A turn that takes longer counts as a hang.")
      .range(1, 86'400'000)
      .optional();
  fields.add("ignore", request.ignored, "Fields that may differ, such as `state.legs`.").optional();
  fields.add("start_workers", request.started_workers, "Blocking types whose local workers may run.")
      .optional();
}

void describe(Fields& fields, RehearsedType& type) {
  fields.add("name", type.name, "The entity type.");
  fields.add("sampled", type.sampled, "The entities in the sample.");
  fields.add("entities", type.entities, "The entities that have been rehearsed.");
  fields.add("states", type.states, "The states that were given to both versions.");
  fields.add("records", type.records, "The records that both versions have run.");
  fields.add("rejected", type.rejected, "How many of these records the running version has rejected.");
}

void describe(Fields& fields, RehearsedRecord& record) {
  fields.add("topic", record.topic, "The record's topic.");
  fields.add("partition", record.partition, "Its partition.");
  fields.add("offset", record.offset, "Its offset.");
  fields.add("value", record.value, "Its value. A long one is truncated to a string.").json();
}

void describe(Fields& fields, RehearsalFinding& finding) {
  fields.name("RehearsalFinding", "A failure or a field that differs, with one example.");
  fields.add("kind", finding.kind, "`unstable` means that the running version disagrees with itself.")
      .one_of(RehearsalFinding::kind_names);
  fields.add("type", finding.type, "The entity type.");
  fields.add("field", finding.field, "Such as `state.flights`; `old` or `new` for a crash or hang.")
      .optional();
  fields.add("entities", finding.entities, "The number of affected entities in the sample.");
  fields.add("entity", finding.entity, "The id of one of them.").percent_encoded().optional();
  fields.add("from_empty", finding.is_from_empty, "Whether it started empty, not with its sampled state.");
  fields.add("record", finding.record, "The first record that showed the finding, if any.").optional();
  fields.add("old", finding.old_value, "The running version's value, if it has one.").json().optional();
  fields.add("new", finding.new_value, "The other value, if there is one.").json().optional();
  fields.add("message", finding.message, "What has failed.").optional();
}

void describe(Fields& fields, Rehearsal& report) {
  fields.name("Rehearsal", "What a new version of a module would change.");
  fields.add_computed("verdict", report.verdict(), "Only `same` is a success.")
      .one_of({"running", "same", "differs", "incomplete", "nothing_compared"});
  fields.add("running", report.is_running, "Whether some member has not finished yet.");
  fields.add("module", report.module, "The module's id, once it is known.").optional();
  fields.add("old_version", report.old_version, "The running version.").optional();
  fields.add("new_version", report.new_version, "The file's version.").optional();
  fields.add("types", report.types, "How much was compared.");
  fields.add("findings", report.findings, "The most serious ones come first.");
  fields.add("truncated", report.is_truncated, "Whether there are more findings than the 200 listed.");
  fields.add("notes", report.notes, "What was skipped, and why.");
  fields.add("errors", report.errors, "Why members could not complete their part.");
}

}  // namespace shoal::management
