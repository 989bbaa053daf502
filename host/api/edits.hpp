#pragma once
// This file declares the HTTP endpoints with which an operator changes the states and rows of entities.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/json_patch.hpp"
#include "host/api/parameters.hpp"

namespace shoal::management {

inline constexpr std::size_t edits_max = 2'000;  // per request

// A change of one state or row: a line of `shoal entity import`. An absent string is empty.
struct Edit {
  std::string id;
  std::string state{};
  std::string map{};
  std::string key{};
  std::string value{};
  std::string patch{};
  std::optional<bool> deletes{};
  std::string etag{};
  std::optional<std::uint32_t> state_version{};

  bool is_row() const { return !map.empty(); }
  bool is_deletion() const { return deletes.value_or(false); }
  // Returns invalid_argument unless the members form exactly one change.
  Result<void> check() const;
};

void describe(Fields& fields, Edit& edit);

// What an edit may do, besides changing data that has its etag, or creating data if it has none.
enum class EditMode : std::uint8_t {
  guarded,   // nothing else
  create,    // create missing data, even if the edit has an etag
  overwrite  // anything
};

struct EditOptions {
  EditMode mode = EditMode::guarded;
  bool dry_run = false;
  bool lists_changes = false;
};

struct EditBatch {
  std::string type;
  std::vector<Edit> edits{};
  EditOptions options{};

  bool is_dry_run() const { return options.dry_run; }
};

void describe(Fields& fields, EditBatch& batch);

enum class EditStatus : std::uint8_t {
  created,
  changed,
  deleted,
  unchanged,
  conflict,
  invalid,
  unavailable,
  in_doubt
};
inline constexpr std::array<std::string_view, 8> edit_status_names{
    "created", "changed", "deleted", "unchanged", "conflict", "invalid", "unavailable", "in_doubt"};

struct EditOutcome {
  EditStatus status = EditStatus::unavailable;
  std::string detail{};
  std::string etag{};
  std::vector<JsonChange> changes{};

  bool is_change() const { return status < EditStatus::unchanged; }
};

// The outcome of an edit that has failed with `cause`.
EditOutcome failed_edit(const Error& cause);

void describe(Fields& fields, JsonChange& change);
void describe(Fields& fields, EditOutcome& outcome);

struct EditOutcomes {
  std::vector<EditOutcome> outcomes;
};

void describe(Fields& fields, EditOutcomes& reply);

struct SetRequest : EntityPath {
  std::string body{};
  std::string map{};
  std::string key{};
  bool is_patch = false;
  bool deletes = false;
  std::string if_match{};
  EditOptions options{};

  bool is_dry_run() const { return options.dry_run; }
};

void describe(Fields& fields, SetRequest& request);

namespace endpoints {

// This is not a PUT, because proxies repeat those, and a repetition could overwrite later turns.
inline constexpr Endpoint<SetRequest, EditOutcome> set_entity{{
    .method = Method::post,
    .path = "/v1/entities/{type}/{id}/set",
    .id = "setEntity",
    .summary = "Replace or patch an entity's state or one of its rows, and wait for the commit",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::home,
    .errors = {412, 422, 500, 504},
    .body_field = "body",
    .unaudited_field = "body",
}};

inline constexpr Endpoint<EditBatch, EditOutcomes> import_entities{{
    .method = Method::post,
    .path = "/v1/import/{type}",
    .id = "importEntities",
    .summary = "Change many states and rows, each with its own outcome",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::any_member,
    .errors = {503, 504},
    .unaudited_field = "edits",
}};

}  // namespace endpoints
}  // namespace shoal::management
