#pragma once
// Keeper holds this host's copy of the application's history, and keeps it equal to the cluster's. The
// coordinator reads the history from the store, commits revisions to it, and announces the newest one in the
// replicated table. The other members fetch the history from the coordinator. Without a store, the members'
// disks have the only copies, and the highest number wins. The caller supplies the time. [control]

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/application/calls.hpp"
#include "host/application/revision_store.hpp"

namespace shoal::application {

class Keeper {
 public:
  // The referenced objects must outlive the Keeper, and must not invoke a callback after it is destroyed.
  struct Options {
    deployment::Peers* peers = nullptr;
    Environment* environment = nullptr;
    RevisionStore* store = nullptr;                    // null if this host has no journal
    History saved;                                     // what `save` has last written
    std::function<Result<void>(const History&)> save;  // writes to this host's disk
    std::function<void(const std::string&)> warn;
    // Is told each revision that the store is known to have had, and fails with bad_config if it has had a
    // later one. May be empty.
    std::function<Result<void>(std::uint64_t revision)> admit_revision{};
    // Returns the version that the store's records have although it has no revision. May be empty.
    std::function<std::optional<cluster::Version>()> stored_version{};
    cluster::Build build = cluster::this_build();
    // Receives the active cluster version of each committed history that this host sees.
    std::function<void(cluster::Version)> activate = cluster::activate;
  };

  explicit Keeper(Options options);

  // Must be called periodically.
  void poll(std::int64_t now_ms);

  // Whether this host has the revision that the table announces.
  bool is_current() const { return has_synced_ && !refusal_ && announced_ == head_.announcement(); }
  const History& history() const { return history_; }
  const Head& head() const { return head_; }
  // Returns a revision with the number 0 if the history is empty.
  const Revision& newest() const;
  // Why the last attempt to get the history has failed; empty after a success.
  const std::string& setback() const { return setback_; }
  // Why the store cannot be trusted; empty if it can. A host that has never been current must exit.
  const std::string& damage() const { return damage_; }
  bool has_synced() const { return has_synced_; }
  // Why the history cannot be written to this host's disk; empty if it can.
  const std::string& unsaved() const { return unsaved_; }
  const cluster::Build& build() const { return options_.build; }
  // The cluster version that the first revision must have, if the journal determines it.
  std::optional<cluster::Version> first_version() const {
    return options_.stored_version ? options_.stored_version() : std::nullopt;
  }
  // Whether the newest revision's version is too old for this build, which must run nothing until the raise.
  bool needs_migration() const { return head_.number > 0 && newest().cluster_version < build().version_min; }
  // Set if the cluster's version is too new for this build. The host must then exit.
  const std::optional<Error>& refusal() const { return refusal_; }
  // Whether the journal's version is known not to exclude this build. Until then, the host must neither join
  // its cluster nor claim a log.
  bool is_admitted() const { return !refusal_ && (has_read_store_ || options_.store == nullptr); }

  Result<std::string> serve_history(std::string_view body);
  // Errors: already_exists unless the revision follows the newest one; unavailable if the call can be
  // repeated; those of RevisionStore::append.
  void serve_commit(std::string_view body, deployment::Answered done);

 private:
  using Pulled = std::function<void(Result<History>)>;

  void read_before_join();
  bool admits(const History& history, std::string_view subject);
  bool admits_stored(const Result<History>& stored);
  void follow();
  void lead(std::uint64_t entry_number);
  void confirm_commit();
  void refresh();
  void take_stored(Result<History> stored);
  void adopt_highest(const Statuses& statuses);
  void seed_store();
  void end_refresh(const Result<void>& refreshed);
  void pull(const deployment::Member& member, bool is_for_coordinator, History known, Pulled done);
  void store(Revision revision, std::size_t module, std::function<void(Result<void>)> done);
  void end_commit(const Revision& revision, const Result<void>& stored);
  void adopt(History history);
  void save();

  Options options_;
  History history_;
  Head head_;
  std::int64_t now_ms_ = 0;
  std::optional<std::string> announced_;  // the table's entry, as of the last `poll`
  bool has_synced_ = false;
  bool has_read_store_ = false;
  std::optional<Error> refusal_;
  bool is_calling_ = false;  // a call to the store or the peers is in flight
  std::int64_t call_due_ms_ = 0;
  std::optional<History> pulled_;  // adopted once the table announces it
  std::string setback_;
  std::string damage_;
  std::string unsaved_;
  std::int64_t save_due_ms_ = 0;
  std::int64_t refresh_due_ms_ = 0;  // when the store is read again

  // These members are used only on the coordinator.
  bool is_leading_ = false;
  bool is_fresh_ = false;   // no other coordinator has committed since the history was read
  bool is_stored_ = false;  // the store has revisions, so it alone decides
  std::optional<std::string> announced_at_refresh_;
  std::int64_t refresh_interval_ms_ = 0;
  deployment::Answered on_announced_;  // answers the commit in progress
  Head committed_;                     // its revision
};

}  // namespace shoal::application
