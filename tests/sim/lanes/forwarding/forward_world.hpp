#pragma once
// ForwardWorld runs a succession of hosts on one journal, in virtual time, while the topic "in" grows. Each
// host is a production lane with two durable types of three shards: "book", which reads the topic, and
// "relay". A second topic, "other", may feed "book" too. An id is a number, and its shard is that number
// modulo 3. An entity lists the notes that it gets.

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/features/dead_letters/lane/letter_delivery.hpp"
#include "tests/sim/lanes/host_succession.hpp"

namespace shoal::sim::forwarding {

inline constexpr std::uint32_t book_shards = 3;
inline constexpr std::size_t log_record_bytes = 128 * 1024;  // also the limit for a turn

enum class ForwardBug : std::uint8_t {
  none,
  position_without_tell,
  no_merge,
  backlog_ignored,    // frontiers admit everything
  in_flight_ignored,  // frontiers list no sent records
  gate_on_next_timestamp,
  stream_time_forgotten,  // in a recovery
};

class ForwardWorld final : public HostSuccession {
 public:
  struct Options {
    std::uint64_t seed = 1;  // the types are event-sourced if it is odd
    ForwardBug bug = ForwardBug::none;
    std::size_t window_bytes = SIZE_MAX;  // the forwarded bytes at which a shard stops consuming
    bool traces_crashes = true;         // a shard that has lost two hosts logs its turns before it runs them
    std::int32_t other_partitions = 0;  // of the topic "other"
    bool orders_topics_apart = false;
    bool expects_misplaced = false;  // otherwise the first forwarded record turns the merge on
  };

  explicit ForwardWorld(const Options& options);
  ~ForwardWorld() override;

  // A record's value is a note, which may be followed by a space and padding. Some notes are also commands:
  // - "fail" and "refuse" become dead letters, "retry" is retried, and "stash" is stashed while `is_broken`;
  // - "unstash" unstashes permanently, and "huge" is too large for a turn;
  // - "show" stores the record's fields instead, and emits a record;
  // - "tell" sends the note "told" to entity 1 of "book", directly and through "relay".
  MemoryTopics::PartitionLog& partition(std::int32_t number) { return topics_.partition("in", number); }
  MemoryTopics::PartitionLog& other_partition(std::int32_t number) {
    return topics_.partition("other", number);
  }
  // The host begins to read the partitions of "in" below `count`.
  void grow(std::int32_t count);
  // Pauses these sources, which are named after their topics, and resumes the others.
  void pause(const std::set<std::string>& sources) const { lane_->core().sources.set_paused(sources); }
  // Closes the shard, and returns a function that opens it again.
  std::function<void()> close(ShardId shard);
  // Each note is followed by a space.
  std::string notes_of(const std::string& id);
  // Sends the entity a value from outside.
  void send(const std::string& id, const std::string& value);
  void replay_letters();
  void skip_blockages();

  void run_rounds(std::uint64_t rounds) override;
  // Runs until no turn has run for a while.
  void settle();
  // Kills or restarts the host, reopens a shard, or fails the next commit.
  void inject_fault();

  engine::PartitionCounters& counters(std::int32_t number) const {
    return *plans_[0].at(static_cast<std::size_t>(number)).counters;
  }

  std::vector<engine::Letter> letters;        // from the dead-letter topic of the source
  std::vector<kafka::RecordCopy> emitted;     // what has reached the sink "out"
  std::string issue;                          // why a partition was last blocked
  std::optional<engine::CrashBoard> crashes;  // of the current host
  std::uint64_t stashes = 0;                  // the turns that have stashed
  bool is_broken = true;
  bool is_flaky = false;  // some turns ask for a retry
  // These apply to the next host.
  std::int32_t partition_count = book_shards;
  bool has_source = true;
  bool has_letter_topic = true;
  const char* message_name = "do";

 private:
  shoal_entity_type make_table(const char* name) const;
  shoal_status receive(std::string& notes, const shoal_turn* turn, std::string_view body);
  shoal_status take_note(std::string& notes, const shoal_turn* turn, std::string_view note) const;
  engine::Message message_to(const std::string& id, const std::string& body) const;
  engine::Lane::Options lane_options();
  void start_host() override;
  engine::SourcePlan outline(engine::SourceIndex index, std::int32_t count);
  void void_crashes();
  void spoil_stream_times();
  void spoil_frontiers();

  const Options options_;
  shoal_message_type message_{sizeof message_, SHOAL_MESSAGE_TYPE_ACCEPTS_NULL, "", SHOAL_CODEC_BYTES, 0};
  const shoal_entity_type book_ = make_table("book");
  const shoal_entity_type relay_ = make_table("relay");
  std::array<std::vector<engine::PartitionPlan>, 2> plans_;  // by source
  std::set<std::string> unstashed_;                          // the ids of the entities that stash no more
  std::set<ShardId> recovered_;
  engine::Catalogue::Entry book_entry_;
};

}  // namespace shoal::sim::forwarding
