#include "host/engine/entities/waiting_turns.hpp"

#include <algorithm>
#include <iterator>
#include <list>
#include <string>
#include <utility>
#include <variant>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// Whether an earlier turn has cancelled or replaced a reminder since it was queued.
bool is_obsolete(const ShardContext& context, const Entity& entity, const OwnedInput& queued) {
  const ScheduledTurn* scheduled = queued->scheduled();
  if (scheduled == nullptr || !scheduled->is_durable()) return false;
  const auto current = context.journal->reminders().find(entity.id(), scheduled->reminder_name());
  std::string content;
  if (scheduled->phase != SHOAL_PHASE_ALARM)
    append_content({scheduled->interval_ms, scheduled->continuation_id, scheduled->payload}, content);
  return !current || current->due_ms != scheduled->due_ms || current->content != content;
}

}  // namespace

// Every message of a blocking type is queued, and a forwarded record may exceed the limit once converted, so
// an empty queue has to accept even a large one. Without `entity_bytes`, only the type's limit applies.
bool WaitingTurns::has_capacity(Turn& turn, const OwnedInput& input,
                                std::optional<std::size_t> entity_bytes) const {
  const bool may_be_large = context_.blocks() || input->consumed_record() != nullptr;
  const std::size_t bytes = !entity_bytes || (may_be_large && *entity_bytes == 0)
                                ? std::min(input.bytes(), retained_bytes_max)
                                : input.bytes();
  RetainedBytes now{entity_bytes.value_or(0), context_.memory->retained_message_bytes()};
  // Forwarded records leave half of the type's limit to the messages for which they may be waiting.
  if (input->consumed_record() != nullptr) now.of_type *= 2;
  if (!input.counts_as_message() || now.has_capacity_for(bytes)) return true;
  turn.set_error("too many messages are queued for the entity, or for its type");
  return false;
}

TurnResult WaitingTurns::add(Turn& turn, Entity& entity) const {
  return add(turn, entity, OwnedInput(turn.input()));
}

TurnResult WaitingTurns::add(Turn& turn, Entity& entity, OwnedInput input) const {
  Attachment& attachment = *entities_.attachment_of(entity);
  // A full stash must not keep out the message that would unstash it.
  const std::size_t own_bytes = attachment.waiting.empty() ? 0 : attachment.retained_bytes;
  const auto bytes = attachment.has_deferred ? std::nullopt : std::optional(own_bytes);
  if (!has_capacity(turn, input, bytes)) return {DeadLetterReason::overloaded};
  push(attachment, std::move(input));
  if ((context_.blocks() || !attachment.held.empty()) && attachment.waiting.size() == 1) make_ready(entity);
  return {DeadLetterReason::none, true};
}

void WaitingTurns::push(Attachment& attachment, OwnedInput input) const {
  attachment.retained_bytes += input.bytes();
  context_.memory->retained(input);
  if (context_.blocks()) context_.blocking->waits(input.bytes());
  attachment.waiting.push_back(std::move(input));
}

TurnResult WaitingTurns::add_first(Turn& turn, std::uint64_t hash) {
  OwnedInput input(turn.input());
  if (!has_capacity(turn, input, 0)) return {DeadLetterReason::overloaded};
  Entity& entity = entities_.insert(input->entity_id, hash);
  entities_.attach(entity).mode = EntityMode::backing_off;
  return add(turn, entity, std::move(input));
}

TurnResult WaitingTurns::defer(Turn& turn, Entity* entity) {
  OwnedInput input(turn.input());
  if (!has_capacity(turn, input, std::nullopt)) return {DeadLetterReason::overloaded};
  if (entity == nullptr) {
    entity = &entities_.insert(input->entity_id, hash_of(input->entity_id));
    entities_.attach(*entity).mode = EntityMode::backing_off;
  }
  Attachment& attachment = entities_.attach(*entity);
  attachment.has_deferred = true;
  push(attachment, std::move(input));
  context_.defer(context_.ref_of(*entity));
  return {DeadLetterReason::none, true};
}

// Held records do not count against the entity's limit, or they would cause its messages to be refused.
bool WaitingTurns::has_next(const Entity& entity, Attachment& attachment) const {
  std::list<OwnedInput>& waiting = attachment.waiting;
  for (; !waiting.empty() && is_obsolete(context_, entity, waiting.front()); waiting.pop_front()) {
    attachment.retained_bytes -= waiting.front().bytes();
    context_.memory->retained_gone(waiting.front());
  }
  const OrderedAsks& asks = context_.ordered_asks();
  const bool is_breaker_open = !context_.may<Work::consumed_record>();
  attachment.holds_records =
      is_breaker_open || asks.is_full(entity.id()) || (asks.leaves_records() && !attachment.held.empty());
  attachment.holds_tells = attachment.has_held_tells();
  while (attachment.holds_records && !waiting.empty()) {
    const bool is_record = waiting.front()->consumed_record() != nullptr;
    const bool is_tell = !is_record && waiting.front()->is_for<TellWindow>();
    if (is_tell ? !is_breaker_open && !attachment.holds_tells : !is_record) break;
    attachment.holds_tells = attachment.holds_tells || is_tell;
    attachment.retained_bytes -= waiting.front().bytes();
    attachment.held.splice(attachment.held.end(), waiting, waiting.begin());
  }
  if (is_breaker_open && !attachment.held.empty()) breaker_held_.emplace(entity.id());
  return !attachment.next_queue().empty();
}

void WaitingTurns::release_breaker_held() const {
  for (const std::string& id : breaker_held_) {
    const Entity* entity = entities_.find(id, hash_of(id));
    if (entity != nullptr && entities_.attachment_of(*entity) != nullptr) make_ready(*entity);
  }
  breaker_held_.clear();
}

// Called before something is put at the front of the queue that is older than the held records.
void WaitingTurns::requeue_held(Attachment& attachment) {
  for (const OwnedInput& input : attachment.held) attachment.retained_bytes += input.bytes();
  attachment.waiting.splice(attachment.waiting.begin(), attachment.held);
}

OwnedInput WaitingTurns::take(Attachment& attachment) const {
  std::list<OwnedInput>& queue = attachment.next_queue();
  OwnedInput input = std::move(queue.front());
  queue.pop_front();
  if (attachment.waiting.empty()) attachment.has_deferred = false;
  if (&queue == &attachment.waiting) attachment.retained_bytes -= input.bytes();
  context_.memory->retained_gone(input);
  if (context_.blocks()) context_.blocking->waits_no_more(input.bytes());
  return input;
}

void WaitingTurns::put_back(Attachment& attachment, OwnedInput input) const {
  requeue_held(attachment);
  push(attachment, std::move(input));
  attachment.waiting.splice(attachment.waiting.begin(), attachment.waiting,
                            std::prev(attachment.waiting.end()));
}

std::uint64_t WaitingTurns::stamp(const Turn& turn, OwnedInput& input) const {
  if (input.stamp() == 0) {
    last_stamp_ = std::max(last_stamp_ + 1, static_cast<std::uint64_t>(turn.abi()->now_ns / 1'000));
    input.set_stamp(last_stamp_);
  }
  return input.stamp();
}

std::size_t WaitingTurns::skip_stashed(const Entity& entity, Attachment& attachment,
                                       std::uint64_t through) const {
  if (attachment.stash.empty()) return 0;
  stashes_.erase(attachment.stash.front().stamp());
  std::list<OwnedInput> later;
  for (auto next = attachment.stash.begin(); next != attachment.stash.end();) {
    const auto one = next++;
    one->stamp() <= through ? one->skip() : later.splice(later.end(), attachment.stash, one);
  }
  const std::size_t skipped = attachment.stash.size();
  unstash(entity, attachment);
  attachment.stash = std::move(later);
  if (!attachment.stash.empty()) stashes_.emplace(attachment.stash.front().stamp(), entity.id());
  return skipped;
}

void WaitingTurns::stash(const Turn& turn, Attachment& attachment, OwnedInput input) const {
  stamp(turn, input);
  if (attachment.stash.empty()) stashes_.emplace(input.stamp(), to_view(turn.abi()->entity_id));
  attachment.retained_bytes += input.bytes();
  context_.memory->retained(input);
  attachment.stash.push_back(std::move(input));
}

void WaitingTurns::unstash(const Entity& entity, Attachment& attachment) const {
  if (context_.blocks()) {
    for (const OwnedInput& input : attachment.stash) context_.blocking->waits(input.bytes());
  }
  if (!attachment.stash.empty()) {
    stashes_.erase(attachment.stash.front().stamp());
    requeue_held(attachment);
  }
  attachment.waiting.splice(attachment.waiting.begin(), attachment.stash);
  if (attachment.has_queued()) make_ready(entity);
}

void WaitingTurns::drop(Attachment& attachment, const DropWaiting& dropped) const {
  if (!attachment.stash.empty()) stashes_.erase(attachment.stash.front().stamp());
  requeue_held(attachment);
  if (context_.blocks()) {
    for (const OwnedInput& input : attachment.waiting) context_.blocking->waits_no_more(input.bytes());
  }
  for (std::list<OwnedInput>* list : {&attachment.stash, &attachment.waiting}) {
    for (const OwnedInput& input : *list) {
      context_.memory->retained_gone(input);
      if (input->message() != nullptr) context_.requests().forget(*input->message());
      dropped(*input);
    }
    list->clear();
  }
  attachment.retained_bytes = 0;
}

void WaitingTurns::remove_held_if(const std::function<bool(const Input&)>& removes) const {
  if (context_.blocks()) return;
  context_.ordered_asks().for_each_asker([&](std::string_view id) {
    const Entity* entity = entities_.find(id, hash_of(id));
    Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (attachment == nullptr) return;
    const std::size_t removed = attachment->held.remove_if([&](const OwnedInput& input) {
      if (!input->is_for<PartitionOffset>() || !removes(*input)) return false;
      context_.memory->retained_gone(input);
      return true;
    });
    if (removed > 0) make_ready(*entity);
  });
}

void WaitingTurns::add_own(const Entity& entity, OwnTurn own) const {
  entities_.attachment_of(entity)->own.push_back(std::move(own));
  make_ready(entity);
}

void WaitingTurns::drop_own(Attachment& attachment) const {
  for (OwnTurn& own : attachment.own) {
    if (auto* reply = std::get_if<OwnedInput>(&own)) push(attachment, std::move(*reply));
    if (std::holds_alternative<SwitchTurn>(own)) attachment.is_switching = false;
    if (const auto* done = std::get_if<OnDescribed>(&own)) {
      (*done)(error(ErrorCode::not_found, "the entity of type {} has just stopped", context_.type->name));
    }
  }
  attachment.own.clear();
}

void WaitingTurns::make_ready(const Entity& entity) const {
  if (!context_.blocks()) return context_.shared_state->ready.push_back(context_.ref_of(entity));
  // An entity whose turn is in flight becomes ready when that comes back.
  if (!entities_.attachment_of(entity)->in_pool) context_.blocking->add_ready(context_.ref_of(entity));
}

}  // namespace shoal::engine
