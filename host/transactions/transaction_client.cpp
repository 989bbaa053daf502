#include "host/transactions/transaction_client.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "journal/kafka/kafka_admin.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::transactions {

namespace {

using kafka::TransactionalProducer;

constexpr std::chrono::milliseconds request_timeout{4'000};

}  // namespace

Outcome TransactionClient::execute(const Request& request) {
  Outcome outcome;
  const Result<void> result = std::visit([&](const auto& kind) { return run(kind, outcome); }, request);
  if (!result) outcome.failure = result.error().message;
  return outcome;
}

Result<void> TransactionClient::run(const InitProducer& request, Outcome&) {
  producer_.reset();
  has_flushed_ = false;
  SHOAL_TRY(producer,
            TransactionalProducer::create(options_.kafka, {request.transactional_id, options_.client_id}));
  producer_ = std::move(producer);
  return success();
}

Result<void> TransactionClient::run(const Fence& request, Outcome&) const {
  const auto fencer =
      TransactionalProducer::create(options_.kafka, {request.transactional_id, options_.client_id});
  if (fencer) return success();
  return error(fencer.error().code, "fencing producer {}: {}", request.transactional_id,
               fencer.error().message);
}

// Reading also makes the brokers create their offsets topic, without which adding marks to a transaction may
// never return (librdkafka#5456).
Result<void> TransactionClient::run(const ReadMarks& request, Outcome& outcome) {
  if (!topics_) {
    SHOAL_TRY(topics, kafka::TopicClient::create(options_.kafka, options_.client_id));
    topics_ = std::move(topics);
  }
  SHOAL_TRYV(check_mark_topic(request));
  std::vector<kafka::TopicPartition> partitions;
  partitions.reserve(request.streams.size());
  for (const engine::EmitStreamId& stream : request.streams)
    partitions.push_back(
        {request.place.topic, Partition{static_cast<std::int32_t>(stream.shard.shard.value)}});
  const auto offsets = topics_->committed(request.place.group, partitions, request_timeout);
  if (!offsets) {
    const std::string hang = reader_.describe_held_offsets(request.place.group);
    return hang.empty() ? offsets.error() : error(ErrorCode::failed, hang);
  }
  for (const kafka::GroupOffset& offset : offsets.value())
    outcome.marks.emplace_back(static_cast<std::uint64_t>(offset.next.value_or(Offset{0}).value));
  return search_emits(reader_, request.searches, outcome);
}

Result<void> TransactionClient::run(const ReadEnds& request, Outcome& outcome) {
  return read_ends(reader_, request, outcome);
}

// Kafka refuses offsets for a partition that does not exist.
Result<void> TransactionClient::check_mark_topic(const ReadMarks& request) {
  if (!options_.creates_mark_topics) return success();
  const std::string& topic = request.place.topic;
  // The topic stays empty, and needs its settings only if it becomes the type's journal in the Kafka log.
  SHOAL_TRYV(topics_->create_topic(
      {topic, request.shard_count, options_.replication_factor, {}, journal::new_topic_settings()},
      request_timeout));
  SHOAL_TRY(partitions, topics_->partition_count(topic, request_timeout));
  if (partitions >= request.shard_count) return success();
  return error(ErrorCode::refused,
               "topic {} has {} partitions, but needs one for the output position of each of the {} shards: "
               "add partitions, or choose another journal.kafka_topic_prefix",
               topic, partitions, request.shard_count);
}

Result<void> TransactionClient::run(const Transaction& request, Outcome& outcome) {
  outcome.has_begun = outcome.may_have_committed = false;
  outputs_ = options_.outputs();
  is_used_.assign(outputs_.topics.size(), false);
  for (const Transaction::Part& part : request.parts) SHOAL_TRYV(check_outputs(part, outcome));
  SHOAL_TRYV(read_new_floors(*request.floors, outcome));
  if (!outcome.stable.empty()) return success();
  outcome.has_begun = true;
  SHOAL_TRYV(producer_->begin());
  if (const Result<void> sent = send(request); !sent) {
    for (const std::uint64_t tag : producer_->refused()) outcome.refusals.push_back(tags_[tag]);
    return outcome.refusals.empty() ? sent.error()
                                    : refusal_of(outcome.refusals.front().output, sent.error());
  }
  outcome.may_have_committed = true;
  SHOAL_TRYV(producer_->commit());
  for (const auto& [where, offset] : producer_->take_committed()) {
    raise(outcome.written, where.topic, where.partition, offset);
    reader_.expect_partitions(where.topic, outcome.written[where.topic].size());
  }
  return success();
}

Result<void> TransactionClient::read_new_floors(const OutputOffsets& floors, Outcome& outcome) {
  for (std::size_t output = 0; output < is_used_.size(); ++output) {
    const std::string& topic = outputs_.topics[output];
    if (!is_used_[output] || floors.contains(topic)) continue;
    SHOAL_TRY(stable, reader_.offsets(topic, OutputReader::Bound::stable));
    if (stable.empty())
      return error(ErrorCode::not_found, "topic {} does not exist: create it, or grant Write on it", topic);
    outcome.stable[topic] = std::move(stable);
  }
  return success();
}

// The sink of a recovered emit may have been added again since the lane submitted the emit.
engine::OutboxRecord TransactionClient::emit_at(const engine::EmitBatch& batch, std::size_t at) {
  const engine::OutboxRecord emit = batch.emits.record_at(at, headers_);
  if (emit.output != engine::foreign_sink) return emit;
  engine::OutboxRecord found = emit;
  found.output =
      outputs_.names.find_logged(to_view(found.take_foreign_sink())).value_or(engine::foreign_sink);
  return found.output == engine::foreign_sink ? emit : found;
}

// A record for a missing topic would block the transaction until it times out.
Result<void> TransactionClient::check_outputs(const Transaction::Part& part, Outcome& outcome) {
  for (const auto& [batch, first, end] : part.slices) {
    for (std::size_t at = first; at < end; ++at) {
      engine::OutputIndex output = batch->emits.output_at(at);
      if (output == engine::foreign_sink) output = emit_at(*batch, at).output;
      if (output == engine::foreign_sink) {
        outcome.refusals.push_back({part.stream, batch->sequences[at], output, at});
        return error(ErrorCode::not_found,
                     "there is no sink or dead-letter topic '{}': add it to the application",
                     to_view(batch->emits.record_at(at, headers_).take_foreign_sink()));
      }
      if (is_used_[output]) continue;
      is_used_[output] = true;
      const Result<void> checked =
          producer_->check_topic(output, {outputs_.topics[output], outputs_.names.is_dead_letters(output)});
      if (checked) continue;
      const ErrorCode code = checked.error().code;
      if (code != ErrorCode::not_found && code != ErrorCode::refused) return checked.error();
      outcome.refusals.push_back({part.stream, batch->sequences[at], output, at});
      return refusal_of(output, checked.error());
    }
  }
  return success();
}

// The shards take turns, because each often feeds a single partition. librdkafka has one request in flight
// for each partition, and busy-waits if all of its queued records wait for those requests.
Result<void> TransactionClient::send(const Transaction& request) {
  tags_.clear();
  std::size_t rounds = 0;
  for (const Transaction::Part& part : request.parts) rounds = std::max(rounds, part.slices.size());
  for (std::size_t round = 0; round < rounds; ++round) {
    for (const Transaction::Part& part : request.parts) {
      if (round < part.slices.size()) SHOAL_TRYV(send(request, part.stream, part.slices[round]));
    }
  }
  // The marks travel while the emits do, except at first: the first failure hides the other's cause.
  if (!std::exchange(has_flushed_, true)) SHOAL_TRYV(producer_->flush());
  const Result<void> marked = add_marks(request);
  SHOAL_TRYV(producer_->flush());
  return marked;
}

Result<void> TransactionClient::send(const Transaction& request, const engine::EmitStreamId& stream,
                                     const Transaction::Slice& slice) {
  for (std::size_t at = slice.first; at < slice.end; ++at) {
    const engine::OutboxRecord emit = emit_at(*slice.batch, at);
    const journal::Sequence sequence = slice.batch->sequences[at];
    const bool begins_record =
        tags_.empty() || tags_.back().sequence != sequence || tags_.back().stream != stream;
    if ((begins_record && request.is_probe) || request.waits_before(at)) SHOAL_TRYV(producer_->flush());
    if (begins_record || request.is_probe || tags_.back().output != emit.output)
      tags_.push_back({stream, sequence, emit.output, at});
    SHOAL_TRYV(producer_->send(
        {emit.output, tags_.size() - 1, emit.key, emit.value, emit.headers, emit.timestamp_ms}));
  }
  return success();
}

Result<void> TransactionClient::add_marks(const Transaction& request) {
  std::map<std::string, std::vector<TransactionalProducer::Commit>> by_group;
  for (const Transaction::Part& part : request.parts) {
    const Partition partition{static_cast<std::int32_t>(part.stream.shard.shard.value)};
    by_group[part.place.group].push_back(
        {{part.place.topic, partition}, Offset{static_cast<std::int64_t>(part.mark.value)}});
  }
  for (const auto& [group, commits] : by_group) SHOAL_TRYV(producer_->add_offsets(group, commits));
  return success();
}

Error TransactionClient::refusal_of(engine::OutputIndex output, const Error& cause) const {
  return error(cause.code, "Kafka refuses an output to topic {}: {}", outputs_.topics[output], cause.message);
}

}  // namespace shoal::transactions
