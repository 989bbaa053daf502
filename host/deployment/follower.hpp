#pragma once
// Follower: makes one host run a module's deployment, or else the host's configured file, and reports its
// progress. It keeps no history: for each deployment that it sees, it fetches and loads the files and gives
// the runtime a plan. Until then, the previous plan stays in effect. [control]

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
  // Where a deployment comes from.
  enum class Source : std::uint8_t { disk, table };

  // Both outlive this object, and invoke no callback after it is destroyed.
  Follower(Runtime& runtime, Peers& peers) : runtime_(runtime), peers_(peers) {}
  Follower(const Follower&) = delete;
  Follower& operator=(const Follower&) = delete;

  // Sets the configured file, of which the runtime has a copy; nullopt if the module is no longer configured.
  void configure(std::optional<File> file);
  bool is_configured() const { return configured_.has_value(); }
  // Makes a host without a configured file follow the deployment, even if that is not meant for all members.
  void invite() { is_invited_ = true; }

  // Call it periodically.
  void follow(const Deployment& deployment, Source source, std::int64_t now_ms);

  Report report() const;
  // True while it loads a file and runs none yet.
  bool is_loading_first_file() const { return is_in_runtime_ && !plan_.old_file; }
  // Why this host cannot run the module's types; empty if it can, or is not meant to.
  std::string health_issue() const;
  // The files that it runs or may have to run.
  std::vector<File> files() const;

 private:
  struct Setback {
    std::string reason;  // empty: not reported as a failure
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
  std::optional<File> own_;  // the configured file, or what ran when the deployment was forgotten
  bool is_invited_ = false;
  bool is_following_ = false;
  bool has_followed_table_ = false;
  Deployment deployment_;
  std::int64_t now_ms_ = 0;
  std::map<std::string, Setback> setbacks_;  // by hash; cleared for each new deployment
  bool is_fetching_ = false;
  bool is_in_runtime_ = false;              // the runtime is storing or loading a file
  bool is_loading_ = false;                 // the plan does not match the deployment yet
  bool has_new_generation_ = false;         // since the last plan
  Plan plan_;                               // its module is empty until there is one
  std::optional<Differences> differences_;  // of the plan's files
};

}  // namespace shoal::deployment
