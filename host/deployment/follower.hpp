#pragma once
// Follower makes one host run a module's Deployment (the replicated value that names the module's files), and
// reports the progress. A host that does not follow the deployment runs the file in its own configuration
// instead. The follower keeps no history: for each deployment, it fetches and loads the files and then gives
// the Runtime a new Plan. The previous plan stays in effect until the files are loaded. [control]

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/deployment/peers.hpp"
#include "host/deployment/runtime.hpp"

namespace shoal::deployment {

class Follower {
 public:
  // Where a deployment comes from: this host's disk, or the cluster's replicated table.
  enum class Source : std::uint8_t { disk, table };

  // `runtime` and `peers` must outlive this object, and must not invoke a callback after this object is
  // destroyed.
  Follower(Runtime& runtime, Peers& peers) : runtime_(runtime), peers_(peers) {}
  Follower(const Follower&) = delete;
  Follower& operator=(const Follower&) = delete;

  // Sets the configured file, of which the runtime must have a copy. Pass nullopt if the module is no longer
  // configured.
  void configure(std::optional<File> file);
  bool is_configured() const { return configured_.has_value(); }
  // Makes a host without a configured file follow the deployment, even if `Deployment::is_for_all` is false.
  void invite() { is_invited_ = true; }

  // Must be called periodically.
  void follow(const Deployment& deployment, Source source, std::int64_t now_ms);

  Report report() const;
  // True while the host is loading a file of the module and does not run any file of it yet.
  bool is_loading_first_file() const { return is_in_runtime_ && !plan_.old_file; }
  // Returns the reason why this host cannot run the module's entity types. The result is empty if the host
  // runs the types, or is not supposed to run them.
  std::string health_issue() const;
  // Returns the files that this host runs or may have to run.
  std::vector<File> files() const;

 private:
  struct Setback {
    std::string reason;  // if empty, the load is retried without reporting a failure
    std::int64_t retry_ms = 0;
  };

  void choose_role(Source source);
  Plan wanted_plan() const;
  bool has_failed(const std::optional<File>& file) const;
  void obtain(const std::vector<File>& files);
  void fetch(const File& file);
  Runtime::Done on_runtime_done(const File& file);
  void check_new_file(const Plan& wanted);
  void run(Plan plan);

  Runtime& runtime_;
  Peers& peers_;
  std::optional<File> configured_;
  // The file to run when the host follows no deployment: the configured file or, after `shoal module forget`,
  // the file that was running.
  std::optional<File> own_;
  bool is_invited_ = false;
  bool is_following_ = false;
  bool has_followed_table_ = false;
  Deployment deployment_;
  std::int64_t now_ms_ = 0;
  std::map<std::string, Setback> setbacks_;  // keyed by file hash; cleared for each new deployment
  bool is_fetching_ = false;
  bool is_in_runtime_ = false;              // the runtime is storing or loading a file
  bool is_loading_ = false;                 // the plan does not match the deployment yet
  bool has_new_generation_ = false;         // the runtime may have loaded a file since the last plan
  Plan plan_;                               // `plan_.module` is empty until the first plan is applied
  std::optional<Differences> differences_;  // compares the plan's old and new file
};

}  // namespace shoal::deployment
