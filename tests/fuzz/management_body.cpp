// Bodies between JSON and the codecs of messages. The first byte says which way; even: what a caller sent,
// odd: what a module replied.
#include <string>

#include "host/api/body_codec.hpp"
#include "host/api/captured_turns.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/json_patch.hpp"
#include "host/api/json_text.hpp"
#include "target.hpp"

namespace shoal::fuzz {
namespace {

using management::to_json;
using management::transcode;

void check_sent(std::string_view text, shoal_codec codec) {
  const auto body = transcode(text, codec);
  const auto checked = management::check_json(text);
  if (!checked) {
    require(!body || text.empty(), "what is no JSON is refused");
    return;
  }
  const auto members = management::json_members(text);
  for (std::size_t i = 0; members && i < members.value().size(); ++i) {
    require(is_json(members.value()[i].value), "each member is JSON by itself");
    const auto merged = management::merge_patch(members.value()[0].value, members.value()[i].value);
    if (!merged) continue;
    require(is_json(merged.value()), "a merge patch yields JSON");
    const auto changes = management::json_changes(members.value()[0].value, merged.value());
    require(!changes || changes.value().size() <= text.size(), "each change is a part of the input");
  }
  if (!body) return;
  const auto back = to_json(body.value(), codec);
  require(back.has_value(), "what was taken can be shown");
  require(is_json(back.value()), "and is shown as JSON");
}

// The bytes are the body of a watched turn. Their first line is the state before it, and the rest that after
// it.
void check_watched(std::string_view bytes) {
  const std::string_view before = bytes.substr(0, bytes.find('\n'));
  const auto turn = std::make_shared<management::CapturedTurn>();
  turn->body = {std::string(bytes), bytes.size()};
  turn->before = before;
  turn->after = bytes.substr(before.size());
  const management::TurnsPage page = management::page_of({.turns = {turn}});
  require(is_json(management::write_json(management::value_of(page))), "a turn is shown as JSON");
}

}  // namespace

void run(std::string_view input) {
  const unsigned kind = take_byte(input);
  const auto codec = static_cast<shoal_codec>(kind / 2 % 5);
  check_watched(input);
  if (kind % 2 == 0) {
    check_sent(input, codec);
  } else if (const auto shown = to_json(input, codec)) {
    require(is_json(shown.value()), "a reply is shown as JSON");
  }
}

}  // namespace shoal::fuzz
