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

// Sets the commit metadata. The partition list frees the memory.
void set_note(rd_kafka_topic_partition_t& entry, std::string_view note) {
  if (note.empty()) return;
  entry.metadata = rd_kafka_mem_malloc(nullptr, note.size());
  SHOAL_ASSERT(entry.metadata != nullptr);
  std::memcpy(entry.metadata, note.data(), note.size());
  entry.metadata_size = note.size();
}

}  // namespace

PartitionListHandle LaneCommits::begin(std::vector<SlotCommit> commits, std::string_view note) {
  SHOAL_ASSERT(!in_flight());
  commits_ = std::move(commits);
  PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(commits_.size())));
  for (const SlotCommit& commit : commits_) {
    SHOAL_ASSERT(commit.next.value >= 0);
    auto* entry = rd_kafka_topic_partition_list_add(list.get(), commit.topic.c_str(), commit.partition.value);
    entry->offset = commit.next.value;
    set_note(*entry, note);
  }
  return list;
}

Error LaneCommits::failure(const SlotCommit& commit, rd_kafka_resp_err_t code) const {
  Error failed = broker_error(code, fmt::format("topic {} partition {}: commit of offset {} failed",
                                                commit.topic, commit.partition.value, commit.next.value));
  if (group_has_members(code)) {
    failed.message += fmt::format(
        "; a consumer has joined group {}, so Kafka accepts commits only from the group's members: stop that "
        "consumer, or give the source its own group",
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
    rd_kafka_resp_err_t slot_code = code;
    if (offsets != nullptr) {
      const auto* entry =
          rd_kafka_topic_partition_list_find(offsets, commit.topic.c_str(), commit.partition.value);
      if (entry != nullptr && entry->err != RD_KAFKA_RESP_ERR_NO_ERROR) slot_code = entry->err;
    }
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
