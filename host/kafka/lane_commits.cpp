#include "host/kafka/lane_commits.hpp"

#include <fmt/core.h>
#include <cstring>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::kafka {

namespace {

// These errors mean that the group has active members, so Kafka accepts commits only from them.
bool group_has_members(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID || code == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION ||
         code == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS || code == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID;
}

}  // namespace

void add_offset(rd_kafka_topic_partition_list_t& list, const std::string& topic, Partition partition,
                Offset next, std::string_view note) {
  SHOAL_ASSERT(next.value >= 0);
  rd_kafka_topic_partition_t& entry =
      *rd_kafka_topic_partition_list_add(&list, topic.c_str(), partition.value);
  entry.offset = next.value;
  if (note.empty()) return;
  entry.metadata = rd_kafka_mem_malloc(nullptr, note.size());  // the list frees it
  SHOAL_ASSERT(entry.metadata != nullptr);
  std::memcpy(entry.metadata, note.data(), note.size());
  entry.metadata_size = note.size();
}

rd_kafka_resp_err_t commit_error(rd_kafka_resp_err_t code, const rd_kafka_topic_partition_list_t* offsets,
                                 const std::string& topic, Partition partition) {
  const auto* entry = offsets == nullptr
                          ? nullptr
                          : rd_kafka_topic_partition_list_find(offsets, topic.c_str(), partition.value);
  return entry == nullptr || entry->err == RD_KAFKA_RESP_ERR_NO_ERROR ? code : entry->err;
}

Error commit_failure(rd_kafka_resp_err_t code, const std::string& topic, Partition partition, Offset next) {
  return broker_error(code, fmt::format("topic {} partition {}: commit of offset {} failed", topic,
                                        partition.value, next.value));
}

PartitionListHandle LaneCommits::begin(std::vector<SlotCommit> commits, std::string_view note) {
  SHOAL_ASSERT(!in_flight());
  commits_ = std::move(commits);
  PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(commits_.size())));
  for (const SlotCommit& commit : commits_)
    add_offset(*list, commit.topic, commit.partition, commit.next, note);
  return list;
}

Error LaneCommits::failure(const SlotCommit& commit, rd_kafka_resp_err_t code) const {
  Error failed = commit_failure(code, commit.topic, commit.partition, commit.next);
  if (group_has_members(code)) {
    failed.message += fmt::format(
        "; a consumer has joined group {}, so Kafka accepts commits only from the group's members: stop that "
        "consumer, or give the source its own group, or join the group with assignment = \"group\"",
        group_);
  }
  return failed;
}

std::vector<ConsumerEvent> LaneCommits::end(rd_kafka_resp_err_t code,
                                            const rd_kafka_topic_partition_list_t* offsets,
                                            const std::function<bool(const SlotCommit&)>& is_in_use) {
  error_.reset();
  is_note_refused_ = false;
  std::vector<ConsumerEvent> events;
  for (const SlotCommit& commit : std::exchange(commits_, {})) {
    if (!is_in_use(commit)) continue;
    const rd_kafka_resp_err_t slot_code = commit_error(code, offsets, commit.topic, commit.partition);
    ConsumerEvent event;
    event.slot = commit.slot;
    event.offset = commit.next;
    event.kind = ConsumerEvent::Kind::committed;
    if (slot_code != RD_KAFKA_RESP_ERR_NO_ERROR) {
      event.kind = ConsumerEvent::Kind::commit_failed;
      is_note_refused_ = is_note_refused_ || slot_code == RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE;
      error_ = failure(commit, slot_code);
      event.message = error_->message;
    }
    events.push_back(std::move(event));
  }
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR && !error_) error_ = broker_error(code, "commit failed");
  return events;
}

}  // namespace shoal::kafka
