#pragma once
// Turn: one call into a behaviour, as the module ABI sees it, and the effects it asked for.
//
// One Turn a lane is reused for every call. Effects that leave the entity are data: records in the lane's
// Outbox, messages and replies in its Mail; what concerns the entity itself is in `changes()`. `begin` takes
// the marks of both; a failed turn is rolled back to them. Calls this version cannot serve give
// SHOAL_STATUS_UNSUPPORTED, calls of the wrong phase SHOAL_STATUS_WRONG_PHASE (abi/phases.h).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/messages/hosts.hpp"
#include "host/lanes/messages/outgoing_messages.hpp"
#include "host/lanes/messages/outputs.hpp"
#include "host/lanes/turns/catalogue.hpp"
#include "host/lanes/turns/durable_turn.hpp"
#include "host/lanes/turns/entity_changes.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/bytes.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

// Of a message or record that a behaviour stashes, and of the copies one entity may keep.
inline constexpr std::size_t retained_bytes_max = 1024 * 1024;
// Of the messages of one type that wait for their entities, on one lane.
inline constexpr std::size_t type_retained_bytes_max = 64 * 1024 * 1024;
inline constexpr std::size_t timers_max = 1024;  // of one entity

// The bytes of messages that wait already.
struct RetainedBytes {
  std::size_t of_entity = 0;
  std::size_t of_type = 0;  // its messages on the lane

  bool has_capacity_for(std::size_t bytes) const {
    return of_entity + bytes <= retained_bytes_max && of_type + bytes <= type_retained_bytes_max;
  }
};

// The start of a call. Views live as long as the turn.
struct TurnStart {
  shoal_phase phase = SHOAL_PHASE_RECEIVE;
  ShardId shard;
  std::string_view entity_id;
  const shoal_record* record = nullptr;  // what caused it, if a record did,
  const Envelope* message = nullptr;     // or a tell or an ask
  std::uint64_t tag = 0;                 // of what it emits
};

// The entity whose turn it is, and what bounds it.
struct TurnEntity {
  EntityRef ref;
  const modules::EntityType* type = nullptr;  // as the generation that runs the turn has it
  RetainedBytes retained;                     // as it was when the turn began
  std::size_t timers = 0;                     // that it has already
  bool timers_full = false;                   // the lane has no room for more
};

// The names a module may emit to, in the order of the lane's outputs.
using SinkNames = std::vector<std::string>;

class Turn {
 public:
  struct Options {
    const SinkNames* sinks = nullptr;
    Outbox* outbox = nullptr;
    OutgoingMessages* outgoing = nullptr;
    const Catalogue* catalogue = nullptr;
    std::size_t record_bytes_max = 0;  // the largest record a sink takes
    std::uint64_t random_seed = 0;
    std::uint64_t host_number = 0;  // of this start of the host
    const Hosts* hosts = nullptr;   // whose reply tokens hold here, too; null: the host runs alone
  };

  // All that the options point to outlives the turn.
  explicit Turn(const Options& options);

  // All turns of one batch share one look at the clock: `now` stands still for the whole batch.
  void begin_batch(std::int64_t now_ns, std::int64_t steady_now_ns) {
    abi_.now_ns = now_ns;
    steady_now_ns_ = steady_now_ns;
  }
  std::int64_t steady_now_ns() const { return steady_now_ns_; }

  // Starts a call; all that the turn before asked for must have been taken. Inline, like what prepares the
  // entity: a start put together in memory and copied from there would wait for its own stores. What only
  // some turns need is found out when they need it.
  void begin(const TurnStart& start);
  // To be filled in before the behaviour is called.
  TurnEntity& entity() { return entity_; }
  const TurnEntity& entity() const { return entity_; }
  // Starts the call that `other` has begun, elsewhere.
  void begin_like(const Turn& other);
  // Goes on where `done` has ended, elsewhere: what it wants to send is this turn's now, as if the call had
  // been made here.
  void apply(Turn& done);
  // Of what it emits from now on.
  void set_tag(std::uint64_t tag) { tag_ = tag; }
  // Where it sends from now on, and what it leaves for the log: null where its entity is not
  // durable. Both outlive the turn.
  void send_to(Outputs& outputs, DurableTurn* durable) {
    options_.outbox = &outputs.records;
    options_.outgoing = &outputs.outgoing;
    durable_ = durable;
  }
  OutgoingMessages& outgoing() const { return *options_.outgoing; }
  DurableTurn* durable() const { return durable_; }
  // Null where no tell or ask caused it.
  const Envelope* message() const { return message_; }
  // The record or message of the turn runs again later.
  bool stashes() const { return changed_ && changes_.stash && !dead_lettered_; }
  // The types that it may address from now on; they outlive the turn.
  void set_catalogue(const Catalogue& catalogue) { options_.catalogue = &catalogue; }

  // A phase of the same turn: a message may construct its entity first, or stop it last.
  void enter(shoal_phase phase) { abi_.phase = phase; }

  using Mark = Outputs::Mark;
  // The effects of a last turn inside of a turn can be thrown away on their own.
  Mark mark_now() const { return {options_.outbox->mark(), options_.outgoing->mark()}; }
  void roll_back_to(const Mark& mark) const;
  // Throws all of the turn's effects away.
  void roll_back();
  // It wants to send something: only then `sending_from` says where that begins.
  bool sends() const { return sends_; }
  const Mark& sending_from() const { return mark_; }
  void take_back_sent() {
    if (sends_) roll_back_to(mark_);
    sends_ = false;
  }
  // The log has what the turn has sent so far: what follows is another sending.
  void sent_is_recorded() { sends_ = false; }

  // The host's own reason for refusing a record.
  void set_error(std::string_view text) { error_ = text; }

  const shoal_turn* abi() const { return &abi_; }
  const Options& options() const { return options_; }

  // Why the turn failed or refused its message; empty where the module did not say.
  const std::string& error() const { return error_; }
  bool dead_lettered() const { return dead_lettered_; }
  // The log of its durable entity has it, or will with what else the turn has done.
  void sent_dead_letter() { sent_dead_letter_ = true; }
  bool has_sent_dead_letter() const { return sent_dead_letter_; }
  // It wants something for its entity: only then there is something in `changes`.
  bool changed() const { return changed_; }
  EntityChanges& changes() { return changes_; }
  const EntityChanges& changes() const { return changes_; }
  // Somebody has the duty to answer the ask of this turn, or has done so.
  bool answered() const { return answered_ || token_taken_; }
  // The reply of this turn to its ask, or the ask as the turn has forwarded it; null where there is neither.
  // Valid until the turn sends more.
  const Envelope* answer() const;
  // Identifies the reply token of the turn's ask, if the behaviour has taken it.
  std::optional<std::string> token() const;
  // Its entity has no log, and it has sent an ask or a reliable tell for which a record has to wait.
  bool holds_record() const { return holds_record_ && sends_; }
  std::uint64_t tag() const { return tag_; }
  // Whether the turn of a record has sent a plain tell since the last call.
  bool take_plain_tells() { return std::exchange(has_plain_tells_, false); }
  // Sends one record more, as if the behaviour had emitted it. False where there is no room.
  bool send(OutboxRecord record) {
    record.tag = tag_;
    begin_sending();
    return options_.outbox->add(record);
  }
  // Answers the ask of this turn with what an earlier one was answered.
  void reply_again(const shoal_reply& reply);
  // Forwards the ask of this turn as an earlier turn has done.
  void forward_again(EnvelopeParts ask);
  std::uint32_t emits() const {
    return sends_ ? static_cast<std::uint32_t>(options_.outbox->records_since(mark_.records)) : 0;
  }

  // Of the records in `emits`.
  std::size_t bytes_emitted() const {
    return sends_ ? options_.outbox->mark().bytes - mark_.records.bytes : 0;
  }

 private:
  friend struct TurnEffects;
  friend struct MessageEffects;

  // SplitMix64 (Steele, Lea, Flood 2014): one addition and a finalizer a turn.
  std::uint64_t next_random() {
    std::uint64_t z = (random_state_ += 0x9e3779b97f4a7c15U);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9U;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebU;
    return z ^ (z >> 31);
  }

  void copy_call(const Turn& other);
  void reset();
  // To be called by every effect that sends: what it is rolled back to begins here.
  void begin_sending() {
    if (!sends_) mark_ = mark_now();
    sends_ = true;
  }
  EntityChanges& change() {
    changed_ = true;
    return changes_;
  }
  // The asker that waits for a reply of this turn.
  ReplyAddress asker() const { return message_ == nullptr ? ReplyAddress{} : message_->asker(); }
  std::string_view message_traceparent() const {
    return message_ == nullptr ? std::string_view() : message_->traceparent();
  }
  // The bytes that stashing its message would keep.
  std::size_t message_bytes() const {
    if (message_ != nullptr) return message_->size();
    return abi_.record == nullptr ? 0 : abi_.record->key.size + abi_.record->value.size;
  }

  Options options_;
  shoal_turn abi_{};
  std::uint64_t random_state_;
  std::int64_t steady_now_ns_ = 0;
  Mark mark_{};  // where it began to send, if it has
  TurnEntity entity_;
  const Envelope* message_ = nullptr;
  DurableTurn* durable_ = nullptr;
  std::uint64_t tag_ = 0;
  std::string error_;
  EntityChanges changes_;
  std::vector<shoal_header> headers_;     // of an emit, reused
  std::optional<std::size_t> answer_at_;  // in the mail
  bool sends_ = false;
  bool changed_ = false;
  bool answered_ = false;
  bool token_taken_ = false;
  bool dead_lettered_ = false;
  bool sent_dead_letter_ = false;
  bool holds_record_ = false;
  bool has_plain_tells_ = false;
};

inline void Turn::reset() {
  error_.clear();
  if (changed_) changes_.clear();
  answer_at_.reset();
  sends_ = false;
  changed_ = false;
  answered_ = false;
  token_taken_ = false;
  dead_lettered_ = false;
  sent_dead_letter_ = false;
  holds_record_ = false;
}

inline void Turn::begin(const TurnStart& start) {
  abi_.phase = start.phase;
  abi_.entity_id = to_bytes(start.entity_id);
  abi_.random = next_random();
  abi_.record = start.record;
  abi_.shard = start.shard.value;
  abi_.expects_reply = start.message != nullptr && start.message->asker().somebody() ? 1 : 0;
  message_ = start.message;
  tag_ = start.tag;
  reset();
}

}  // namespace shoal::lanes
