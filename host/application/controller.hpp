#pragma once
// Controller manages the application on one host. It connects the other classes of this folder, makes the
// host converge on the newest revision, and answers the other members and the operators. On the coordinator,
// it also records automatic rollbacks and promotions. The caller supplies the time. [control]

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/application/automatic_raise.hpp"
#include "host/application/host_file.hpp"
#include "host/application/module_commands.hpp"

namespace shoal::application {

class Controller {
 public:
  struct Options {
    std::string member;  // this host's name
    Keeper::Options keeper;
    deployment::Deployer* deployer = nullptr;  // only this class polls it
    std::function<void(const std::string&)> inform;
    decltype(AutomaticRaise::Options::has_claim) has_claim{};
  };

  explicit Controller(Options options);

  // Must be called periodically.
  void poll(deployment::Now now);
  // Implements deployment::PeerService::serve.
  void serve(const std::string& request, deployment::Answered done);

  void apply(Change change, Applies::Done done) { applies_.add(std::move(change), std::move(done)); }
  void command(const management::ModuleCommand& command, ModuleCommands::Done done) {
    commands_.add(command, std::move(done));
  }
  // See HostFile::reload. Also retries the modules that have failed to load.
  void reload(HostFile::Done done);
  // The following two functions implement those of management::ApplicationApi.
  void show(const management::ApplicationQuery& query,
            management::Callback<management::ApplicationOverview> done);
  Result<management::ApplicationHistory> history() const;

  const Keeper& keeper() const { return keeper_; }
  const HostFile& file() const { return file_; }
  // Whether Environment::run has been called.
  bool is_running() const { return wanted_.has_value(); }
  bool has_applied_newest() const { return applied_ == keeper_.head().number; }
  // Why the host must exit.
  std::optional<Error> refusal() const;
  // Says what keeps this host from running the newest revision. Empty if nothing does.
  std::string waits_for() const;
  // The hashes of the module files that this host must keep, or nullopt while a change may need others.
  std::optional<std::set<std::string>> needed_copies() const;

 private:
  void give_targets();
  deployment::Deployer::Targets targets_with(const std::vector<deployment::Target>& leaving) const;
  void keep_leaving_modules();
  void converge();
  void record_deployments();
  MemberStatus status() const;
  void serve_check(std::string_view body, deployment::Answered done) const;
  Result<management::ApplicationOverview> overview(const management::ApplicationQuery& query,
                                                   const Statuses& statuses) const;

  const Options options_;
  deployment::Peers& peers_ = *options_.keeper.peers;
  Environment& environment_ = *options_.keeper.environment;
  deployment::Deployer& deployer_ = *options_.deployer;
  Keeper keeper_{options_.keeper};
  Applies applies_{{&peers_, &environment_, &keeper_, &deployer_}};
  ModuleCommands commands_{{&peers_, &environment_, &keeper_, &deployer_}, applies_};
  HostFile file_{{options_.member, &peers_, &environment_, &keeper_, &applies_}};
  AutomaticRaise raise_{{&peers_, &keeper_, &applies_, options_.inform, options_.has_claim}};
  std::optional<Head> targets_head_;                        // of the revision whose targets the deployer has
  std::optional<std::vector<deployment::Target>> leaving_;  // see `leaving_targets`
  std::vector<deployment::Deployment> converged_on_;  // the deployments for which `wanted_` was computed
  std::map<std::string, std::string> providers_;      // likewise
  bool is_wanted_current_ = false;
  std::optional<Wanted> wanted_;
  std::uint64_t applied_ = 0;
  std::int64_t now_ms_ = 0;
  std::optional<std::int64_t> record_due_ms_ = 0;  // empty while a rollback or a step is being recorded
};

}  // namespace shoal::application
