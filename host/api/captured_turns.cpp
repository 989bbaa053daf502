#include "host/api/captured_turns.hpp"

#include <fmt/core.h>

#include "host/api/body_codec.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t field_changes_max = 32;
constexpr std::size_t field_value_bytes_max = 1024;
constexpr std::size_t excerpt_bytes_max = 200;
// The reply nests a value a few levels deeper, and must stay readable.
constexpr std::size_t shown_depth_max = json_depth_max - 8;

// Returns a JSON string.
std::string excerpt_of(std::string_view beginning, std::size_t size) {
  return write_json(value_of(fmt::format("{}... ({} bytes)", beginning.substr(0, excerpt_bytes_max), size)));
}

std::optional<std::string> decoded_as(std::string_view bytes, shoal_codec codec) {
  Result<std::string> json = to_json(bytes, codec);
  if (!json || !check_json(json.value(), shown_depth_max)) return std::nullopt;
  return std::move(json).value();
}

// Any ASCII character is also a number in MessagePack, so a guess accepts only maps and arrays.
std::string shown_body(const CapturedBody& body) {
  if (body.size == 0) return "";
  if (body.size > body.beginning.size()) return excerpt_of(body.beginning, body.size);
  if (auto json = decoded_as(body.beginning, body.codec.value_or(SHOAL_CODEC_JSON))) return *json;
  if (!body.codec) {
    const auto json = decoded_as(body.beginning, SHOAL_CODEC_MSGPACK);
    if (json && (json->starts_with('{') || json->starts_with('['))) return *json;
  }
  return decoded_as(body.beginning, SHOAL_CODEC_BYTES).value_or("");
}

std::string shown_field_value(std::string_view json) {
  if (json.empty() || (json.size() <= field_value_bytes_max && check_json(json, shown_depth_max)))
    return std::string(json);
  return excerpt_of(json, json.size());
}

Result<void> add_field_changes(const CapturedTurn& captured, EntityTurn& turn) {
  if (!captured.before.empty()) SHOAL_TRYV(check_json(captured.before));
  if (!captured.after.empty()) SHOAL_TRYV(check_json(captured.after));
  SHOAL_TRY(changes, json_changes(captured.before, captured.after));
  if (changes.size() > field_changes_max) {
    turn.notes.push_back(fmt::format("{} more changes", changes.size() - field_changes_max));
    changes.resize(field_changes_max);
  }
  for (const JsonChange& change : changes)
    turn.changes.push_back({change.field, shown_field_value(change.before), shown_field_value(change.after)});
  return success();
}

EntityTurn shown_turn(const CapturedTurn& captured) {
  EntityTurn turn = captured.shown;
  turn.body = shown_body(captured.body);
  for (std::size_t index = 0; index < turn.effects.size(); ++index)
    turn.effects[index].body = shown_body(captured.effect_bodies[index]);
  if (!add_field_changes(captured, turn))
    turn.notes.emplace_back("changes are not shown: the type's `describe` function returned invalid JSON");
  return turn;
}

std::string cursor_text(const TurnCursor& cursor) { return fmt::format("{}-{}", cursor.watch, cursor.turn); }

}  // namespace

Result<TurnCursor> read_turn_cursor(std::string_view text) {
  TurnCursor cursor;
  if (text.empty()) return cursor;
  const std::size_t dash = text.find('-');
  cursor.watch = parse_number<std::uint64_t>(text.substr(0, dash)).value_or(0);
  cursor.turn = parse_number<std::uint64_t>(text.substr(dash + 1)).value_or(0);
  if (cursor_text(cursor) == text) return cursor;
  return error(ErrorCode::invalid_argument, "`cursor` is malformed: pass that of the last reply, or none");
}

TurnsPage page_of(const CapturedTurns& captured) {
  TurnsPage page{captured.host, cursor_text(captured.next), captured.was_interrupted};
  std::uint64_t last = captured.after;
  for (const auto& turn : captured.turns) {
    page.turns.emplace_back(shown_turn(*turn)).dropped_before = turn->number - last - 1;
    last = turn->number;
  }
  page.dropped_after = captured.next.turn - last;
  return page;
}

}  // namespace shoal::management
