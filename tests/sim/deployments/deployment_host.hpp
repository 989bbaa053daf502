#pragma once
// One process of the deployments' world: the production Deployer and Commands over a simulated runtime, store
// and peers. A planted bug spoils what they hear or say; host/deployment has no switch for any of them.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/random.hpp"
#include "host/deployment/commands.hpp"

namespace shoal::sim::deployments {

using namespace shoal::deployment;

enum class Bug : std::uint8_t {
  none,
  old_image_wins,   // a host does not see that the deployment knows its configured file
  early_end,        // a host says that all shards have finished
  forgotten_crash,  // a start does not read which file has crashed
};

inline constexpr const char* module_id = "bank";
inline constexpr std::uint32_t shard_count = 5;

// The module's files. The last four have a fault each.
enum class Version : std::uint8_t { image, second, third, one_way, stuck, crashing, unloadable };
inline constexpr std::uint32_t version_count = 7;
File file_of(Version version);

// What survives a process.
struct Disk {
  std::optional<Deployment> deployment;
  std::vector<Crash> crashes;
  std::set<std::string> copies;
};

class Host;

struct Shard {
  void move_to(Host* next) {
    home = next;
    is_open = is_finished = false;
  }

  Host* home = nullptr;
  bool is_open = false;
  bool is_finished = false;      // for its home's plan
  std::set<std::string> needed;  // the files that have written its log since the last checkpoint
};

// What the hosts share.
struct Cluster {
  bool is_unlucky(std::uint64_t one_in) { return has_faults && random.below(one_in) == 0; }

  cluster::Random random;
  Bug bug = Bug::none;
  bool has_faults = true;
  std::int64_t now_ms = 1;
  std::optional<Entry> entry{};  // of the coordinator's table
  std::vector<Host*> members{};  // the first one is the coordinator
  std::vector<Shard> shards = std::vector<Shard>(shard_count);
  std::function<void(const Deployment&)> on_commit{};
};

class Host final : public Runtime, public Store, public Peers {
 public:
  Host(std::string name, Cluster& cluster, Disk& disk);

  void poll();
  // It hears of the table before it hears of a shard.
  void receive_table();
  void command(management::ModuleCommand command, std::optional<Version> version, const Commands::Done& done);
  bool is_idle() const { return commands_.is_idle(); }
  const Plan& plan() const { return plan_; }
  bool may_open_shards() const;
  bool is_stuck(std::uint32_t shard) const;

  bool allows_loading() const override { return true; }
  bool is_starting() const override { return is_starting_; }
  bool has_copy(const File& file) const override { return disk_.copies.contains(file.sha256); }
  void store_copy(const File& file, std::vector<std::byte> bytes, Runtime::Done done) override;
  void load(const std::string& module, const File& file, Runtime::Done done) override;
  bool is_loaded(const File& file) const override { return loaded_.contains(file.sha256); }
  Signature signature_of(const File& file) const override;
  void run(const Plan& plan) override;
  Progress progress(const std::string& module) const override;

  std::vector<Deployment> deployments() const override;
  Result<void> save(const Deployment& deployment) override;
  std::vector<Crash> crashes() const override;
  void clear_crashes() override { disk_.crashes.clear(); }

  std::optional<std::vector<Entry>> table() const override { return table_; }
  bool is_coordinator() const override;
  void propose(Entry entry, std::uint64_t expected, Proposed done) override;
  void gather(const std::string& module, Gathered done) override;
  void fetch(const std::string& sha256, Fetched done) override;

  bool is_reachable = true;

 private:
  void later(std::function<void()> call);
  Deployment spoiled(Deployment deployment) const;

  const std::string name_;
  Cluster& cluster_;
  Disk& disk_;
  std::multimap<std::int64_t, std::function<void()>> calls_;  // by their time
  std::optional<std::vector<Entry>> table_;
  std::set<std::string> loaded_;
  Plan plan_;
  bool is_starting_ = true;
  Deployer deployer_;
  Commands commands_{deployer_, *this};
};

}  // namespace shoal::sim::deployments
