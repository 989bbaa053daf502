#pragma once
// MachineStates is the state store of one machine, in memory. It outlives the hosts that run on the machine,
// and also plays their store threads. Reads and writes fail, writes are late, `may_have` has false positives,
// and a power failure undoes the newest writes.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "journal/lane_store.hpp"
#include "tests/sim/journal/chance.hpp"
#include "tests/sim/lanes/lane_bugs.hpp"

namespace shoal::sim {

class MachineStates final : public journal::StateStore {
 public:
  struct Options {
    std::uint64_t seed = 1;
    // Decides whether a call fails. Calls of a kind with a higher `rarity` should fail that much less often.
    std::function<bool(std::uint64_t rarity)> fails = [](std::uint64_t) { return false; };
    LaneBug bug = LaneBug::none;
  };
  explicit MachineStates(Options options) : options_(std::move(options)), chance_(options_.seed) {}

  // Returns a lane's queue of commands, which must not outlive this object.
  std::unique_ptr<journal::LaneStore> connect();
  // Takes a step of each queue. Returns false if none has anything to do.
  bool work();
  void power_failure();
  // How many reads have found rows, which shows that rows were evicted.
  std::uint64_t row_hits() const { return row_hits_; }
  // Returns the row without any fault, or null.
  const std::string* find_row(journal::LogShard shard, std::string_view key);

  Result<std::optional<journal::StoreMark>> mark(journal::LogShard shard) override;
  Result<void> write(journal::LogShard shard, const journal::StoreBatch& batch,
                     const journal::StoreMark& mark) override;
  Result<std::vector<std::optional<journal::ReadState>>> read(
      journal::LogShard shard, std::span<const std::string_view> entities) override;
  bool may_have(journal::LogShard shard, std::string_view entity) override;
  Result<std::optional<std::string>> read_row(journal::LogShard shard, std::string_view key) override;
  Result<journal::ScannedRows> scan_rows(journal::LogShard shard, const journal::RowScan& scan) override;
  std::unique_ptr<journal::StoreWalk> walk_from(journal::LogShard shard, std::uint32_t tag) override;
  Result<void> drop(journal::LogShard shard) override;
  journal::StoreSize size() override { return {}; }

 private:
  using StateKey = std::pair<std::uint32_t, std::string>;  // the tag and the id
  using States = std::map<StateKey, journal::ReadState>;
  struct Shard {
    std::optional<journal::StoreMark> mark;
    States states;
    std::map<std::string, std::string, std::less<>> rows;
  };
  struct Write {
    journal::LogShard shard;
    std::optional<journal::StoreMark> mark{};  // nullopt drops the shard
    std::vector<journal::ReadState> states{};
    std::vector<journal::RowWrite> rows{};
    bool drops_rows = false;
  };
  class Queue;
  class Walk;

  bool has(LaneBug bug) const { return options_.bug == bug; }
  void apply(const Write& write);
  void apply_rows(const Write& write, Shard& shard) const;
  bool fails_to_read_rows();

  Options options_;
  SeededChance chance_;
  std::map<journal::LogShard, Shard> shards_;
  std::vector<Write> writes_;  // all of them
  std::vector<Queue*> queues_;
  std::uint64_t late_steps_ = 0;  // for which only reads are served
  std::uint64_t row_hits_ = 0;
};

}  // namespace shoal::sim
