// The sources that a lane reads: how and where it begins, and how others hold them.

#include <utility>
#include <vector>

#include "host/kafka/lane_consumer.hpp"
#include "host/lanes/lane.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

Result<void> Lane::open_source(SourcePlan plan) {
  const std::vector<PartitionPlan> partitions = std::move(plan.partitions);
  if (!origins_.has_room(partitions.size())) {
    return error(ErrorCode::overloaded, "this lane has too many partitions: give the host more lanes");
  }
  SHOAL_TRY(reader, reader_of(std::move(plan)));
  const std::size_t before = reader->partitions().size();
  SHOAL_TRYV(reader->assign(partitions, [this, type = reader->plan().type](Partition partition) -> Shard& {
    Shard* shard = find_shard(type, catalogue_.at(type).placement->shard_of(partition));
    SHOAL_ASSERT(shard != nullptr);
    return *shard;
  }));
  for (std::size_t i = before; i < reader->partitions().size(); ++i) {
    LanePartition& partition = *reader->partitions()[i];
    partition.origin = origins_.add({reader, &partition, nullptr});
  }
  for (std::size_t i = before; i < reader->partitions().size(); ++i) {
    align(*reader, *reader->partitions()[i]);
  }
  return success();
}

Result<std::unique_ptr<kafka::PartitionReader>> Lane::make_consumer(const SourcePlan& plan) {
  kafka::LaneConsumer::Options options;
  options.wake_fd = inbox_.wake_fd();
  options.names_group = plan.commits;
  options.client_id = "shoal-" + plan.name + "-" + std::to_string(options_.index.value);
  options.commit_note = plan.commit_note;
  options.last_commit_note = plan.last_commit_note;
  options.connections = plan.connections;
  SHOAL_TRY(consumer, kafka::LaneConsumer::create(options_.kafka, plan.group, options));
  return std::unique_ptr<kafka::PartitionReader>(std::move(consumer));
}

Result<SourceReader*> Lane::reader_of(SourcePlan plan) {
  for (const auto& reader : readers_) {
    if (reader->plan().source == plan.source) return reader.get();
  }
  SHOAL_TRY(consumer, options_.make_reader ? options_.make_reader(plan) : make_consumer(plan));
  readers_.push_back(std::make_unique<SourceReader>(std::move(plan), std::move(consumer), options_.on_trouble,
                                                    options_.clock));
  return readers_.back().get();
}

// The shard's log is empty, though records of its partitions have finished: its entities would answer, and go
// on, from nothing. Each such partition is held by name, and the log notes nothing, so that the next start
// finds the same.
bool Lane::has_lost_log(const Shard& shard) {
  if (!shard.journal()->log_ownership().was_empty()) return false;
  bool is_lost = false;
  for_each_partition(shard, [&is_lost](SourceReader& reader, LanePartition& partition) {
    if (partition.plan.lost_reason.empty()) return;
    reader.fail(partition, partition.plan.lost_reason);
    is_lost = true;
  });
  return is_lost;
}

// A partition of a durable shard is read from where the shard's log says, whatever the group has.
void Lane::align(SourceReader& reader, LanePartition& partition) {
  if (!partition.shard->recovery().misplaced().empty())
    return reader.fail(partition, partition.shard->recovery().misplaced());
  ShardJournal* journal = partition.shard->journal();
  if (journal == nullptr || !journal->is_open()) return;
  partition.source_number = journal::type_number(partition.plan.topic).value;
  const Partition number = partition.plan.partition;
  const auto* position = journal->positions().find(partition.source_number, number);
  if (position == nullptr) {
    if (!partition.plan.lost_reason.empty()) return reader.fail(partition, partition.plan.lost_reason);
    journal->positions().begin_partition(partition.source_number, number, partition.plan.start);
  }
  const Offset from = position == nullptr ? partition.plan.start : position->low;
  partition.replayed_up_to =
      position == nullptr || position->above.empty() ? from : Offset{position->above.back().value + 1};
  const bool is_known = origins_[partition.origin].partition == &partition;
  const bool has_last = position != nullptr && position->last.offset >= Offset{0};
  if (is_known && !has_last && partition.position == from && partition.ledger.window() == 0) return;
  origins_.forget(partition.origin);
  reader.read_from(partition, from, has_last ? std::optional(position->last) : std::nullopt,
                   origins_.add({&reader, &partition, nullptr}));
}

// Whether the shard's log has the record already: then it is not run again.
bool Lane::is_replayed(const LanePartition& partition, Offset offset) {
  if (offset >= partition.replayed_up_to) return false;
  const auto* position =
      partition.shard->journal()->positions().find(partition.source_number, partition.plan.partition);
  return position != nullptr && position->holds(offset);
}

void Lane::hold_source(SourceIndex source) {
  with_source(source, [](SourceReader& reader) { reader.hold(); });
}

void Lane::resume_source(SourceIndex source) {
  with_source(source, [](SourceReader& reader) { reader.resume(); });
}

void Lane::with_source(SourceIndex source, const std::function<void(SourceReader&)>& act) {
  for (const auto& reader : readers_) {
    if (reader->plan().source == source) act(*reader);
  }
}

}  // namespace shoal::lanes
