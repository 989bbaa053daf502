#pragma once
// WatchedTopics: the topics of the sources, with what must hold of their readers and offsets.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/hosts/message_oracle.hpp"
#include "tests/sim/lanes/memory_topics.hpp"

namespace shoal::sim::hosts {

class WatchedTopics {
 public:
  WatchedTopics(MessageOracle& oracle, Chance& chance) : oracle_(oracle), chance_(chance) {}

  // The record's turn emits `number`.
  void add(const std::string& entity, std::uint64_t number, std::string commands);
  // It does not outlive this.
  std::unique_ptr<kafka::PartitionReader> make_reader();
  std::int64_t committed(const std::string& topic, Partition partition) {
    return topics_.partition(topic, partition.value).committed;
  }

  // For pipelines, which write and check their own records.
  MemoryTopics& unwatched() { return topics_; }

  // Meanwhile no commit of offsets begins.
  void hold_commits() { holds_commits_ = true; }
  void release_commits() { holds_commits_ = false; }

  // What is not as it should be in quiet, with the topics of the first so many types; empty where all is.
  std::string disorder(std::size_t type_count);

 private:
  class Reader;
  struct Watch {
    std::vector<std::uint64_t> numbers;  // by offset
    std::size_t readers = 0;
    std::int64_t committed = 0;  // the highest: a former home that wakes up may move the group's offset back
    std::int64_t taken = 0;      // the offset behind the last record that anybody has taken
    std::int64_t checked = 0;    // likewise, that was checked at a commit
  };

  void check_commit(const MemoryTopics::PartitionKey& key, std::int64_t next);

  MessageOracle& oracle_;
  Chance& chance_;
  MemoryTopics topics_;
  std::map<MemoryTopics::PartitionKey, Watch> watches_;
  bool holds_commits_ = false;
};

}  // namespace shoal::sim::hosts
