#pragma once
// BackupWorld is a cluster in miniature on a real log in memory, of either kind. Its shards send each other
// reliable tells, write checkpoints, and move; its hosts die, or keep writing after they have been fenced. It
// advances whenever an export touches the storage.

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "host/features/backup/cut.hpp"
#include "journal/journal_tail.hpp"
#include "journal/lane_log.hpp"
#include "tests/sim/journal/chance.hpp"
#include "tests/sim/journal/kafka_memory.hpp"
#include "tests/sim/journal/memory_disk.hpp"

namespace shoal::sim {

inline constexpr std::uint32_t backup_shards = 4;
inline constexpr const char* backup_type = "account";

enum class LogKind : std::uint8_t { file, kafka };

// One process's log. `work` does some of its I/O.
struct MemoryLog {
  std::unique_ptr<journal::Storage> storage;
  std::unique_ptr<journal::LaneLog> log;
  std::function<void()> work;
};

class MemoryJournal {
 public:
  MemoryJournal(LogKind kind, Chance& chance) : kind_(kind), chance_(chance) {}

  MemoryLog open_log(std::function<journal::Sequence(journal::LogShard)> first_of = {});
  // `meanwhile` runs between the tail's accesses to the storage.
  std::unique_ptr<journal::JournalTail> open_tail(const std::function<void()>& meanwhile);
  MemoryDisk& disk() { return disk_; }

 private:
  const LogKind kind_;
  Chance& chance_;
  MemoryDisk disk_;
  MemoryKafka kafka_{backup_shards};
  std::unique_ptr<journal::Storage> tail_storage_;
  std::uint32_t processes_ = 0;
};

// The whole state of a shard, which each of its turns and snapshots logs. The arrays count tells by peer.
struct Books {
  std::uint64_t turn = 0;      // unique in the world
  std::uint64_t previous = 0;  // the turn that this one followed
  std::array<std::uint64_t, backup_shards> sent{};
  std::array<std::uint64_t, backup_shards> acknowledged{};  // the sender no longer has these
  std::array<std::uint64_t, backup_shards> applied{};
};

// Keeps what a tail copies.
class CopiedLogs final : public journal::TailSink {
 public:
  void begin(const std::string&, journal::LogShard shard) override;
  void record(journal::LogShard shard, std::string_view bytes) override;

  std::map<ShardId, std::string> logs;
  std::size_t restarts = 0;
  std::function<void()> meanwhile = [] {};
};

class BackupWorld final : public backup::Pause {
 public:
  BackupWorld(MemoryJournal& journal, Chance& chance);
  ~BackupWorld() override;

  void run(std::uint64_t steps);
  // The newest committed state of each shard.
  const std::array<Books, backup_shards>& committed() const { return committed_; }

  // A host may miss the request, and notices it only after a while.
  Result<void> begin() override;
  bool has_expired() override { return ++pause_polls_ > 12; }
  void end() override;

  std::size_t pauses = 0;

 private:
  class Host;
  void step();

  MemoryJournal& journal_;
  Chance& chance_;
  std::vector<std::unique_ptr<Host>> hosts_;
  std::array<Books, backup_shards> committed_{};
  std::uint64_t turns_ = 0;
  std::size_t pause_polls_ = 0;
};

// Returns an empty string if a restore from `copy` loses nothing of `before`, and neither loses nor repeats a
// tell.
std::string why_inconsistent(const CopiedLogs& copy, const std::array<Books, backup_shards>& before);

}  // namespace shoal::sim
