#include "host/api/edits.hpp"

#include <algorithm>

namespace shoal::management {
namespace {

void add_edit_options(Fields& fields, EditOptions& options) {
  fields.add("dry_run", options.dry_run, "Only validate, and report what would happen.").optional();
  fields.add("changes", options.lists_changes, "List the changed fields.").optional();
}

}  // namespace

Result<void> Edit::check() const {
  if (map.empty() != key.empty())
    return error(ErrorCode::invalid_argument, R"(a row needs both "map" and "key")");
  const std::array given{!state.empty(), !value.empty(), !patch.empty(), is_deletion()};
  const bool suits = is_row() ? state.empty() : value.empty() && !is_deletion();
  if (suits && std::ranges::count(given, true) == 1) return success();
  return error(ErrorCode::invalid_argument,
               is_row() ? R"(a row needs exactly one of "value", "patch" and "delete")"
                        : R"(an entity needs either "state" or "patch", and a row needs "map" and "key")");
}

EditOutcome failed_edit(const Error& cause) {
  switch (cause.code) {
    case ErrorCode::unavailable:
    case ErrorCode::overloaded:
      return {EditStatus::unavailable, cause.message};
    case ErrorCode::unreachable:
    case ErrorCode::deadline:
      return {EditStatus::in_doubt, cause.message};
    case ErrorCode::already_exists:
      return {EditStatus::conflict, cause.message};
    default:
      return {EditStatus::invalid, cause.message};
  }
}

void describe(Fields& fields, Edit& edit) {
  fields.name("Edit", "A change of one state or row.");
  fields.add("id", edit.id, "The entity's id.").percent_encoded();
  fields.add("state", edit.state, "The whole new state.").json().optional();
  fields.add("map", edit.map, "The name of the row's collection.").optional();
  fields.add("key", edit.key, "The row's key.").json().optional();
  fields.add("value", edit.value, "The row's whole new value.").json().optional();
  fields.add("patch", edit.patch, "A JSON merge patch for the state or the row's value.").json().optional();
  fields.add("delete", edit.deletes, "Whether to delete the row.").optional();
  fields.add("etag", edit.etag, "The etag that the state or row must have. Without one, it must not exist.")
      .optional();
  fields.add("state_version", edit.state_version, "The state version that the module must have.").optional();
}

void describe(Fields& fields, EditBatch& batch) {
  add_type(fields, batch.type);
  fields.add("edits", batch.edits, "At most 2,000 changes. Those of one state or row are applied in order.");
  fields
      .add("mode", batch.options.mode,
           "`create` ignores the etags of missing data. `overwrite` ignores all etags, and replaces existing "
           "data.")
      .one_of({"guarded", "create", "overwrite"})
      .optional();
  add_edit_options(fields, batch.options);
}

void describe(Fields& fields, JsonChange& change) {
  fields.add("field", change.field, "The field's path; empty for the whole value.");
  fields.add("before", change.before, "The old value; absent if the field is added.").json().optional();
  fields.add("after", change.after, "The new value; absent if the field is removed.").json().optional();
}

void describe(Fields& fields, EditOutcome& outcome) {
  fields.name("EditOutcome", "What has happened to a state or row, or would happen after a dry run.");
  fields
      .add("status", outcome.status,
           "After `unavailable`, try again. After `in_doubt`, the change may have been committed.")
      .one_of(edit_status_names);
  fields.add("detail", outcome.detail, "Why the change has failed.").optional();
  fields.add("etag", outcome.etag, "The current etag, which a dry run does not change.").optional();
  fields.add("changes", outcome.changes, "The changed fields, if they were requested.");
}

void describe(Fields& fields, EditOutcomes& reply) {
  fields.add("outcomes", reply.outcomes, "One outcome for each edit, in the same order.");
}

void describe(Fields& fields, SetRequest& request) {
  describe(fields, static_cast<EntityPath&>(request));
  fields.add("body", request.body, "The new state or value, or the patch.").json().optional();
  fields.add("patch", request.is_patch, "The body is a JSON merge patch (RFC 7396).").optional();
  fields.add("map", request.map, "Change a row of this collection instead of the state.").optional();
  fields.add("key", request.key, "The row's key, as JSON.").optional();
  fields.add("delete", request.deletes, "Delete the row.").optional();
  fields.add("if_match", request.if_match, "Fail with 412 unless the state or row has this etag.").optional();
  add_edit_options(fields, request.options);
}

}  // namespace shoal::management
