#pragma once
// MemoryTransactions models Kafka's transactions: producers with epochs, open transactions, and the offsets
// that they commit. Like Kafka before KIP-890, it cannot tell which of a producer's transactions a late
// request belongs to. It also checks what a read_committed consumer sees.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tests/sim/journal/chance.hpp"
#include "tests/sim/lanes/lane_oracle.hpp"
#include "tests/sim/lanes/memory_topics.hpp"

namespace shoal::sim {

class MemoryTransactions {
 public:
  struct Producer {
    std::string id;
    std::uint64_t epoch = 0;
  };
  using MarkKey = std::tuple<std::string, std::string, std::uint32_t>;  // group, topic, partition
  using Marks = std::map<MarkKey, std::uint64_t>;

  // The group of an earlier journal, which has left marks for all shards.
  static constexpr const char* foreign_group = "marks-0123456789abcdef";

  MemoryTransactions(MemoryTopics& topics, LaneOracle& oracle, Chance& chance);

  // Aborts the id's open transaction, and fences its earlier producers.
  Producer init(const std::string& id);
  // These three return false if the producer is fenced.
  bool send(const Producer& producer, SunkRecord record);
  bool add_mark(const Producer& producer, const MarkKey& key, std::uint64_t mark);
  bool commit(const Producer& producer);
  // Returns 0 if there is no mark, and nullopt while an open transaction holds it. Like a coordinator that
  // has loaded only a part of its log, it also returns 0 once whenever two producers have committed the mark.
  // The shard's log then shows that the mark exists.
  std::optional<std::uint64_t> read_mark(const MarkKey& key);
  const Marks& marks() const { return marks_; }
  bool refuses(const SunkRecord& record) const { return topics_.rejects(record); }

  // The request arrives at some later `go_on`.
  void delay(std::function<void()> request) { late_.push_back(std::move(request)); }
  // Perhaps a late request arrives, or an open transaction times out.
  void go_on();

 private:
  struct Open {
    std::uint64_t epoch = 0;
    std::vector<SunkRecord> records{};
    Marks marks{};
  };

  Open* find(const Producer& producer);
  void consume(const std::vector<SunkRecord>& records);

  MemoryTopics& topics_;
  LaneOracle& oracle_;
  Chance& chance_;
  std::map<std::string, Open> producers_;
  Marks marks_;
  std::map<MarkKey, std::set<std::string>> committers_;  // since the mark was last misreported
  std::vector<std::function<void()>> late_;
  // For each shard, the log record and the index of the last emit that the consumer has seen.
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> consumed_;
};

}  // namespace shoal::sim
