#pragma once
// Follower: makes one host run what a module's deployment says, or the host's own file, and reports on that.
// It keeps no history: whichever deployment it sees next, it gets the files, loads them and gives the runtime
// a plan. Until then the last plan stays in effect. [control]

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

  // Both outlive this, and call no callback after it has been destroyed.
  Follower(Runtime& runtime, Peers& peers) : runtime_(runtime), peers_(peers) {}
  Follower(const Follower&) = delete;
  Follower& operator=(const Follower&) = delete;

  // The file that the configuration names, of which the runtime has a copy; none: it names none any more.
  void configure(std::optional<File> file);
  bool is_configured() const { return configured_.has_value(); }
  // A host without a file of its own follows the deployment, even if that is not for all.
  void invite() { is_invited_ = true; }

  // To be called repeatedly.
  void follow(const Deployment& deployment, Source source, std::int64_t now_ms);

  Report report() const;
  // Whether it loads a file and runs none yet.
  bool is_loading_first_file() const { return is_in_runtime_ && !plan_.old_file; }
  // Why this host is no home of the module's types; empty where it is one, or is not meant to be.
  std::string health_issue() const;
  // The files that it runs or may have to run.
  std::vector<File> files() const;

 private:
  struct Setback {
    std::string reason;  // empty: it does not count as a failure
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
  std::map<std::string, Setback> setbacks_;  // by hash; each deployment gets a new try
  bool is_fetching_ = false;
  bool is_in_runtime_ = false;              // it stores or loads a file
  bool is_loading_ = false;                 // the plan is not the deployment's yet
  bool has_new_generation_ = false;         // since the last plan
  Plan plan_;                               // its module is empty until there is one
  std::optional<Differences> differences_;  // of the plan's files
};

}  // namespace shoal::deployment
