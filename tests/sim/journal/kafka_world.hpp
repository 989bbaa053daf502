#pragma once
// KafkaWorld: processes with Kafka logs on one topic in memory, in one thread. A process stands still for as
// long as others are chosen; what it has sent lands meanwhile, late, or never. Messages fail, fail and are
// there, or are acknowledged without an offset; processes are killed and start again as others. Other
// producers write to the topic, and in the end it may be replaced by a copy with other offsets.
//
// All is decided by a Chance; a run with the same one is the same to the bit, which `hash` shows.

#include <cstdint>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "tests/sim/journal/kafka_process.hpp"

namespace shoal::sim {

struct KafkaPlan {
  std::uint32_t shards = 1;
  std::uint32_t processes = 2;  // at a time
  std::uint64_t steps = 3'000;
  bool has_faults = false;
  bool has_kills = false;
  bool has_undeletions = false;  // brokers forget deletions
  bool has_early_ends = false;   // a fetch says that it is at the end before it is
  bool has_foreign_records = false;
  bool ends_with_copy = false;
  bool has_readers = false;  // processes read ahead in the shards that they do not own
  bool has_light_checkpoints = false;
  bool skips_scans = false;               // claims use the bookmarks that they find in the log
  const KafkaHistory* foreign = nullptr;  // supplies wrong bookmarks
  std::uint32_t first_process = 1;
  KafkaBug bug = KafkaBug::none;
  std::ostream* trace = nullptr;
};

struct KafkaRun {
  std::vector<std::string> breaches;
  std::uint64_t hash = 0;
  std::uint64_t known = 0;    // texts that counted or were read
  std::uint64_t owners = 0;   // claims that held
  std::uint64_t deleted = 0;  // messages below checkpoints
  std::uint64_t copies_refused = 0;
  std::uint64_t continued = 0;  // claims of shards that had been read ahead
  std::uint64_t resumed = 0;    // reads that have started at a bookmark
  std::uint64_t skipped = 0;    // claims that have found a bookmark in the log
};

class KafkaWorld {
 public:
  KafkaWorld(const KafkaPlan& plan, Chance& chance);
  KafkaRun run();
  KafkaHistory history() const { return {kafka_, shared_state_.marks.front().all}; }

 private:
  void act();
  void start_process();
  void kill(std::size_t index);
  void land(KafkaProcess& process, std::uint32_t shard);
  void land_stray();
  void undelete(std::uint32_t shard);
  void step(KafkaProcess& process, std::uint32_t shard);
  void finish();
  void recover();
  std::uint64_t claim_copies();
  bool opens_copy(KafkaProcess& process, std::uint32_t shard, const Texts& original);
  KafkaProcess& any() { return *processes_[chance_.below(processes_.size())]; }
  std::uint32_t any_shard() { return static_cast<std::uint32_t>(chance_.below(plan_.shards)); }

  const KafkaPlan plan_;
  Chance& chance_;
  MemoryKafka kafka_;
  std::vector<std::string> breaches_;
  std::vector<LogOracle> oracles_;
  std::vector<journal::Decision> decisions_;
  KafkaSharedState shared_state_;
  std::vector<std::unique_ptr<KafkaProcess>> processes_;
  std::uint32_t next_process_ = plan_.first_process;
};

// The plan of a seed. `trace` gets what happens.
KafkaRun run_kafka_seed(std::uint64_t seed, KafkaBug bug, std::ostream* trace = nullptr);
KafkaRun run_kafka_seed_with_skips(std::uint64_t seed, std::ostream* trace = nullptr);
KafkaRun run_kafka_seed_with_readers(std::uint64_t seed, std::ostream* trace = nullptr);
KafkaRun run_kafka_seed_with_bookmarks(std::uint64_t seed, KafkaBug bug = {}, std::ostream* trace = nullptr);

}  // namespace shoal::sim
