#pragma once
// KafkaLog implements LaneLog on Kafka. Partition n of an entity type's journal topic is the log of shard n
// (see ../KAFKA.md). The class has no thread and no clock: the Kafka client does the I/O and enforces the
// timeouts, and `poll` collects the results.
//
// Bounds: `has_capacity` limits uncommitted log records to append_bytes_max. At most fetches_max partitions
// are read at a time, each with a bounded queue. The lane holds at most chunks_out_max chunks.
//
// All calls are made on the lane's thread [lane]. A Kafka error ends the lane's ownership of the affected
// shard's log, and is reported as Failed or ClaimRefused.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "journal/kafka/kafka_follower.hpp"
#include "journal/kafka/kafka_shard.hpp"
#include "journal/kafka/kafka_topic.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

class KafkaLog final : public LaneLog, private ShardCommits, private KafkaEvents {
 public:
  KafkaLog(std::unique_ptr<KafkaTopics> topics, KafkaLogOptions options);
  ~KafkaLog() override;
  KafkaLog(const KafkaLog&) = delete;
  KafkaLog& operator=(const KafkaLog&) = delete;

  void claim(ClaimRequest request) override;
  void read(LogShard shard, ReadFrom from) override;
  std::string bookmark(LogShard shard) const override { return shards_.at(shard).shard->bookmark(); }
  void give_back(const ReadChunk& chunk) override;
  void prioritize(LogShard shard) override { shared_.prioritized.insert(shard); }
  Sequence append(LogShard shard, const RecordBody& body) override;
  void submit() override;
  ShardCommits* shard_commits() override { return this; }
  bool has_capacity() const override;
  std::size_t record_bytes_max() const override { return options_.record_bytes_max; }
  std::uint64_t retained_bytes(LogShard) const override { return 0; }
  Result<bool> has_deleted(LogShard shard) const override { return shards_.at(shard).shard->has_deleted(); }
  void require_deletion(LogShard shard) override { shard_of(shard).require_deletion(); }
  std::uint64_t scan_progress() const override { return fetched_count_; }
  LogFollower* follower() override { return &follower_; }
  void close(LogShard shard) override;
  bool poll(LogListener& listener) override;

 private:
  struct Entry {
    KafkaPlace place;
    std::unique_ptr<KafkaShard> shard;
  };

  bool try_submit(LogShard shard, CommitPriority priority) override;

  void written(const KafkaWritten& outcome) override;
  void fetched(KafkaPlace place, Offset offset, std::string_view bytes) override;
  void fetched_all(KafkaPlace place) override;
  void fetch_failed(KafkaPlace place, const std::string& message) override;
  void broker_away(const std::string& message) override;

  KafkaShard& shard_of(LogShard shard);
  KafkaShard* shard_at(KafkaPlace place) const;
  void start_claims();
  void start(ClaimRequest request, const JournalId& journal);
  void broker_answers();
  void take_ends();
  void resume();
  void wake_for(std::size_t outcomes_before);
  void deliver(KafkaOutcome& outcome, LogListener& listener);
  void forget(LogShard shard);

  const KafkaLogOptions options_;
  std::unique_ptr<KafkaTopics> topics_;
  KafkaShared shared_;
  KafkaFollower follower_{shared_};
  std::map<TypeNumber, std::string> types_;
  std::vector<ClaimRequest> claims_;  // the claims that wait until their topic is ready
  std::unordered_map<LogShard, Entry> shards_;
  std::unordered_map<KafkaPlace, KafkaShard*> by_place_;
  std::vector<KafkaOutcome> delivering_;
  std::unordered_map<std::uint32_t, std::string> chunks_;  // the chunks that the lane holds
  std::uint32_t next_chunk_id_ = 0;
  std::uint64_t fetched_count_ = 0;
  bool is_away_ = false;
};

}  // namespace shoal::journal
