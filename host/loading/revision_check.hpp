#pragma once
// RevisionCheck decides whether this host could run a revision that is not committed yet. A file that the
// host has not loaded is initialized in a child process (see module_trial.hpp), so a check cannot harm the
// host. [control]

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "host/base/worker.hpp"
#include "host/deployment/shape_catalog.hpp"
#include "host/loading/module_runtime.hpp"

namespace shoal::control {

class RevisionCheck {
 public:
  using Done = std::function<void(Result<application::Verdict>)>;

  // The referenced objects must outlive this object, and the thread's jobs must end before it is destroyed.
  struct Options {
    const config::CurrentConfig* config = nullptr;
    ModuleFiles* files = nullptr;
    ModuleRuntime* runtime = nullptr;
    base::Worker* thread = nullptr;
    // The checks of the host's other parts, such as its memory budget and its journal. `types` has the types
    // of all modules. The error has one line per problem.
    std::function<Result<void>(const config::Config& next, const std::set<std::string>& types)> check_host;
  };

  explicit RevisionCheck(Options options) : options_(std::move(options)) {}

  // Implements application::Environment::check. `current` is the revision before the candidate.
  void check(application::Candidate candidate, const application::Revision& current,
             application::RunningTypes types, deployment::ShapeCatalog shapes, Done done);
  // The same for a cold candidate. The files that it replaces are initialized in a child process too. A file
  // that fails there is not judged, so that a start can always replace a broken one.
  void check_cold(application::Candidate candidate, const application::Revision& current, Done done);

 private:
  struct Work;

  void obtain_files(const std::shared_ptr<Work>& work, std::size_t index);
  void try_cold(const std::shared_ptr<Work>& work, std::size_t index);
  void examine_modules(Work& work) const;
  std::optional<Trial> rollback_trial(const Work& work, const modules::Generation& replaced) const;
  void run_trials(Work& work) const;
  void conclude(Work& work) const;

  const Options options_;
};

// Whether a host needs to load the module: it is standalone, or has the module's role.
bool has_role_of(const config::HostConfig& host, const config::Module& module);

}  // namespace shoal::control
