#include "host/lanes/send/output_sender.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "host/lanes/send/record_holds.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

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

std::string describe_stall(const Shard& shard) {
  const ShardJournal& journal = *shard.journal();
  return fmt::format("the outputs of type {} shard {} wait in its log and are retried automatically{}: {}",
                     shard.type().name, shard.id().value,
                     journal.are_outputs_stalled() ? ", and the shard accepts no input" : "",
                     journal.transactions().stall());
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
  const kafka::SendResult sent =
      ctx_.options.producer->send(ctx_.options.index, tag, ctx_.table.outputs[record.output].handle,
                                  record.key, record.value, record.headers, record.timestamp_ms);
  if (sent.status == kafka::SendStatus::queue_full) return false;
  OutputCounters& output = ctx_.counters.outputs[record.output];
  count(output.emitted);
  if (sent.status == kafka::SendStatus::sent) {
    count(output.sent_bytes, record.key.size + record.value.size);
    return true;
  }
  count(output.failed);
  not_sent({with_output(tag, record.output), false, false, 0, sent.reason,
            std::make_shared<const kafka::RecordCopy>(
                kafka::copy_of(record.key, record.value, record.headers, record.timestamp_ms)),
            sent.too_large});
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
  if (!is_letter_again(report.tag)) return ctx_.replay_holds.release(report.tag);
  finish(retained_.taken(lower_bits(report.tag, emit_ticket_bits)));
}

void OutputSender::continue_hurried(std::uint64_t tag) {
  if (ctx_.is_draining()) return;
  if (const Shard* shard = ctx_.origin_of(tag).shard) {
    PendingEmits& emits = shard->journal()->emits();
    if (emits.refused().is_hurried()) emits.send_refused(ctx_.outbox(), ctx_.steady_ns());
  } else if (retained_.is_hurried()) {
    send_retained();
  }
}

void OutputSender::not_sent(const kafka::DeliveryReport& report) {
  const std::string& topic = ctx_.table.outputs[output_of(report.tag)].topic;
  const Origin& origin = ctx_.origin_of(report.tag);
  if (origin.shard != nullptr) return origin.shard->journal()->emits().retain_refused(report);
  if (is_letter_again(report.tag))
    return retained_.refused_again(lower_bits(report.tag, emit_ticket_bits), report);
  if (origin.partition == nullptr) {
    if (ctx_.replay_holds.reject(report.tag))
      return spdlog::error("an output of a replayed dead letter to topic {} was rejected: {}", topic,
                           report.reason);
    // If its shard or partition has been reopened since, the output is produced again.
    if (origin_number_of(report.tag) == 0)
      spdlog::error(
          "an output to topic {} is lost, because it did not come from a Kafka record that could be "
          "replayed: {}",
          topic, report.reason);
    return;
  }
  retain(report.tag, *report.record, report.reason, report.too_large);
  if (ctx_.table.sinks.is_dead_letters(static_cast<OutputIndex>(output_of(report.tag)))) return;
  origin.partition->emit_rejected();
  origin.reader->block(
      *origin.partition,
      fmt::format("an output to topic {} was rejected: {}; fix the cause: it is retried automatically", topic,
                  report.reason));
}

void OutputSender::retain(std::uint64_t tag, kafka::RecordCopy record, std::string_view reason,
                          bool too_large) {
  const auto output = static_cast<OutputIndex>(output_of(tag));
  RefusedEmits::Refused refused{{ctx_.table.sinks[output], std::move(record)}, output, reason};
  ctx_.origin_of(tag).partition->retain(bytes_of(refused.emit));
  retained_.add({journal::Sequence{tag}, retained_count_++}, std::move(refused), too_large);
}

void OutputSender::replace(const journal::EmitId& id, RefusedEmits::Refused letter) {
  LanePartition& partition = *ctx_.origin_of(id.sequence.value).partition;
  partition.retain(bytes_of(letter.emit));
  partition.release(bytes_of(retained_.remove(id).mapped().emit));
  retained_.add(id, std::move(letter));
}

void OutputSender::finish(const RefusedEmits::Emits::node_type& output) const {
  const std::uint64_t tag = output.key().sequence.value;
  const Origin& origin = ctx_.origin_of(tag);
  if (origin.partition == nullptr) return;  // the partition has been reopened since
  origin.partition->release(bytes_of(output.mapped().emit));
  if (!ctx_.table.sinks.is_dead_letters(static_cast<OutputIndex>(output_of(tag))))
    origin.partition->rejected_emit_ended();
  release_output(ctx_, origin, tag);
}

void OutputSender::retry_refused() {
  std::string shown;
  std::size_t others = 0;
  // While an operator skips, other retries would share batches with that shard's, and make valid emits fail.
  const bool is_any_hurried = std::ranges::any_of(ctx_.shards.durable(), [](const auto& entry) {
    const RefusedEmits& refused = entry.second.shard->journal()->emits().refused();
    return refused.is_hurried() && !refused.all().empty();
  });
  for (const auto& [key, durable] : ctx_.shards.durable()) {
    const Shard* shard = durable.shard;
    ShardJournal& journal = *shard->journal();
    const bool is_stalled = !journal.transactions().stall().empty();
    if (!shard->is_open() || (!is_stalled && journal.emits().refused().all().empty())) continue;
    if (!is_stalled && !ctx_.is_draining() && journal.emits().refused().is_hurried() == is_any_hurried)
      journal.emits().send_refused(ctx_.outbox(), ctx_.steady_ns());
    if (!is_stalled && journal.emits().refused().stuck() == nullptr) continue;
    if (shown.empty()) {
      shown = is_stalled ? describe_stall(*shard) : describe_refused(*shard);
    } else {
      ++others;
    }
  }
  retry_retained();
  if (others > 0) shown += fmt::format("; {} more shards of the lane are affected", others);
  ctx_.counters.refused.show(std::move(shown));
}

void OutputSender::send_retained() {
  retained_.send_again(ctx_.steady_ns(), [this](const RefusedEmits::Refused& refused, std::size_t number) {
    return refused.add_to(ctx_.outbox(), tag_of_letter_again(number));
  });
}

// If a partition has closed, its next reader produces its outputs again.
void OutputSender::retry_retained() {
  const RefusedEmits::Refused* stuck = nullptr;
  for (auto next = retained_.all().begin(); next != retained_.all().end();) {
    const auto& [id, refused] = *next++;
    if (ctx_.origin_of(id.sequence.value).partition == nullptr) {
      if (!retained_.is_in_flight(id)) drop(id);
    } else if (stuck == nullptr && refused.is_stuck && ctx_.table.sinks.is_dead_letters(*refused.output)) {
      stuck = &refused;
    }
  }
  if (!retained_.all().empty() && !ctx_.is_draining()) send_retained();
  ctx_.counters.retained_letters.show(stuck == nullptr
                                          ? ""
                                          : fmt::format("topic {} rejects dead letters ({} waiting): {}; fix "
                                                        "the cause: they are retried automatically",
                                                        ctx_.table.outputs[*stuck->output].topic,
                                                        retained_.all().size(), stuck->reason));
}

std::string OutputSender::describe_refused(const Shard& shard) const {
  const ShardJournal& journal = *shard.journal();
  const auto& all = journal.emits().refused().all();
  const RefusedEmits::Refused& first = *journal.emits().refused().stuck();
  std::string_view next_step = "fix the cause: they are retried automatically";
  if (!first.output) {
    next_step = first.emit.sink.starts_with(dead_letters_prefix)
                    ? "set it as the dead_letter_topic of a source or a type"
                    : "add it to [[sinks]]";
  }
  return fmt::format(
      "type {} shard {} retains outputs that cannot be sent ({}), the first to sink '{}'{}: {}; {}{}",
      shard.type().name, journal.log_shard().shard.value, all.size(), first.emit.sink,
      first.output ? fmt::format(", topic {}", ctx_.table.outputs[*first.output].topic) : "", first.reason,
      next_step, journal.are_outputs_stalled() ? "; until then the shard accepts no input" : "");
}

}  // namespace shoal::lanes
