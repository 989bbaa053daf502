#pragma once
// ForeignTypes: lets this host send to the types of its cluster whose modules it lacks. It asks a home of
// each for the messages, and makes the type known to the lanes. It asks again after each change
// of the module's deployment. It outlives the calls of members.

#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "host/control/api/shard_directory.hpp"

namespace shoal::control {

class ForeignTypes {
 public:
  using Clock = std::chrono::steady_clock;

  ForeignTypes(ShardDirectory& shards, lanes::LaneGroup& lanes, lanes::TypeDirectory& types)
      : shards_(shards), lanes_(lanes), types_(types) {}

  // Answers the questions of other members from now on.
  void take_part(OtherMembers& others);
  // Asks for what is missing. After a failure another home is asked, a moment later. [control]
  void look(Clock::time_point now);
  // Which types have a home and are not known here yet: all, or the one named. Empty: none. [any-thread]
  std::string issue(const std::string& type = {}) const;

 private:
  // A type as the table describes it.
  struct Subject {
    sharding::TypeSpec spec;
    std::vector<sharding::DeploymentVersion> deployments{};  // that name it
    friend bool operator==(const Subject&, const Subject&) = default;
  };
  struct Question {
    Subject learnt;  // without shards: none
    Clock::time_point due{};
    std::size_t count = 0;
    std::string failure;  // the last one
  };

  bool has_module_of(const std::string& type) const;
  Result<std::string> messages_for(const management::MemberRequest& request) const;
  void learn(const Subject& subject, const management::MemberName& home,
             const Result<management::MemberAnswer>& answer);

  ShardDirectory& shards_;
  lanes::LaneGroup& lanes_;
  lanes::TypeDirectory& types_;
  mutable std::mutex mutex_;
  std::map<std::string, Question> questions_;  // by type
};

}  // namespace shoal::control
