#pragma once
// MemoryTransactions models Kafka's transactions: producers with epochs, open transactions, and the offsets
// that they commit. Like Kafka before KIP-890, it cannot tell which of a producer's transactions a late
// request belongs to. It also checks what a read_committed consumer sees.
//
// It can lose a transaction's marker for one partition, or for the offsets (KAFKA-20734). The producer's next
// marker there then decides both transactions, or an operator aborts them.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "host/transactions/output_reader.hpp"
#include "tests/sim/journal/chance.hpp"
#include "tests/sim/lanes/lane_oracle.hpp"
#include "tests/sim/lanes/memory_topics.hpp"

namespace shoal::sim {

class MemoryTransactions final : public transactions::OutputReader {
 public:
  struct Producer {
    std::string id;
    std::uint64_t epoch = 0;
  };
  using MarkKey = std::tuple<std::string, std::string, std::uint32_t>;  // group, topic, partition
  using Marks = std::map<MarkKey, std::uint64_t>;

  // The group of an earlier journal, which has left marks for all shards.
  static constexpr const char* foreign_group = "marks-0123456789abcdef";

  static constexpr const char* topic = "out";  // stands for all output topics

  MemoryTransactions(MemoryTopics& topics, LaneOracle& oracle, Chance& chance);

  // Call it first. The topic then has two partitions.
  void lose_markers();
  bool loses_markers() const { return partitions_.size() > 1; }
  // The number of records that were aborted after their commit had succeeded.
  std::uint64_t lost() const { return lost_; }
  // The operator follows the advice, once the transaction's producer is not about to end it.
  void advise_abort(std::size_t partition, Offset first) { advice_.emplace(partition, first); }

  Result<std::vector<Offset>> offsets(const std::string& name, Bound bound) override;
  Result<void> scan(const std::string& name, std::span<const Range> ranges, Isolation isolation,
                    const Visit& visit) override;

  // Aborts the id's open transaction, and fences its earlier producers.
  Producer init(const std::string& id);
  // These three return false if the producer is fenced.
  bool send(const Producer& producer, SunkRecord record, transactions::OutputOffsets& written);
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
  // Perhaps a late request arrives, an open transaction times out, or the operator acts.
  void go_on();

 private:
  enum class State : std::uint8_t { open, committed, aborted };
  struct Written {
    SunkRecord record;
    std::string producer;
    State state = State::open;
    bool is_confirmed = false;  // a commit has succeeded since
  };
  struct Open {
    std::uint64_t epoch = 0;
    // What the coordinator knows of the open transaction.
    std::set<std::size_t> partitions{};
    bool has_marks = false;
    Marks marks{};  // those without a marker
  };

  Open* find(const Producer& producer);
  void end(const std::string& id, State state);
  void write_marker(std::size_t partition, const std::string& id, State state);
  std::size_t stable_offset(std::size_t partition) const;
  void operate();
  void consume(std::size_t partition, const std::vector<SunkRecord>& records);

  MemoryTopics& topics_;
  LaneOracle& oracle_;
  Chance& chance_;
  std::map<std::string, Open> producers_;
  std::vector<std::vector<Written>> partitions_{1};
  std::set<std::pair<std::size_t, Offset>> advice_;
  std::set<std::string> holders_;  // the producers whose marks have made a read fail
  std::uint64_t lost_ = 0;
  Marks marks_;
  std::map<MarkKey, std::set<std::string>> committers_;  // since the mark was last misreported
  std::vector<std::function<void()>> late_;
  // For each shard and partition, the log record and the index of the last emit that the consumer has seen.
  std::map<std::pair<std::string, std::size_t>, std::pair<std::uint64_t, std::uint64_t>> consumed_;
};

}  // namespace shoal::sim
