#include "host/engine/outputs/output_sender.hpp"

#include <algorithm>
#include <memory>
#include <numeric>
#include <string>
#include <string_view>
#include <utility>

#include "host/engine/outputs/kept_tells.hpp"
#include "host/engine/outputs/output_issues.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "host/engine/turns/topic_retention.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t reports_at_once = 256;
constexpr std::size_t reports_a_round = 4'096;

// The name of a dead letter's output contains its topic, so the host can add that output again.
void ask_for_topic(const LaneOptions& options, OutboxRecord record) {
  const std::string_view sink = to_view(record.take_foreign_sink());
  if (options.on_logged_topic && sink.starts_with(dead_letters_prefix) && sink != dead_letters_prefix)
    options.on_logged_topic(std::string(sink.substr(dead_letters_prefix.size())));
}

// Returns false unless the record is an emit of a shard with exactly-once output.
bool stage_for_transaction(const Origin& origin, const OutboxRecord& record) {
  if (origin.shard == nullptr || !origin.shard->journal()->transactions().is_on()) return false;
  origin.shard->journal()->transactions().stage(record);
  return true;
}

// Reports a record that the producer has rejected at once.
kafka::DeliveryReport report_of(const OutboxRecord& record, const kafka::SendResult& sent) {
  return {.tag = with_output(record.tag, record.output),
          .reason = sent.reason,
          .record = std::make_shared<const kafka::RecordCopy>(
              kafka::copy_of(record.key, record.value, record.headers, record.timestamp_ms)),
          .too_large = sent.too_large};
}

// Returns the timestamp of a held emit if it may be sent now.
std::optional<std::int64_t> release_held(const LaneContext& ctx, const OutboxRecord& record) {
  const SinkTiming& timing = ctx.table.sinks.timing(record.output);
  if (timing.uses_present) return -1;
  const std::int64_t timestamp_ms = held_timestamp(record.timestamp_ms);
  const std::int64_t now_ms = ctx.options.clock.wall_ns() / ns_per_ms;
  if (!timing.retention || timing.retention->admit({record.key, timestamp_ms}, now_ms)) return timestamp_ms;
  timing.retention->note_hold();
  return std::nullopt;
}

}  // namespace

OutputSender::OutputSender(LaneContext& ctx) : ctx_(ctx), reports_(reports_at_once) {
  std::iota(slots_.begin(), slots_.end(), OutputIndex{0});
}

// Returns nullopt while every slot has records in flight for another output.
std::optional<std::uint32_t> OutputSender::slot_for(OutputIndex output) {
  for (std::uint32_t probe = 0; probe < output_slots; ++probe) {
    const std::uint32_t slot = (output + probe) % output_slots;
    if (slots_[slot] == output) [[likely]]
      return slot;
    const OutputCounters& other = std::as_const(ctx_.counters.outputs)[slots_[slot]];
    if (other.emitted != other.acknowledged + other.failed) continue;
    slots_[slot] = output;
    return slot;
  }
  return std::nullopt;
}

bool OutputSender::send(Outbox& outbox) {
  for (; !outbox.empty(); outbox.pop()) {
    if (!send(outbox.front())) return false;
  }
  return true;
}

bool OutputSender::send(const OutboxRecord& record) {
  if (record.output == foreign_sink) [[unlikely]] {
    keep_foreign(record);
    return true;
  }
  if (ctx_.uses_transactions && stage_for_transaction(ctx_.origin_of(record.tag), record)) return true;
  const std::optional<std::uint32_t> slot = slot_for(record.output);
  if (!slot) return false;
  const std::uint64_t tag = with_output(record.tag, *slot);
  std::optional<std::int64_t> timestamp_ms = record.timestamp_ms;
  if (is_held_timestamp(record.timestamp_ms)) [[unlikely]]
    timestamp_ms = release_held(ctx_, record);
  const kafka::SendResult sent =
      timestamp_ms
          ? ctx_.options.producer->send(ctx_.options.index, tag, ctx_.table.outputs[record.output].handle,
                                        record.key, record.value, record.headers, *timestamp_ms)
          : kafka::SendResult{kafka::SendStatus::refused, why_held};
  if (sent.status == kafka::SendStatus::queue_full) return false;
  OutputCounters& output = ctx_.counters.outputs[record.output];
  count(output.emitted);
  if (sent.status == kafka::SendStatus::sent) {
    count(output.sent_bytes, record.key.size + record.value.size);
    return true;
  }
  count(output.failed);
  not_sent(report_of(record, sent));
  return true;
}

// The record waits in its shard's log. If the shard has been closed, its next owner recovers the record.
void OutputSender::keep_foreign(const OutboxRecord& record) const {
  const Origin& origin = ctx_.origin_of(record.tag);
  if (origin.shard == nullptr) return;
  ask_for_topic(ctx_.options, record);
  if (!stage_for_transaction(origin, record)) origin.shard->journal()->emits().retain_foreign(record);
}

// A batch may send several outputs per record, and their reports must not fall behind.
bool OutputSender::take_reports() {
  std::size_t all = 0;
  while (all < reports_a_round) {
    const std::size_t taken = ctx_.inbox.take_reports(reports_);
    for (std::size_t i = 0; i < taken; ++i) {
      const std::uint64_t tag = reports_[i].tag;
      acknowledge(reports_[i]);
      if ((tag & sent_again) != 0) [[unlikely]]
        continue_hurried(tag);
    }
    all += taken;
    if (taken < reports_.size()) break;
  }
  return all > 0;
}

void OutputSender::acknowledge(kafka::DeliveryReport& report) {
  report.tag = with_output(report.tag, slots_[output_of(report.tag)]);
  OutputCounters& output = ctx_.counters.outputs[output_of(report.tag)];
  count(report.ok ? output.acknowledged : output.failed);
  count(output.reported_bytes, report.bytes);
  if (!report.ok) return not_sent(std::exchange(report, {}));
  const Origin& origin = ctx_.origin_of(report.tag);
  if (origin.shard != nullptr) return origin.shard->journal()->emits().acknowledged(ticket_of(report.tag));
  if (origin.partition != nullptr) return release_output(ctx_, origin, report.tag);
  if (is_of_kept_tell(report.tag)) return release_kept_tell(ctx_, report.tag);
  if (!is_letter_again(report.tag)) return ctx_.replay_holds.release(report.tag);
  retained_.reported(report);
}

void OutputSender::continue_hurried(std::uint64_t tag) {
  if (ctx_.is_draining()) return;
  if (const Shard* shard = ctx_.origin_of(tag).shard) {
    PendingEmits& emits = shard->journal()->emits();
    if (emits.refused().is_hurried()) emits.send_refused(ctx_.outbox(), ctx_.steady_ns());
  } else {
    retained_.continue_hurried();
  }
}

void OutputSender::not_sent(const kafka::DeliveryReport& report) {
  const Origin& origin = ctx_.origin_of(report.tag);
  if (origin.shard != nullptr) return origin.shard->journal()->emits().retain_refused(report);
  if (is_letter_again(report.tag)) return retained_.reported(report);
  if (is_of_kept_tell(report.tag)) return reject_kept_emit(ctx_, report);
  const auto output = static_cast<OutputIndex>(output_of(report.tag));
  const RejectedOutput rejected{.topic = ctx_.table.outputs[output].topic, .reason = report.reason};
  if (origin.partition == nullptr) {
    if (ctx_.replay_holds.reject(report.tag)) return log_rejected_replay(rejected);
    // If its shard or partition has been reopened since, the output is produced again.
    if (origin_number_of(report.tag) != 0) return;
    if (report.reason != why_held) return log_lost_output(rejected);
    return retained_.add(report.tag, *report.record, {.reason = report.reason});
  }
  retained_.add(report.tag, *report.record, {.reason = report.reason, .too_large = report.too_large});
  if (ctx_.table.sinks.is_dead_letters(output)) return;
  origin.partition->emit_rejected();
  origin.reader->block(*origin.partition, describe_blocking_output(rejected));
}

void OutputSender::retry_refused() {
  if (!ctx_.is_draining()) retry_logged();
  retained_.retry();
  retry_kept_emits(ctx_);
  ctx_.counters.refused.show(describe_stuck_shards(ctx_));
}

// Retries the rejected emits of durable shards. While an operator skips, other retries would share batches
// with that shard's, and make valid emits fail.
void OutputSender::retry_logged() const {
  bool is_any_hurried = false;
  ctx_.shards.for_each_awake_durable([&](const Shard& shard) {
    const RefusedEmits& refused = shard.journal()->emits().refused();
    is_any_hurried = is_any_hurried || (refused.is_hurried() && !refused.all().empty());
  });
  ctx_.shards.for_each_awake_durable([&](const Shard& shard) {
    ShardJournal& journal = *shard.journal();
    const RefusedEmits& refused = journal.emits().refused();
    if (!shard.is_open() || !journal.transactions().stall().empty()) return;
    if (!refused.all().empty() && refused.is_hurried() == is_any_hurried)
      journal.emits().send_refused(ctx_.outbox(), ctx_.steady_ns());
  });
}

}  // namespace shoal::engine
