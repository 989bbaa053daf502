#include "host/features/rehearsal/comparison.hpp"

#include <algorithm>
#include <utility>

#include "host/engine/turns/prepared_record.hpp"
#include "host/engine/turns/stored_record.hpp"

namespace shoal::rehearsal {

namespace {

constexpr std::size_t rehearsed_alarms_max = 64;  // for each pass over an entity

bool is_rejection(const Observation::value_type& effects) {
  return effects.first == dead_letter_effect || effects.first == retry_effect;
}

bool is_rejected(const Result<Observation>& turn) { return std::ranges::any_of(turn.value(), is_rejection); }

// An addition changes nothing for existing input, so only what the running version has is observed.
Observation interface_of(const modules::EntityType* type, const modules::EntityType& running) {
  if (type == nullptr) return {};
  Effect parts{{"blocking", {type->behaviour.may_block() ? "true" : "false", SHOAL_CODEC_JSON}}};
  for (const modules::MessageType& message : type->messages()) {
    if (running.find_message(message.name) != nullptr)
      parts["message." + message.name] = {std::array{"bytes", "json", "msgpack"}.at(message.codec)};
  }
  return {{"type", {parts}}};
}

}  // namespace

management::RehearsalFinding finding_at(const Sample& sample, const Step& step) {
  const SampledEntity& entity = sample.entities[step.entity];
  management::RehearsalFinding finding{
      .type = entity.type, .entity = entity.id, .is_from_empty = step.is_from_empty};
  if (step.record >= entity.records.size()) return finding;
  const SampledRecord& sampled = entity.records[step.record];
  const engine::StoredRecord stored(sampled.bytes);
  const shoal_record& record = *stored.get();
  finding.record = {std::string(to_view(record.topic)), record.partition, record.offset,
                    example_of({std::string(to_view(engine::message_body_of(record))), sampled.codec})};
  return finding;
}

management::Rehearsal Comparison::compare_types() {
  management::Rehearsal report;
  for (const auto& type : old_.types) {
    for (const FieldDifference& one : comparers_[type->name].compare(
             interface_of(type.get(), *type), interface_of(new_.find(type->name), *type))) {
      if (is_ignored(one.field)) continue;
      report.findings.push_back({.type = type->name,
                                 .field = one.field,
                                 .entities = 0,
                                 .old_value = one.left,
                                 .new_value = one.right});
    }
  }
  for (const auto& type : new_.types) {
    if (old_.find(type->name) == nullptr)
      report.notes.push_back(fmt::format("type {} was skipped: only the new version has it", type->name));
  }
  return report;
}

template <class Call>
Comparison::Outcomes Comparison::on_each(Runs& runs, const Call& call) {
  const auto on = [&](std::size_t index) -> Result<Observation> {
    step_.is_new_version = index == 1;
    on_step_(step_);
    return call(runs[index]);
  };
  return {on(0), on(1), on(2)};
}

// The sampled state already reflects most of the records, so an entity that deduplicates would ignore them.
// They therefore run a second time, on an empty entity.
management::Rehearsal Comparison::compare_entity(std::size_t index) {
  const SampledEntity& entity = old_.sample.entities[index];
  const modules::EntityType* new_type = new_.find(entity.type);
  if (new_type == nullptr || new_type->behaviour.may_block()) return {};
  management::RehearsedType counts{.name = entity.type, .entities = 1};
  for (const bool is_from_empty : {false, true}) {
    if (is_from_empty ? entity.records.empty() : !entity.has_state && entity.rows.empty()) continue;
    step_ = {.entity = index, .is_from_empty = is_from_empty};
    Runs runs;
    for (std::size_t at = 0; at < runs.size(); ++at) runs[at].emplace(at == 1 ? new_ : old_, entity);
    run_pass(runs, counts);
    step_.record = Step::no_record;
    on_each(runs, [](auto& run) {
      run.reset();
      return Observation();
    });
  }
  report_.types = {counts};
  return std::exchange(report_, {});
}

void Comparison::run_pass(Runs& runs, management::RehearsedType& counts) {
  const SampledEntity& entity = old_.sample.entities[step_.entity];
  const modules::EntityType& running = *old_.find(entity.type);
  const auto revert = [&](auto& run) { return run->revert(running); };
  if (!step_.is_from_empty) {
    const Outcomes loaded = on_each(runs, [&](auto& run) { return run->load(running); });
    if (!loaded[0]) {
      return report_.notes.push_back(
          fmt::format("type {}: states that the running version cannot load were skipped", entity.type));
    }
    ++counts.states;
    if (!have_succeeded(loaded, Kind::load)) return;
    compare(loaded);
    if (const Outcomes reverted = on_each(runs, revert); have_succeeded(reverted, Kind::revert))
      compare(reverted);
  }
  bool is_comparable = true;
  for (step_.record = 0; is_comparable && step_.record < entity.records.size(); ++step_.record) {
    Outcomes turns = on_each(runs, [&](auto& run) { return run->receive(step_.record); });
    if (step_.record == counts.records) {
      ++counts.records;
      if (is_rejected(turns[0])) ++counts.rejected;
    }
    is_comparable = compare_turns(turns);
  }
  step_.record = Step::no_record;
  if (!entity.records.empty()) have_succeeded(on_each(runs, revert), Kind::revert);
  for (std::size_t fired = 0; is_comparable && fired < rehearsed_alarms_max; ++fired) {
    if (std::ranges::none_of(runs, [](const auto& run) { return run->has_alarm(); })) break;
    Outcomes turns = on_each(runs, [&](auto& run) { return run->fire_alarm(entity.records.size() + fired); });
    is_comparable = compare_turns(turns);
  }
}

// Returns false if only some of the turns have succeeded. All further differences would be mere consequences.
bool Comparison::compare_turns(Outcomes& turns) {
  const bool has_diverged =
      std::ranges::any_of(turns, is_rejected) && !std::ranges::all_of(turns, is_rejected);
  if (has_diverged) {
    for (auto& turn : turns) std::erase_if(turn.value(), std::not_fn(is_rejection));
  }
  compare(turns);
  return !has_diverged;
}

// A failure is a finding only if the running version succeeds.
bool Comparison::have_succeeded(const Outcomes& outcomes, Kind failure) {
  if (!outcomes[0] || !outcomes[2]) return false;
  if (!outcomes[1])
    add(failure, {failure == Kind::revert ? "reverted" : "", "", "", ""}, outcomes[1].error().message);
  return outcomes[1].has_value();
}

void Comparison::compare(const Outcomes& outcomes) {
  FieldComparer& comparer = comparers_[old_.sample.entities[step_.entity].type];
  for (const FieldDifference& one : comparer.compare(outcomes[0].value(), outcomes[2].value()))
    add(Kind::unstable, one);
  for (const FieldDifference& one : comparer.compare(outcomes[0].value(), outcomes[1].value()))
    add(Kind::difference, one);
}

bool Comparison::is_ignored(const std::string& field) const {
  return std::ranges::any_of(old_.sample.ignored, [&](const std::string& outer) {
    return management::is_within_field(field, outer);
  });
}

void Comparison::add(Kind kind, const FieldDifference& difference, const std::string& message) {
  const std::string& field = kind == Kind::unstable ? difference.owner : difference.field;
  const auto is_same = [&](const auto& known) { return known.kind == kind && known.field == field; };
  if (is_ignored(field) || std::ranges::any_of(report_.findings, is_same)) return;
  report_.is_truncated = report_.findings.size() == management::rehearsal_findings_max;
  if (report_.is_truncated) return;
  management::RehearsalFinding& finding = report_.findings.emplace_back(finding_at(old_.sample, step_));
  finding.kind = kind;
  finding.field = field;
  finding.old_value = difference.left;
  finding.new_value = difference.right;
  finding.message = message;
}

}  // namespace shoal::rehearsal
