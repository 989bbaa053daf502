#pragma once
// These functions make the next revision from a change to an application's document. They do no I/O.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/application/environment.hpp"

namespace shoal::application {

// The author of the revisions that record the rollback of a faulty module, or a step of a promotion.
inline constexpr const char* automatic_author = "shoal";

// Iterates over a history in descending order.
struct NewestFirst {
  auto begin() const { return history.rbegin(); }
  auto end() const { return history.rend(); }

  const History& history;
};

// What a change is based on.
struct Basis {
  const Revision& newest() const;
  // Returns a deployment with the number 0 if the module has none.
  deployment::Deployment deployment(const std::string& module) const;

  const History& history;
  std::vector<deployment::Deployment> deployments{};
  RunningTypes types{};
  std::set<std::string> missing_modules{};  // those that no member can run
};

struct Change {
  enum class Care : std::uint8_t {
    full,       // the members validate the revision, and each loss needs its consent
    automatic,  // neither, because the revision only records a rollback or a step that is under way
    cold,       // no host runs the application, so files take over directly; see Candidate::is_cold
  };

  // A document from outside. Its modules are identified, and named by their ids, before `edit` gets it.
  config::Document given{};
  // Returns the next document. It is called again if another revision is committed first.
  std::function<Result<config::Document>(const Basis&, const config::Document& given)> edit{};
  // Set if `given` is the application of a host's file, which becomes the accepted one.
  std::optional<std::uint64_t> file_version{};
  // The share of the new generations, and of those that are switching. If it is empty, the first get all
  // entities and the others keep their share.
  std::optional<std::uint32_t> share{};
  deployment::Promotion promotion{};  // applies wherever `share` does, which is its first step
  // If set, `share` applies to this module alone, and retries its stuck entities. An empty name stands for
  // the module of `given`.
  std::optional<std::string> only_module{};
  std::vector<std::string> consents{};
  std::optional<std::uint64_t> if_revision{};
  Care care = Care::full;
  bool is_rollback = false;
  bool is_dry_run = false;
  std::string author{};
  std::string note{};
  std::optional<cluster::Version> cluster_version{};  // if set, the change only raises it, and has no `edit`
};

struct Draft {
  Revision revision;  // equal to the newest one if nothing changes
  std::vector<management::ApplicationChange> changes;
};

// `identities` has the modules of `given` that the history does not know, by id. Errors: those of `edit` and
// `plan_of`; already_exists if a module would need a third generation.
Result<Draft> draft_of(const Basis& basis, const Change& change, const config::Document& given,
                       const std::map<std::string, Identity>& identities, std::int64_t unix_ms);

// Like `differences`, with the versions and shares of the modules.
std::vector<management::ApplicationChange> changes_between(const Revision& from, const Revision& to);

// Returns the last revision in which the file is its module's target, and so has its settings, or null.
const Revision* revision_of(const History& history, const std::string& module, const deployment::File& file);
const deployment::Target* target_of(const Revision& revision, const std::string& module);
bool is_uploaded(const Revision& revision, const std::string& module);
// Whether two modules of documents name the same file.
bool have_same_file(const config::Document::Element& left, const config::Document::Element& right);

// The types that have a table or a source.
std::set<std::string> types_in(const config::Document& document);

// Returns the newest document, with the module's element and its types' `config` as they were for `file`.
// Fails with not_found if the history no longer has them.
Result<config::Document> with_file(const Basis& basis, const std::string& module,
                                   const deployment::File& file);

// Returns the former targets of the modules that a revision removes, as long as the members may still refuse
// another module of that revision. A module whose type passes to another module cannot wait for that.
std::vector<deployment::Target> leaving_targets(const Basis& basis);

// Returns what a host has to run of the newest revision while the modules' deployments follow it.
Wanted wanted_of(const Basis& basis);

}  // namespace shoal::application
