#pragma once
// LaneWorld: hosts with production lanes and file logs on one disk in memory, with topics, a sink and
// clients, in one thread and under virtual time. A host that starts takes every shard; who had them goes on
// as long as it believes in its leases. Hosts are killed and stopped; each, or its lane, or its log side, is
// paused for longer than a lease, with its clock running or standing; the power fails and takes what was not
// synced; the disk fails.
//
// All is decided by a Chance; a run with the same one is the same to the bit, which `hash` shows.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "host/modules/entity_type.hpp"
#include "tests/sim/journal/chance.hpp"
#include "tests/sim/journal/memory_disk.hpp"
#include "tests/sim/lanes/erasure_oracle.hpp"
#include "tests/sim/lanes/lane_oracle.hpp"
#include "tests/sim/lanes/lane_plan.hpp"
#include "tests/sim/lanes/machine_states.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/sim/lanes/memory_transactions.hpp"
#include "tests/sim/lanes/resume_watch.hpp"
#include "tests/sim/lanes/spoiled_log.hpp"
#include "tests/sim/pipelines/pipelines.hpp"
#include "tests/sim/pipelines/replacements.hpp"

namespace shoal::sim {

struct LaneRun {
  std::vector<std::string> breaches;
  std::uint64_t hash = 0;
  std::uint64_t answers = 0;
  std::uint64_t emits = 0;
  std::uint64_t records = 0;  // of sources
  std::uint64_t hosts = 0;
  bool was_blocked = false;        // a shard, by its unacknowledged tells
  std::uint64_t replacements = 0;  // that have ended
  std::uint64_t erased_notes = 0;
  std::uint64_t continued = 0;  // recoveries that began as read-aheads
  std::uint64_t skips = 0;      // that were confirmed as complete
  std::uint64_t stalls = 0;     // how often a shard has reached its limit of stalled outputs
  std::uint64_t breaker_trips = 0;
  std::uint64_t torn = 0;  // recoveries whose log has ended inside a record
  StoreCoverage coverage{};
  std::uint64_t aborted_after_commit = 0;  // emits
};

using LaneTypes = std::vector<std::shared_ptr<const modules::EntityType>>;

class LaneWorld {
 public:
  // `types`: of the module "diary", in the order of lane_types; with pipelines all three of "stages".
  LaneWorld(const LanePlan& plan, const LaneTypes& types, Chance& chance, std::uint64_t seed);
  ~LaneWorld();
  LaneRun run();

 private:
  class Host;

  Fault called(const DiskCall& call);
  void step();
  void pass_time();
  std::int64_t draw_pause_ns();
  void run_somebody();
  void resume(Host& host, bool is_lane);
  void meddle();
  void step_transactions();
  void start_host();
  std::unique_ptr<Host> make_host();
  void step_standbys();
  void remove_ended();
  void kill_all();
  void kill_standbys();
  void power_failure();
  void recreate_topic();
  std::string draw_commands(LaneOracle::Note& note, std::uint64_t number);
  void ask_somebody();
  void ask(Host& host, std::uint32_t type, const std::string& id, std::optional<std::uint64_t> number,
           const std::string& commands);
  std::string draw_id_of(std::uint32_t shard);
  void add_record();
  void add_record(std::uint32_t type, const std::string& id);
  void add_early_record(std::uint32_t type, const std::string& id);
  void add_junk(std::uint32_t type, std::uint32_t shard);
  void refuse(LaneOracle::Note& note, std::string& commands, std::uint64_t number);
  void append_record(std::uint32_t type, const std::string& id, const std::string& commands);
  std::vector<Host*> hosts() const;
  std::vector<Host*> hosts_and_standbys() const;

  void begin_pipelines();
  pipelines::Gateway gateway_of(Host& host);
  void step_pipelines();
  void finish_pipelines(Host& host);

  void step_erasures();
  void ask_erasable(Host& host, std::uint32_t type, const std::string& id);
  void read_erasable(Host& host);

  void begin_skips();
  void step_skips();
  void read_retained_letters(Host& host);

  void step_replacements();
  void roll_out();
  bool end_replacement(const Host& host);
  bool conclude_replacement(const Host& host);

  void end_in_quiet();
  bool run_quietly(const char* what, const std::function<bool()>& is_done);
  std::map<std::string, Numbers> read_all(Host& host);
  bool close_and_open_all(Host& host, const std::map<std::string, Numbers>& last);
  bool all_is_committed() const;
  void trace(std::uint32_t host, const std::string& what) const;
  void note(std::uint64_t number) { hash_ = (hash_ ^ number) * 0x100000001b3U; }
  void note(std::string_view text);

  const LanePlan plan_;
  const LaneTypes& types_;
  Chance& chance_;
  std::mt19937_64 ids_;
  std::int64_t now_ns_ = 0;
  LaneOracle oracle_;
  ErasureOracle erasures_{oracle_};
  MemoryTopics topics_;
  MemoryTransactions transactions_{topics_, oracle_, chance_};
  std::optional<pipelines::Pipelines> pipelines_;
  std::optional<Replacements> replacements_;
  // All types and hosts share them.
  const std::shared_ptr<engine::TypeCounters> type_counters_ = std::make_shared<engine::TypeCounters>();
  // By log name: the log record up to which the operator is skipping, and up to which that was confirmed.
  std::map<std::string, std::uint64_t> skipping_;
  std::map<std::string, std::uint64_t> skipped_;
  std::map<std::string, std::uint64_t> skipped_earlier_;  // `skipped_` when the last host had ended
  std::uint64_t skips_ = 0;
  VoidRecords void_records_;
  ReadAheadRecords read_ahead_;
  FragmentedRecords fragmented_;
  ResumeWatch::Shared resumes_{[this](const std::string& what) { oracle_.breach(what); }, plan_.bug};
  journal::LogMemory memory_;                                  // never lags, and must still admit every claim
  std::map<MemoryTopics::PartitionKey, std::size_t> longest_;  // of partitions made anew: that they ever were
  std::unique_ptr<MemoryDisk> disk_;
  std::vector<std::unique_ptr<MachineStates>> stores_;  // by data directory
  std::vector<std::unique_ptr<Host>> hosts_;
  std::vector<std::unique_ptr<Host>> standbys_;
  Host* running_ = nullptr;  // whose log side runs
  std::uint32_t next_host_ = 1;
  std::uint64_t next_number_ = 1;
  std::uint64_t waiting_ = 0;  // asks
  std::uint64_t records_ = 0;
  std::uint64_t stalls_ = 0;
  std::uint64_t hash_ = 0xcbf29ce484222325U;
  bool is_disk_sound_ = true;
  bool is_quiet_ = false;
  bool was_blocked_ = false;
};

}  // namespace shoal::sim
