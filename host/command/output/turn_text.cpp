#include "host/command/output/turn_text.hpp"

#include <fmt/core.h>

#include <initializer_list>
#include <string_view>

#include "host/api/percent.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/latency_text.hpp"
#include "host/command/output/terminal_text.hpp"
#include "host/command/output/utc_text.hpp"

namespace shoal::command {
namespace {

// Joins the parts that are not empty.
std::string escaped_line(std::initializer_list<std::string_view> parts) {
  std::string line;
  for (const std::string_view part : parts) {
    if (!part.empty() && !line.empty()) line += ' ';
    line += escaped(part);
  }
  return line + '\n';
}

std::string with_label(const char* label, const std::string& text) {
  return text.empty() ? "" : label + text;
}

std::string handler_time(std::int64_t duration_ns) {
  return duration_ns == 0 ? "" : "(" + latency_text(static_cast<double>(duration_ns) / 1'000) + ")";
}

}  // namespace

std::string turn_text(const management::EntityTurn& turn) {
  constexpr std::string_view indent = "   ";
  const auto value = [](const std::string& json) { return json.empty() ? "(none)" : on_one_line(json); };
  std::string time = utc_text(turn.time_ms / 1'000 * 1'000);
  time.insert(time.size() - 1, fmt::format(".{:03}", turn.time_ms % 1'000));
  const std::string origin = turn.record ? fmt::format("{}/{} offset {}", turn.record->topic,
                                                       turn.record->partition, turn.record->offset)
                                         : turn.sender;
  std::string text = escaped_line({time, turn.kind, turn.name, with_label("from ", origin),
                                   handler_time(turn.duration_ns), on_one_line(turn.body)});
  if (turn.outcome != "ok") text += escaped_line({indent, turn.outcome + with_label(": ", turn.error)});
  for (const management::JsonChange& change : turn.changes)
    text += escaped_line({indent, change.field.empty() ? "value:" : change.field + ":", value(change.before),
                          "->", value(change.after)});
  for (const management::TurnEffect& effect : turn.effects) {
    text += escaped_line({indent, effect.kind, effect.name, with_label("to ", effect.to),
                          with_label("key ", management::percent_encode(effect.key)),
                          effect.delay_ms ? fmt::format("in {} ms", *effect.delay_ms) : "",
                          effect.event_time_ms ? "at " + utc_text(*effect.event_time_ms) : "",
                          on_one_line(effect.body)});
  }
  for (const std::string& note : turn.notes) text += escaped_line({indent, "(" + note + ")"});
  return text;
}

}  // namespace shoal::command
