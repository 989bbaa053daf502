#pragma once
// One process of the deployments' world: the production Controller, Deployer and Lifecycle over a simulated
// environment, runtime and disk.

#include <cstdint>

#include "host/application/controller.hpp"
#include "host/application/lifecycle.hpp"
#include "tests/sim/deployments/links.hpp"

namespace shoal::sim::deployments {

inline constexpr std::int64_t trial_ms = 600'000;

class Host final : public Environment, public Runtime, public Store {
  Cluster& cluster_;
  const std::size_t& image_;  // the index of the host's file

 public:
  Host(Member member, Cluster& cluster, Disk& own_disk, const std::size_t& image,
       const cluster::Build& build);

  void poll();
  // Deletes the copies that the controller does not need.
  void collect_copies();
  const Plan& plan_of(const std::string& module) const;
  const std::optional<Wanted>& wanted() const { return wanted_; }
  HostPhase phase() const { return lifecycle_.phase(); }
  bool is_open(const std::string& module) const { return open_modules_.contains(module); }
  bool knows_crashes() const { return unanswered_members_ == 0; }
  bool may_open_shards() const;
  bool is_stuck(std::uint32_t shard) const;
  bool crashes_in(const File& file) const;
  // Runs ten turns. Each failed turn of the newest generation counts as a regression.
  void run_turns(const File& file);
  TypeState state_of_account() const;

  void read_own_file(std::function<void(OwnFile)> done) override;
  void identify(const Document::Element& module, std::function<void(Result<Identity>)> done) override;
  void discover(const Document& next, const std::set<std::string>& modules,
                std::function<void(application::Discovery)> done) override;
  void obtain_file(const std::string& sha256, Done done) override;
  void check(Candidate candidate, std::function<void(Result<Verdict>)> done) override;
  void run(const Wanted& wanted) override;
  std::string waits_for() const override { return opens_types_ ? "" : "its types are not open yet"; }
  RunningTypes running_types() const override;

  bool is_wanted(const std::string&) const override { return wanted_.has_value(); }
  bool lacks_copy(const std::string& module, const File& file) const override;
  void fetch(const std::string& sha256, Done done) override { obtain_file(sha256, std::move(done)); }
  void load(const std::string& module, const File& file, Done done) override;
  bool is_loaded(const File& file) const override;
  Signature signature_of(const File& file) const override;
  void run(const Plan& plan) override;
  Progress progress(const std::string& module) const override;

  std::vector<Deployment> deployments() const override;
  Result<void> save(const Deployment& deployment) override;
  std::vector<Crash> crashes() const override;
  void clear_crashes() override { disk.crashes.clear(); }
  std::map<std::string, TrialRecord> trials() const override { return disk.trials; }
  void save_trials(const std::map<std::string, TrialRecord>& trials) override { disk.trials = trials; }

  cluster::Version active_version = old_build.version_min;
  Disk& disk;
  Links links;
  Deployer deployer;
  Controller controller;
  const cluster::Version version_min;  // of its build
  std::vector<Crash> crash_notices;    // from other members; they are kept until they have been dealt with

 private:
  struct Generation {
    File file;
    bool crashes = false;
    int fee = 0;
    FailureRate rate{};
    std::int64_t ready_ms = 0;  // when it is ready to replace another
  };

  Result<void> save_revisions(const History& history);
  Verdict verdict_on(const Revision& revision) const;
  void advance_lifecycle();
  void join();
  void open_types();

  Lifecycle lifecycle_;
  std::optional<Wanted> wanted_;
  std::vector<Generation> generations_;
  std::map<std::string, Plan> plans_;
  Evidence evidence_;  // about the newest generation of `bank`
  std::set<std::string> open_modules_;
  std::set<std::string> opening_modules_;
  std::optional<std::size_t> unanswered_members_;  // of those that it has asked for their crashes
  // The journal already excluded this build when the process started.
  const bool is_excluded_ = is_too_new(cluster_.stored_revisions, controller.keeper().build());
  bool knows_journal_ = false;
  bool has_joined_ = false;
  bool opens_types_ = false;
};

}  // namespace shoal::sim::deployments
