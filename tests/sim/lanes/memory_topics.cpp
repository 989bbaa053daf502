#include "tests/sim/lanes/memory_topics.hpp"

#include <algorithm>
#include <set>

#include "host/engine/turns/durable_turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::sim {

namespace {

constexpr std::size_t queued_max = 16;

shoal_status no_header(const shoal_record*, std::uint32_t, shoal_header*) { return SHOAL_STATUS_NOT_FOUND; }

shoal_status trace_header(const shoal_record* record, std::uint32_t index, shoal_header* header) {
  if (index > 0) return SHOAL_STATUS_NOT_FOUND;
  *header = {to_bytes("traceparent"), to_bytes(static_cast<const SourceRecord*>(record->state)->traceparent)};
  return SHOAL_STATUS_OK;
}

}  // namespace

shoal_record record_of(const std::string& topic, std::int32_t partition, std::int64_t offset,
                       const SourceRecord& from) {
  shoal_record record{};
  record.size = sizeof record;
  record.partition = partition;
  record.topic = to_bytes(std::string_view(topic));
  record.offset = offset;
  record.timestamp_ms = from.timestamp_ms;
  record.key = to_bytes(std::string_view(from.key));
  record.value = from.is_tombstone ? null_bytes : to_bytes(std::string_view(from.value));
  record.state = const_cast<SourceRecord*>(&from);
  record.header = from.traceparent.empty() ? no_header : trace_header;
  return record;
}

SunkRecord sunk_record_of(shoal_bytes key, shoal_bytes value, std::span<const shoal_header> headers) {
  SunkRecord record{"", std::string(to_view(value)), "", {}};
  record.whole = kafka::copy_of(key, value, headers, -1);
  for (const shoal_header& header : headers) {
    const std::string_view name = to_view(header.name);
    const std::string text(to_view(header.value));
    if (name == engine::emit_id_header) record.id = text;
    if (name == "shoal-error") record.reason = text;
    if (name == "shoal-entity-type") record.entity = text + "/" + std::string(to_view(key));
    if (name == "shoal-sender-type") record.sender.insert(0, text + "/");
    if (name == "shoal-sink") record.is_skipped = true;
    if (name == "shoal-sender-id") record.sender += text;
    if (name == "shoal-continuation") record.value = text;  // in place of the record that the ask has kept
  }
  if (record.is_skipped) record.reason.reset();
  return record;
}

void MemoryTopics::recreate(const std::string& topic, std::int32_t number) {
  partitions_[{topic, number}] = {};
}

Result<std::vector<kafka::PartitionSlot>> MemoryReader::assign(
    std::span<const kafka::PartitionStart> starts) {
  std::vector<kafka::PartitionSlot> slots;
  for (const kafka::PartitionStart& start : starts) {
    slots.emplace_back(static_cast<std::uint32_t>(slots_.size()));
    Assigned assigned{start.topic, start.partition.value, start.offset.value};
    if (ignores_rewind_ && ignores_rewind_(start.partition)) {
      for (const Assigned& former : slots_) {
        if (former.number == assigned.number) assigned.next = former.next;
      }
    }
    slots_.push_back(std::move(assigned));
  }
  return slots;
}

Result<void> MemoryReader::unassign(std::span<const kafka::PartitionSlot> slots) {
  for (const kafka::PartitionSlot slot : slots) slots_[slot.value].is_assigned = false;
  std::erase_if(events_, [this](const auto& event) { return !slots_[event.slot.value].is_assigned; });
  return success();
}

std::size_t MemoryReader::take(kafka::PartitionSlot slot, std::span<shoal_record> records) {
  Assigned& assigned = slots_[slot.value];
  const auto& log = topics_.partition(assigned.topic, assigned.number).records;
  const auto end = static_cast<std::int64_t>(log.size());
  if (assigned.next > end && !assigned.is_out_of_range) {
    assigned.is_out_of_range = true;
    events_.push_back({kafka::ConsumerEvent::Kind::offset_out_of_range, slot, Offset{assigned.next}, ""});
  }
  const std::size_t peeked = std::exchange(assigned.peeked, {}).size();
  const bool is_stalled = topics_.partition(assigned.topic, assigned.number).is_stalled;
  if (peeked == 0 && (assigned.next >= end || is_stalled || chance_.once_in(3))) return 0;
  const std::size_t wanted =
      topics_.partition(assigned.topic, assigned.number).fills_batches
          ? records.size()
          : std::min<std::size_t>(records.size(), peeked > 0 ? peeked : 1 + chance_.below(4));
  std::size_t count = 0;
  while (count < wanted && assigned.next < end) {
    const SourceRecord& from = log[static_cast<std::size_t>(assigned.next)];
    records[count++] = record_of(assigned.topic, assigned.number, assigned.next++, from);
  }
  return count;
}

kafka::Preview MemoryReader::peek(kafka::PartitionSlot slot) {
  Assigned& assigned = slots_[slot.value];
  const MemoryTopics::PartitionLog& log = topics_.partition(assigned.topic, assigned.number);
  const auto next = static_cast<std::size_t>(assigned.next);
  if (assigned.peeked.empty() && !log.is_stalled) {
    const std::size_t end = std::min<std::size_t>(log.records.size(), next + chance_.below(5));
    for (std::size_t at = next; at < end; ++at) assigned.peeked.push_back(log.records[at].timestamp_ms);
  }
  return {assigned.peeked, next >= log.records.size()};
}

// Also back: a host that was overtaken may do so.
void MemoryReader::apply(const kafka::CommitPosition& position) {
  const Assigned& assigned = slots_[position.slot.value];
  topics_.partition(assigned.topic, assigned.number).committed = position.next.value;
  if (topics_.on_commit) topics_.on_commit({assigned.topic, assigned.number}, position.next.value);
}

kafka::CommitStart MemoryReader::commit(std::span<const kafka::CommitPosition> positions) {
  if (!committing_.empty()) return kafka::CommitStart::busy;
  committing_.assign(positions.begin(), positions.end());
  return kafka::CommitStart::started;
}

Result<void> MemoryReader::commit_now(std::span<const kafka::CommitPosition> positions,
                                      std::chrono::milliseconds) {
  committing_.clear();
  for (const kafka::CommitPosition& position : positions) apply(position);
  return success();
}

void MemoryReader::poll(std::vector<kafka::ConsumerEvent>& events) {
  using Kind = kafka::ConsumerEvent::Kind;
  const bool fails = !committing_.empty() && chance_.once_in(10);
  for (const kafka::CommitPosition& position : committing_) {
    if (!slots_[position.slot.value].is_assigned) continue;
    if (!fails) apply(position);
    events.push_back({fails ? Kind::commit_failed : Kind::committed, position.slot, position.next, ""});
  }
  committing_.clear();
  events.insert(events.end(), events_.begin(), events_.end());
  events_.clear();
}

std::optional<std::int64_t> MemoryReader::high_watermark(kafka::PartitionSlot slot) const {
  const Assigned& assigned = slots_[slot.value];
  return static_cast<std::int64_t>(topics_.partition(assigned.topic, assigned.number).records.size());
}

kafka::SendResult MemorySender::send(LaneIndex, std::uint64_t tag, kafka::SinkTopic, shoal_bytes key,
                                     shoal_bytes value, std::span<const shoal_header> headers,
                                     std::int64_t timestamp_ms) {
  if (is_dead_) return {};
  if (queued_.size() >= queued_max || options_.chance->once_in(40)) {
    is_full_reported_ = true;
    return {kafka::SendStatus::queue_full, ""};
  }
  if (options_.topics->refuses && options_.chance->once_in(4))
    return {kafka::SendStatus::refused, "refused at once"};
  Queued queued{tag, static_cast<std::uint32_t>(key.size + value.size), sunk_record_of(key, value, headers),
                kafka::copy_of(key, value, headers, timestamp_ms)};
  if (options_.acknowledges_early) arrived_.push_back({tag, true, false, queued.bytes, ""});
  queued_.push_back(std::move(queued));
  return {};
}

kafka::DeliveryReport MemorySender::refuse(const Queued& queued) const {
  return {queued.tag,   false,     options_.chance->once_in(2),
          queued.bytes, "refused", std::make_shared<const kafka::RecordCopy>(queued.copy)};
}

void MemorySender::go_on() {
  if (is_dead_) return;
  if (!queued_.empty() && options_.chance->once_in(2)) {
    const Queued queued = std::move(queued_.front());
    queued_.pop_front();
    if (options_.topics->rejects(queued.record)) return arrived_.push_back(refuse(queued));
    options_.topics->on_sunk(queued.record);
    if (!options_.acknowledges_early) arrived_.push_back({queued.tag, true, false, queued.bytes, ""});
    return;
  }
  if (std::exchange(is_full_reported_, false)) options_.on_reports({});
  if (!arrived_.empty()) options_.on_reports(std::exchange(arrived_, {}));
}

void MemorySender::flush() {
  for (const Queued& queued : std::exchange(queued_, {})) {
    if (!options_.topics->rejects(queued.record)) options_.topics->on_sunk(queued.record);
  }
}

void MemorySender::die() {
  is_dead_ = true;
  std::set<std::optional<std::string>> ended;  // those of a key arrive in order, or not at all
  for (const Queued& queued : queued_) {
    if (options_.topics->rejects(queued.record) || ended.contains(queued.copy.key)) continue;
    if (options_.chance->once_in(2)) {
      options_.topics->on_sunk(queued.record);
    } else {
      ended.insert(queued.copy.key);
    }
  }
  queued_.clear();
}

}  // namespace shoal::sim
