#pragma once
// Oracle watches the deployments' world, and keeps the first broken promise. README.md lists the promises.

#include <cstdint>

#include "host/application/calls.hpp"
#include "tests/sim/deployments/deployment_world.hpp"

namespace shoal::sim::deployments {

class Oracle {
 public:
  explicit Oracle(const Cluster& cluster) : cluster_(cluster) {}

  void require(bool holds, std::string_view violation);

  // The journal has the revision, or, without a journal, a disk has it.
  void on_commit(const Revision& revision);
  void on_collection();
  // The table is about to get the entry.
  void on_entry(const Entry& entry);
  // The revision with this number is the client's.
  void on_acknowledged(std::uint64_t number, const std::string& author);
  // The client has been told that nothing was changed.
  void on_unchanged(const std::string& author);

  // The following two functions are called before the host changes.
  void on_run(const Host& host, const Wanted& next);
  void on_plan(const Host& host, const Plan& plan);
  void on_poll(const Host& host);
  void on_serving(const Host& host);
  void on_shard_opened(const Host& host);
  void on_turn(const File& file, int fee);
  void on_kill(const Host& host);

  Outcome outcome;

 private:
  // A host that is not serving yet.
  struct Start {
    std::int64_t since_ms = 0;
    std::set<std::string> modules{};  // those that have neither failed nor been removed since
  };

  void excuse_modules(const Host& host);
  void check_file(const Revision& revision);
  void check_end(const Deployment& before, const Deployment& next);
  void check_trial(const Deployment& before, const Deployment& next);
  void check_sources(const Host& host, const Wanted& next);
  void check_definitions(const Wanted& before, const Wanted& next);

  const Cluster& cluster_;
  // The authors of the committed revisions, by their announcements.
  std::map<std::string, std::string> announcements_{{Head().announcement(), ""}};
  std::set<std::string> announced_authors_;
  std::set<std::string> authors_;  // of the committed revisions
  std::set<std::string> unchanged_;
  std::map<std::uint64_t, std::string> acknowledged_;
  std::map<std::uint64_t, std::uint64_t> turns_;      // by File::revision
  std::set<std::uint64_t> throwing_files_;            // likewise
  std::map<std::uint64_t, std::int64_t> entered_ms_;  // when the table first had each deployment of `bank`
  std::map<std::uint64_t, std::map<std::string, int>> deaths_;  // by File::revision, and by member
  std::size_t accepted_image_ = 0;
  std::set<std::uint64_t> loaded_files_;   // by File::revision: those of `bank` that all members have had
  std::set<std::uint64_t> halved_;         // the deployments of `bank` that a host has run without a new file
  std::map<std::uint64_t, Start> starts_;  // by uid
};

}  // namespace shoal::sim::deployments
