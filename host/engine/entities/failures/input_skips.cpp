#include "host/engine/entities/failures/input_skips.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string>

#include "host/engine/turns/dead_letter_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

Attachment* find_attachment(const ShardEntities& entities, std::string_view id) {
  const Entity* entity = entities.find(id, hash_of(id));
  return entity == nullptr ? nullptr : entities.attachment_of(*entity);
}

std::string describe_input(const ShardContext& context, const Input& input) {
  if (input.reply() != nullptr) return "a reply";
  if (const shoal_record* record = input.record())
    return fmt::format("the record at {}/{} offset {}", to_view(record->topic), record->partition,
                       record->offset);
  if (input.phase() == SHOAL_PHASE_ALARM) return "the alarm";
  if (input.scheduled() != nullptr) return fmt::format("the scheduled turn '{}'", input.scheduled()->name);
  const auto* message = context.generations().known().find_any_message(*input.message_number());
  return fmt::format("the message '{}'", message == nullptr ? std::string_view("?") : message->name);
}

std::string describe_stash(const ShardContext& context, const Attachment& attachment) {
  return "the stash begins with " + describe_input(context, *attachment.stash.front());
}

}  // namespace

void InputSkips::find(std::size_t limit, std::vector<Blockage>& found) const {
  std::size_t end = found.size() + limit;
  for (const auto& [id, error] : context.retrying().errors) {
    if (found.size() == end) break;
    if (const Attachment* attachment = find_attachment(entities, id))
      found.push_back({{BlockageName::Kind::turn, context.id, attachment->retried_stamp, id}, error});
  }
  end = found.size() + limit;
  for (const auto& [first, id] : waiting.stashes()) {
    if (found.size() == end) break;
    const Attachment* attachment = find_attachment(entities, id);
    if (attachment == nullptr || attachment->stash.empty()) continue;
    found.push_back({{BlockageName::Kind::stash, context.id, attachment->stash.back().stamp(), id},
                     describe_stash(context, *attachment)});
    if (attachment->stash.front()->is_for<TellWindow>() || attachment->stash.back()->is_for<TellWindow>())
      found.back().tells_since_ms = static_cast<std::int64_t>(first / 1'000);
  }
}

SkipProgress InputSkips::inspect(const BlockageName& name) const {
  SkipProgress progress;
  const Attachment* attachment = find_attachment(entities, name.subject);
  if (attachment == nullptr || name.number == 0) return progress;
  const bool is_turn = name.kind == BlockageName::Kind::turn;
  for (const std::list<OwnedInput>* queue : {&attachment->held, &attachment->waiting}) {
    for (const OwnedInput& input : *queue) {
      if (is_turn ? input.stamp() != name.number : !input.is_skipped()) continue;
      if (progress.remaining++ == 0) progress.cause = describe_input(context, *input) + " is queued";
    }
  }
  if (!is_turn) {
    for (const OwnedInput& input : attachment->stash)
      progress.remaining += input.stamp() <= name.number ? 1U : 0U;
    if (!attachment->stash.empty()) progress.cause = describe_stash(context, *attachment);
  } else if (attachment->in_pool && attachment->retries > 0 && attachment->retried_stamp == name.number) {
    progress = {.remaining = 1, .cause = "an attempt is running"};
  }
  return progress;
}

std::uint64_t InputSkips::skip(const BlockageName& name) const {
  Attachment* attachment = find_attachment(entities, name.subject);
  if (attachment == nullptr || name.number == 0) return 0;
  std::uint64_t skipped = 0;
  if (name.kind == BlockageName::Kind::stash) {
    skipped =
        waiting.skip_stashed(*entities.find(name.subject, hash_of(name.subject)), *attachment, name.number);
  } else {
    for (std::list<OwnedInput>* queue : {&attachment->held, &attachment->waiting}) {
      const auto input = std::ranges::find(*queue, name.number, &OwnedInput::stamp);
      if (input == queue->end() || input->is_skipped()) continue;
      input->skip();
      ++skipped;
    }
  }
  if (skipped > 0) retries.expedite(name.subject);
  return skipped;
}

TurnResult InputSkips::reject(Turn& turn, const Entity& entity) const {
  const Input& input = turn.input();
  Attachment& attachment = *entities.attachment_of(entity);
  const auto error = context.retrying().errors.find(std::string(entity.id()));
  const bool was_retried =
      error != context.retrying().errors.end() && attachment.retried_stamp == input.stamp;
  turn.set_error(was_retried ? "its turn was being retried: " + error->second
                             : "it was waiting at its entity");
  retries.end(entity, attachment);
  // A reminder whose turn merely fails would fire again.
  if (const ScheduledTurn* scheduled = input.scheduled(); scheduled != nullptr && scheduled->is_durable()) {
    const kafka::RecordCopy content{std::string(entity.id()), scheduled->payload, {}};
    const LetterStamp stamp{
        derive_letter_id(fmt::format("{}/reminder/{}", context.journal->emits().log_name(), input.stamp)),
        {context.journal->appended(), 0}};
    DeadLetterRecord letter(content, cause_of(turn, DeadLetterReason::skipped, stamp));
    const bool is_alarm = scheduled->phase == SHOAL_PHASE_ALARM;
    letter.add_header(letter_header::reminder, is_alarm ? std::string_view("(alarm)") : scheduled->name);
    if (is_alarm) letter.add_number(letter_header::event_time, scheduled->due_ms);
    context.journal->dead_letters().add_skipped(turn, letter);
    context.journal->end_reminder(turn, entity.id());
  }
  return {DeadLetterReason::skipped};
}

}  // namespace shoal::engine
