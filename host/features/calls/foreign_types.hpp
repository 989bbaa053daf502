#pragma once
// ForeignTypes lets this host send messages to entity types whose modules this host has not loaded. It
// fetches each such type's message list from a member that runs the type, and registers the type with the
// lanes. It fetches the list again whenever another version of the module is deployed, and whenever other
// members run the type, because they may have been restarted with another version. This object must outlive
// the calls between members.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "host/api/types.hpp"
#include "host/services/shard_directory.hpp"

namespace shoal::control {

class ForeignTypes {
 public:
  using Clock = std::chrono::steady_clock;

  ForeignTypes(const config::CurrentConfig& config, ShardDirectory& shards, engine::LaneGroup& lanes,
               engine::TypeDirectory& types)
      : config_(config), shards_(shards), lanes_(lanes), types_(types) {}

  // Starts answering the other members' requests for message lists.
  void attach(OtherMembers& others);
  // Fetches the message lists of the missing types. A failed fetch is retried with another member after a
  // short delay. [control]
  void poll(Clock::time_point now);
  // Describes a type by this host's module if it has one, and otherwise as fetched. Fails as
  // DescribeType does. [any-thread]
  Result<management::TypeDescription> description(const std::string& type) const;
  // Describes the types that run in the cluster but are not known here yet. An empty `type` checks all types.
  // [any-thread]
  std::string issue(const std::string& type = {}) const;
  // Whether the cluster runs a version of the type whose messages this host has yet to fetch. [any-thread]
  bool is_outdated(const std::string& type) const;

 private:
  // A type as the cluster's shard table describes it.
  struct Subject {
    sharding::TypeSpec spec;
    std::vector<sharding::DeploymentVersion> deployments{};  // the deployments that include the type
    std::vector<cluster::Uid> owners{};
    friend bool operator==(const Subject&, const Subject&) = default;
  };
  struct Question {
    Subject learnt;  // what is known so far; has 0 shards until the first reply
    management::TypeDescription description;
    Clock::time_point due{};
    std::size_t count = 0;
    std::string failure;  // the most recent error
  };

  static Subject subject_of(const sharding::HomeTable& table, const sharding::HomeTable::Type& type);
  bool has_module_of(const std::string& type) const;
  Result<management::TypeDescription> messages_for(const std::string& type, std::uint64_t table_number) const;
  void learn(const Subject& subject, const management::MemberName& home,
             Result<management::TypeDescription> description);

  const config::CurrentConfig& config_;
  ShardDirectory& shards_;
  engine::LaneGroup& lanes_;
  engine::TypeDirectory& types_;
  mutable std::mutex mutex_;
  std::map<std::string, Question> questions_;  // keyed by type
};

}  // namespace shoal::control
