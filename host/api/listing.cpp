#include "host/api/listing.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

std::string cursor_part(std::string_view bytes) {
  std::string text;
  constexpr std::string_view digits = "0123456789abcdef";
  for (const char byte : bytes)
    text.append(
        {digits[static_cast<unsigned char>(byte) / 16], digits[static_cast<unsigned char>(byte) % 16]});
  return text + '.';
}

std::string_view take_cursor_part(std::string_view& text) {
  const std::string_view part = text.substr(0, text.find('.'));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

std::uint32_t cursor_number(std::string_view part) {
  return parse_number<std::uint32_t>(part, 16).value_or(0);
}

std::string cursor_bytes(std::string_view part) {
  std::string bytes;
  for (std::size_t at = 0; at < part.size(); at += 2)
    bytes.push_back(static_cast<char>(cursor_number(part.substr(at, 2))));
  return bytes;
}

}  // namespace

// The final letter exposes a cursor that was copied incompletely.
std::string write_listing_cursor(const ListingCursor& cursor) {
  const ListingPosition& at = cursor.position;
  return fmt::format("{}{:x}.{:x}.{:x}.{}{}z", cursor.value.empty() ? "" : 'v' + cursor_part(cursor.value),
                     cursor.shard_count, cursor.shard, at.tag, cursor_part(at.id),
                     at.row ? cursor_part(*at.row) : "");
}

// Malformed text yields a cursor that is written differently.
Result<ListingCursor> read_listing_cursor(std::string_view text) {
  ListingCursor cursor;
  if (text.empty()) return cursor;
  std::string_view rest = text;
  if (rest.starts_with('v')) cursor.value = cursor_bytes(take_cursor_part(rest).substr(1));
  cursor.shard_count = cursor_number(take_cursor_part(rest));
  cursor.shard = cursor_number(take_cursor_part(rest));
  cursor.position.tag = cursor_number(take_cursor_part(rest));
  cursor.position.id = cursor_bytes(take_cursor_part(rest));
  if (rest != "z") cursor.position.row = cursor_bytes(take_cursor_part(rest));
  const std::uint32_t shard_end =
      cursor.value.empty() ? cursor.shard_count : std::min(cursor.shard_count, 1U);
  if (cursor.shard < shard_end && write_listing_cursor(cursor) == text) return cursor;
  return error(ErrorCode::invalid_argument,
               "the cursor is malformed: pass it exactly as the listing gave it, or omit it to start over");
}

void describe(Fields& fields, ListingRequest& request) {
  add_type(fields, request.type);
  fields.add("states", request.has_states, "Also list each entity's state and rows.").optional();
  fields.add("prefix", request.prefix, "List only the ids that begin with these bytes.")
      .range(1, SHOAL_ENTITY_ID_BYTES_MAX)
      .optional();
  fields.add("cursor", request.cursor, "Where the page begins: `next` of the previous page.").optional();
  add_limit(fields, request.limit);
  fields
      .add("where", request.where,
           "A condition on a field of the state, such as `position.delay>=15`. All of them must hold.")
      .optional();
  fields.add("field", request.fields, "List only these fields of each state.").optional();
  fields.add("order", request.order, "Sort by this field.").optional();
  fields.add("descending", request.is_descending, "Begin with the highest value of `order`.").optional();
  fields.add("count", request.counts, "Only count the entities. Add up `entities` of all pages.").optional();
}

void describe(Fields& fields, ListingPart& part) {
  describe(fields, part.request);
  for (Field& field : fields.all) {
    if (field.name == "prefix" || field.name == "where") field.percent_encoded();
  }
  fields.add("shards", part.shards);
}

void describe(Fields& fields, ListingTrailer& trailer) {
  fields.add("next", trailer.next).null_if_empty();
  fields.add("entities", trailer.entities);
  fields.add("errors", trailer.errors);
  fields.add("percent", trailer.percent);
  fields.add("index", trailer.index).null_if_empty();
}

}  // namespace shoal::management
