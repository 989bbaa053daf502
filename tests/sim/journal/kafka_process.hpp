#pragma once
// KafkaProcess: a process of the Kafka world: the production KafkaLog over a client in memory, and what it
// does with its shards: texts, as turns of one entity; a checkpoint holds all texts of the shard so far.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "journal/kafka/kafka_log.hpp"
#include "tests/sim/journal/kafka_bugs.hpp"
#include "tests/sim/journal/kafka_memory.hpp"
#include "tests/sim/journal/log_oracle.hpp"
#include "tests/sim/journal/log_reader.hpp"

namespace shoal::sim {

// The first shard of another world with the same journal id, as after a restore from a backup.
struct KafkaHistory {
  MemoryKafka kafka{1};
  std::vector<LightMark> marks{};
};

// What the processes of a world share.
struct KafkaSharedState {
  MemoryKafka& kafka;
  Chance& chance;
  std::vector<LogOracle>& oracles;  // of each shard
  std::vector<journal::Decision>& decisions;
  KafkaBug bug = KafkaBug::none;
  bool has_early_ends = false;
  std::ostream* trace = nullptr;
  std::uint64_t hash = 0xcbf29ce484222325U;
  std::uint64_t owners = 0;
  std::uint64_t continued = 0;                    // claims of shards that had been read ahead
  bool is_copy = false;                           // epochs are no longer those that the oracles know
  std::vector<LightMarks> marks{oracles.size()};  // of each shard
  const KafkaHistory* foreign = nullptr;
  bool may_hide_anchors = false;  // a fault may make a log ignore a valid bookmark
  std::uint64_t resumed = 0;      // reads that have started at a bookmark
  bool skips_scans = false;

  void note(std::uint64_t number) { hash = (hash ^ number) * 0x100000001b3U; }
};

enum class KafkaStep : std::uint8_t {
  claim,             // the owner decides for itself
  claim_as_decided,  // by a decision of the coordinator made now
  claim_late,        // by one that was made a while ago
  append,
  commit,
  checkpoint,  // begin and end in one commit
  begin_checkpoint,
  end_checkpoint,
  light_checkpoint,
  read_again,
  close,
};

class KafkaProcess final : private journal::LogListener {
 public:
  KafkaProcess(KafkaSharedState& world, std::uint32_t number, std::uint64_t owner);

  // Of one shard, where it makes sense.
  void step(KafkaStep step, std::uint32_t shard);
  // Requires: `is_idle(shard)`. The next claim continues from what has been read.
  void read_ahead(std::uint32_t shard);
  // Hears what came; false: nothing.
  bool poll() { return log_->poll(*this); }
  MemoryClient& client() { return *client_; }
  // Nothing is known of the shard, and nothing is under way.
  bool is_idle(std::uint32_t shard) const { return shards_[shard].phase == Phase::none; }
  // Something that was asked for has not come.
  bool waits(std::uint32_t shard) const {
    const Shard& of = shards_[shard];
    return of.reads > 0 || (of.phase != Phase::none && of.phase != Phase::open);
  }
  bool is_open(std::uint32_t shard) const { return shards_[shard].phase == Phase::open; }
  const Texts& texts(std::uint32_t shard) const { return shards_[shard].texts; }
  std::uint32_t number() const { return number_; }

 private:
  enum class Phase : std::uint8_t { none, claiming, reading, open, closing };
  struct Shard {
    Phase phase = Phase::none;
    std::optional<journal::Decision> decision;
    std::uint64_t epoch = 0;
    std::uint64_t next = 0;
    std::uint64_t committed = 0;
    Texts texts;                         // with those that do not count yet
    ReadTexts read;                      // so far
    std::uint64_t reads = 0;             // under way
    std::optional<std::uint64_t> begun;  // a checkpoint
    LightMark start;                     // of the claim, or of the last read
    std::optional<LightMark> light;      // appended, and not committed yet
  };

  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void committed(const journal::Committed& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(journal::LogShard shard) override;
  void disk_full(const std::string&) override {}
  void disk_has_space() override {}

  void claim(std::uint32_t shard, KafkaStep how);
  LightMark draw_start(std::uint32_t shard);
  void check_fetched(std::uint32_t shard, const LightMark& start);
  void read(std::uint32_t shard);
  void append_light(std::uint32_t shard);
  void append_text(std::uint32_t shard);
  void begin_checkpoint(std::uint32_t shard);
  void end_checkpoint(std::uint32_t shard);
  journal::Sequence put(Shard& shard, std::uint32_t number, const journal::RecordBody& body);
  void write_trace(const std::string& what) const;

  KafkaSharedState& world_;
  std::uint32_t number_;
  MemoryClient* client_;
  std::unique_ptr<journal::KafkaLog> log_;
  std::vector<Shard> shards_;
  std::map<std::uint32_t, LogReader> readers_;
  bool knows_ends_ = false;
  std::uint64_t texts_ = 0;
};

}  // namespace shoal::sim
