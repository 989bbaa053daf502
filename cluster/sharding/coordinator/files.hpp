#pragma once
// Files tracks which shard allocation strategy each member's configuration file chooses for each entity type.
// A choice takes effect only when all files agree on it, and it differs from the last choice on which they
// all agreed. So neither restarting the hosts nor editing a single host's file changes a strategy.
//
// There is one entry per type.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/targets.hpp"
#include "cluster/sharding/protocol/request.hpp"

namespace shoal::sharding {

class Files {
 public:
  Files(const CoordinatorState& known, Asks& asks, Targets& targets)
      : known_(known), asks_(asks), targets_(targets) {}

  // Must be called when members, their files or strategies, or the table's types or policies change.
  void request_review() { is_due_ = true; }
  // Returns the next policy that the files change. Policies are returned one at a time, because a co-location
  // (`with:TYPE`) depends on the policies of other types.
  std::optional<PolicyRecord> review(Now now);

  // Whether every member has reported its file.
  bool are_all_known() const;
  // Groups the hosts by their configured choice. A host that neither configures nor offers the type is
  // ignored.
  std::vector<Strategies::Files> of(TypeNumber type) const;
  // Returns why the agreed choice is not in effect. The result is empty if the choice is in effect, or if the
  // files differ.
  std::string refusal(TypeNumber type) const;

 private:
  // A trial run of a module's strategy, which validates the strategy's settings.
  struct Trial {
    Choice choice;
    std::string version;
    std::optional<std::string> refusal;  // nullopt while the trial runs; empty if the settings are accepted
  };

  Policy policy_of(TypeNumber type, Now now);
  bool accepts(TypeNumber type, const Choice& choice, Now now);

  const CoordinatorState& known_;
  Asks& asks_;
  Targets& targets_;
  bool is_due_ = true;
  std::map<TypeNumber, Trial> trials_;
  std::map<TypeNumber, std::uint32_t> agreed_among_;  // the member count when the files last agreed
  std::map<TypeNumber, std::string> refusals_;
};

}  // namespace shoal::sharding
