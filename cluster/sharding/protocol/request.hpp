#pragma once
// Request, Reply: what people and programs ask of the coordinator. A type is named by its name, a host by its
// name or its address. Times are in ms since 1970. Work is in microseconds of a lane's time a second.
//
// Errors name the thing, what there is, and the next step:
//   not_found         an unknown type, strategy, shard, host or plan
//   invalid_argument  a setting, a time or a count that cannot be
//   already_exists    the deployment has another number than the request expects
//   refused           it cannot be done as things are, or the strategy has failed
//   overloaded        too many requests wait
//   unavailable       this host is not the coordinator, or may not decide now; nothing was changed
//   deadline          the coordinator has ended while it wrote the change, which may count all the same

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cluster/sharding/protocol/deployment.hpp"
#include "cluster/sharding/protocol/policy.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::sharding {

// A request waits so long for the coordinator, besides the time for a plan.
inline constexpr std::int64_t request_timeout_ms = 10'000;

using RequestId = StrongId<struct RequestTag, std::uint64_t>;

// Gives a Plan.
struct PlanRequest {
  enum class Mode : std::uint8_t {
    show,
    use,    // and apply
    trial,  // no strategy is asked: the plan has a view and no moves, and a TrialRequest brings the answer
  };

  std::string type;
  Mode mode = Mode::show;
  std::string strategy{};  // empty: the type's
  // They change the type's settings if the strategy stays, else they are all. The value `null` removes one.
  std::vector<Setting> settings{};
  std::uint32_t joining = 0;           // as if so many more hosts were up
  std::vector<std::string> leaving{};  // as if these hosts had left
};

// Gives the Plan of that number, as it is with the answer of a strategy that the caller has run itself.
struct TrialRequest {
  std::uint64_t plan = 0;
  AllocationAnswer answer;
};

// Gives the Plan, once its strategy is the type's.
struct ApplyRequest {
  std::uint64_t plan = 0;
};

// Gives the shard's Explanation, once the move is decided.
struct MoveRequest {
  std::string type;
  std::uint32_t shard = 0;
  std::string host;
};

struct Pin {
  std::uint32_t shard = 0;
  std::string host;  // in a request, empty: the shard has no pin any more
  friend bool operator==(const Pin&, const Pin&) = default;
};

// Gives all Pins of the type. All changes count together, or none. Without pins a `change` only reads.
struct PinsRequest {
  enum class Mode : std::uint8_t { change, replace };

  std::string type;
  Mode mode = Mode::change;
  std::vector<Pin> pins{};
};

// Gives the Strategies.
struct PauseRequest {
  std::string type;          // empty: all
  std::uint64_t for_ms = 0;  // 0: the pause ends
};

// Gives an Explanation.
struct ExplainRequest {
  std::string type;
  std::uint32_t shard = 0;
};

// Gives the Strategies.
struct ListRequest {};

// Compare-and-set of a module's deployment. Gives Deployed.
struct DeployRequest {
  Deployment deployment;
  std::uint64_t expected = 0;  // the number of the one that it replaces; 0: there is none
};

using Request = std::variant<PlanRequest, TrialRequest, ApplyRequest, MoveRequest, PinsRequest, PauseRequest,
                             ExplainRequest, ListRequest, DeployRequest>;

struct Plan {
  struct Share {
    std::uint32_t shards = 0;
    std::uint64_t work_us = 0;
  };
  struct Host {
    std::string name;
    std::uint32_t lanes = 1;  // 0: it is not in the view
    std::uint64_t other_work_us = 0;
    Share before{};
    Share after{};
  };
  // `view.shards[shard]` has what it costs.
  struct Move {
    std::uint32_t shard = 0;
    std::string from;  // empty: it has no home
    std::string to;
    std::string reason;
  };

  std::uint64_t number = 0;
  Choice choice;
  AllocationView view;
  std::vector<Host> hosts;  // those of the view, then others that have shards
  std::vector<Move> moves;
  std::vector<std::string> notes;  // sentences: shards that are fixed, types that follow, what moves wait for
  bool may_apply = false;
  bool is_applied = false;
};

struct Pins {
  std::string type;
  std::vector<Pin> pins;  // ascending shards
};

struct Explanation {
  struct Member {
    std::string name;
    std::string why_not;  // empty: it could have the shard
  };
  // Times of phases; 0: not yet, or this host has not seen it.
  struct Move {
    std::string from;  // empty: it had no home
    std::string to;    // empty: it has got none
    Cause cause = Cause::first;
    std::string reason;
    std::uint64_t decided_at_ms = 0;
    std::uint64_t closed_at_ms = 0;  // from then on the former home was not waited for
    std::uint64_t opened_at_ms = 0;
  };

  std::string type;
  std::uint32_t shard = 0;
  std::string home;    // empty: it has none
  std::string former;  // may still have it
  std::uint64_t since_ms = 0;
  Cause cause = Cause::first;
  std::string reason;
  Choice choice;
  std::string pin;                      // the host; empty: none
  std::uint64_t cooldown_until_ms = 0;  // the strategy leaves it where it is until then; 0: it does not rest
  std::string target;                   // where it is to go; empty: it stays
  std::string target_reason;
  std::string waits_for;  // empty: nothing
  std::uint32_t work_us = 0;
  std::uint64_t memory_bytes = 0;
  std::uint64_t log_bytes = 0;
  std::vector<Member> members;
  std::vector<Move> moves;  // the last 20, the oldest first
};

struct Strategies {
  // One for each version of a strategy. The built-in one is the first.
  struct Strategy {
    std::string name;
    std::string version;
    std::vector<std::string> hosts;
  };
  struct Failure {
    AllocationFault fault = AllocationFault::none;
    std::string text;
    std::uint32_t count = 0;  // in a row
    std::uint64_t retry_at_ms = 0;
  };
  struct Files {
    Choice choice;
    std::vector<std::string> hosts;
  };
  struct Type {
    std::string name;
    Policy policy;
    std::uint32_t pins = 0;
    std::uint32_t moves_left = 0;  // to the goal, with those under way
    std::string waits_for;         // why no shard moves for balance now; empty: they may
    std::optional<Failure> failure;
    std::vector<std::string> lacking;  // hosts that may become coordinator, and lack its strategy
    std::vector<Files> files;          // only where they differ
    std::string files_refused;         // why what they all say does not count
  };

  std::string coordinator;
  std::vector<Strategy> strategies;
  std::vector<Type> types;
};

struct Deployed {
  DeploymentVersion version;
};

using Reply = std::variant<Plan, Pins, Explanation, Strategies, Deployed>;

}  // namespace shoal::sharding
