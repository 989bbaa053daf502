#include "host/features/inspection/lane/entity_details.hpp"

#include <string>
#include <utility>

#include "host/api/entities.hpp"
#include "host/engine/entities/edits/etag.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

using management::EntityState;

// Returns false if the list is full.
template <class Item>
bool add_detail(EntityState& shown, std::vector<Item>& list, Item item) {
  const bool fits = list.size() < EntityState::items_max;
  if (fits) list.push_back(std::move(item));
  shown.is_truncated = shown.is_truncated || !fits;
  return fits;
}

std::string shown_message_name(const modules::KnownType& type, MessageNumber number) {
  const modules::MessageType* message = type.find_any_message(number);
  return message == nullptr ? "" : message->name;
}

void show_reminders(const Shard& shard, std::string_view id, EntityState& shown) {
  shard.journal()->reminders().for_each_of(id, [&shown](const ReminderChange& reminder) {
    if (reminder.name == alarm_name) {
      shown.alarm_ms = reminder.due_ms;
      return true;
    }
    const std::uint64_t interval_ms = read_content(reminder.content).value_or(ReminderContent{}).interval_ms;
    return add_detail(shown, shown.reminders, {std::string(reminder.name), reminder.due_ms, interval_ms});
  });
}

EntityState::Ask shown_ask(const LaneContext& ctx, const Shard& shard, const Ask& ask) {
  EntityState::Ask shown;
  // An ask that was recovered from the log has only the copy of its message.
  const Envelope* copy = ask.retry == nullptr ? nullptr : &ask.retry->message.at(0);
  if (const Catalogue::Entry* receiver =
          ctx.catalogue.find(copy != nullptr ? copy->type() : ask.receiver_type)) {
    shown.type = receiver->type->name;
    shown.message = shown_message_name(*receiver->type, copy != nullptr ? copy->message() : ask.message);
  }
  if (copy == nullptr) return shown;
  shown.id = copy->id();
  shown.retries = ask.retry->retries;
  if (!shard.is_durable()) return shown;
  const auto& retrying = shard.journal()->asks().retrying();
  if (const auto found = retrying.find(ask.cause); found != retrying.end())
    shown.last_error = found->second.last_error;
  return shown;
}

void show_asks(const LaneContext& ctx, AskTable& asks, const Shard& shard, std::string_view id,
               EntityState& shown) {
  if ((shard.is_durable() ? shard.journal()->asks().size() : shard.asks_at_risk()) == 0) return;
  for (std::uint32_t slot = 0; slot < asks.slot_count(); ++slot) {
    const ReplyAddress address = asks.in_slot(slot);
    const Ask* ask = address.is_set() ? asks.find(address) : nullptr;
    if (ask == nullptr || ask->asker.type != shard.type_number() || ask->asker_id != id) continue;
    if (!add_detail(shown, shown.asks, shown_ask(ctx, shard, *ask))) return;
  }
}

EntityState::Queued shown_input(const modules::KnownType& type, const Input& input) {
  if (const AskReply* reply = input.reply()) return {"reply", "", reply->reply.body.size};
  if (const shoal_record* record = input.record()) {
    return {"record", shown_message_name(type, *input.message_number()), record->value.size,
            management::DeadLetter::Position{std::string(to_view(record->topic)), record->partition,
                                             record->offset}};
  }
  if (const ScheduledTurn* scheduled = input.scheduled()) {
    if (scheduled->phase == SHOAL_PHASE_CONSTRUCT) return {"start"};
    if (scheduled->phase == SHOAL_PHASE_ALARM) return {"alarm"};
    return {scheduled->phase == SHOAL_PHASE_REMINDER ? "reminder" : "timer", scheduled->name,
            scheduled->payload.size()};
  }
  const Envelope& message = *input.message();
  return {message.asker().is_set() ? "ask" : "tell", shown_message_name(type, message.message()),
          message.body().size};
}

void show_queues(const Shard& shard, std::string_view id, EntityState& shown) {
  const Entity* entity = shard.entities().find(id, hash_of(id));
  const Attachment* attachment = entity == nullptr ? nullptr : shard.entities().attachment_of(*entity);
  if (attachment == nullptr) return;
  for (const std::list<OwnedInput>* queue : {&attachment->stash, &attachment->held, &attachment->waiting}) {
    shown.queued_count += queue->size();
    for (const OwnedInput& input : *queue) {
      EntityState::Queued queued = shown_input(shard.generations().known(), *input);
      queued.is_stashed = queue == &attachment->stash;
      if (!add_detail(shown, shown.queued, std::move(queued))) break;
    }
  }
}

}  // namespace

void show_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnShown done,
                 const journal::ReadState* stored) {
  EntityState shown;
  if (shard != nullptr && shard->is_open()) {
    if (shard->is_durable()) show_reminders(*shard, id, shown);
    show_asks(ctx, outflow.messages().asks(), *shard, id, shown);
    show_queues(*shard, id, shown);
  }
  if (stored == nullptr &&
      (shown.alarm_ms || !shown.reminders.empty() || !shown.asks.empty() || !shown.queued.empty())) {
    const Entity* entity = shard->entities().find(id, hash_of(id));
    if (entity == nullptr || !shard->entities().is_active(*entity)) {
      return await_commit(ctx, outflow, *shard, [shown, done = std::move(done)](const Result<void>& commit) {
        commit ? done(shown) : done(commit.error());
      });
    }
  }
  auto add_state = [shown, done = std::move(done)](Result<std::string> state) mutable {
    if (!state) return done(state.error());
    shown.state = std::move(state).value();
    shown.etag = etag_of(shown.state);
    done(std::move(shown));
  };
  describe_entity(ctx, outflow, shard, id, std::move(add_state), stored);
}

}  // namespace shoal::engine
