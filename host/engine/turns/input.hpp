#pragma once
// An Input is the cause of a turn. It answers two independent questions: what the handler sees (the content),
// and who waits for the result (the waiter). For example, a forwarded record is a Kafka record that a tell
// window waits for, and a replayed dead letter is any content that an operator's job waits for.
//
// An Input is a view, and is valid as long as the objects that it points to. None of its pointers is null.
// OwnedInput is a copy that can wait in a mailbox.

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/turns/ask_reply.hpp"
#include "host/engine/turns/prepared_record.hpp"
#include "host/engine/turns/replayed_letter.hpp"
#include "host/engine/turns/scheduled_turn.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// A call that the host makes of its own accord, such as a constructor, a timer or `on_stop`.
struct OwnCall {
  shoal_phase phase = SHOAL_PHASE_RECEIVE;
  std::int64_t event_time_ms = no_event_time;  // set for an alarm
};
struct RecordView {
  const shoal_record* record;
  MessageNumber message{};  // the message as which the record is delivered
};
using Content = std::variant<OwnCall, RecordView, const Envelope*, const AskReply*, const ScheduledTurn*>;

struct Nobody {};
// A partition's OffsetLedger. The turn's outputs carry `tag`, which comes back in their delivery reports.
struct PartitionOffset {
  std::uint64_t tag;
};
// The sender of an ask, which waits for the reply, or of a plain tell, which waits for flow-control credit.
struct MessageSource {
  const Envelope* message;
};
// The sender of a reliable tell, which retransmits the tell until it is acknowledged.
struct TellWindow {
  const Envelope* tell;
};
// The entity's own ask, which stays open until its reply has been handled.
struct OpenAsk {
  std::uint64_t cause;  // see AskReply::cause
};
// An operator's request to replay a dead letter.
struct ReplayJob {
  const ReplayedLetter* letter;
};
using Waiter = std::variant<Nobody, PartitionOffset, MessageSource, TellWindow, OpenAsk, ReplayJob>;

struct Input {
  // A tell or an ask. For a forwarded record, the content is the tell, and not the record.
  static Input of(const Envelope& message) {
    if (message.has_tell_mark()) return {message.id(), &message, TellWindow{&message}};
    return {message.id(), &message, MessageSource{&message}};
  }
  // The record that `tell` forwards.
  static Input of(const Envelope& tell, const shoal_record& record) {
    return {tell.id(), RecordView{&record, tell.message()}, TellWindow{&tell}};
  }
  static Input of(const AskReply& reply) { return {reply.asker_id, &reply, OpenAsk{reply.cause}}; }
  // Requires: the letter is not an emit.
  static Input of(const ReplayedLetter& replayed) {
    Input input{replayed.letter.entity, RecordView{replayed.record(), replayed.target.message},
                ReplayJob{&replayed}};
    if (replayed.tell() != nullptr) input.content = replayed.tell();
    if (replayed.reply() != nullptr) input.content = replayed.reply();
    return input;
  }

  template <class Kind>
  bool is_for() const {
    return std::holds_alternative<Kind>(waiter);
  }

  // --- Each of these functions returns null if the input has no such part.
  // The Kafka record that the handler can read. That of a reply is the one that its ordered ask has kept.
  const shoal_record* record() const {
    if (const auto* view = std::get_if<RecordView>(&content)) return view->record;
    return reply() == nullptr ? nullptr : reply()->record;
  }
  // The record that a source has consumed, in this shard or in the one that has forwarded it.
  const shoal_record* consumed_record() const {
    return std::holds_alternative<RecordView>(content) && !is_for<ReplayJob>() ? record() : nullptr;
  }
  // The tell or the ask. A forwarded record has both a tell and a record.
  const Envelope* message() const {
    if (const auto* window = std::get_if<TellWindow>(&waiter)) return window->tell;
    return content_as<Envelope>();
  }
  const AskReply* reply() const { return content_as<AskReply>(); }
  const ScheduledTurn* scheduled() const { return content_as<ScheduledTurn>(); }
  const ReplayedLetter* letter() const {
    const auto* job = std::get_if<ReplayJob>(&waiter);
    return job == nullptr ? nullptr : job->letter;
  }

  // The message whose handler runs, or nullopt for a reply or a turn that no message causes.
  std::optional<MessageNumber> message_number() const {
    if (const auto* view = std::get_if<RecordView>(&content)) return view->message;
    return message() == nullptr ? std::nullopt : std::optional(message()->message());
  }
  bool is_request() const { return message() != nullptr && message()->is_request(); }
  shoal_phase phase() const {
    if (const auto* own = std::get_if<OwnCall>(&content)) return own->phase;
    if (scheduled() != nullptr) return scheduled()->phase;
    return reply() == nullptr ? SHOAL_PHASE_RECEIVE : SHOAL_PHASE_REPLY;
  }
  std::int64_t event_time_ms() const {
    if (const auto* own = std::get_if<OwnCall>(&content)) return own->event_time_ms;
    if (record() != nullptr) return event_time_of(*record());
    if (message() != nullptr) return message()->event_time_ms();
    if (reply() != nullptr) return reply()->event_time_ms;
    return scheduled()->phase == SHOAL_PHASE_ALARM ? scheduled()->due_ms : no_event_time;
  }
  // The correlation id for the Kafka records that the turn emits, if its shard has no log.
  std::uint64_t tag() const {
    if (const auto* offset = std::get_if<PartitionOffset>(&waiter)) return offset->tag;
    if (const auto* ask = std::get_if<OpenAsk>(&waiter)) return ask->cause;
    if (const auto* window = std::get_if<TellWindow>(&waiter)) return window->tell->hold_tag();
    return letter() == nullptr ? 0 : letter()->target.tag;
  }

  std::string_view entity_id{};
  Content content{};
  Waiter waiter{};
  // A number that identifies the input in its shard, from when it is first retried or stashed; otherwise 0.
  std::uint64_t stamp = 0;
  bool is_late = false;  // an earlier turn has not accepted it, so it runs untimed

 private:
  template <class Kind>
  const Kind* content_as() const {
    const auto* found = std::get_if<const Kind*>(&content);
    return found == nullptr ? nullptr : *found;
  }
};

}  // namespace shoal::engine
