#pragma once
// Applies carries out the changes to the application that this host has accepted. It identifies a change's
// modules, drafts the revision, has every reachable member validate it, and asks the coordinator to commit
// it. Nothing has changed before that commit. A step is repeated after a conflict or a lost answer. The
// caller supplies the time. [control]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/application/draft.hpp"
#include "host/application/keeper.hpp"
#include "host/deployment/deployer.hpp"

namespace shoal::application {

class Applies {
 public:
  static constexpr std::size_t pending_max = 16;

  struct Outcome {
    management::ApplicationPlan plan;
    config::Document given;  // with its modules identified
    // With Care::cold, a module that cannot be identified is left out, or stays as the accepted file has it.
    std::map<std::string, Error> skipped_modules;
    std::string warning{};  // about the trials that the change ends, and the modules that are unchecked
  };
  using Done = std::function<void(Result<Outcome>)>;

  // The referenced objects must outlive this object, and must not invoke a callback after it is destroyed.
  struct Options {
    deployment::Peers* peers = nullptr;
    Environment* environment = nullptr;
    const Keeper* keeper = nullptr;
    const deployment::Deployer* deployer = nullptr;
  };

  explicit Applies(Options options) : options_(options) {}
  Applies(const Applies&) = delete;
  Applies& operator=(const Applies&) = delete;

  // `done` receives the errors of ApplicationApi::apply, or `overloaded` if `pending_max` changes are in
  // progress.
  void add(Change change, Done done);
  // Must be called periodically.
  void poll(deployment::Now now);
  bool is_idle() const { return pending_.empty(); }

 private:
  enum class Step : std::uint8_t { identify, draft, check, commit };

  struct Pending {
    Change change;
    Done done;  // empty once it has been called
    Step step = Step::identify;
    std::size_t element = 0;  // the next one of `change.given` to identify
    std::map<std::string, Identity> identities{};
    Discovery discovery{};
    Revision revision{};
    Outcome outcome{};
    std::optional<std::int64_t> stalled_ms{};  // when the step first failed
    std::int64_t due_ms = 0;
    bool is_calling = false;
  };

  void identify(Pending& pending);
  void take_identity(Pending& pending, const Result<Identity>& identity);
  void begin_draft(Pending& pending);
  Result<void> check_settled(const Change& change) const;
  void discover(Pending& pending, const Statuses& statuses);
  cluster::Version version_with(const Statuses& statuses) const;
  void draft(Pending& pending, const Statuses& statuses);
  void raise(Pending& pending, const Statuses& statuses);
  void check(Pending& pending);
  void take_verdicts(Pending& pending, const std::vector<MemberAnswer>& answers);
  void commit(Pending& pending);
  void enter(Pending& pending, Step step);
  void run(Pending& pending);
  void retry(Pending& pending, const Error& why) const;

  const Options options_;
  deployment::Now now_;
  std::list<Pending> pending_;
};

}  // namespace shoal::application
