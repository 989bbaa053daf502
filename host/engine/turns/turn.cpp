#include "host/engine/turns/turn.hpp"

#include <algorithm>
#include <utility>

#include "host/engine/counters/edge_counters.hpp"
#include "host/engine/turns/turn_effects.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

Turn::Turn(const Options& options) : options_(options), random_state_(options.random_seed) {
  abi_.size = sizeof(shoal_turn);
  abi_.effects = &turn_effects();
  abi_.state = this;
}

void Turn::copy_call(const Turn& other) {
  const std::int64_t now_ns = abi_.now_ns;
  abi_ = other.abi_;
  abi_.state = this;
  abi_.decoded = nullptr;  // it belongs to the other turn's thread
  abi_.now_ns = now_ns;
  entity_ = other.entity_;
  input_ = other.input_;
  tag_ = other.tag_;
  span_id_ = other.span_id_;
}

void Turn::begin_like(const Turn& other) {
  copy_call(other);
  reset();
}

void Turn::apply(Turn& done) {
  begin_like(done);
  error_ = std::move(done.error_);
  changes_ = std::move(done.changes_);
  changed_ = std::exchange(done.changed_, false);
  done.changes_.clear();
  begin_sending();
  if (done.answer_at_) answer_at_ = mark_.outgoing.envelope_bytes + *done.answer_at_;
  holds_record_ = done.holds_record_;
  has_plain_tells_ = done.take_plain_tells();
  has_sent_request_ids_ |= done.has_sent_request_ids_;
  answered_ = done.answered_;
  replied_status_ = done.replied_status_;
  token_taken_ = done.token_taken_;
  dead_lettered_ = done.dead_lettered_;
  is_delayed_ = done.is_delayed_;
  Outbox& records = *done.options_.outbox;
  for (; !records.empty(); records.pop()) {
    const bool taken = options_.outbox->add(records.front());
    SHOAL_ASSERT(taken);  // the caller has checked the capacity
  }
  options_.outgoing->apply(*done.options_.outgoing, steady_now_ns_ - done.steady_now_ns_);
}

void Turn::roll_back_to(const Mark& mark) const {
  options_.outbox->roll_back(mark.records);
  options_.outgoing->roll_back(mark.outgoing);
}

void Turn::roll_back() {
  if (sends_) sent_dead_letter_ = false;
  take_back_sent();
  changes_.clear();
  changed_ = false;
  if (durable_ != nullptr) durable_->clear();
  answer_at_.reset();
  answered_ = false;
  token_taken_ = false;
}

void Turn::count_sent_since(const Mark& mark, EdgeCounters& edges) const {
  const std::size_t end = options_.outbox->mark().records;
  for (std::size_t at = mark.records.records; at < end; ++at)
    edges.records.add(options_.outbox->output_at(at));
  options_.outgoing->for_each_since(mark.outgoing, [&edges](const Envelope& sent) {
    if (sent.is_message()) edges.messages.add(sent.type().value);
  });
}

void Turn::restart() {
  take_back_sent();
  if (durable_ != nullptr) durable_->restart();
  reset();
}

// Stashed input is judged when it runs again. A handler may fail because it has found no window.
bool Turn::turns_out_late(shoal_status status) {
  const bool has_ended = status == SHOAL_STATUS_OK || (status == SHOAL_STATUS_FAILED && !is_delayed_);
  if (has_ended && verdict_ == Verdict::open && !stashes() && !dead_lettered_) verdict_ = Verdict::late;
  return is_late();
}

void Turn::carry_watermark(EnvelopeParts& message) {
  if (ask_reply() != nullptr) message.behind = ask_reply()->behind;
  if (!is_behind()) return;
  message.behind = journal::Behind::of(abi_.event_time_ms, abi_.watermark_ms, if_late_);
  if (std::ranges::count(downstream_, message.type) > 0 && !message.only_if_active) accept();
}

management::TraceContext Turn::incoming_trace() const {
  using management::TraceContext;
  if (ask_reply() != nullptr) return ask_reply()->trace;
  if (abi_.record == nullptr)
    return message() == nullptr ? TraceContext{} : TraceContext::parse(message()->traceparent());
  shoal_header header{};
  for (std::uint32_t i = 0; abi_.record->header(abi_.record, i, &header) == SHOAL_STATUS_OK; ++i) {
    if (to_view(header.name) == traceparent_header) return TraceContext::parse(to_view(header.value));
  }
  return {};
}

std::string_view Turn::format_traceparent() {
  management::TraceContext context = incoming_trace();
  if (!context.is_set()) return {};
  if (span_id_ != 0) context.span_id = span_id_;
  return context.format(traceparent_);
}

const Envelope* Turn::answer() const {
  return answer_at_ ? &options_.outgoing->envelope_at(*answer_at_) : nullptr;
}

std::optional<std::string> Turn::token() const {
  return token_taken_ ? std::optional(MessageEffects::token_bytes_of(*this)) : std::nullopt;
}

void Turn::forward_again(EnvelopeParts ask) { MessageEffects::forward_ask(*this, ask); }

void Turn::reply_again(const shoal_reply& reply) { MessageEffects::send_reply(*this, reply); }

}  // namespace shoal::engine
