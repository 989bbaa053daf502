#include "host/command/output/entity_text.hpp"

#include "host/api/percent.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/text_table.hpp"
#include "host/command/output/utc_text.hpp"

namespace shoal::command {
namespace {

std::string list_note(const management::ParkedList& list) {
  std::string note = unanswered_text(list.unanswered);
  if (list.is_truncated) note.append(note.empty() ? "" : "; ").append("there are more: raise --limit");
  return note;
}

std::string entity_name(const std::string& type, const std::string& id) {
  return fmt::format("{}/{}", cell(type), cell(management::percent_encode(id)));
}

std::string pending_work_text(const management::EntityState& entity) {
  std::string text;
  if (entity.alarm_ms) text += "\nalarm: when the watermark passes " + utc_text(*entity.alarm_ms);
  for (const management::EntityState::Reminder& reminder : entity.reminders) {
    text += fmt::format("\nreminder {}: due {}", management::percent_encode(reminder.name),
                        utc_text(reminder.due_ms));
    if (reminder.interval_ms > 0) text += fmt::format(", then every {} ms", reminder.interval_ms);
  }
  for (const management::EntityState::Ask& ask : entity.asks) {
    text += fmt::format("\nopen ask {} to {}", cell(ask.message),
                        ask.id.empty() ? cell(ask.type) : entity_name(ask.type, ask.id));
    if (ask.retries > 0) text += fmt::format(", retry {}", ask.retries);
    if (!ask.last_error.empty()) text += ": " + cell(ask.last_error);
  }
  for (const management::EntityState::Queued& queued : entity.queued) {
    text += fmt::format("\n{} {} {}, {} bytes", queued.is_stashed ? "stashed" : "queued", cell(queued.kind),
                        cell(queued.name), queued.body_bytes);
    if (const auto& position = queued.position)
      text +=
          fmt::format(", from {}/{} offset {}", cell(position->topic), position->partition, position->offset);
  }
  if (entity.is_truncated) {
    text += fmt::format("\nonly the first {} of each kind are shown; {} messages are queued in all",
                        management::EntityState::items_max, entity.queued_count);
  }
  return text;
}

}  // namespace

Frame state_frame(const management::EntityState& entity) {
  const std::string etag =
      entity.etag.empty() ? "the entity has no readable state" : "etag " + cell(entity.etag);
  return {indented_json(entity.state), 0, etag + pending_work_text(entity)};
}

Frame rows_frame(const management::RowsPage& page) {
  std::string text;
  for (const std::string& row : page.rows) text += on_one_line(row) + '\n';
  return {text, 0, page.next.empty() ? "" : "there is more: --from " + page.next + " (or raise --limit)"};
}

Frame parked_frame(const management::ParkedList& list) {
  Rows rows{{"ENTITY", "SINCE", "FAILURES", "REASON"}};
  for (const management::ParkedEntity& entity : list.parked) {
    rows.push_back({management::percent_encode(entity.id),
                    entity.since_ms == 0 ? "-" : utc_text(entity.since_ms), std::to_string(entity.failures),
                    entity.reason});
  }
  return {list.parked.empty() ? "no parked entities\n" : to_table(rows), 0, list_note(list)};
}

std::string dead_letter_text(const management::DeadLetter& letter) {
  std::string line = fmt::format("{} {} {} {}, {} bytes: {}", utc_text(letter.time_ms), letter.kind,
                                 entity_name(letter.type, letter.id), cell(letter.message), letter.body_bytes,
                                 letter.reason);
  if (!letter.detail.empty()) line += ": " + letter.detail;
  if (letter.sender) line += ", from " + entity_name(letter.sender->type, letter.sender->id);
  if (const auto& position = letter.position)
    line += fmt::format(", from {}/{} offset {}", position->topic, position->partition, position->offset);
  if (!letter.host.empty()) line += ", on " + letter.host;
  return printable(line);
}

std::string unanswered_text(const management::Unanswered& unanswered) {
  std::string text;
  if (!unanswered) return text;
  for (const management::UnansweredMember& member : *unanswered) {
    text += fmt::format("{}no answer from {} ({}): {}", text.empty() ? "" : "; ", member.name, member.address,
                        member.reason);
  }
  return printable(text);
}

}  // namespace shoal::command
