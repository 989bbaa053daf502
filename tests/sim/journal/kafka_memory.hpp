#pragma once
// MemoryKafka: one topic's partitions in memory, and the clients of processes that write to them and read
// them. Nothing happens by itself: a message lands, an acknowledgement comes, a fetch goes on when the world
// says so.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "journal/kafka/kafka_topic.hpp"
#include "tests/sim/journal/chance.hpp"

namespace shoal::sim {

class MemoryKafka {
 public:
  explicit MemoryKafka(std::uint32_t partitions) : partitions_(partitions) {}

  std::int64_t append(std::uint32_t partition, std::string message);
  void delete_before(std::uint32_t partition, std::int64_t offset);
  // As a broker that has crashed before it stored the start offset. Requires: `offset` is at most `low`.
  void undelete_from(std::uint32_t partition, std::int64_t offset) { partitions_[partition].low = offset; }
  void recreate(std::uint32_t partition) { partitions_[partition] = {}; }
  // Replaces the partition by a copy of its messages that begins at the offset `start`.
  void mirror(std::uint32_t partition, std::int64_t start);
  std::int64_t low(std::uint32_t partition) const { return partitions_[partition].low; }
  std::int64_t end(std::uint32_t partition) const {
    return static_cast<std::int64_t>(partitions_[partition].messages.size());
  }
  const std::string& at(std::uint32_t partition, std::int64_t offset) const {
    return partitions_[partition].messages[static_cast<std::size_t>(offset)];
  }

  // Written by somebody who has been told that it failed, or who is gone: it may land at any time, or never.
  struct Stray {
    std::uint32_t partition;
    std::string message;
  };
  std::vector<Stray> strays;
  // The bookmarks beside the messages, by the messages' headers, which each copy of a message shares.
  std::map<std::string, std::string> bookmarks;
  std::uint64_t bookmarks_read = 0;
  // Where several types share the partitions: that of each type's shard 0.
  std::map<std::string, std::uint32_t> first_partitions;

 private:
  struct Partition {
    std::vector<std::string> messages;
    std::int64_t low = 0;
  };
  std::vector<Partition> partitions_;
};

// What becomes of a message.
enum class Landing : std::uint8_t {
  acknowledged,
  acknowledged_without_offset,
  written_and_failed,  // its acknowledgement is lost
  failed,
  failed_and_stray,
  retried,                 // perhaps behind later messages
  written_and_retried,     // likewise
  acknowledged_and_stray,  // an attempt that has timed out is still on its way
};

// The client of one process. Places are partitions.
class MemoryClient final : public journal::KafkaTopics {
 public:
  MemoryClient(MemoryKafka& kafka, Chance& chance, bool has_early_ends)
      : kafka_(kafka), chance_(chance), has_early_ends_(has_early_ends) {}

  journal::KafkaPlace open(const std::string& type, ShardId shard) override {
    return journal::KafkaPlace(kafka_.first_partitions[type] + shard.value);
  }
  bool produce(journal::KafkaProducer producer, journal::KafkaPlace place, journal::KafkaTicket ticket,
               std::string_view message, std::string_view bookmark) override;
  void fetch(journal::KafkaPlace place, std::optional<Offset> from) override;
  void stop(journal::KafkaPlace place) override { fetches_.erase(place.value); }
  void hold(journal::KafkaPlace place) override { fetches_.at(place.value).is_held = true; }
  void resume(journal::KafkaPlace place) override { fetches_.at(place.value).is_held = false; }
  Offset start_of(journal::KafkaPlace place) const override { return Offset(kafka_.low(place.value)); }
  Offset end_of(journal::KafkaPlace place) const override { return Offset(kafka_.end(place.value)); }
  std::string_view fetched_bookmark() const override {
    if (!fetched_bookmark_.empty()) ++kafka_.bookmarks_read;
    return fetched_bookmark_;
  }
  void delete_before(journal::KafkaPlace place, Offset offset) override {
    kafka_.delete_before(place.value, offset.value);
  }
  bool poll(journal::KafkaEvents& events) override;

  // The next message of a partition that is under way; false: there is none.
  bool land(std::uint32_t partition, Landing landing);
  // Like `land`, for the oldest message of a producer: a broker serves a connection one request at a time.
  bool land_oldest(journal::KafkaProducer producer, Landing landing);
  bool has_under_way() const;
  // Whether a message has overtaken one of its partition on another connection.
  bool has_overtaken() const { return has_overtaken_; }
  // Returns the lowest offset that has been fetched since the last call, if any.
  std::optional<Offset> take_lowest_fetched(std::uint32_t partition);
  std::size_t fetched_count() const { return fetched_count_; }
  // These three functions are for planted bugs.
  void forge_next(std::uint32_t partition, std::string message) { forged_[partition] = std::move(message); }
  void alternate_producers() { alternates_ = true; }
  void lose_next(std::uint32_t partition) { to_lose_.insert(partition); }
  // A poll may find something.
  bool has_news() const;
  // Told with the next poll: what a client says by itself.
  using Notice = std::function<void(journal::KafkaEvents&)>;
  void inject(Notice notice) { notices_.push_back(std::move(notice)); }
  // The process is gone: what is under way may land nevertheless.
  void leave();

 private:
  static constexpr std::size_t under_way_max = 6;
  static constexpr std::int64_t service_ns = 4'000'000;  // what each request seems to take

  struct Sent {
    journal::KafkaTicket ticket;
    std::string message;
    journal::KafkaProducer producer;
    std::int64_t served_before;  // by its connection, when it was sent
  };
  struct Fetch {
    std::int64_t next;
    bool is_held = false;
    bool is_end_reported = false;
  };

  bool fetch_some(std::uint32_t partition, journal::KafkaEvents& events);

  MemoryKafka& kafka_;
  Chance& chance_;
  bool has_early_ends_;
  std::map<std::uint32_t, std::deque<Sent>> under_way_;
  std::deque<journal::KafkaWritten> written_;
  std::map<std::uint32_t, Fetch> fetches_;
  std::vector<Notice> notices_;
  std::map<journal::KafkaProducer, std::int64_t> served_;
  std::set<std::uint32_t> to_lose_;
  std::map<std::uint32_t, std::string> forged_;  // replaces the next fetched message
  std::map<std::uint32_t, std::int64_t> lowest_fetched_;
  std::string fetched_bookmark_;
  std::size_t fetched_count_ = 0;
  bool alternates_ = false;
  bool has_overtaken_ = false;
};

}  // namespace shoal::sim
