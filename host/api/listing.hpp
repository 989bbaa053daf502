#pragma once
// This file declares the HTTP endpoint that lists all entities of a type, page by page, and its cursor.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/version.hpp"
#include "host/api/parameters.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

inline constexpr cluster::Version queries_version = 4;  // adds the call `listing` between members

// A position in the order of a shard's entities and rows, which is the same on every host.
struct ListingPosition {
  static constexpr std::uint64_t tag_end = std::uint64_t{1} << 32;

  std::uint64_t tag = 0;             // the upper half of the id's hash, or `tag_end` after the last entity
  std::string id{};                  // empty before all entities with the tag
  std::optional<std::string> row{};  // a row's key, or nullopt for the entity itself

  std::strong_ordering operator<=>(const ListingPosition&) const = default;
};

// Where a page begins, or where a line stands.
struct ListingCursor {
  std::uint32_t shard_count = 0;  // 0 on the first page
  std::uint32_t shard = 0;
  ListingPosition position{};
  std::string value{};  // in an ordered listing, the field's sort_key; `shard` is then 0

  bool operator==(const ListingCursor&) const = default;
};

// The result needs no quoting in a URL or a shell.
std::string write_listing_cursor(const ListingCursor& cursor);
// Empty text is the start of a listing. Fails with `invalid_argument`.
Result<ListingCursor> read_listing_cursor(std::string_view text);

struct ListingRequest {
  // If so, the listing has no rows, and no entities without a stored state.
  bool reads_fields() const { return !where.empty() || !fields.empty() || !order.empty(); }

  std::string type;
  bool has_states = false;
  std::string prefix{};
  std::string cursor{};
  std::size_t limit = page_limit_max;
  std::vector<std::string> where{};
  std::vector<std::string> fields{};
  std::string order{};
  bool is_descending = false;
  bool counts = false;
};

void describe(Fields& fields, ListingRequest& request);

// Asks a member for its shards' part of a page.
struct ListingPart {
  ListingRequest request;
  std::vector<std::uint32_t> shards;  // in ascending order
};

void describe(Fields& fields, ListingPart& part);

// The last line of a page.
struct ListingTrailer {
  std::string next{};  // empty on the last page
  std::uint64_t entities = 0;
  std::uint64_t errors = 0;
  std::uint32_t percent = 0;
  std::string index{};  // the field whose index has served all shards of the page, if any
};

void describe(Fields& fields, ListingTrailer& trailer);

namespace endpoints {

inline constexpr Endpoint<ListingRequest, std::string> scan_entities{{
    .method = Method::get,
    .path = "/v1/listing/{type}",
    .id = "scanEntities",
    .summary = "List, find or count the entities of a type page by page, optionally with their states",
    .access = Access::read,
    .right = Right::read,
    .served_by = ServedBy::home,
    .responses = {{{200,
                    "JSON Lines: a line for each entity and row, and a last line with the cursor `next`, "
                    "which is null on the last page. Any page may be empty."}}},
    .errors = {422, 500, 504},
    .content_type = "application/jsonl",
}};

}  // namespace endpoints
}  // namespace shoal::management
