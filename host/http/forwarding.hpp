#pragma once
// These functions forward an HTTP request to the entity's home (the host that runs the entity's shard), to
// the shard coordinator, or to all members. A forwarded request is never forwarded again. [management]

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/parameters.hpp"
#include "host/api/shards_api.hpp"
#include "host/http/route_call.hpp"

namespace shoal::management {

// How long `at_all_members` waits for each member's reply by default.
inline constexpr std::chrono::milliseconds gather_timeout{3'000};
// A request is retried for this long while a shard moves or a coordinator is elected.
inline constexpr std::chrono::milliseconds move_timeout{5'000};

// Runs the handler on this host.
using RunHere = std::function<Handling()>;

// These functions call `run_here` if this host is the destination, and otherwise forward the request and
// relay the reply. The result holds either the response, or the time for which the server waits for it.
Handling at_home(ShardsApi& shards, const RouteCall& call, const EntityPath& entity, const RunHere& run_here);
Handling at_shard_home(ShardsApi& shards, const RouteCall& call, const std::string& type, std::uint32_t shard,
                       const RunHere& run_here);
Handling at_coordinator(ShardsApi& shards, const RouteCall& call, const RunHere& run_here);

// Combines the replies of all members into one.
class Merger {
 public:
  virtual ~Merger() = default;
  // Returns an error if the reply is malformed.
  virtual Result<void> add(const MemberName& member, std::string_view reply) = 0;
  // Returns nullopt if the result needs at least one reply and no reply was added.
  virtual std::optional<std::string> merged(std::vector<UnansweredMember> unanswered) = 0;
};

// Returns a Merger that merges the lists named `list` in the replies, sorts the items by id, and keeps the
// first `limit` items. Items are copied verbatim, so fields from a later version are preserved.
std::shared_ptr<Merger> list_merger(std::string_view list, std::size_t limit);
// Returns a Merger that takes the first reply.
std::shared_ptr<Merger> first_reply_merger();

// Sends the request to all members. A member that replies with 404 does not have the entity type, and is not
// listed as unanswered. `run_here` is used on a standalone host and for a request from another member.
Handling at_all_members(ShardsApi& shards, const RouteCall& call, std::shared_ptr<Merger> merger,
                        const RunHere& run_here, std::chrono::milliseconds timeout = gather_timeout);

}  // namespace shoal::management
