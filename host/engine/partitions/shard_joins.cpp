#include "host/engine/partitions/shard_joins.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

using Joining = LanePartition::Join;

// Whether the partition will deliver records again without the help of an operator or of the join's other
// partitions. A stashed record may be waiting for a newer record of another topic.
bool is_worth_awaiting(const JoinInput& input, Blockers blocked) {
  const LanePartition& partition = *input.partition;
  if (partition.order().unread_until_ms == admits_all) return false;  // its last record had no timestamp
  if (blocked.has_any({Blocker::source_paused, Blocker::partition_failed})) return false;
  if (partition.counters().reading == Reading::elsewhere) return false;  // another program reads it
  return !partition_limits.has(blocked.first()) || !partition.has_stashed();
}

}  // namespace

void ShardJoins::set(const Shard& shard, std::vector<JoinInput> inputs, Scope scope) {
  if (std::erase_if(joins_, [&shard](const Join& join) { return join.shard == &shard; }) > 0) next_join_ = 0;
  resuming_ = nullptr;
  // This breaks ties between timestamps, regardless of the order in which the sources were opened.
  std::ranges::sort(inputs, {}, [](const JoinInput& input) {
    return std::tie(input.partition->plan().topic, input.partition->plan().partition,
                    input.reader->plan().name);
  });
  for (auto first = inputs.begin(); first != inputs.end();) {
    const auto last = std::find_if(first, inputs.end(), [&](const JoinInput& input) {
      return scope == Scope::each_topic && input.partition->plan().topic != first->partition->plan().topic;
    });
    const bool is_join = last - first > 1;
    if (is_join) joins_.push_back({&shard, {first, last}});
    for (; first != last; ++first) first->partition->set_join(is_join ? Joining::joined : Joining::none);
  }
  if (joins_.empty()) return;
  order_.resize(SourceReader::batch_records_max);
  records_.resize(order_.size());
  places_.resize(order_.size());
}

std::optional<ShardJoins::Batch> ShardJoins::take() {
  for (std::size_t tried = 0; tried < joins_.size(); ++tried) {
    Join& join = joins_[next_join_];
    next_join_ = next_join_ + 1 == joins_.size() ? 0 : next_join_ + 1;
    if (const auto batch = take_from(join)) return batch;
  }
  return std::nullopt;
}

std::optional<ShardJoins::Batch> ShardJoins::take_from(const LanePartition& partition) {
  const auto join = std::ranges::find_if(joins_, [&partition](const Join& one) {
    return one.shard == &partition.shard() &&
           std::ranges::count(one.inputs, &partition, &JoinInput::partition) > 0;
  });
  return join == joins_.end() ? std::nullopt : take_from(*join);
}

std::optional<ShardJoins::Batch> ShardJoins::take_from(Join& join) {
  preview(join);
  const std::size_t capacity = std::min(order_.size(), join.shard->record_capacity());
  const std::size_t count = merge_by_timestamp(previews_, std::span(order_).first(capacity));
  return count == 0 ? std::nullopt : std::optional(consume(join, count));
}

void ShardJoins::preview(const Join& join) {
  if (resuming_ == &join) resuming_ = nullptr;
  previews_.clear();
  for (const JoinInput& input : join.inputs) {
    LanePartition& partition = *input.partition;
    if (!partition.is_joined()) {
      partition.set_join(Joining::joined);
      previews_.emplace_back();
      continue;
    }
    const Blockers blocked = input.reader->blockers(partition);
    const bool is_suspended = blocked.empty() && input.reader->is_suspended(partition);
    if (is_suspended && resuming_ == nullptr) resuming_ = &join;
    const bool is_postponed = is_suspended && resuming_ != &join;
    kafka::Preview next;
    if (blocked.empty() && !is_postponed) next = input.reader->peek(partition);
    // Its forwarded records may be waiting for one of this join's.
    if (blocked.has(Blocker::tell_window_full)) next.is_at_end = input.reader->preview(partition).is_at_end;
    partition.set_join(is_postponed || !next.timestamps_ms.empty() ? Joining::yielding : Joining::joined);
    previews_.push_back({next.timestamps_ms,
                         next.timestamps_ms.empty() && !next.is_at_end && is_worth_awaiting(input, blocked),
                         partition.readable_until_ms()});
  }
}

ShardJoins::Batch ShardJoins::consume(Join& join, std::size_t count) {
  cursors_.assign(1, 0);
  for (const MergeInput& input : previews_) cursors_.push_back(cursors_.back() + input.taken);
  for (std::size_t place = 0; place < count; ++place) places_[cursors_[order_[place]]++] = place;
  auto place = places_.begin();
  for (std::size_t i = 0; i < join.inputs.size(); ++i) {
    if (previews_[i].taken == 0) continue;
    const JoinInput& input = join.inputs[i];
    const auto batch = input.reader->take_from(*input.partition, previews_[i].taken);
    SHOAL_ASSERT(batch && batch->records.size() == previews_[i].taken);
    for (const shoal_record& record : batch->records) records_[*place++] = record;
    input.partition->set_join(Joining::joined);
  }
  inputs_ = join.inputs;
  return {inputs_, std::span(records_).first(count), std::span(order_).first(count)};
}

void ShardJoins::release() {
  for (const JoinInput& input : inputs_) input.reader->release();
}

}  // namespace shoal::engine
