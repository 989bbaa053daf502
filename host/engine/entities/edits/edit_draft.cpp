#include "host/engine/entities/edits/edit_draft.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "host/api/json_text.hpp"
#include "host/engine/entities/blocking/blocking_turn.hpp"
#include "host/engine/entities/edits/etag.hpp"
#include "host/modules/bounded_writer.hpp"
#include "host/modules/logged_error.hpp"

namespace shoal::engine {
namespace {

using management::Edit;
using management::EditMode;
using management::EditOptions;
using management::EditStatus;

// A state or row as an operator sees it.
struct Shown {
  std::string json{};  // empty if it is missing or unreadable
  std::string etag{};  // empty if it is missing
};

Result<Shown> shown_state(const modules::EntityType& type, const void* object) {
  SHOAL_TRY(json, describe_slot(type, object));
  SHOAL_TRYV(management::check_json(json));
  return Shown{json, etag_of(json)};
}

Result<Shown> shown_row(const Turn& turn, std::string_view id, std::string_view key) {
  const Row* row = turn.durable()->rows().rows()->find(id, key);
  if (row == nullptr) return Shown{};
  const modules::BoundedWriter json(description_bytes_max);
  if (turn.entity().type->behaviour.describe_row({to_bytes(key), to_bytes(row->value())}, json.abi()) !=
      SHOAL_STATUS_OK)
    return Shown{"", etag_of(row->value())};
  SHOAL_TRY(members, management::json_members(json.text()));
  Shown shown{"", etag_of(json.text())};
  for (const management::JsonMember& member : members) {
    if (member.name == "error") return Shown{"", shown.etag};
    if (member.name == "value") shown.json = member.value;
  }
  return shown;
}

Result<void> check_etag(const Shown& before, const Edit& edit, EditMode mode) {
  if (mode == EditMode::overwrite || before.etag == edit.etag ||
      (mode == EditMode::create && before.etag.empty()))
    return success();
  return error(ErrorCode::already_exists, "the {} {}", edit.is_row() ? "row" : "entity",
               edit.etag.empty()     ? "already exists, and no etag was given"
               : before.etag.empty() ? "does not exist, but an etag was given"
                                     : "has changed since its etag was read: read it again");
}

// Returns the whole new value, or nothing for a deletion.
Result<std::string> wanted_json(const Shown& before, const Edit& edit, EditMode mode) {
  if (edit.patch.empty()) return edit.is_row() ? edit.value : edit.state;
  if (!before.json.empty()) return management::merge_patch(before.json, edit.patch);
  SHOAL_TRYV(check_etag(before, edit, mode));
  return error(ErrorCode::refused, "the {} {}, so it cannot be patched: give the whole value",
               edit.is_row() ? "row" : "entity", before.etag.empty() ? "does not exist" : "is unreadable");
}

// The module never sees a field that a patch removes, so it could not report a misspelt one.
Result<void> check_removed_fields(const Shown& before, const Edit& edit) {
  if (!edit.patch.starts_with('{') || !before.json.starts_with('{')) return success();
  SHOAL_TRY(fields, management::split_object(before.json));
  SHOAL_TRY(patched, management::split_object(edit.patch));
  for (const management::JsonMember& member : patched) {
    if (member.value == "null" && std::ranges::count(fields, member.name, &management::JsonMember::name) == 0)
      return error(ErrorCode::refused, "there is no field '{}' to remove", member.name);
  }
  return success();
}

// Whether an integer looks as if it had passed through a double, as all numbers do in jq 1.6.
bool is_rounded(const management::JsonChange& change) {
  constexpr std::size_t exact_digits_max = 15;
  if (change.before.size() <= exact_digits_max ||
      change.before.find_first_not_of("-0123456789") != std::string::npos)
    return false;
  const double rounded = std::strtod(change.before.c_str(), nullptr);
  return rounded == std::strtod(change.after.c_str(), nullptr) &&
         (change.after.ends_with('0') || change.after == fmt::format("{:.0f}", rounded));
}

// An edit that repeats what its author has read asks for no change, whatever has happened since.
Result<EditDraft> decide_edit(const Shown& before, const Shown& after, const Edit& edit,
                              const EditOptions& options) {
  EditDraft draft{
      .outcome = {EditStatus::unchanged, "", before.etag}, .before = before.json, .after = after.json};
  const bool is_guarded_copy =
      options.mode != EditMode::overwrite && !edit.etag.empty() && !before.etag.empty() && edit.patch.empty();
  if (after.etag == before.etag || (is_guarded_copy && after.etag == edit.etag)) return draft;
  SHOAL_TRYV(check_etag(before, edit, options.mode));
  if (is_guarded_copy || options.lists_changes) {
    SHOAL_TRY(changes, management::json_changes(before.json, after.json));
    if (const auto rounded = std::ranges::find_if(changes, is_rounded);
        is_guarded_copy && rounded != changes.end()) {
      return error(
          ErrorCode::refused,
          "field '{}': the integer seems to have been rounded to a double, as by jq 1.6: use a patch",
          rounded->field);
    }
    if (options.lists_changes) draft.outcome.changes = std::move(changes);
  }
  draft.outcome.status = before.etag.empty()  ? EditStatus::created
                         : after.etag.empty() ? EditStatus::deleted
                                              : EditStatus::changed;
  draft.applies = !options.dry_run;
  if (draft.applies) draft.outcome.etag = after.etag;
  return draft;
}

Result<journal::ReadState> parse_and_save(Turn& turn, const modules::EntityType& type, const void* former,
                                          std::string_view json) {
  TemporaryObject parsed(type);
  SHOAL_TRYV(parsed.construct(turn));
  turn.roll_back();
  const modules::BoundedWriter why(modules::error_bytes_max);
  if (type.behaviour.parse(parsed.slot().slot, former, to_bytes(json), why.abi()) != SHOAL_STATUS_OK)
    return error(ErrorCode::refused, "the module rejects the state: {}", why.text());
  std::vector<std::uint8_t> bytes;
  const std::uint32_t version = type.behaviour.state_version();
  if (type.behaviour.save_as(parsed.slot().slot, version, bytes) != SHOAL_STATUS_OK)
    return error(ErrorCode::refused, modules::with_logged_error("the module cannot save the state"));
  return journal::ReadState{
      std::string(to_view(turn.abi()->entity_id)), 0, version, {bytes.begin(), bytes.end()}};
}

}  // namespace

// The result is loaded from its saved form, which proves that the entity can be recovered.
Result<EditDraft> draft_state(Turn& turn, const FormerState& former, const Edit& edit,
                              const EditOptions& options, TemporaryObject& result) {
  const modules::EntityType& type = *result.slot().type;
  if (!type.behaviour.parses()) {
    return error(ErrorCode::refused,
                 "type {} cannot read a state from JSON: give it a saved state with SHOAL_FIELDS, and build "
                 "module {} with this host's SDK",
                 type.name, type.module_id);
  }
  if (edit.state_version && edit.state_version != type.behaviour.state_version()) {
    return error(ErrorCode::refused,
                 "the state has version {}, but the entity's module has version {}: list the states again",
                 *edit.state_version, type.behaviour.state_version());
  }
  Shown before{"", former.unreadable.empty() ? "" : etag_of(former.unreadable)};
  if (former.object != nullptr) {
    Result<Shown> shown = shown_state(type, former.object);
    before = shown ? std::move(shown).value() : Shown{"", etag_of(shown.error().message)};
  }
  SHOAL_TRYV(check_removed_fields(before, edit));
  SHOAL_TRY(json, wanted_json(before, edit, options.mode));
  SHOAL_TRY(state, parse_and_save(turn, type, former.object, json));
  SHOAL_TRYV(result.load(turn, state));
  turn.roll_back();
  SHOAL_TRY(after, shown_state(type, result.slot().slot));
  SHOAL_TRY(draft, decide_edit(before, after, edit, options));
  draft.state = std::move(state);
  return draft;
}

Result<EditDraft> draft_row(Turn& turn, const Edit& edit, const EditOptions& options) {
  const modules::EntityType& type = *turn.entity().type;
  if (turn.durable() == nullptr || !type.behaviour.has_rows())
    return error(ErrorCode::refused, "type {} has no rows", type.name);
  if (!type.behaviour.parses_rows()) {
    return error(ErrorCode::refused,
                 "type {} cannot read a row from JSON: build module {} with this host's SDK", type.name,
                 type.module_id);
  }
  const modules::BoundedWriter key(SHOAL_ROW_KEY_BYTES_MAX);
  const modules::BoundedWriter why(modules::error_bytes_max);
  const shoal_status status =
      type.behaviour.parse_row_key(to_bytes(edit.map), to_bytes(edit.key), key.abi(), why.abi());
  if (status != SHOAL_STATUS_OK) {
    return error(ErrorCode::refused, "the module rejects the row's key: {}",
                 status == SHOAL_STATUS_TOO_LARGE ? "it exceeds 1,024 bytes" : why.text());
  }
  SHOAL_TRY(before, shown_row(turn, edit.id, key.text()));
  SHOAL_TRY(json, wanted_json(before, edit, options.mode));
  RowChanges& changes = turn.durable()->rows();
  const Row* former = changes.rows()->find(edit.id, key.text());
  const RowExpiry expiry = former == nullptr ? RowExpiry{} : former->expiry();
  if (type.behaviour.set_row(turn.abi(), to_bytes(key.text()),
                             edit.is_deletion() ? null_bytes : to_bytes(json)) != SHOAL_STATUS_OK)
    return error(ErrorCode::refused, "the module rejects the row: {}", turn.error());
  // The turn is not timed, so the module could not keep the expiry.
  if (const Row* row = changes.rows()->find(edit.id, key.text()); row != nullptr && expiry.is_set())
    changes.put(edit.id, key.text(), row->value(), expiry);
  SHOAL_TRY(after, shown_row(turn, edit.id, key.text()));
  return decide_edit(before, after, edit, options);
}

}  // namespace shoal::engine
