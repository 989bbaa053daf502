#pragma once
// Deployer: the deployments of all modules on one host. It keeps the table and the host's store in step, lets
// a Follower run each module, rolls back after a crash, and takes the coordinator's steps where this host is
// the coordinator. Time comes in as an argument. [control]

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
  // What these point to outlives this, and calls no callback after it has been destroyed.
  struct Options {
    std::string member;  // this host's name
    std::int64_t trial_ms = 0;
    Runtime* runtime = nullptr;
    Peers* peers = nullptr;
    Store* store = nullptr;
    std::function<void(const std::string&)> inform;  // the log
    std::function<void(const std::string&)> warn;
  };

  explicit Deployer(Options options);
  Deployer(const Deployer&) = delete;
  Deployer& operator=(const Deployer&) = delete;

  // To be called repeatedly.
  void poll(Now now);

  Follower& follower(const std::string& module) { return module_of(module).follower; }
  // The newest that this host has seen; its number is 0 where there is none.
  Deployment deployment(const std::string& module) const;
  std::vector<Deployment> deployments() const;
  // Whether the table has the newest deployment that this host has seen.
  bool is_committed(const std::string& module) const;

  // As of the last `poll`.
  Report report(const std::string& module) const;
  std::map<std::string, Report> reports() const;
  std::vector<std::string> health_issues() const;
  // Whether a module's first file is being loaded, so that its types are yet to come.
  bool is_loading_first_file() const;
  // The hashes of the copies that must stay; none until that is known.
  std::optional<std::set<std::string>> needed_copies() const;

 private:
  struct Module {
    Module(const std::string& id, const Options& options)
        : deployment{id}, follower(*options.runtime, *options.peers) {}

    Deployment deployment;
    Follower follower;
    Report report{};
    Entry entry{};             // of the table
    std::string unreadable{};  // why that entry is no deployment
    std::string unsaved{};     // why the store lacks the deployment
    std::string logged_issue{};
    std::optional<Crash> crash{};  // nothing of the module runs until it has been dealt with
    Remedy remedy = Remedy::none;
    bool is_saved = true;
    bool is_calling = false;  // the peers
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
  std::map<std::string, Module> modules_;  // the configured ones, and `entries_max` of the table
};

}  // namespace shoal::deployment
