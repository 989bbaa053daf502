#pragma once
// What the hosts of the deployments' world share: the clock, the members, the replicated table, the journal
// and the shards.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "host/deployment/host_watch.hpp"
#include "host/deployment/transitions.hpp"
#include "tests/sim/deployments/samples.hpp"

namespace shoal::sim::deployments {

// A planted bug spoils what the production code hears or says. That code has no switch for any of them.
enum class Bug : std::uint8_t {
  none,
  early_announcement,  // the journal confirms an append before it has made it
  files_after_commit,  // the journal stores the files after the revision
  no_fencing,          // the journal accepts an append of a former coordinator
  eager_collection,    // the journal keeps only the newest file of each module
  stale_file_wins,     // a host misreads the version of its file
  forgotten_file,      // a rollback forgets the accepted file
  early_source,        // a host runs the newest revision without stages
  early_end,           // a host says that all shards have finished
  forgotten_crash,     // a start does not read which file has crashed
  early_ready,         // a host says that it has tried to open its types
  early_not_found,     // a host answers calls as if it had started
  early_replay,        // a host says that it knows the other members' crashes
  hidden_regressions,  // a host reports no regressions
  hidden_baseline,     // a host reports no failures of the old generation
  invented_traffic,    // a host reports turns that it has not run
  fast_clock,          // a host's steady clock runs at twice the speed
  raise_in_one_step,   // the revision that requires a version also activates it
  blind_join,          // a host joins without having read the journal
  skipped_migration,   // a host believes that its build runs at the old version
};

inline constexpr std::uint32_t shard_count = 5;

// The codec knows no later version than its build's, so the world upgrades from the one before.
inline const cluster::Version new_version = cluster::this_build().version_max;
inline const cluster::Build old_build{"old", new_version - 1, new_version - 1};
inline const cluster::Build new_build{"new", new_version - 1, new_version};
inline const cluster::Build later_build{"later", new_version, new_version};  // it migrates the old version

class Host;
class Oracle;

// What survives a process.
struct Disk {
  History revisions;
  std::map<std::string, Deployment> deployments;
  std::vector<Crash> crashes;
  std::map<std::string, TrialRecord> trials;
  std::set<std::string> copies;
  std::optional<Deployment> crashed_under;  // for the oracle: the deployment that has to be rolled back
};

// A shard of the type `account`.
struct Shard {
  void move_to(Host* next) {
    home = next;
    is_open = is_finished = false;
  }

  Host* home = nullptr;
  bool is_open = false;
  bool is_finished = false;  // for its home's plan
  // The File::revision of the files that have written its log since the last checkpoint.
  std::set<std::uint64_t> needed;
};

struct Cluster {
  bool is_unlucky(std::uint64_t one_in) { return has_faults && random.below(one_in) == 0; }
  // A few delays exceed the callers' timeouts.
  std::int64_t delay_ms() { return 1 + static_cast<std::int64_t>(random.below(is_unlucky(60) ? 6'000 : 80)); }
  // A deployment ends a trial by dating it to the Unix time 0, which must therefore be long ago.
  std::int64_t unix_ms() const { return 1'700'000'000'000 + now_ms; }
  // Returns null if that process has ended.
  Host* find(std::uint64_t uid) const;
  // Returns a deployment with the number 0 if the table has none.
  Deployment deployment(const std::string& module) const;
  void later(std::function<void()> event) { events.emplace(now_ms + delay_ms(), std::move(event)); }

  cluster::Random random;
  Bug bug = Bug::none;
  bool has_journal = true;
  bool uploads = true;  // otherwise modules are named by path
  Oracle* oracle = nullptr;
  bool has_faults = true;
  bool has_traffic = true;
  std::int64_t now_ms = 1;
  std::multimap<std::int64_t, std::function<void()>> events{};  // by their time
  std::vector<Host*> members{};                                 // the first one is the coordinator
  std::map<std::uint64_t, Member> dead_members{};               // killed, but not downed yet
  std::map<std::string, Entry> table{};
  History stored_revisions{};
  std::set<std::string> stored_files{};
  std::vector<Shard> shards = std::vector<Shard>(shard_count);
  std::vector<Image> images{Image{}};  // all that hosts have had; the first has no application
};

}  // namespace shoal::sim::deployments
