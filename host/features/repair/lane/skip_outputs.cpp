#include "host/features/repair/lane/skip_outputs.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include "host/engine/turns/topic_retention.hpp"

namespace shoal::engine {

namespace {

// A shorter wait is normal, for example while a new schema is fetched.
constexpr std::int64_t format_wait_shown_ns = 2'000 * ns_per_ms;
constexpr std::string_view why_misplaced = "the record belongs to another shard, and cannot be forwarded";

bool is_letter(const RetainedEmit& emit) { return emit.sink.starts_with(dead_letters_prefix); }

std::string why_rejected(const RefusedEmits::Refused& refused) {
  return fmt::format("an output to sink '{}' was rejected: {}", refused.emit.sink, refused.reason);
}

// A logged emit's id stays the last header.
kafka::RecordCopy letter_of_emit(const SkipScope& scope, const RetainedEmit& emit,
                                 const DeadLetterRecord::Cause& cause) {
  DeadLetterRecord letter(emit.record, cause);
  letter.add_header(letter_header::sink, emit.sink);
  letter.add_number(letter_header::shard, scope.shard.id().value);
  const std::int64_t time_ms = emit.record.timestamp_ms;
  if (time_ms != -1) letter.add_number(letter_header::event_time, std::max(time_ms, held_timestamp(time_ms)));
  if (scope.shard.is_durable()) letter.add_header(emit_id_header, *emit.record.headers.back().second);
  return letter.copy();
}

// Logs an emit's dead letter under the emit's id. A rejected dead letter stays in the log instead.
std::optional<RetainedEmit> log_letter(SkipScope& scope, const RetainedEmit& emit, std::string_view error) {
  const std::optional<OutputIndex> output = is_letter(emit) ? std::nullopt : scope.letter_output();
  if (!scope.admit(output, bytes_of(emit))) return std::nullopt;
  const journal::EmitId id = emit_id_of(emit.record).value();
  const auto cause = scope.cause(error, *emit.record.headers.back().second, {id.sequence.value, id.index});
  RetainedEmit letter{output ? scope.ctx.table.sinks[*output] : std::string(dead_letters_prefix),
                      is_letter(emit) ? emit.record : letter_of_emit(scope, emit, cause)};
  letter.record.timestamp_ms = scope.ctx.turn.abi()->now_ns / ns_per_ms;
  if (!scope.shard.journal()->tables().deliveries.rewrite_emit(id, letter)) {
    scope.obstacle = "an emit's dead letter would not fit into a log record: make its topic accept the emit";
    return std::nullopt;
  }
  if (!is_letter(emit)) {
    scope.report(letter.record);
  } else if (entry_of(letter.record).reason != DeadLetterReason::skipped) {
    ++scope.skipped;
  }
  return letter;
}

std::string subject_of(const LanePartition& partition) {
  return fmt::format("{}/{}", partition.plan().topic, partition.plan().partition.value);
}

// Returns the offset of the record that has caused a retained output.
std::uint64_t offset_behind(const LanePartition& partition, const journal::EmitId& id) {
  const OffsetLedger& ledger = partition.ledger();
  return static_cast<std::uint64_t>(
      ledger.offset(ledger.ticket_of(ticket_of(id.sequence.value), ticket_bits)).value);
}

// Returns the retained emits and dead letters of the partition's records up to the named offset.
std::vector<const RefusedEmits::Emits::value_type*> retained_through(const SkipScope& scope,
                                                                     const LanePartition& partition,
                                                                     const BlockageName& name) {
  std::vector<const RefusedEmits::Emits::value_type*> all;
  if (name.kind == BlockageName::Kind::record || name.kind == BlockageName::Kind::format) return all;
  for (const auto& one : scope.outflow.outputs().retained().all()) {
    if (scope.ctx.origin_of(one.first.sequence.value).partition == &partition &&
        offset_behind(partition, one.first) <= name.number)
      all.push_back(&one);
  }
  return all;
}

void skip_retained(SkipScope& scope, const LanePartition& partition, journal::EmitId id,
                   const RefusedEmits::Refused& refused) {
  RetainedOutputs& outputs = scope.outflow.outputs().retained();
  if (is_letter(refused.emit)) {
    ++scope.skipped;
    return outputs.drop(id);
  }
  // Without a log, a record's emits have no lasting identity, and are produced at least once anyway.
  const std::uint64_t offset = offset_behind(partition, id);
  const std::string record = fmt::format("{}/{}", subject_of(partition), offset);
  const std::string identity = fmt::format("{}/{}/{}", record, id.index, scope.ctx.turn.abi()->now_ns);
  kafka::RecordCopy letter =
      letter_of_emit(scope, refused.emit, scope.cause(why_rejected(refused), identity, {offset, id.index}));
  letter.headers.emplace_back(letter_header::caused_by, record);
  scope.report(letter);
  const std::optional<OutputIndex> output = scope.letter_output();
  if (!output) return outputs.drop(id);
  outputs.replace(id, {{scope.ctx.table.sinks[*output], std::move(letter)}, output, refused.reason});
}

}  // namespace

void find_logged_emits(const SkipScope& scope, std::vector<Blockage>& found) {
  const ShardJournal* journal = scope.shard.journal();
  if (journal == nullptr) return;
  const RefusedEmits& refused = journal->emits().refused();
  if (journal->transactions().is_refused()) {
    found.push_back({{BlockageName::Kind::emits, scope.shard.id(),
                      std::min(journal->emits().newest().value, journal->committed())},
                     journal->transactions().stall()});
  } else if (const RefusedEmits::Refused* stuck = refused.stuck()) {
    found.push_back(
        {{BlockageName::Kind::emits, scope.shard.id(), refused.all().rbegin()->first.sequence.value},
         why_rejected(*stuck)});
  }
}

SkipProgress inspect_logged_emits(const SkipScope& scope, const BlockageName& name) {
  const ShardJournal* journal = scope.shard.journal();
  if (journal == nullptr) return {};
  SkipProgress progress{.remaining = journal->transactions().count_through(journal::Sequence{name.number}),
                        .cause = journal->transactions().stall()};
  for (const auto& [id, refused] : journal->emits().refused().all()) {
    if (id.sequence.value <= name.number && progress.remaining++ == 0) progress.cause = why_rejected(refused);
  }
  // After a recovery, Kafka has yet to reject them again. But transactional emits are submitted in order, so
  // the count is exact once a later one waits. Until that one commits, the ledger stays at the last finished
  // emit, which may precede the named log record.
  const bool is_exact = journal->transactions().count_through(journal->emits().newest()) > 0;
  if (progress.remaining == 0 && !is_exact &&
      journal->emits().awaits_reports_before(journal::Sequence{name.number + 1}))
    progress.remaining = 1;
  if (progress.cause.empty()) progress.cause = "Kafka has not answered yet";
  return progress;
}

void skip_logged_emits(SkipScope& scope, const BlockageName& name) {
  ShardJournal* journal = scope.shard.journal();
  if (journal == nullptr) return;
  TransactionalEmits& transactions = journal->transactions();
  transactions.replace_faulty(journal::Sequence{name.number}, [&](const RetainedEmit& emit) {
    return log_letter(scope, emit, transactions.stall());
  });
  PendingEmits& emits = journal->emits();
  const RefusedEmits::Emits& all = emits.refused().all();
  for (auto next = all.begin(); next != all.end() && next->first.sequence.value <= name.number;) {
    const auto& one = *next++;
    emits.hurry();
    if (!emits.refused().may_skip(one)) continue;
    std::optional<RetainedEmit> letter = log_letter(scope, one.second.emit, why_rejected(one.second));
    if (!letter) return;
    const journal::EmitId id = one.first;
    emits.replace(id, std::move(*letter), journal::Sequence{journal->appended()});
  }
  // The lanes' ticks may coincide, and with them the retries of other shards.
  emits.send_refused(scope.ctx.outbox(), scope.ctx.steady_ns());
}

void find_in_partitions(const LaneContext& ctx, const OutputSender& outputs, const LaneSources& sources,
                        TypeNumber type, std::vector<Blockage>& found) {
  using Kind = BlockageName::Kind;
  for (const auto& reader : sources.readers()) {
    for (const auto& partition : reader->partitions()) {
      if (const auto* wait = partition->format_wait();
          wait != nullptr && reader->plan().type == type &&
          ctx.steady_ns() - wait->since_ns >= format_wait_shown_ns) {
        found.push_back(
            {{Kind::format, partition->shard().id(), static_cast<std::uint64_t>(wait->offset.value),
              subject_of(*partition)},
             fmt::format("{} offset {}: {}", subject_of(*partition), wait->offset.value, wait->why)});
      }
      if (reader->plan().type != type || partition->misplaced() == no_offset || !partition->has_failed())
        continue;
      const auto offset = static_cast<std::uint64_t>(partition->misplaced().value);
      found.push_back({{Kind::record, partition->shard().id(), offset, subject_of(*partition)},
                       std::string(why_misplaced)});
    }
  }
  std::map<std::pair<std::uint64_t, Kind>, Blockage> rejected;  // by origin
  for (const auto& [id, refused] : outputs.retained().all()) {
    const LanePartition* partition = ctx.origin_of(id.sequence.value).partition;
    if (partition == nullptr || partition->shard().type_number() != type) continue;
    const Kind kind = is_letter(refused.emit) ? Kind::letters : Kind::emits;
    Blockage& one = rejected[{partition->origin(), kind}];
    one.name.number = std::max(one.name.number, offset_behind(*partition, id));
    if (refused.is_stuck && one.cause.empty())
      one = {{kind, partition->shard().id(), one.name.number, subject_of(*partition)}, why_rejected(refused)};
  }
  for (auto& [key, one] : rejected) {
    if (!one.cause.empty()) found.push_back(std::move(one));
  }
}

// A restart would meet the blockage again until the named offset is committed.
SkipProgress inspect_in_partition(const SkipScope& scope, const BlockageName& name) {
  SkipProgress progress;
  const Offset named{static_cast<std::int64_t>(name.number)};
  scope.sources.for_each_partition(
      scope.shard, [&](const SourceReader& reader, const LanePartition& partition) {
        if (subject_of(partition) != name.subject || partition.counters().reading == Reading::elsewhere)
          return;
        if (const auto all = retained_through(scope, partition, name); !all.empty()) {
          progress = {.remaining = all.size(), .cause = why_rejected(all.front()->second)};
        } else if (partition.misplaced() == named) {
          progress = {.remaining = 1, .cause = std::string(why_misplaced)};
        } else if (partition.format_wait() != nullptr && partition.position() == named) {
          progress = {.remaining = 1, .cause = partition.format_wait()->why};
        } else if (partition.ledger().committable() <= named ||
                   (partition.confirmed() <= named && !reader.has_committed(partition))) {
          progress = {.remaining = 1, .cause = "the record's offset is not committed yet"};
        }
      });
  return progress;
}

void skip_in_partition(SkipScope& scope, const BlockageName& name) {
  RetainedOutputs& outputs = scope.outflow.outputs().retained();
  scope.sources.for_each_partition(scope.shard, [&](const SourceReader&, LanePartition& partition) {
    if (subject_of(partition) != name.subject) return;
    if (name.kind == BlockageName::Kind::record && std::cmp_equal(partition.misplaced().value, name.number)) {
      partition.skip_misplaced();
      ++scope.skipped;
    }
    if (name.kind == BlockageName::Kind::format && partition.format_wait() != nullptr &&
        std::cmp_equal(partition.position().value, name.number)) {
      partition.skip_format_wait();
      ++scope.skipped;
    }
    for (const auto* one : retained_through(scope, partition, name)) {
      outputs.hurry();
      if (!outputs.may_skip(*one)) continue;
      if (is_letter(one->second.emit) != (name.kind == BlockageName::Kind::letters)) {
        scope.obstacle = why_rejected(one->second) + ": 'shoal why' has the command that skips it";
      } else if (scope.admit(one->second.output, bytes_of(one->second.emit))) {
        skip_retained(scope, partition, one->first, one->second);
      }
    }
  });
}

}  // namespace shoal::engine
