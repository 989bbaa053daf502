#pragma once
// HostLogs: the production logs of one host, on a journal in memory that all hosts share: files on one disk,
// or a Kafka topic. They go on only when `work` is called.

#include <cstdint>
#include <memory>
#include <vector>

#include "journal/file/file_lane_log.hpp"
#include "tests/sim/hosts/plan.hpp"
#include "tests/sim/journal/kafka_memory.hpp"
#include "tests/sim/journal/memory_disk.hpp"

namespace shoal::sim::hosts {

struct SharedJournal {
  explicit SharedJournal(const Plan& plan);
  // A message whose writer has given it up, or has died, lands now or never.
  void land_a_stray(Chance& chance);

  LogKind kind;
  HostsBug bug;
  std::size_t record_bytes;
  bool has_fragments;
  journal::LogMemory memory;  // never lags, and must still admit every claim
  MemoryDisk disk;
  std::uint32_t partition_count;
  MemoryKafka kafka{partition_count};
  std::uint32_t process_count = 0;
};

class HostLogs {
 public:
  HostLogs(SharedJournal& journal, Chance& chance);

  // The log does not outlive this, and is there for every later call. Null without a journal.
  enum class For : std::uint8_t { lane, coordinator };
  std::unique_ptr<journal::LaneLog> open(For use);
  // One step of the log that was opened as that one. False: it had nothing to do.
  bool work(std::size_t log);
  // Kafka fails one of the next writes. A file log is not affected.
  void fail_a_write() { fails_ = true; }
  bool has_overtaken() const;
  void heal() { fails_ = false; }
  // The host dies in the middle of what its logs have to do: a write may be torn, a sync left out.
  void die();

 private:
  SharedJournal& journal_;
  Chance& chance_;
  std::uint32_t process_;
  std::unique_ptr<journal::Storage> storage_;
  std::vector<journal::FileLaneLog*> files_;
  std::vector<MemoryClient*> clients_;
  bool fails_ = false;
};

}  // namespace shoal::sim::hosts
