#pragma once
// Deployer manages the deployments of all modules on one host. A deployment is a numbered, replicated value
// that says which files of a module the hosts run. The Deployer synchronizes the cluster's table of
// deployments with the host's disk, runs each module through a Follower, and rolls back after a crash. On the
// cluster's coordinator, it also advances each deployment to its next step. The caller supplies the time.
// [control]

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/deployment/follower.hpp"
#include "host/deployment/store.hpp"

namespace shoal::deployment {

struct Now {
  std::int64_t steady_ms = 0;
  std::int64_t unix_ms = 0;
};

class Deployer {
 public:
  // The referenced objects must outlive the Deployer, and must not invoke a callback after the Deployer is
  // destroyed.
  struct Options {
    std::string member;  // this host's name
    // How long after a completed replacement a crash in the new file still causes a rollback.
    std::int64_t trial_ms = 0;
    Runtime* runtime = nullptr;
    Peers* peers = nullptr;
    Store* store = nullptr;
    std::function<void(const std::string&)> inform;  // writes an informational log message
    std::function<void(const std::string&)> warn;
  };

  explicit Deployer(Options options);
  Deployer(const Deployer&) = delete;
  Deployer& operator=(const Deployer&) = delete;

  // Must be called periodically.
  void poll(Now now);

  enum class Rollback : std::uint8_t { none, pending, done };
  // Rolls the cluster back if the file that has crashed `member` is on trial. Call it again while the result
  // is `pending`.
  Rollback roll_back_after(const Crash& crash, const std::string& member);

  Follower& follower(const std::string& module) { return module_of(module).follower; }
  // Returns the newest deployment that this host has seen. If it has seen none, the result has the number 0.
  Deployment deployment(const std::string& module) const;
  std::vector<Deployment> deployments() const;
  // Whether the replicated table has the newest deployment that this host has seen.
  bool is_committed(const std::string& module) const;

  // Returns this host's report as of the last `poll`.
  Report report(const std::string& module) const;
  std::map<std::string, Report> reports() const;
  std::vector<std::string> health_issues() const;
  // True while the first file of some module is being loaded, so that the module's entity types do not exist
  // yet.
  bool is_loading_first_file() const;
  // Returns the hashes of the module files that this host must keep, or nullopt until the table has arrived.
  std::optional<std::set<std::string>> needed_copies() const;

 private:
  struct Module {
    Module(const std::string& id, const Options& options)
        : deployment{id}, follower(*options.runtime, *options.peers) {}

    Deployment deployment;
    Follower follower;
    Report report{};
    Entry entry{};             // the module's entry in the replicated table
    std::string unreadable{};  // why that entry cannot be decoded
    std::string unsaved{};     // why saving the deployment failed
    std::string logged_issue{};
    std::optional<Crash> crash{};  // the module does not run until the crash has been handled
    Remedy remedy = Remedy::none;
    bool is_saved = true;
    bool is_calling = false;  // a call to the peers is in flight
    std::int64_t call_due_ms = 0;
    std::int64_t save_due_ms = 0;
    std::int64_t changed_ms = 0;
  };

  Module& module_of(const std::string& id);
  void read_table();
  void accept(Module& module, Deployment deployment) const;
  void remedy_crash(Module& module);
  void follow(Module& module) const;
  void save(Module& module) const;
  void coordinate(Module& module);
  void propose(Module& module, const Deployment& next);

  Options options_;
  Now now_;
  bool has_table_ = false;
  // The configured modules, and up to `entries_max` more from the table.
  std::map<std::string, Module> modules_;
};

}  // namespace shoal::deployment
