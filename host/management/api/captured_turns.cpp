#include "host/management/api/captured_turns.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>

#include "host/management/api/body_codec.hpp"
#include "host/management/api/json_codec.hpp"
#include "host/management/api/json_text.hpp"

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

std::string member_path(const std::string& path, const std::string& name) {
  const auto is_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (!name.empty() && name.front() > '9' && std::ranges::all_of(name, is_word)) return path + "." + name;
  return fmt::format("{}[{}]", path, write_json(value_of(name)));
}

// Compares JSON as text, so that numbers keep all their digits. An empty text stands for an absent value.
struct StateComparison {
  void compare(const std::string& path, std::string_view before, std::string_view after) {
    if (before == after) return;
    if (path.size() < excerpt_bytes_max) {
      if (before.starts_with('[') && after.starts_with('[')) return compare_elements(path, before, after);
      if (before.starts_with('{') && after.starts_with('{') && compare_members(path, before, after)) return;
    }
    if (++count > field_changes_max) return;
    changes.push_back({(path.starts_with('.') ? "" : ".") + path.substr(0, 2 * excerpt_bytes_max),
                       shown_field_value(before), shown_field_value(after)});
  }

  // A common end is skipped, so that removing an element does not change all later ones.
  void compare_elements(const std::string& path, std::string_view before, std::string_view after) {
    std::vector<std::string_view> from = split_array(before);
    std::vector<std::string_view> to = split_array(after);
    const auto first = static_cast<std::size_t>(std::ranges::mismatch(from, to).in1 - from.begin());
    while (from.size() > first && to.size() > first && from.back() == to.back()) {
      from.pop_back();
      to.pop_back();
    }
    from.resize(std::max(from.size(), to.size()));
    to.resize(from.size());
    for (std::size_t index = first; index < from.size(); ++index)
      compare(fmt::format("{}[{}]", path, index), from[index], to[index]);
  }

  // Returns false if an object has a duplicate name.
  bool compare_members(const std::string& path, std::string_view before, std::string_view after) {
    const auto from = split_object(before);
    const auto to = split_object(after);
    if (!from || !to) return false;
    std::map<std::string, std::pair<std::string_view, std::string_view>> members;
    for (const JsonMember& member : from.value()) members[member.name].first = member.value;
    for (const JsonMember& member : to.value()) members[member.name].second = member.value;
    for (const auto& [name, values] : members) {
      if (values.first != values.second) compare(member_path(path, name), values.first, values.second);
    }
    return true;
  }

  std::vector<FieldChange>& changes;
  std::size_t count = 0;
};

EntityTurn shown_turn(const CapturedTurn& captured) {
  EntityTurn turn = captured.shown;
  turn.body = shown_body(captured.body);
  for (std::size_t index = 0; index < turn.effects.size(); ++index)
    turn.effects[index].body = shown_body(captured.effect_bodies[index]);
  if (captured.before == captured.after) return turn;
  if (!check_json(captured.before) || !check_json(captured.after)) {
    turn.notes.emplace_back("changes are not shown: the type's `describe` function returned invalid JSON");
    return turn;
  }
  StateComparison comparison{turn.changes};
  comparison.compare("", trim_json(captured.before), trim_json(captured.after));
  if (comparison.count > field_changes_max)
    turn.notes.push_back(fmt::format("{} more changes", comparison.count - field_changes_max));
  return turn;
}

std::string cursor_text(const TurnCursor& cursor) { return fmt::format("{}-{}", cursor.watch, cursor.turn); }

}  // namespace

Result<TurnCursor> read_turn_cursor(std::string_view text) {
  TurnCursor cursor;
  if (text.empty()) return cursor;
  const char* end = text.data() + text.size();
  if (const char* dash = std::from_chars(text.data(), end, cursor.watch).ptr; dash != end)
    std::from_chars(dash + 1, end, cursor.turn);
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
