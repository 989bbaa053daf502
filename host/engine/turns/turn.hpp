#pragma once
// A turn is one call into an entity's code (its behaviour) through the module ABI. The class Turn is the
// reusable context for such calls: it holds the current call's arguments and the effects that it requests.
//
// Each lane reuses one Turn for every call. Effects are buffered: emitted Kafka records in the lane's Outbox,
// messages and replies in the lane's OutgoingMessages, and changes to the entity itself in `changes()`. If a
// turn fails, both buffers are rolled back to where the turn began. ABI calls that this version does not
// support return SHOAL_STATUS_UNSUPPORTED, and calls in the wrong phase return SHOAL_STATUS_WRONG_PHASE (see
// abi/phases.h).

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/messages/hosts.hpp"
#include "host/engine/messages/outgoing_messages.hpp"
#include "host/engine/messages/outputs.hpp"
#include "host/engine/replicas/replica_board.hpp"
#include "host/engine/turns/catalogue.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "host/engine/turns/entity_changes.hpp"
#include "host/engine/turns/input.hpp"
#include "host/engine/turns/sink_names.hpp"
#include "host/engine/turns/turn_result.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/bytes.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

class EmitConverter;
struct EdgeCounters;

// The size limit for one stashed message or Kafka record, and also for everything that is stashed or queued
// at one entity.
inline constexpr std::size_t retained_bytes_max = 1024 * 1024;
// The limit for all messages of one type that wait for their entities on one lane.
inline constexpr std::size_t type_retained_bytes_max = 64 * 1024 * 1024;
inline constexpr std::size_t timers_max = 1024;  // per entity

// The size of the messages that are already waiting.
struct RetainedBytes {
  std::size_t of_entity = 0;
  std::size_t of_type = 0;  // counts only this lane

  bool has_capacity_for(std::size_t bytes) const {
    return of_entity + bytes <= retained_bytes_max && of_type + bytes <= type_retained_bytes_max;
  }
};

// The entity whose turn it is, and its current use of bounded resources.
struct TurnEntity {
  EntityRef ref;
  const modules::EntityType* type = nullptr;  // the type as defined by the module version that runs the turn
  RetainedBytes retained;                     // the values at the start of the turn
  std::size_t timers = 0;                     // the number of timers that the entity has already set
  bool timers_full = false;                   // the lane's timer limit is reached
};

class Turn {
 public:
  struct Options {
    const SinkNames* sinks = nullptr;
    Outbox* outbox = nullptr;
    OutgoingMessages* outgoing = nullptr;
    const Catalogue* catalogue = nullptr;
    std::size_t record_bytes_max = 0;  // the size of the largest Kafka record that a sink accepts
    std::uint64_t random_seed = 0;
    std::uint64_t host_number = 0;       // identifies this run of the host
    const Hosts* hosts = nullptr;        // resolves other hosts' reply tokens; null without a cluster
    const Replicas* replicas = nullptr;  // null if no type reads a replica
    std::string_view letter_secret{};    // signs dead letters; empty for none
  };

  // Everything that the options point to must outlive this object.
  explicit Turn(const Options& options);

  // All turns of a batch share one clock reading, so `now` is constant during the batch.
  void begin_batch(std::int64_t now_ns, std::int64_t steady_now_ns) {
    abi_.now_ns = now_ns;
    steady_now_ns_ = steady_now_ns;
  }
  std::int64_t steady_now_ns() const { return steady_now_ns_; }

  // Starts a call. The previous turn's effects must have been taken, and `input` must stay valid until the
  // turn ends. The function is inline, like the code that prepares the entity, because building an Input in
  // memory and copying it would stall on store forwarding. Anything that only some turns need is computed
  // lazily.
  void begin(ShardId shard = {}, const Input& input = {});
  const Input& input() const { return input_; }
  // The caller fills this in before it calls the behaviour.
  TurnEntity& entity() { return entity_; }
  const TurnEntity& entity() const { return entity_; }
  // Starts the same call that `other` has begun, so that the call can run on another thread.
  void begin_like(const Turn& other);
  // Takes the effects of `done`, which ran on another thread, as if this turn had made the call.
  void apply(Turn& done);
  // Sets the tag for the records that are emitted from now on.
  void set_tag(std::uint64_t tag) { tag_ = tag; }
  // Sets the shard count of the entity's type.
  void set_shard_count(std::uint32_t count) { abi_.shard_count = count; }
  void set_is_worker(bool is_worker) { abi_.is_worker = is_worker ? 1 : 0; }
  // Called after `begin` if the entity's type is timed.
  void set_timing(shoal_timing timing) {
    abi_.timing = timing;
    abi_.watermark_ms = abi_.event_time_ms;
  }
  // Called next if the timed input is below `watermark_ms`. The turn is then late unless it accepts the
  // input, or tells one of the `downstream` types, which must outlive it.
  void set_behind(std::int64_t watermark_ms, journal::Behind::IfLate if_late,
                  std::span<const TypeNumber> downstream) {
    abi_.watermark_ms = watermark_ms;
    if_late_ = if_late;
    downstream_ = downstream;
  }
  bool is_behind() const {
    return abi_.timing == SHOAL_TIMING_TIMED && abi_.watermark_ms > abi_.event_time_ms;
  }
  // Requires: `is_behind()`.
  bool runs_if_late() const { return if_late_ == journal::Behind::IfLate::run; }
  // Whether the outcome was RETRY because the input is late.
  bool is_late() const { return verdict_ == Verdict::late && !is_void_; }
  // The event time of the turn's tells and asks. In a timed type, it has to be one that holds the watermark.
  std::int64_t sent_time_ms() const {
    if (abi_.timing != SHOAL_TIMING_UNTIMED) return abi_.event_time_ms;
    return ask_reply() == nullptr ? no_event_time : ask_reply()->event_time_ms;
  }
  // Sets the buffers for the turn's outputs and for its log data. `durable` is null for a non-durable entity.
  // Both buffers must outlive the turn.
  void send_to(Outputs& outputs, DurableTurn* durable) {
    options_.outbox = &outputs.records;
    options_.outgoing = &outputs.outgoing;
    durable_ = durable;
  }
  OutgoingMessages& outgoing() const { return *options_.outgoing; }
  DurableTurn* durable() const { return durable_; }
  // Null unless a tell or an ask caused the turn. A forwarded record has both a tell and a record.
  const Envelope* message() const { return input_.message(); }
  // Null unless the reply to an ask caused the turn.
  const AskReply* ask_reply() const { return input_.reply(); }
  // The trace context of the turn's message or Kafka record. For a reply, it is that of the ask.
  management::TraceContext incoming_trace() const;
  // The id of the turn's span, or 0 if the turn is not recorded as one.
  std::uint64_t span_id() const { return span_id_; }
  void set_span_id(std::uint64_t id) { span_id_ = id; }
  // The status of the turn's own reply, or OK if it has sent none.
  shoal_status replied_status() const { return replied_status_; }
  // Null unless the turn replays a dead letter.
  const ReplayedLetter* letter() const { return input_.letter(); }
  // Whether the turn's Kafka record or message is stashed, and so runs again later.
  bool stashes() const { return changed_ && changes_.stash && !dead_lettered_; }
  // Whether the turn has asked to erase its entity.
  bool erases() const { return changed_ && changes_.erase; }
  // Sets the entity types that turns may send to. The catalogue must outlive the turn.
  void set_catalogue(const Catalogue& catalogue) { options_.catalogue = &catalogue; }
  // Sets the sinks that turns may emit to. They must outlive the turn. Call it again if they change.
  void set_sinks(const SinkNames& sinks) {
    options_.sinks = &sinks;
    converter_.reset();
  }
  // Sets where turns find a message that is decoded already. It must outlive them.
  void set_decoded(shoal_decoded* decoded) { abi_.decoded = decoded; }
  // Sets the replicas that turns may read. They must outlive the turn.
  void set_replicas(const Replicas* replicas) { options_.replicas = replicas; }

  // Enters another phase of the same turn. One turn may construct the entity before it handles the message,
  // or stop the entity afterwards.
  void enter(shoal_phase phase) { abi_.phase = phase; }

  using Mark = Outputs::Mark;
  // A mark allows a part of the turn's effects, such as those of `on_stop`, to be rolled back separately.
  Mark mark_now() const { return {options_.outbox->mark(), options_.outgoing->mark()}; }
  void roll_back_to(const Mark& mark) const;
  // Discards all of the turn's effects.
  void roll_back();
  // Discards the effects and the error of a failed handler, so that the same call can be made again.
  void restart();
  // Whether the turn has outputs. Only then is `sending_from` valid.
  bool sends() const { return sends_; }
  const Mark& sending_from() const { return mark_; }
  // Discards only the turn's outputs (Kafka records, messages and replies), and keeps its other effects.
  void take_back_sent() {
    if (sends_) roll_back_to(mark_);
    sends_ = false;
  }
  // Notes that the outputs so far are in the shard's log. Further outputs start at a new mark.
  void sent_is_recorded() { sends_ = false; }
  // Counts the turn's Kafka records, tells and asks, unless they are in the shard's log already.
  void count_sent(EdgeCounters& edges) const {
    if (sends_) count_sent_since(mark_, edges);
  }
  void count_sent_since(const Mark& mark, EdgeCounters& edges) const;

  // Sets the error text when the host itself, rather than the module, refuses a Kafka record.
  void set_error(std::string_view text) { error_ = text; }
  // Ends a turn that has begun without calling the module, and makes its input a dead letter.
  TurnResult refuse(DeadLetterReason reason, std::string_view why) {
    set_error(why);
    return {reason};
  }
  // Says why an effect was refused. If the module then reports an error, the text is appended to it.
  void explain_refusal(std::string_view text) {
    error_ = text;
    has_explanation_ = true;
  }

  // Like `explain_refusal`, for an effect that will succeed later. If the turn fails, it is retried.
  void explain_delay(std::string_view text) {
    explain_refusal(text);
    is_delayed_ = true;
  }
  bool is_delayed() const { return is_delayed_; }
  // Returns the outcome of a handler that has returned `status`.
  shoal_status outcome(shoal_status status) {
    if (is_void_ || (is_behind() && turns_out_late(status))) [[unlikely]]
      return SHOAL_STATUS_RETRY;
    return status != SHOAL_STATUS_OK && is_delayed_ ? shoal_status{SHOAL_STATUS_RETRY} : status;
  }
  // The turn is retried whatever its handler returns, so it is neither a failure nor late.
  void discard(std::string_view why) {
    explain_delay(why);
    is_void_ = true;
  }
  // Called when a read of the state store has failed.
  void discard_for_store() { discard(why_store_failed); }

  const shoal_turn* abi() const { return &abi_; }
  const Options& options() const { return options_; }

  // Says why the turn failed or refused its message. The text is empty if the module gave no reason.
  const std::string& error() const { return error_; }
  bool dead_lettered() const { return dead_lettered_; }
  // Notes that the dead letter is in the shard's log, or will be logged with the turn's other effects.
  void sent_dead_letter() { sent_dead_letter_ = true; }
  bool has_sent_dead_letter() const { return sent_dead_letter_; }
  // Whether the turn has requested anything in `changes`.
  bool changed() const { return changed_; }
  EntityChanges& changes() { return changes_; }
  const EntityChanges& changes() const { return changes_; }
  // Whether the ask that caused the turn has been answered, forwarded, or deferred by taking a reply token.
  bool answered() const { return answered_ || token_taken_; }
  // Returns the turn's reply or the ask that it forwarded, or null if there is neither. The pointer is valid
  // until the turn sends more.
  const Envelope* answer() const;
  // Identifies the reply token of the turn's ask, if the behaviour has taken it.
  std::optional<std::string> token() const;
  // Whether a non-durable entity has sent an ask or a reliable tell that must complete before the consumed
  // Kafka record's offset may be committed.
  bool holds_record() const { return holds_record_ && sends_; }
  std::uint64_t tag() const { return tag_; }
  // Whether any Kafka record's turn has sent a plain (not retransmitted) tell since the last call.
  bool take_plain_tells() { return std::exchange(has_plain_tells_, false); }
  // Whether any turn so far has sent a message with a request id of the module's choice.
  bool has_sent_request_ids() const { return has_sent_request_ids_; }
  // Sends a Kafka record as if the behaviour had emitted it. Returns false if the outbox is full.
  bool send(OutboxRecord record) {
    record.tag = tag_;
    begin_sending();
    return options_.outbox->add(record);
  }
  // Answers the turn's ask with the reply that was stored for an earlier attempt of the same ask.
  void reply_again(const shoal_reply& reply);
  // Forwards the turn's ask to the same target as an earlier attempt of that ask.
  void forward_again(EnvelopeParts ask);
  // The number of Kafka records that the turn has emitted since `sending_from`.
  std::uint32_t emits() const {
    return sends_ ? static_cast<std::uint32_t>(options_.outbox->records_since(mark_.records)) : 0;
  }

  // The size of the records that `emits` counts.
  std::size_t bytes_emitted() const {
    return sends_ ? options_.outbox->mark().bytes - mark_.records.bytes : 0;
  }

 private:
  friend struct TurnEffects;
  friend struct MessageEffects;

  // Whether an entity takes input that is behind the watermark.
  enum class Verdict : std::uint8_t { open, accepted, late };

  // SplitMix64 (Steele, Lea, Flood 2014): one addition and a finalizer per turn.
  std::uint64_t next_random() {
    std::uint64_t z = (random_state_ += 0x9e3779b97f4a7c15U);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9U;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebU;
    return z ^ (z >> 31);
  }

  void copy_call(const Turn& other);
  void reset();
  void accept() {
    if (verdict_ == Verdict::open) verdict_ = Verdict::accepted;
  }
  bool turns_out_late(shoal_status status);
  void carry_watermark(EnvelopeParts& message);
  // Every effect that sends calls this first, to set the rollback mark.
  void begin_sending() {
    if (!sends_) mark_ = mark_now();
    sends_ = true;
  }
  EntityChanges& change() {
    changed_ = true;
    return changes_;
  }
  // The address of the asker that waits for this turn's reply.
  ReplyAddress asker() const { return message() == nullptr ? ReplyAddress{} : message()->asker(); }
  // The W3C traceparent for whatever the turn sends, or an empty view. It names the turn's span, if any.
  std::string_view traceparent() {
    return message() != nullptr && abi_.record == nullptr && span_id_ == 0 ? message()->traceparent()
                                                                           : format_traceparent();
  }
  std::string_view format_traceparent();
  // The bytes that stashing the turn's message would retain.
  std::size_t message_bytes() const {
    if (message() != nullptr) return message()->size();
    return abi_.record == nullptr ? 0 : payload_bytes(*abi_.record);
  }

  Options options_;
  shoal_turn abi_{};
  std::uint64_t random_state_;
  std::int64_t steady_now_ns_ = 0;
  Mark mark_{};  // where the turn's outputs begin, if it has any
  TurnEntity entity_;
  Input input_;
  DurableTurn* durable_ = nullptr;
  std::uint64_t tag_ = 0;
  std::uint64_t span_id_ = 0;
  std::string error_;
  std::string request_id_;  // the text of a retrying ask's id, once the behaviour has requested it
  EntityChanges changes_;
  std::shared_ptr<EmitConverter> converter_;  // null until an emit needs it
  std::vector<shoal_header> headers_;         // a buffer for an emitted record's headers, reused
  std::optional<std::size_t> answer_at_;      // the offset of `answer()` in the outgoing messages
  management::TraceContext::Text traceparent_{};
  std::span<const TypeNumber> downstream_;
  shoal_status replied_status_ = SHOAL_STATUS_OK;
  journal::Behind::IfLate if_late_ = journal::Behind::IfLate::refuse;
  Verdict verdict_ = Verdict::open;
  bool sends_ = false;
  bool changed_ = false;
  bool answered_ = false;
  bool token_taken_ = false;
  bool dead_lettered_ = false;
  bool sent_dead_letter_ = false;
  bool holds_record_ = false;
  bool has_explanation_ = false;  // `error_` is from `explain_refusal`
  bool is_delayed_ = false;
  bool is_void_ = false;
  bool has_plain_tells_ = false;
  bool has_sent_request_ids_ = false;
};

inline void Turn::reset() {
  error_.clear();
  if (changed_) changes_.clear();
  answer_at_.reset();
  replied_status_ = SHOAL_STATUS_OK;
  verdict_ = Verdict::open;
  sends_ = false;
  changed_ = false;
  answered_ = false;
  token_taken_ = false;
  dead_lettered_ = false;
  sent_dead_letter_ = false;
  holds_record_ = false;
  has_explanation_ = false;
  is_delayed_ = false;
  is_void_ = false;
}

[[gnu::always_inline]] inline void Turn::begin(ShardId shard, const Input& input) {
  abi_.phase = input.phase();
  abi_.entity_id = to_bytes(input.entity_id);
  abi_.random = next_random();
  abi_.record = input.record();
  abi_.timing = SHOAL_TIMING_NONE;
  abi_.event_time_ms = input.event_time_ms();
  abi_.shard = shard.value;
  abi_.expects_reply = input.message() != nullptr && input.message()->asker().is_set() ? 1 : 0;
  input_ = input;
  tag_ = input.tag();
  span_id_ = 0;
  reset();
}

}  // namespace shoal::engine
