#pragma once
// Files: what the members' files say of each type's strategy. It counts when they all say the same, and that
// is not what they last agreed on. So neither a restart nor one host's file changes a strategy.
//
// Bounds: one entry a type.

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

  // Members, their files, their strategies or the table's types or policies have changed.
  void request_review() { is_due_ = true; }
  // The next policy that the files change. One at a time, since `with:` depends on the others.
  std::optional<PolicyRecord> review(Now now);

  // Every member has reported its file.
  bool are_all_known() const;
  // Each choice with the hosts whose files have it. A host that neither names nor has the type has no say.
  std::vector<Strategies::Files> of(TypeNumber type) const;
  // Why what they all say does not count. Empty: it does, or they differ.
  std::string refusal(TypeNumber type) const;

 private:
  // Of a module's strategy with its settings.
  struct Trial {
    Choice choice;
    std::string version;
    std::optional<std::string> refusal;  // none: it is under way; empty: it takes the settings
  };

  Policy policy_of(TypeNumber type, Now now);
  bool accepts(TypeNumber type, const Choice& choice, Now now);

  const CoordinatorState& known_;
  Asks& asks_;
  Targets& targets_;
  bool is_due_ = true;
  std::map<TypeNumber, Trial> trials_;
  std::map<TypeNumber, std::uint32_t> agreed_among_;  // so many members, when their files last did
  std::map<TypeNumber, std::string> refusals_;
};

}  // namespace shoal::sharding
