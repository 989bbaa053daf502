#pragma once
// GroupReader is a lane's reader for a source that has joined its consumer group. It fetches through the
// lane's own consumer, but hands offset commits to the group's member, because Kafka accepts commits only
// from the members of an active group. The lane is not woken for the outcome of a commit, and gets it with
// its next `poll`. [lane]

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "host/kafka/group_assignment.hpp"
#include "host/kafka/partition_reader.hpp"

namespace shoal::kafka {

class GroupReader final : public PartitionReader {
 public:
  GroupReader(std::unique_ptr<PartitionReader> consumer, std::shared_ptr<GroupAssignment> assignment)
      : consumer_(std::move(consumer)), assignment_(std::move(assignment)) {}

  Result<std::vector<PartitionSlot>> assign(std::span<const PartitionStart> starts) override;
  Result<void> unassign(std::span<const PartitionSlot> slots) override;
  std::size_t take(PartitionSlot slot, std::span<shoal_record> records) override {
    return consumer_->take(slot, records);
  }
  Preview peek(PartitionSlot slot) override { return consumer_->peek(slot); }
  bool is_suspended(PartitionSlot slot) const override { return consumer_->is_suspended(slot); }
  void release() override { consumer_->release(); }
  bool limit_prefetch() override { return consumer_->limit_prefetch(); }
  void set_beat(std::chrono::milliseconds beat) override { consumer_->set_beat(beat); }
  CommitStart commit(std::span<const CommitPosition> positions) override;
  Result<void> commit_now(std::span<const CommitPosition> positions,
                          std::chrono::milliseconds timeout) override;
  void poll(std::vector<ConsumerEvent>& events) override;
  std::optional<std::int64_t> high_watermark(PartitionSlot slot) const override {
    return consumer_->high_watermark(slot);
  }

 private:
  const std::unique_ptr<PartitionReader> consumer_;
  const std::shared_ptr<GroupAssignment> assignment_;
  std::map<PartitionSlot, GroupAssignment::Key> partitions_;
  std::map<PartitionSlot, std::shared_ptr<GroupAssignment::Commit>> commits_;  // those in flight
};

}  // namespace shoal::kafka
